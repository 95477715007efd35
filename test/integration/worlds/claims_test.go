// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func requestedSize(claim *corev1.PersistentVolumeClaim) *resource.Quantity {
	size := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	return &size
}

// createClaim simulates a user who creates an ordinal's claim, with or without the managed-by
// label.
func createClaim(t *trial) {
	ordinal, labelled, size := t.random.Int32N(maxReplicas), t.random.IntN(2) == 0, t.randomSize()
	claim := t.user.newClaim(naming.DataClaimName(naming.PersistentServerName(groupName, ordinal)), size)
	if labelled {
		claim.Labels = naming.ManagedLabels()
	}
	t.user.record(t.userClient.Create(t.ctx, claim), "create claim %s of %s, with the operator's label: %v", claim.Name, &size, labelled)
}

// unlabelClaim removes the managed-by label from a random claim. In half of the cases, it then
// increases the group's storage size and deletes the claim's Server.
func unlabelClaim(t *trial) {
	claim, found := pick(t, t.user.listClaims())
	alsoGrow := t.random.IntN(2) == 0
	if !found {
		return
	}
	t.user.record(t.user.setManagedBy(&claim, nil), "remove the operator's label from claim %s", claim.Name)
	if alsoGrow {
		largest := resource.MustParse("3Gi")
		t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = &largest }, "set the storage size of %s to %s", groupName, &largest)
		server := &v1alpha1.Server{ObjectMeta: t.user.objectMeta(strings.TrimSuffix(claim.Name, "-data"))}
		t.user.record(t.userClient.Delete(t.ctx, server), "delete Server %s", server.Name)
	}
}

// growClaim simulates a user who increases a claim's storage request.
func growClaim(t *trial) {
	claim, found := pick(t, t.user.listClaims())
	size := t.randomSize()
	if !found || size.Cmp(*requestedSize(&claim)) <= 0 {
		return
	}
	err := t.user.patchClaim(&claim, map[string]any{"spec": map[string]any{"resources": map[string]any{
		"requests": map[string]any{string(corev1.ResourceStorage): size.String()},
	}}})
	t.user.record(err, "grow claim %s to %s", claim.Name, &size)
}

// newerWorld matches the claim and the ordinal in the message of NewerWorldExists.
var newerWorld = regexp.MustCompile(`claim (\S+) is left from an earlier group .*?, so ` + groupName + `-(\d+) does not start`)

// earlierWorld matches them in the message of EarlierWorldExists.
var earlierWorld = regexp.MustCompile(`claim (\S+) has its earlier world. Put \{ordinal: (\d+),`)

// chooseNewerWorld gives a world the claim that it waits for, if the group reports one.
func (u *user) chooseNewerWorld(group *v1alpha1.ServerGroup) {
	for _, waits := range []*regexp.Regexp{newerWorld, earlierWorld} {
		if match := waits.FindStringSubmatch(describeConditions(group)); match != nil {
			ordinal, _ := strconv.Atoi(match[2])
			u.editGroup(func(g *v1alpha1.ServerGroup) { assignClaim(g, int32(ordinal), match[1]) }, "continue on claim %s", match[1])
		}
	}
}

// rejectNewerWorld takes that claim from the group instead.
func (u *user) rejectNewerWorld(group *v1alpha1.ServerGroup) {
	if match := newerWorld.FindStringSubmatch(describeConditions(group)); match != nil {
		patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"`+v1alpha1.LabelWorldOf+`":null}}}`))
		u.record(u.client.Patch(u.ctx, &corev1.PersistentVolumeClaim{ObjectMeta: u.objectMeta(match[1])}, patch), "take claim %s from the group", match[1])
	}
}
