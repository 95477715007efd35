// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

var subscription = installer{
	name:    "a Subscription",
	labels:  Labels{"v0"},
	install: subscribe,
	upgrade: func(ctx context.Context, u *upgrade) {
		replaceCatalog(ctx, olmtest.Catalog{Stable: entries(u.old, u.current)})
		waitUntilInstalled(ctx, u.current)
	},
	lastSpecs: func(u *upgrade) {
		It("passes the scorecard", func(ctx SpecContext) {
			expectScorecardPasses(ctx, u.current.Dir, prepareScorecard(ctx, u.current.Dir))
		})
	},
}

// skippingSubscription starts from the first release.
var skippingSubscription = installer{
	name:   "a Subscription that jumps over a version by skipRange",
	labels: Labels{"v0"},
	install: func(ctx context.Context, u *upgrade) {
		commit615ca04.build(ctx)
		subscribe(ctx, u)
	},
	upgrade: func(ctx context.Context, u *upgrade) {
		// The new catalog lacks the installed version, so no entry replaces or skips it by name.
		replaceCatalog(ctx, olmtest.Catalog{Stable: entries(commit615ca04.publish(ctx), u.current)})
		waitUntilInstalled(ctx, u.current)
		Expect(installPlans(ctx)).To(HaveEach(HaveField("CSV", BeElementOf(u.old.csvName, u.current.csvName))))
	},
	lastSpecs: itRemovesTheSubscription,
}

var manualSubscription = installer{
	name:   "a change of channel and a manual approval",
	labels: Labels{"v0"},
	install: func(ctx context.Context, u *upgrade) {
		startCluster(ctx)
		u.publish(ctx)
		install(ctx, olmtest.Catalog{Stable: entries(u.old), Candidates: entries(u.current)})
		waitUntilInstalled(ctx, u.old)
	},
	upgrade: func(ctx context.Context, u *upgrade) {
		Expect(installPlans(ctx)).To(HaveEach(HaveField("CSV", u.old.csvName)), "the stable channel has no newer version")
		patchSpec(ctx, "subscription/"+olmtest.PackageName, `{"channel": "candidate-v0", "installPlanApproval": "Manual"}`)
		var plan installPlan
		Eventually(ctx, installPlans).Should(ContainElement(And(HaveField("CSV", u.current.csvName), HaveField("Phase", "RequiresApproval")), &plan))
		Consistently(ctx, csvPhases).WithTimeout(threeResyncs / 3).Should(Equal(map[string]string{u.old.csvName: "Succeeded"}))

		patchSpec(ctx, "installplan/"+plan.Name, `{"approved": true}`)
		waitUntilInstalled(ctx, u.current)
	},
	lastSpecs: itRemovesTheSubscription,
}

func subscribe(ctx context.Context, u *upgrade) {
	GinkgoHelper()
	startCluster(ctx)
	u.publish(ctx)
	install(ctx, olmtest.Catalog{Stable: entries(u.old)})
	waitUntilInstalled(ctx, u.old)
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
