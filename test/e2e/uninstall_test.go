// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("Uninstalling the operator", Label("persistent"), orderUninstall, func() {
	It("keeps a world for the next installation", Label(smokeLabel), func(ctx SpecContext) {
		players := startScenario(ctx)
		joins := joinWorld(ctx, players, "Wilma", survival)
		claim := getClaim(ctx, survivalServer)
		players.Leave()
		DeferCleanup(func(ctx SpecContext) {
			if CurrentSpecReport().Failed() {
				installOperator(ctx)
			}
		})

		By("running kubectl spawnery uninstall")
		Expect(spawnery(ctx, "uninstall", inSystem, "--yes", timeoutArg)).To(MatchRegexp(`(?s)Stays:.*PersistentVolumeClaim minecraft/` + claim.Name))
		left := kubectl(ctx, "get", "--ignore-not-found", "-k", operatorOverlay, "-o", "name")
		Expect(strings.Fields(left)).To(ConsistOf("namespace/" + framework.SystemNamespace))
		Expect(kubectl(ctx, "get", "pods", inNetwork, "-l", naming.LabelRole, "-o", "name")).To(BeEmpty())
		expectSameClaim(ctx, claim)

		By("installing the operator again")
		installOperator(ctx)
		expectSameClaim(ctx, claim)
		players.Address = waitForAddress(ctx, edge)
		Expect(joinWorld(ctx, players, "Xaver", survival)).To(Equal(joins + 1))
		Expect(getClaim(ctx, survivalServer).Labels).To(HaveKeyWithValue(naming.LabelManagedBy, naming.ManagedBy))
	})
})
