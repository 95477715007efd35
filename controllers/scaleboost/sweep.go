// SPDX-License-Identifier: Apache-2.0

// Package scaleboost deletes expired ScaleBoosts. This is only a cleanup: a boost stops having an
// effect when it expires, even if it still exists.
package scaleboost

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/expiry"
)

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
		if boost := &boosts.Items[i]; expiry.ShouldDelete(boost, boost.Spec.ExpiresAt, s.Clock.Now()) {
			errs = append(errs, expiry.Delete(ctx, s.Client, boost, "boost", boost.Spec.ExpiresAt.Time))
		}
	}
	return errors.Join(errs...)
}
