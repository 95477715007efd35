// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/savedrules"
)

const (
	// resaveInterval is the time after which a copy that was deleted or damaged is written again.
	resaveInterval = time.Minute
	// rulesRetryDelay is short, because the proxies may be waiting for the rules.
	rulesRetryDelay = time.Second
	// restoreBatch limits the rules that one reconcile creates.
	restoreBatch = 200
)

var errNoCRD = errors.New("the CRD of JoinRules is deleted")

var rulesRestoredEvent = status.Event{Reason: v1alpha1.EventJoinRuleAdded, Action: v1alpha1.EventActionRule}

// lastSave is what this process knows about the copy of a Network's rules.
type lastSave struct {
	network types.UID
	// head is the copy without its rules.
	head savedrules.Document
	// version identifies the rules in the copy.
	version string
	at      time.Time
}

// inheritance holds what an earlier Network has left to this one.
type inheritance struct {
	// rules are enforced from the copy until they exist as objects.
	rules []v1alpha1.JoinRule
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
		if inherited := r.findInherited(ctx, stored, savedrules.Target{Network: key, Rules: observed.listedRules, Now: observed.now}); inherited.pending() {
			return inherited
		}
	}
	stored.Rules = nil
	r.saves.Set(key, lastSave{network: network.UID, head: stored})
	return inheritance{}
}

// findInherited also asks the API server, because the cache may still show rules that were deleted with their Network.
func (r *Reconciler) findInherited(ctx context.Context, stored savedrules.Document, target savedrules.Target) inheritance {
	if rules := stored.Inherited(target); len(rules) > 0 {
		return inheritance{rules: rules}
	}
	var live v1alpha1.JoinRuleList
	if err := r.Live.List(ctx, &live, client.InNamespace(target.Network.Namespace)); err != nil {
		return inheritance{err: fmt.Errorf("list the join rules: %w", err)}
	}
	target.Rules = live.Items
	return inheritance{rules: stored.Inherited(target)}
}

func (i inheritance) pending() bool { return len(i.rules) > 0 || i.err != nil }

// hasOpened reports whether the Network has had the rules of its predecessor, by its last status.
func hasOpened(network *v1alpha1.Network) bool {
	enforced := apimeta.FindStatusCondition(network.Status.Conditions, v1alpha1.ConditionJoinRulesEnforced)
	return apimeta.IsStatusConditionTrue(network.Status.Conditions, v1alpha1.ConditionAccepted) &&
		(enforced == nil || enforced.Reason != v1alpha1.ReasonRulesNotRestored)
}

// restoreRules creates inherited rules. The watch of JoinRules brings the reconcile for the next batch.
func (r *Reconciler) restoreRules(ctx context.Context, network *v1alpha1.Network, rules []v1alpha1.JoinRule) error {
	var created []*v1alpha1.JoinRule
	for i := range rules[:min(len(rules), restoreBatch)] {
		rule := rules[i].DeepCopy()
		switch err := r.Client.Create(ctx, rule, fieldOwner); {
		case err == nil:
			created = append(created, rule)
		case !apierrors.IsAlreadyExists(err):
			return fmt.Errorf("create JoinRule %s: %w", rule.Name, err)
		}
	}
	if len(created) > 0 {
		rulesRestoredEvent.Record(ctx, r.Events, network, created[0], fmt.Sprintf(
			"restored this rule and %d more that commands had made for an earlier Network, from ConfigMap %s", len(created)-1, naming.JoinRulesConfigMap))
	}
	return nil
}

// saveRules updates the copy. A namespace that has never had a rule gets none.
func (r *Reconciler) saveRules(ctx context.Context, network *v1alpha1.Network, observed observation) error {
	key := client.ObjectKeyFromObject(network)
	last, _ := r.saves.Get(key)
	version := versionOf(observed.rules)
	if last.version == version && r.isStillSaved(ctx, key, last, observed.now) {
		return nil
	}
	next := last.head.Next(network.UID, observed.rules)
	if last.head.Origin == "" && len(next.Rules) == 0 {
		return nil
	}
	if deleted, err := r.isDeleted(ctx, network); deleted || err != nil {
		return err
	}
	if r.lacksCRD(ctx, network) {
		return errors.Join(errNoCRD, r.disownCopy(ctx, network))
	}
	if err := r.writeCopy(ctx, network.Namespace, next); err != nil {
		return fmt.Errorf("write ConfigMap %s: %w", naming.JoinRulesConfigMap, err)
	}
	next.Rules = nil
	r.saves.Set(key, lastSave{network: network.UID, head: next, version: version, at: observed.now})
	return nil
}

// isStillSaved asks the API server once in resaveInterval.
func (r *Reconciler) isStillSaved(ctx context.Context, key types.NamespacedName, last lastSave, now time.Time) bool {
	if now.Sub(last.at) < resaveInterval {
		return true
	}
	if stored, err := savedrules.Read(ctx, r.Live, key.Namespace); err != nil || stored.Network != last.network {
		return false
	}
	last.at = now
	r.saves.Set(key, last)
	return true
}

func versionOf(rules []v1alpha1.JoinRule) string {
	hash := sha256.New()
	for i := range rules {
		_, _ = io.WriteString(hash, rules[i].ResourceVersion+" ")
	}
	return string(hash.Sum(nil))
}

// isDeleted asks the API server, because the cache can show the deletion of a Network later than that of its rules.
func (r *Reconciler) isDeleted(ctx context.Context, network *v1alpha1.Network) (bool, error) {
	var current v1alpha1.Network
	err := r.Live.Get(ctx, client.ObjectKeyFromObject(network), &current)
	return current.UID != network.UID || current.DeletionTimestamp != nil, client.IgnoreNotFound(err)
}

// lacksCRD reports whether the CRD of JoinRules is deleted. The API server then forbids a creation
// (kubernetes/apiextensions-apiserver v0.37.2, pkg/apiserver/customresource_handler.go).
func (r *Reconciler) lacksCRD(ctx context.Context, network *v1alpha1.Network) bool {
	err := r.Client.Create(ctx, &v1alpha1.JoinRule{
		ObjectMeta: metav1.ObjectMeta{Namespace: network.Namespace, GenerateName: "probe-"},
		Spec:       joinrules.NewSpec(network.Name, v1alpha1.JoinRuleAllowlistOnly, nil),
	}, fieldOwner, client.DryRunAll)
	return apierrors.IsNotFound(err) || err != nil && strings.Contains(err.Error(), "custom resource definition is terminating")
}

// disownCopy makes the Network inherit its own rules. They are then enforced until the CRD is back, and restored.
func (r *Reconciler) disownCopy(ctx context.Context, network *v1alpha1.Network) error {
	stored, err := savedrules.Read(ctx, r.Live, network.Namespace)
	if err != nil || stored.Origin == "" {
		return err
	}
	stored.Network = ""
	if err := r.writeCopy(ctx, network.Namespace, stored); err != nil {
		return err
	}
	r.saves.Delete(client.ObjectKeyFromObject(network))
	return nil
}

func (r *Reconciler) writeCopy(ctx context.Context, namespace string, document savedrules.Document) error {
	desired, err := document.ConfigMap(namespace)
	if err != nil {
		return err
	}
	patch, err := json.Marshal(map[string]any{"data": desired.Data, "binaryData": desired.BinaryData})
	if err != nil {
		return err
	}
	if err := r.Client.Patch(ctx, desired.DeepCopy(), client.RawPatch(types.MergePatchType, patch), fieldOwner); !apierrors.IsNotFound(err) {
		return err
	}
	return r.Client.Create(ctx, desired, fieldOwner)
}

// keepRules restores the inherited rules, or saves the Network's own. It returns the reason and the message of a problem.
func (r *Reconciler) keepRules(ctx context.Context, network *v1alpha1.Network, observed observation) rulesProblem {
	const discard = "To do without those rules, run: kubectl delete configmap " + naming.JoinRulesConfigMap + " -n "
	inherited := observed.inherited
	switch err := inherited.err; {
	case inherited.closed:
		return rulesProblem{v1alpha1.ReasonRulesNotRestored, fmt.Sprintf(
			"the proxies admit no player, because the JoinRules of an earlier Network cannot be read: %v. %s", err, discard+network.Namespace)}
	case len(inherited.rules) > 0:
		if err := r.restoreRules(ctx, network, inherited.rules); err != nil {
			return rulesProblem{v1alpha1.ReasonRulesNotRestored, fmt.Sprintf(
				"the saved JoinRules are enforced, but cannot be restored as objects: %v. %s", err, discard+network.Namespace)}
		}
	default:
		if err == nil {
			err = r.saveRules(ctx, network, observed)
		}
		if errors.Is(err, errNoCRD) {
			return rulesProblem{v1alpha1.ReasonRulesNotRestored, err.Error() + ". Apply the operator's CRDs again"}
		} else if err != nil {
			return rulesProblem{v1alpha1.ReasonRulesNotSaved, fmt.Sprintf("the JoinRules are enforced, but a backup or a reinstallation would "+
				"not keep them: %v. Apply the manager's roles of this release, and check the namespace's quota", err)}
		}
	}
	return rulesProblem{}
}

// rulesProblem is zero if the copy is in order.
type rulesProblem struct{ reason, message string }
