// SPDX-License-Identifier: Apache-2.0

package health

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// ReasonManagerSilent means that the manager has stopped renewing the heartbeat of a Network.
const ReasonManagerSilent = "ManagerSilent"

// DescribeSilence is for a Network whose manager is silent. The text has no age, so it does not change.
func DescribeSilence(network *v1alpha1.Network) string {
	return "The manager has been silent since " + model.FormatTime(network.Status.LastHeartbeatTime.Time) + ", so the status of the objects in namespace " + network.Namespace +
		" is stale. Until the manager runs again, no change is applied, no server is replaced and no backup starts."
}
