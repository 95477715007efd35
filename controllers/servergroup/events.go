// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// These events record the actions of a group on its Servers.
var (
	createdEvent   = status.Event{Reason: v1alpha1.EventServerCreated, Action: v1alpha1.EventActionCreate}
	retiredEvent   = status.Event{Reason: v1alpha1.EventServerRetired, Action: v1alpha1.EventActionRetire}
	unretiredEvent = status.Event{Reason: v1alpha1.EventServerTakenBack, Action: v1alpha1.EventActionTakeBack}
	deletedEvent   = status.Event{Reason: v1alpha1.EventServerDeleted, Action: v1alpha1.EventActionDelete}
	wakingEvent    = status.Event{Reason: v1alpha1.EventWorldWaking, Action: v1alpha1.EventActionCreate}
	asleepEvent    = status.Event{Reason: v1alpha1.EventWorldAsleep, Action: v1alpha1.EventActionDelete}
	stoppedEvent   = status.Event{Reason: v1alpha1.EventWorldStopped, Action: v1alpha1.EventActionDelete}
	backupEvent    = status.Event{Reason: v1alpha1.EventBackupCreated, Action: v1alpha1.EventActionCreate}
	drillEvent     = status.Event{Reason: v1alpha1.EventDrillCreated, Action: v1alpha1.EventActionCreate}
)

// These events record the actions of a group on its scheduled boosts.
var (
	boostAddedEvent = status.Event{Reason: v1alpha1.EventBoostAdded, Action: v1alpha1.EventActionBoost}
	boostEndedEvent = status.Event{Reason: v1alpha1.EventBoostEnded, Action: v1alpha1.EventActionBoost}
)
