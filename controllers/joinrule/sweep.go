// SPDX-License-Identifier: Apache-2.0

// Package joinrule deletes expired JoinRules. This is only a cleanup: a rule stops having an effect
// when it expires, even if it still exists.
package joinrule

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

// userRuleRetention is how long a rule that a user created is kept after it expires, so that the
// user can inspect or extend it.
const userRuleRetention = 24 * time.Hour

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
		if shouldDelete(&rules.Items[i], s.Clock.Now()) {
			errs = append(errs, s.remove(ctx, &rules.Items[i]))
		}
	}
	return errors.Join(errs...)
}

// shouldDelete reports whether a rule can be deleted. A GitOps tool would create its rule again, so
// such a rule is never deleted.
func shouldDelete(rule *v1alpha1.JoinRule, now time.Time) bool {
	if rule.Spec.ExpiresAt == nil || rule.DeletionTimestamp != nil || gitops.Tracks(rule) {
		return false
	}
	deleteAt := rule.Spec.ExpiresAt.Time
	if rule.Labels[podspec.LabelManagedBy] != podspec.ManagedBy {
		deleteAt = deleteAt.Add(userRuleRetention)
	}
	return !now.Before(deleteAt)
}

// remove deletes the rule only if it is unchanged, so a ban that a user has just extended is kept.
func (s *Sweeper) remove(ctx context.Context, rule *v1alpha1.JoinRule) error {
	err := s.Client.Delete(ctx, rule, client.Preconditions{UID: &rule.UID, ResourceVersion: &rule.ResourceVersion})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("delete join rule %s: %w", client.ObjectKeyFromObject(rule), err)
	}
	ctrl.LoggerFrom(ctx).Info("Deleted an expired join rule", "namespace", rule.Namespace, "name", rule.Name, "expired", rule.Spec.ExpiresAt.Time)
	return nil
}
