// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("drill", func() {
	var n actionNetwork
	BeforeEach(func(ctx SpecContext) { n = newBackupNetwork(ctx, env.Namespace(GinkgoTB())) })

	It("tests each world of a group, and fails with the cause if one fails", func(ctx SpecContext) {
		result := n.start(ctx, "drill", "survival")
		Eventually(n.restores, actionTimeout).WithArguments(ctx).Should(HaveLen(2))
		drills := n.restores(ctx)
		Expect(drills).To(HaveEach(And(HaveField("Spec.Drill", HaveValue(BeTrue())), HaveField("OwnerReferences", ConsistOf(HaveField("Name", "survival"))))))
		setRunStatus(ctx, &drills[1], succeeded)
		setRunStatus(ctx, &drills[0], runState(v1alpha1.RunFailed, "RepositoryDamaged", "repair it"))
		Eventually(result, actionTimeout).Should(Receive(HaveSuffix(
			"The drill of survival-1 passed: snapshot 4f1c9a2e can be restored, with 3.0 MiB in 12 files.\n"+
				"error: drill %s failed: RepositoryDamaged: repair it", drills[0].Name)))
		Expect(n.backups(ctx)).To(BeEmpty())
	})

	It("refuses bad input and a viewer, and selects a stopped ordinal", func(ctx SpecContext) {
		Expect(n.refusal(ctx, "admin", "drill", "hub")).To(ContainSubstring("hub is an Ephemeral group"))
		Expect(n.refusal(ctx, "viewer", "drill", "survival")).To(MatchRegexp("cannot create.*ClusterRole spawnery-admin"))
		Expect(n.as(ctx, "admin", "drill", "survival", "--ordinal=5", "--wait=false")).To(HavePrefix("Created drill survival-5-drill-"))
		n.patchSurvival(ctx, `{"spec":{"backup":null}}`)
		Expect(n.refusal(ctx, "admin", "drill", "survival")).To(ContainSubstring("set spec.backup.repository, and then make a backup: kubectl spawnery backup survival -n "))
		Expect(n.restores(ctx)).To(HaveLen(1))
	})

	It("has its result and its age in the status", func(ctx SpecContext) {
		group := n.patchSurvival(ctx, "{}")
		setRunStatus(ctx, group, `"observedGeneration":2`)
		Expect(n.as(ctx, "viewer", "status")).NotTo(ContainSubstring("drills"))
		at := `"completedAt":"` + time.Now().Add(-20*time.Hour).UTC().Format(time.RFC3339) + `"`
		setRunStatus(ctx, group, `"backup":{"nextDrillScheduleTime":"2030-01-06T06:00:00Z","worlds":[`+
			`{"ordinal":0,"claimName":"a","drill":{"result":"Passed",`+at+`}},`+
			`{"ordinal":1,"claimName":"b","drill":{"result":"Failed","reason":"RepositoryDamaged",`+at+`}},`+
			`{"ordinal":2,"claimName":"c","drill":{"result":"NoSnapshot",`+at+`}},{"ordinal":3,"claimName":"d"}]},`+
			`"conditions":[{"type":"Restorable","status":"False","reason":"DrillFailed","message":"repair it","lastTransitionTime":"2026-01-01T00:00:00Z"}]`)
		Expect(n.as(ctx, "viewer", "status")).To(And(
			ContainSubstring("Error: ServerGroup survival: DrillFailed\n  repair it\n  Run: kubectl get mcrestore -l spawnery.cloud/group=survival -n "),
			MatchRegexp(`drills: next at 2030-01-06T06:00:00Z\n.*survival-0: passed 20h ago\n.*survival-1: failed 20h ago with RepositoryDamaged\n`+
				`.*survival-2: had no snapshot yet 20h ago\n.*survival-3: none yet\n`)))
		Expect(n.as(ctx, "viewer", "status", "-o", "json")).To(ContainSubstring(`"result": "Failed"`))
	})
})
