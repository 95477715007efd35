// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	scorecard "github.com/operator-framework/api/pkg/apis/scorecard/v1alpha3"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
	"github.com/spawnery/spawnery-operator/test/scorecard/broken"
)

var operatorSDK = installer{
	name:   "operator-sdk run bundle-upgrade",
	labels: Labels{"v0", "sdk"},
	install: func(ctx context.Context, u *upgrade) {
		startCluster(ctx)
		u.publish(ctx)
		const index = "spawnery.test/index:empty"
		registry.Push(ctx, index, emptyCatalogImage(ctx))
		// The namespace is not restricted, because the SDK's catalog pod does not meet that level.
		kubectl(ctx, "create", "namespace", framework.SystemNamespace)
		run(newCommand(ctx, inBin("operator-sdk"), "run", "bundle", registry.DirectName(u.old.Image),
			"--index-image", registry.DirectName(index), inSystem, timeoutArg))
		waitUntilInstalled(ctx, u.old)
	},
	upgrade: func(ctx context.Context, u *upgrade) {
		run(newCommand(ctx, inBin("operator-sdk"), "run", "bundle-upgrade", registry.DirectName(u.current.Image), inSystem, timeoutArg))
		waitUntilInstalled(ctx, u.current)
	},
	lastSpecs: itPassesTheSDKChecks,
}

func itPassesTheSDKChecks(u *upgrade) {
	current := &u.current
	Describe("scorecard", func() {
		var config string

		BeforeAll(func(ctx SpecContext) {
			config = prepareScorecard(ctx, current.Dir)
		})

		It("passes every test in pods", func(ctx SpecContext) {
			expectScorecardPasses(ctx, current.Dir, config)
		})

		for _, defect := range broken.Bundles {
			It("fails the test "+defect.Test+" for a broken bundle", func(ctx SpecContext) {
				dir := copyDir(current.Dir)
				Expect(defect.Break(dir)).To(Succeed())
				results, err := runScorecard(ctx, dir, "--config", config, "--selector=test="+defect.Test)
				Expect(results).To(ConsistOf(And(
					HaveField("State", scorecard.FailState),
					HaveField("Errors", ContainElement(ContainSubstring(defect.WantError))),
				)))
				Expect(err).To(HaveOccurred(), "the exit code")
			})
		}
	})

	It("serves protected metrics after the Subscription turns them on", func(ctx SpecContext) {
		patchSpec(ctx, strings.TrimSpace(kubectl(ctx, "get", "subscription", inSystem, "--output=name")),
			`{"config": {"env": [{"name": "METRICS_BIND_ADDRESS", "value": ":8443"}, {"name": "METRICS_SECURE", "value": "true"}]}}`)
		kubectl(ctx, "create", "serviceaccount", "prometheus", inSystem)
		token := strings.TrimSpace(kubectl(ctx, "create", "token", "prometheus", inSystem))
		Eventually(ctx, scrapeManager).WithArguments("").Should(HavePrefix("401 "))
		Eventually(ctx, scrapeManager).WithArguments(token).Should(HavePrefix("403 "))

		kubectl(ctx, "create", "clusterrolebinding", "prometheus", "--clusterrole=spawnery-metrics-reader",
			"--serviceaccount="+framework.SystemNamespace+":prometheus")
		Eventually(ctx, scrapeManager).WithArguments(token).Should(And(HavePrefix("200 "), ContainSubstring(`controller="servergroup"`)))
	})
}
