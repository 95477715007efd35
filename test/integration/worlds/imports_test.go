// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

const (
	// importPrefix begins the names of claims that only users may create.
	importPrefix = "imported-"
	// rivalName is a second Persistent group, which tries to use the claims of the first.
	rivalName = "rival"
	// formerPrefix begins the names of the pods that used an imported claim before.
	formerPrefix = "former-"
)

// claimOf returns the claim that a group's spec gives an ordinal.
func claimOf(group *v1alpha1.ServerGroup, ordinal int32) string {
	return cmp.Or(podspec.ExistingClaimOf(group, &ordinal).Name, podspec.DataClaimName(podspec.PersistentServerName(group.Name, ordinal)))
}

func removeEntry(group *v1alpha1.ServerGroup, ordinal int32) {
	group.Spec.Storage.ExistingClaims = slices.DeleteFunc(group.Spec.Storage.ExistingClaims, func(entry v1alpha1.ExistingClaim) bool {
		return *entry.Ordinal == ordinal
	})
}

func assignClaim(group *v1alpha1.ServerGroup, ordinal int32, claim string) {
	removeEntry(group, ordinal)
	group.Spec.Storage.ExistingClaims = append(group.Spec.Storage.ExistingClaims, v1alpha1.ExistingClaim{Ordinal: &ordinal, Name: claim})
}

// importClaim gives an ordinal a claim with a new name. In one of five cases, the claim does not
// exist. In two of five, the pod of a former workload still mounts it.
func (t *trial) importClaim() {
	t.imports++
	ordinal, variant, name := t.random.Int32N(maxReplicas-1), t.random.IntN(5), importPrefix+strconv.Itoa(t.imports)
	if variant > 0 {
		t.createImportedClaim(name)
	}
	if variant > 2 {
		t.createFormerPod(name)
	}
	t.editGroup(func(g *v1alpha1.ServerGroup) { assignClaim(g, ordinal, name) }, "give ordinal %d the claim %s", ordinal, name)
}

func (t *trial) createImportedClaim(name string) {
	claim := t.newClaim(name, resource.MustParse("1Gi"))
	claim.Labels = map[string]string{podspec.LabelManagedBy: podspec.ManagedBy, v1alpha1.LabelWorldOf: groupName}
	t.recordAction(t.userClient.Create(t.ctx, claim), "create claim %s", name)
}

func (t *trial) createFormerPod(claim string) {
	pod := &corev1.Pod{ObjectMeta: t.objectMeta(formerPrefix + claim)}
	pod.Spec.Volumes = []corev1.Volume{{Name: "world"}}
	pod.Spec.Volumes[0].PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}
	pod.Spec.Containers = []corev1.Container{{
		Name: "game", Image: "example.test/former", VolumeMounts: []corev1.VolumeMount{{Name: "world", MountPath: "/data"}},
	}}
	err := t.userClient.Create(t.ctx, pod)
	t.recordAction(err, "create pod %s on claim %s", pod.Name, claim)
	if err == nil {
		t.counters.increment(formerPods)
	}
}

// swapClaims swaps the claims of two ordinals. In half of the cases, it then deletes a Server, so
// that its replacement meets the other ordinal's pod.
func (t *trial) swapClaims() {
	first := t.random.Int32N(maxReplicas)
	second := (first + 1) % maxReplicas
	t.editGroup(func(g *v1alpha1.ServerGroup) {
		firstClaim, secondClaim := claimOf(g, first), claimOf(g, second)
		assignClaim(g, first, secondClaim)
		assignClaim(g, second, firstClaim)
	}, "swap the claims of ordinals %d and %d", first, second)
	if t.random.IntN(2) == 0 {
		t.deleteServer()
	}
}

// resetClaims returns all ordinals to their default claims.
func (t *trial) resetClaims() {
	t.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.ExistingClaims = nil }, "remove storage.existingClaims")
}

// createRival creates a second group that names a random claim. In three of four cases, it also
// hands the claim to that group.
func (t *trial) createRival() {
	claim, found := pick(t, t.listClaims())
	handOver := t.random.IntN(4) > 0
	if !found {
		return
	}
	group := &v1alpha1.ServerGroup{ObjectMeta: t.objectMeta(rivalName)}
	group.Spec = persistentSpec(1, resource.MustParse("1Gi"), expandableClass)
	assignClaim(group, 0, claim.Name)
	err := t.userClient.Create(t.ctx, group)
	t.recordAction(err, "create ServerGroup %s on claim %s", rivalName, claim.Name)
	if err == nil && handOver {
		t.counters.increment(rivalsCreated)
		t.recordAction(t.handOver(&claim, rivalName), "hand claim %s to %s", claim.Name, rivalName)
	}
}

func (t *trial) handOver(claim *corev1.PersistentVolumeClaim, group string) error {
	return t.patchClaim(claim, map[string]any{"metadata": map[string]any{"labels": map[string]any{v1alpha1.LabelWorldOf: group}}})
}

// finishImports removes the other users of the group's claims, creates the claims that the group
// names, and hands all claims to the group.
func (t *trial) finishImports(group *v1alpha1.ServerGroup) {
	if err := t.userClient.Delete(t.ctx, &v1alpha1.ServerGroup{ObjectMeta: t.objectMeta(rivalName)}); err == nil {
		t.recordAction(err, "delete ServerGroup %s", rivalName)
	}
	for _, pod := range t.listPods() {
		if pod.Labels[podspec.LabelGroup] != groupName && !podspec.IsRunPod(&pod) && len(mountedClaims(&pod)) > 0 && pod.DeletionTimestamp == nil {
			t.recordAction(t.userClient.Delete(t.ctx, &pod), "delete pod %s of another workload", pod.Name)
		}
	}
	exists := map[string]bool{}
	for _, claim := range t.listClaims() {
		exists[claim.Name] = true
		if podspec.GroupOfClaim(&claim) != groupName {
			t.recordAction(t.handOver(&claim, groupName), "hand claim %s to %s", claim.Name, groupName)
		}
	}
	for _, entry := range group.Spec.Storage.ExistingClaims {
		if !exists[entry.Name] && !strings.HasPrefix(entry.Name, restorePrefix) {
			t.createImportedClaim(entry.Name)
		}
	}
}
