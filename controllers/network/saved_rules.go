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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/savedrules"
)

// resaveInterval is the time after which a copy that was deleted or damaged is written again.
const resaveInterval = time.Minute

var errNoCRD = errors.New("the CRD of JoinRules is deleted")

// lastSave is what this process knows about the copy of a Network's rules.
type lastSave struct {
	network types.UID
	// head is the copy without its rules.
	head savedrules.Document
	// version identifies the rules in the copy.
	version string
	at      time.Time
}

// saveRules updates the copy. A namespace that has never had a rule gets none.
func (r *Reconciler) saveRules(ctx context.Context, network *v1alpha1.Network, observed observation) error {
	key := client.ObjectKeyFromObject(network)
	last, _ := r.saves.Get(key)
	version := versionOf(observed.rules) + observed.rulesDigest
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
	if err := r.writeCopy(ctx, network.Namespace, next, joinrules.Summarize(observed.rules, observed.rulesDigest)); err != nil {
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
		Namespace: network.Namespace, GenerateName: "probe-",
		Spec: joinrules.NewSpec(network.Name, v1alpha1.JoinRuleAllowlistOnly, nil),
	}, fieldOwner, client.DryRunAll)
	return apierrors.IsNotFound(err) || err != nil && strings.Contains(err.Error(), "custom resource definition is terminating")
}

// disownCopy makes the Network inherit its own rules. They are then enforced until the CRD is back, and restored.
func (r *Reconciler) disownCopy(ctx context.Context, network *v1alpha1.Network) error {
	stored, err := savedrules.Read(ctx, r.Live, network.Namespace)
	if err != nil || stored.Origin == "" {
		return err
	}
	stored.Network, stored.Heir = "", ""
	if err := r.writeCopy(ctx, network.Namespace, stored, joinrules.Summary{}); err != nil {
		return err
	}
	r.saves.Delete(client.ObjectKeyFromObject(network))
	return nil
}

func (r *Reconciler) writeCopy(ctx context.Context, namespace string, document savedrules.Document, summary joinrules.Summary) error {
	desired, err := document.ConfigMap(namespace)
	if err != nil {
		return err
	}
	encoded, err := json.Marshal(summary)
	if err != nil {
		return err
	}
	desired.Annotations = map[string]string{joinrules.AnnotationSummary: string(encoded)}
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{"annotations": desired.Annotations}, "data": desired.Data, "binaryData": desired.BinaryData,
	})
	if err != nil {
		return err
	}
	if err := r.Client.Patch(ctx, desired.DeepCopy(), client.RawPatch(types.MergePatchType, patch), fieldOwner); !apierrors.IsNotFound(err) {
		return err
	}
	return r.Client.Create(ctx, desired, fieldOwner)
}
