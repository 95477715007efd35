// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/savedrules"
)

const (
	// closedRetryDelay is short, because the proxies admit no player until the copy has been read.
	closedRetryDelay = time.Second
	// restoreBatch limits the rules that one reconcile creates.
	restoreBatch = 200
)

var rulesRestoredEvent = status.Event{Reason: v1alpha1.EventJoinRuleAdded, Action: v1alpha1.EventActionRule}

// inheritance holds what an earlier Network has left to this one.
type inheritance struct {
	// rules are enforced from the copy until they exist as objects.
	rules  []v1alpha1.JoinRule
	stored savedrules.Document
	// err is set if the copy cannot be read. closed is true if it may have rules that this Network lacks.
	err    error
	closed bool
}

// observeInheritance reads the copy until it is known to be this Network's own.
func (r *Reconciler) observeInheritance(ctx context.Context, network *v1alpha1.Network, observed observation) inheritance {
	key := client.ObjectKeyFromObject(network)
	if last, _ := r.saves.Get(key); last.network == network.UID {
		return inheritance{}
	}
	stored, err := savedrules.Read(ctx, r.Live, network.Namespace)
	if err != nil && (!hasOpened(network) || !errors.Is(err, savedrules.ErrDamaged)) {
		return inheritance{err: fmt.Errorf("read ConfigMap %s: %w", naming.JoinRulesConfigMap, err), closed: !hasOpened(network)}
	}
	if len(stored.Rules) > 0 && stored.Network != network.UID {
		target := savedrules.Target{Network: key, Rules: observed.listedRules, Now: observed.now}
		if inherited := r.findInherited(ctx, stored, target, network.UID); inherited.pending() {
			return inherited
		}
	}
	stored.Rules = nil
	r.saves.Set(key, lastSave{network: network.UID, head: stored})
	return inheritance{}
}

// findInherited also asks the API server, because the cache may still show rules that were deleted with their Network, and
// may lack those that the heir has just created. One of the latter that no longer exists has been lifted.
func (r *Reconciler) findInherited(ctx context.Context, stored savedrules.Document, target savedrules.Target, heir types.UID) inheritance {
	rules, restored := stored.Inherited(target), stored.RestoredBy(heir)
	wasRestored := func(rule v1alpha1.JoinRule) bool { return restored[rule.Name] }
	if len(rules) > 0 && !slices.ContainsFunc(rules, wasRestored) {
		return inheritance{rules: rules, stored: stored}
	}
	var live v1alpha1.JoinRuleList
	if err := r.Live.List(ctx, &live, client.InNamespace(target.Network.Namespace)); err != nil {
		return inheritance{rules: rules, stored: stored, err: fmt.Errorf("list the join rules: %w", err)}
	}
	exists := map[string]bool{}
	for i := range live.Items {
		exists[live.Items[i].Name] = true
	}
	target.Rules = slices.DeleteFunc(slices.Clone(target.Rules), func(rule v1alpha1.JoinRule) bool { return !exists[rule.Name] })
	rules = slices.DeleteFunc(stored.Inherited(target), func(rule v1alpha1.JoinRule) bool { return wasRestored(rule) && !exists[rule.Name] })
	return inheritance{rules: rules, stored: stored}
}

func (i inheritance) pending() bool { return len(i.rules) > 0 || i.err != nil }

// hasOpened reports whether the Network has had the rules of its predecessor, by its last status.
func hasOpened(network *v1alpha1.Network) bool {
	enforced := apimeta.FindStatusCondition(network.Status.Conditions, v1alpha1.ConditionJoinRulesEnforced)
	return apimeta.IsStatusConditionTrue(network.Status.Conditions, v1alpha1.ConditionAccepted) &&
		(enforced == nil || enforced.Reason != v1alpha1.ReasonRulesNotRestored)
}

// restoreRules creates inherited rules, and notes them in the copy. The watch of JoinRules brings the reconcile for the next batch.
func (r *Reconciler) restoreRules(ctx context.Context, network *v1alpha1.Network, inherited inheritance) error {
	restored := inherited.stored.RestoredBy(network.UID)
	rules := slices.DeleteFunc(slices.Clone(inherited.rules), func(rule v1alpha1.JoinRule) bool { return restored[rule.Name] })
	created, err := r.createRules(ctx, rules[:min(len(rules), restoreBatch)])
	if len(created) == 0 {
		return err
	}
	rulesRestoredEvent.Record(ctx, r.Events, network, created[0], fmt.Sprintf(
		"restored this rule and %d more that commands had made for an earlier Network, from ConfigMap %s", len(created)-1, naming.JoinRulesConfigMap))
	return errors.Join(err, r.writeCopy(ctx, network.Namespace, inherited.stored.WithRestored(network.UID, created), joinrules.Summary{}))
}

// createRules stops at the first failure, so that the network is not closed before its allowlist exists.
func (r *Reconciler) createRules(ctx context.Context, rules []v1alpha1.JoinRule) ([]*v1alpha1.JoinRule, error) {
	var created []*v1alpha1.JoinRule
	for i := range rules {
		rule := rules[i].DeepCopy()
		switch err := r.Client.Create(ctx, rule, fieldOwner); {
		case err == nil:
			created = append(created, rule)
		case !apierrors.IsAlreadyExists(err):
			return created, fmt.Errorf("create JoinRule %s: %w", rule.Name, err)
		}
	}
	return created, nil
}
