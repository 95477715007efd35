// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
)

const backupManifest = `
apiVersion: spawnery.cloud/v1alpha1
kind: Backup
metadata: {name: %s}
spec: {groupRef: {name: %s}, ordinal: 0}
`

const restoreManifest = `
apiVersion: spawnery.cloud/v1alpha1
kind: Restore
metadata: {name: %s}
spec: {groupRef: {name: %s}, source: {%s}}
`

// worldSnapshot is a backup of the world.
type worldSnapshot struct {
	id string
	// joins is how many players had joined the world.
	joins int
}

// addRepository gives the world's group a restic repository on a claim.
func addRepository(ctx context.Context) {
	GinkgoHelper()
	registry.Push(ctx, resticImage, imageregistry.Read(ctx, GinkgoTB(), inBin("image", "restic.tar")))
	kubectl(ctx, "apply", "-f", "testdata/repository.yaml")
	useRepository(ctx, survival)
}

func useRepository(ctx context.Context, group string) {
	GinkgoHelper()
	patchGroup(ctx, group, fmt.Sprintf(`{"backup": {"repository": {"secretRef": {"name": "backups"}, "claimName": "backups", "image": %q}}}`, resticImage))
}

func patchGroup(ctx context.Context, group, spec string) {
	GinkgoHelper()
	kubectl(ctx, "patch", "servergroup", group, inNetwork, "--type=merge", "--patch", `{"spec": `+spec+`}`)
}

// backUp backs up the running world.
func (n *runningNetwork) backUp(ctx context.Context, name string) worldSnapshot {
	GinkgoHelper()
	return worldSnapshot{id: backUpGroup(ctx, survival, name), joins: n.joins}
}

// backUpGroup backs up a group's first world, and returns the snapshot's ID.
func backUpGroup(ctx context.Context, group, name string) string {
	GinkgoHelper()
	By("backing up the world of " + group)
	apply(ctx, fmt.Sprintf(backupManifest, name, group))
	expectSuccess(ctx, "mcbackup/"+name)
	return statusField(ctx, "mcbackup/"+name, "snapshotID")
}

// restoreGroup restores a snapshot into a new claim, and gives that claim to the group's first world.
func restoreGroup(ctx context.Context, group, source string) {
	GinkgoHelper()
	By("restoring the world of " + group)
	name := group + "-restored"
	apply(ctx, fmt.Sprintf(restoreManifest, name, group, source))
	expectSuccess(ctx, "mcrestore/"+name)
	patchGroup(ctx, group, fmt.Sprintf(`{"storage": {"existingClaims": [{"ordinal": 0, "name": %q}]}}`, name))
}

// restore changes the world, starts it from a snapshot, and checks that the change is gone.
// All players leave.
func (n *runningNetwork) restore(ctx context.Context, snapshot worldSnapshot) {
	GinkgoHelper()
	n.joinWorld(ctx, "Vandal")
	Expect(n.players.Disconnected()).To(Succeed())
	n.players.Leave()

	replaceWorldPod(ctx, func() { restoreGroup(ctx, survival, fmt.Sprintf("snapshotID: %q", snapshot.id)) })
	n.joins = snapshot.joins
	n.joinWorld(ctx, "Rita")
	Expect(n.joins).To(Equal(snapshot.joins+1), "the restored world's count of joins")
}

// expectSuccess waits for the end of a Backup or a Restore.
func expectSuccess(ctx context.Context, object string) {
	GinkgoHelper()
	phase := func() v1alpha1.RunPhase { return v1alpha1.RunPhase(statusField(ctx, object, "phase")) }
	Eventually(ctx, phase).Should(Satisfy(v1alpha1.RunPhase.Ended))
	Expect(phase()).To(Equal(v1alpha1.RunSucceeded), statusField(ctx, object, "conditions"))
}

func statusField(ctx context.Context, object, field string) string {
	GinkgoHelper()
	return strings.TrimSpace(kubectl(ctx, "get", object, inNetwork, "--output=jsonpath={.status."+field+"}"))
}
