// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

// subscription upgrades to the candidate channel. That channel lacks the installed version, so no entry
// replaces or skips it by name, and only olm.skipRange leads to the working tree.
var subscription = installer{
	name:   "a Subscription, with a change of channel, a manual approval and a skipped version",
	labels: Labels{"v0", "subscription"},
	install: func(ctx context.Context, u *upgrade) {
		startCluster(ctx)
		u.publish(ctx)
		install(ctx, olmtest.Catalog{Stable: entries(u.old)})
		waitUntilInstalled(ctx, u.old)
	},
	upgrade: func(ctx context.Context, u *upgrade) {
		skipped := publishAsLaterPatch(ctx, inBin("released", u.from), u.from)
		replaceCatalog(ctx, olmtest.Catalog{Stable: entries(u.old), Candidates: entries(skipped, u.current)})
		Consistently(ctx, installPlans).WithTimeout(threeResyncs).Should(HaveEach(HaveField("CSV", u.old.csvName)), "the stable channel has no newer version")

		patchSpec(ctx, "subscription/"+olmtest.PackageName, `{"channel": "candidate-v0", "installPlanApproval": "Manual"}`)
		var plan installPlan
		Eventually(ctx, installPlans).Should(ContainElement(And(HaveField("CSV", u.current.csvName), HaveField("Phase", "RequiresApproval")), &plan))
		Consistently(ctx, csvPhases).WithTimeout(threeResyncs / 3).Should(Equal(map[string]string{u.old.csvName: "Succeeded"}))

		patchSpec(ctx, "installplan/"+plan.Name, `{"approved": true}`)
		waitUntilInstalled(ctx, u.current)
		Expect(installPlans(ctx)).To(HaveEach(HaveField("CSV", BeElementOf(u.old.csvName, u.current.csvName))))
	},
	lastSpecs: itRemovesTheSubscription,
}

func itRemovesTheSubscription(u *upgrade) {
	network := &u.network
	It("leaves objects, worlds and players alone when the operator is removed", func(ctx SpecContext) {
		network.remember(ctx)
		runManualSteps(ctx, olmtest.ManualSteps(GinkgoTB(), olmtest.RemovalHeading))
		Expect(csvPhases(ctx)).To(BeEmpty())
		Expect(managerPods(ctx)).To(BeEmpty())
		network.expectUnchanged(ctx)

		By("joining without a manager")
		Expect(network.players.JoinBots(ctx, timeout, "Late")).To(Succeed())
		Expect(network.joinAsBanned(ctx)).To(beRefusedByBan())
	})
}
