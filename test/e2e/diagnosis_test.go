// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// leakingGame prints its error only to its output, and stays alive after its port has closed.
const leakingGame = `
  type: Persistent
  replicas: 1
  storage: {size: 16Mi}
  image: spawnery.test/double:paper
  server: {acceptEula: true}
  startupDeadlineSeconds: 40
  command: [/bin/sh, -c, "trap 'exit 143' TERM; /double -paper & echo $! >/tmp/pid; wait; echo java.lang.OutOfMemoryError: Java heap space; /bin/busybox sleep 600 & wait"]`

var _ = Describe("The diagnosis of a game", Label("cli", slowLabel), orderSleep, func() {
	create := func(ctx context.Context, group, spec string) {
		GinkgoHelper()
		DeferCleanup(deleteWorlds, []string{group})
		apply(ctx, fmt.Sprintf(worldGroupManifest, group, spec))
	}
	eventuallyWhy := func(ctx context.Context, args ...string) AsyncAssertion {
		return Eventually(ctx, func() (string, error) { return spawnery(ctx, append([]string{"why"}, args...)...) }).WithTimeout(3 * timeout)
	}

	It("names the CPU limit that throttles Minestom, until the limit is raised", func(ctx SpecContext) {
		const group = "throttled"
		create(ctx, group, strings.Replace(guestbookGame, "limits: {", "limits: {cpu: 100m, ", 1))
		eventuallyWhy(ctx, group).Should(MatchRegexp(`(?s)CPU: \d+m of 100m.* MiB of 512 MiB.*The CPU limit throttles the game`))
		waitForSize(ctx, group, 1)

		old := podUID(ctx, group+"-0")
		patchGroup(ctx, group, `{"spec":{"resources":{"limits":{"cpu":"2"}}}}`)
		waitForNewPod(ctx, group+"-0", old)
		eventuallyWhy(ctx, group, "--measure").Should(And(MatchRegexp(`CPU: \d+m of 2000m`), Not(ContainSubstring("throttles"))))
	})

	It("keeps the output of a frozen game after its pod is gone", func(ctx SpecContext) {
		const group = "leaking"
		create(ctx, group, leakingGame)
		waitForSize(ctx, group, 1)
		old := podUID(ctx, group+"-0")
		Expect(errorOf(execInGame(ctx, group+"-0", "sh", "-c", "kill -9 $(cat /tmp/pid)"))).To(Succeed())
		eventuallyWhy(ctx, group).Should(ContainSubstring("> java.lang.OutOfMemoryError: Java heap space"))
		waitForNewPod(ctx, group+"-0", old)
		Expect(getGroup(ctx, group).Status.RecentCrashes).To(ConsistOf(HaveField("Cause", v1alpha1.CrashOutOfMemory)))
	})
})
