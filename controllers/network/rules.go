// SPDX-License-Identifier: Apache-2.0

package network

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// observeRules lists the Network's JoinRules that are in effect, and asks for a recheck when the
// first of them expires.
func (r *Reconciler) observeRules(ctx context.Context, network *v1alpha1.Network, observed *observation) error {
	rules, err := kube.ListJoinRules(ctx, r.Client, network.Namespace, network.Name)
	if err != nil {
		return err
	}
	observed.rules = slices.DeleteFunc(rules, func(rule v1alpha1.JoinRule) bool { return !rule.InEffect(observed.now) })
	slices.SortFunc(observed.rules, func(a, b v1alpha1.JoinRule) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.Name, b.Name))
	})
	for i := range observed.rules {
		if expiry := observed.rules[i].Spec.ExpiresAt; expiry != nil {
			observed.recheck = model.Earliest(observed.recheck, expiry.Time)
		}
	}
	return nil
}
