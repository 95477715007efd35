// SPDX-License-Identifier: Apache-2.0

// Package joinrule deletes expired JoinRules. This is only a cleanup: a rule stops having an effect
// when it expires, even if it still exists.
package joinrule

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/expiry"
)

// Sweeper deletes expired rules.
type Sweeper struct {
	Client client.Client
	Clock  clock.PassiveClock
}

// +kubebuilder:rbac:groups=spawnery.cloud,resources=joinrules,verbs=get;list;watch;delete

// Sweep deletes the expired rules whose retention is over. It continues after an error and returns
// all errors.
func (s *Sweeper) Sweep(ctx context.Context) error {
	var rules v1alpha1.JoinRuleList
	if err := s.Client.List(ctx, &rules, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list the join rules: %w", err)
	}
	var errs []error
	for i := range rules.Items {
		if rule := &rules.Items[i]; expiry.ShouldDelete(rule, rule.Spec.ExpiresAt, s.Clock.Now()) {
			errs = append(errs, expiry.Delete(ctx, s.Client, rule, "join rule", rule.Spec.ExpiresAt.Time))
		}
	}
	return errors.Join(errs...)
}
