// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"os"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// The contents of copiedFile that a later spec expects.
const (
	inSnapshot = "Written before the upgrade."
	onOldPod   = "Written beside the old agent."
)

func itServesPluginsOnOldPods(u *upgrade) {
	network, oldPlugin := &u.network, u.oldPlugin()
	It("serves both plugins on an old pod", func(ctx SpecContext) {
		Expect(agentImage(ctx, worldServer)).To(Equal(u.old.operatorImage))
		oldPlugin.expectStatus(ctx, network)
		Expect(oldPlugin.get(ctx, worldServer)).To(Equal(inSnapshot))
		currentPlugin.putAndGet(ctx, worldServer, "Written by the new plugin.")
		oldPlugin.putAndGet(ctx, worldServer, onOldPod)
		// The next spec checks that the copies have disturbed no pod and no player.
		network.files = worldFiles()
	})
}

func itServesTheOldPluginOnNewPods(u *upgrade) {
	network, oldPlugin := &u.network, u.oldPlugin()
	It("serves the old plugin on a new pod and on a sleeping world", func(ctx SpecContext) {
		Expect(agentImage(ctx, worldServer)).To(Equal(u.current.operatorImage))
		oldPlugin.expectStatus(ctx, network)
		Expect(oldPlugin.get(ctx, worldServer)).To(Equal(onOldPod))
		oldPlugin.putAndGet(ctx, worldServer, "Written beside the new agent.")
		oldPlugin.putAndGet(ctx, islandServer, "Written to a sleeping world.")
		Expect(network.players.Disconnected()).To(Succeed())
	})
}

func itServesTheOldPluginAfterARestore(u *upgrade) {
	network, oldPlugin := &u.network, u.oldPlugin()
	It("has the old snapshot's file in the restored world", func(ctx SpecContext) {
		Expect(oldPlugin.get(ctx, worldServer)).To(Equal(inSnapshot))
	})

	It("lets the old plugin stop a world for a copy, and start it again", func(ctx SpecContext) {
		replaceWorldPod(ctx, func() { oldPlugin.putAndGet(ctx, worldServer, "Written to a stopped world.", "--restart", "--yes") })
		network.joinWorld(ctx, "Zoe")
	})
}

// kubectlPlugin is the file name of a plugin in bin/e2e-olm.
type kubectlPlugin string

const currentPlugin kubectlPlugin = "kubectl-spawnery"

func (u *upgrade) oldPlugin() kubectlPlugin { return currentPlugin + "-" + kubectlPlugin(u.from) }

// copiedFile is the file that the plugins write in a game's data directory.
const copiedFile = "rules.txt"

// run expects a command to succeed in the network's namespace, and returns its output.
func (p kubectlPlugin) run(ctx context.Context, args ...string) string {
	GinkgoHelper()
	// The files command waits for its pod without a limit.
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return run(newCommand(ctx, inBin("e2e-olm", string(p)), append(args, inNetwork)...))
}

// putAndGet writes copiedFile, reads it back, and waits until the files pods are gone.
func (p kubectlPlugin) putAndGet(ctx context.Context, world, content string, putFlags ...string) {
	GinkgoHelper()
	By("copying a file to and from " + world + " with " + string(p))
	local := filepath.Join(newDir(), copiedFile)
	Expect(os.WriteFile(local, []byte(content), 0o644)).To(Succeed())
	p.run(ctx, append([]string{"files", "put", world, local, copiedFile}, putFlags...)...)
	Expect(p.get(ctx, world)).To(Equal(content))
	Eventually(ctx, cluster.Pods).WithArguments(naming.Role(naming.RoleFiles)).Should(BeEmpty())
}

// get returns the content of copiedFile.
func (p kubectlPlugin) get(ctx context.Context, world string) string {
	GinkgoHelper()
	local := filepath.Join(newDir(), copiedFile)
	p.run(ctx, "files", "get", world, copiedFile, local)
	return string(readFile(local))
}

// expectStatus waits until the status command shows the network's players and no Error.
func (p kubectlPlugin) expectStatus(ctx context.Context, n *runningNetwork) {
	GinkgoHelper()
	Eventually(ctx, func(g Gomega) {
		g.Expect(p.run(ctx, "status")).To(And(
			MatchRegexp(`ProxyGroup %s: Ready,.* %d players`, edge, len(n.players.Names())),
			MatchRegexp(`%s: Ready,.* %d/20 players`, worldServer, len(n.players.On(worldServer))),
			Not(ContainSubstring("Error:")),
		))
	}).Should(Succeed())
}
