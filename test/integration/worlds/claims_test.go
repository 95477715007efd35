// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"encoding/json"
	"strings"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func requestedSize(claim *corev1.PersistentVolumeClaim) *resource.Quantity {
	size := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	return &size
}

func (t *trial) listClaims() []corev1.PersistentVolumeClaim {
	var list corev1.PersistentVolumeClaimList
	t.Expect(t.userClient.List(t.ctx, &list, client.InNamespace(t.namespace))).To(Succeed())
	return list.Items
}

func (t *trial) newClaim(name string, size resource.Quantity) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: t.objectMeta(name),
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: new(expandableClass),
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
		},
	}
}

// createClaim simulates a user who creates an ordinal's claim, with or without the managed-by
// label.
func (t *trial) createClaim() {
	ordinal, labelled, size := t.random.Int32N(maxReplicas), t.random.IntN(2) == 0, t.randomSize()
	claim := t.newClaim(podspec.DataClaimName(podspec.PersistentServerName(groupName, ordinal)), size)
	if labelled {
		claim.Labels = podspec.ManagedLabels()
	}
	t.recordAction(t.userClient.Create(t.ctx, claim), "create claim %s of %s, with the operator's label: %v", claim.Name, &size, labelled)
}

// patchClaim simulates a user who patches a claim. The patch fails if the claim has changed since
// it was read.
func (t *trial) patchClaim(claim *corev1.PersistentVolumeClaim, change map[string]any) error {
	if change["metadata"] == nil {
		change["metadata"] = map[string]any{}
	}
	change["metadata"].(map[string]any)["resourceVersion"] = claim.ResourceVersion
	patch, err := json.Marshal(change)
	if err != nil {
		return err
	}
	_, err = t.kube.CoreV1().PersistentVolumeClaims(t.namespace).Patch(
		t.ctx, claim.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: userFieldManager})
	return err
}

// unlabelClaim removes the managed-by label from a random claim. In half of the cases, it then
// increases the group's storage size and deletes the claim's Server.
func (t *trial) unlabelClaim() {
	claim, found := pick(t, t.listClaims())
	alsoGrow := t.random.IntN(2) == 0
	if !found {
		return
	}
	t.recordAction(t.setManagedBy(&claim, nil), "remove the operator's label from claim %s", claim.Name)
	if alsoGrow {
		largest := resource.MustParse("3Gi")
		t.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = &largest }, "set the storage size of %s to %s", groupName, &largest)
		server := &v1alpha1.Server{ObjectMeta: t.objectMeta(strings.TrimSuffix(claim.Name, "-data"))}
		t.recordAction(t.userClient.Delete(t.ctx, server), "delete Server %s", server.Name)
	}
}

// setManagedBy sets the managed-by label of a claim. A nil value removes it.
func (t *trial) setManagedBy(claim *corev1.PersistentVolumeClaim, value any) error {
	return t.patchClaim(claim, map[string]any{"metadata": map[string]any{"labels": map[string]any{podspec.LabelManagedBy: value}}})
}

// growClaim simulates a user who increases a claim's storage request.
func (t *trial) growClaim() {
	claim, found := pick(t, t.listClaims())
	size := t.randomSize()
	if !found || size.Cmp(*requestedSize(&claim)) <= 0 {
		return
	}
	err := t.patchClaim(&claim, map[string]any{"spec": map[string]any{"resources": map[string]any{
		"requests": map[string]any{string(corev1.ResourceStorage): size.String()},
	}}})
	t.recordAction(err, "grow claim %s to %s", claim.Name, &size)
}
