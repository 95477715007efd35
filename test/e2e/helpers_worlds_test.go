// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// Storage classes of the test cluster.
const (
	// localClass binds a volume, and therefore its pod, to one node.
	localClass = "local"
	// sharedClass provides volumes that every node can mount.
	sharedClass = "shared"
	// expandableClass is like localClass, but allows volume expansion.
	expandableClass = "growing"
)

// persistentGroup describes a Persistent group that a spec creates.
type persistentGroup struct {
	name     string
	replicas int
	// storageClass defaults to the cluster's default class.
	storageClass string
	// node is the only node that may run the servers. It defaults to any node.
	node string
	// imageTag is the tag of the image spawnery.test/double. It defaults to paper.
	imageTag string
	// graceSeconds is terminationGracePeriodSeconds. It defaults to 20.
	graceSeconds int
	env          []corev1.EnvVar
	user         *v1alpha1.ServerUser
	template     []v1alpha1.TemplateLayer
	overlay      []v1alpha1.ConfigOverlay

	existingClaims []v1alpha1.ExistingClaim
	backup         *v1alpha1.BackupPolicy
	// secondClaim is mounted at the directory with its name in the data directory.
	secondClaim string
	properties  map[string]string
}

// manifest returns the ServerGroup without empty fields, like a manifest that a user writes.
func (p persistentGroup) manifest() map[string]any {
	storage := map[string]any{"size": "16Mi"}
	if p.storageClass != "" {
		storage["storageClassName"] = p.storageClass
	}
	if p.existingClaims != nil {
		storage["existingClaims"] = p.existingClaims
	}
	server := map[string]any{"acceptEula": true}
	if p.user != nil {
		server["user"] = p.user
	}
	if p.properties != nil {
		server["properties"] = p.properties
	}
	if p.template != nil {
		server["template"] = p.template
	}
	spec := map[string]any{
		"networkRef": map[string]any{"name": "production"},
		"type":       v1alpha1.GroupPersistent,
		"image":      "spawnery.test/double:" + cmp.Or(p.imageTag, "paper"),
		"maxPlayers": seatsPerServer,
		"replicas":   p.replicas,
		"server":     server,
		"storage":    storage,
		"drain":      map[string]any{"timeoutSeconds": 30},

		"terminationGracePeriodSeconds": cmp.Or(p.graceSeconds, 20),
		"failedRetentionSeconds":        10,
	}
	if p.node != "" {
		spec["scheduling"] = map[string]any{"nodeSelector": map[string]any{corev1.LabelHostname: p.node}}
	}
	if p.overlay != nil {
		spec["configOverlay"] = p.overlay
	}
	if p.backup != nil {
		spec["backup"] = p.backup
	}
	if p.secondClaim != "" {
		spec["volumes"] = []v1alpha1.Volume{{Name: "second", PersistentVolumeClaim: v1alpha1.ClaimVolume{ClaimName: p.secondClaim}}}
		spec["volumeMounts"] = []v1alpha1.VolumeMount{{Name: "second", MountPath: "/data/" + p.secondClaim}}
	}
	if p.env != nil {
		spec["env"] = p.env
	}
	return map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": "ServerGroup",
		"metadata": map[string]any{"name": p.name, "namespace": framework.Namespace},
		"spec":     spec,
	}
}

// createPersistentGroups creates groups and waits until their servers are Ready. The cleanup deletes
// the groups, and also their claims, because the operator never deletes a claim.
func createPersistentGroups(ctx context.Context, groups ...persistentGroup) {
	GinkgoHelper()
	names := make([]string, len(groups))
	items := make([]any, len(groups))
	for i, group := range groups {
		names[i], items[i] = group.name, group.manifest()
	}
	DeferCleanup(func(ctx context.Context) {
		selector := fmt.Sprintf("%s in (%s)", naming.LabelGroup, strings.Join(names, ","))
		kubectl(ctx, append([]string{"delete", "servergroup", inNetwork, "--ignore-not-found"}, names...)...)
		kubectl(ctx, "wait", "--for=delete", "pod", "-l", selector, inNetwork, timeoutArg)
		kubectl(ctx, "delete", "pvc", "-l", selector, inNetwork)
	})
	list, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": items})
	Expect(err).NotTo(HaveOccurred())
	apply(ctx, string(list))
	for _, group := range groups {
		waitForSize(ctx, group.name, group.replicas)
	}
}

// scaleGroup sets the replicas of a Persistent group and waits until it has that size.
func scaleGroup(ctx context.Context, group string, replicas int) {
	GinkgoHelper()
	patchGroup(ctx, group, fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas))
	waitForSize(ctx, group, replicas)
}

// visitAllWorlds connects bots to a group until each of its servers has received a bot. That can
// take more bots than servers, because earlier players may be spread unevenly.
func visitAllWorlds(ctx context.Context, players *framework.Players, group persistentGroup, namePrefix string) {
	GinkgoHelper()
	visited := map[string]bool{}
	for i := 1; len(visited) < group.replicas && i <= group.replicas*seatsPerServer/2; i++ {
		visited[joinGroup(ctx, players, namePrefix+strconv.Itoa(i), group.name)] = true
	}
	Expect(visited).To(HaveLen(group.replicas), "servers of %s that received a bot", group.name)
}

// joinWorld connects a bot to a Persistent group. It returns the join count (see framework.JoinCountFormat)
// of the first world that the bot reached.
func joinWorld(ctx context.Context, players *framework.Players, name, group string) int {
	GinkgoHelper()
	joinGroup(ctx, players, name, group)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	joins := 0
	Expect(errorOf(players.Bot(name).WaitLine(ctx, func(line string) bool {
		_, err := fmt.Sscanf(line, framework.JoinCountFormat, &joins)
		return err == nil
	}))).To(Succeed())
	return joins
}

// expectConsecutiveJoinCounts checks that the join counts (see framework.JoinCountFormat) that a server sent
// to the players are consecutive numbers. If the world lost data, a count appears twice.
func expectConsecutiveJoinCounts(players *framework.Players, server string) {
	GinkgoHelper()
	var counts []int
	for _, name := range players.Names() {
		counts = append(counts, framework.JoinCounts(players.Bot(name), server)...)
	}
	Expect(len(counts)).To(BeNumerically(">=", 2), "the check needs at least two joins on %s", server)
	slices.Sort(counts)
	for i, joins := range counts {
		Expect(joins).To(Equal(counts[0]+i), "join counts of %s = %v, want consecutive numbers", server, counts)
	}
}

// getClaim returns the claim that stores a server's world.
func getClaim(ctx context.Context, server string) *corev1.PersistentVolumeClaim {
	GinkgoHelper()
	var claim corev1.PersistentVolumeClaim
	Expect(cluster.Get(ctx, networkKey(naming.DataClaimName(server)), &claim)).To(Succeed())
	return &claim
}

// expectSameClaim checks that a claim still exists, is bound to the same volume and has no owner.
func expectSameClaim(ctx context.Context, before *corev1.PersistentVolumeClaim) {
	GinkgoHelper()
	var claim corev1.PersistentVolumeClaim
	Expect(cluster.Get(ctx, client.ObjectKeyFromObject(before), &claim)).To(Succeed())
	Expect(claim).To(SatisfyAll(
		HaveField("UID", before.UID),
		HaveField("Spec.VolumeName", before.Spec.VolumeName),
		HaveField("Status.Phase", corev1.ClaimBound),
		HaveField("DeletionTimestamp", BeNil()),
		HaveField("OwnerReferences", BeEmpty()),
	), "claim %s", before.Name)
}
