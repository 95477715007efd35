// SPDX-License-Identifier: Apache-2.0

// Package scaleboost deletes expired ScaleBoosts. This is only a cleanup: a boost stops having an
// effect when it expires, even if it still exists.
package scaleboost

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/gitops"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// userBoostRetention is how long a boost that a user created is kept after it expires, so that the user can
// inspect or extend it.
const userBoostRetention = 24 * time.Hour

// Sweeper removes expired boosts.
type Sweeper struct {
	Client client.Client
	Clock  clock.PassiveClock
}

// +kubebuilder:rbac:groups=spawnery.cloud,resources=scaleboosts,verbs=get;list;watch;delete

// Sweep deletes the expired boosts whose retention is over. It continues after an error and returns
// all errors.
func (s *Sweeper) Sweep(ctx context.Context) error {
	var boosts v1alpha1.ScaleBoostList
	if err := s.Client.List(ctx, &boosts); err != nil {
		return fmt.Errorf("list the boosts: %w", err)
	}
	var errs []error
	for i := range boosts.Items {
		if shouldDelete(&boosts.Items[i], s.Clock.Now()) {
			errs = append(errs, s.remove(ctx, &boosts.Items[i]))
		}
	}
	return errors.Join(errs...)
}

// shouldDelete reports whether a boost can be deleted. Boosts that the operator created are deleted
// when they expire. Boosts that users created are deleted userBoostRetention later. Boosts that a
// GitOps tool manages are never deleted.
func shouldDelete(boost *v1alpha1.ScaleBoost, now time.Time) bool {
	if boost.Spec.ExpiresAt == nil || boost.DeletionTimestamp != nil || gitops.Tracks(boost) {
		return false
	}
	deleteAt := boost.Spec.ExpiresAt.Time
	if boost.Labels[podspec.LabelManagedBy] != podspec.ManagedBy {
		deleteAt = deleteAt.Add(userBoostRetention)
	}
	return !now.Before(deleteAt)
}

// remove deletes the boost only if it is unchanged, so a boost that a user has just extended is
// kept.
func (s *Sweeper) remove(ctx context.Context, boost *v1alpha1.ScaleBoost) error {
	err := s.Client.Delete(ctx, boost, client.Preconditions{UID: &boost.UID, ResourceVersion: &boost.ResourceVersion})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("delete boost %s: %w", client.ObjectKeyFromObject(boost), err)
	}
	ctrl.LoggerFrom(ctx).Info("Deleted an expired boost", "namespace", boost.Namespace, "name", boost.Name,
		"expired", boost.Spec.ExpiresAt.Time)
	return nil
}
