// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"cmp"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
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
	return cmp.Or(podspec.ExistingClaimOf(group, &ordinal).Name, naming.DataClaimName(naming.PersistentServerName(group.Name, ordinal)))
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
func importClaim(t *trial) {
	t.imports++
	ordinal, variant, name := t.random.Int32N(maxReplicas-1), t.random.IntN(5), importPrefix+strconv.Itoa(t.imports)
	if variant > 0 {
		t.user.createImportedClaim(name)
	}
	if variant > 2 {
		t.user.createFormerPod(name)
	}
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { assignClaim(g, ordinal, name) }, "give ordinal %d the claim %s", ordinal, name)
}

// swapClaims swaps the claims of two ordinals. In half of the cases, it then deletes a Server, so
// that its replacement meets the other ordinal's pod.
func swapClaims(t *trial) {
	first := t.random.Int32N(maxReplicas)
	second := (first + 1) % maxReplicas
	t.user.editGroup(func(g *v1alpha1.ServerGroup) {
		firstClaim, secondClaim := claimOf(g, first), claimOf(g, second)
		assignClaim(g, first, secondClaim)
		assignClaim(g, second, firstClaim)
	}, "swap the claims of ordinals %d and %d", first, second)
	if t.random.IntN(2) == 0 {
		deleteServer(t)
	}
}

// resetClaims returns all ordinals to their default claims.
func resetClaims(t *trial) {
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.ExistingClaims = nil }, "remove storage.existingClaims")
}

// createRival creates a second group that names a random claim. In three of four cases, it also
// hands the claim to that group.
func createRival(t *trial) {
	claim, found := pick(t, t.user.listClaims())
	handOver := t.random.IntN(4) > 0
	if !found {
		return
	}
	group := &v1alpha1.ServerGroup{ObjectMeta: t.user.objectMeta(rivalName)}
	group.Spec = persistentSpec(1, resource.MustParse("1Gi"), expandableClass)
	assignClaim(group, 0, claim.Name)
	err := t.userClient.Create(t.ctx, group)
	t.user.record(err, "create ServerGroup %s on claim %s", rivalName, claim.Name)
	if err == nil && handOver {
		t.counters.increment(rivalsCreated)
		t.user.record(t.user.handOver(&claim, rivalName), "hand claim %s to %s", claim.Name, rivalName)
	}
}
