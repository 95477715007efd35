// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

const alertsPage = "docs/operations/monitoring.md"

var _ = Describe(alertsPage, Label("docs"), func() {
	It("diagnoses and recovers a failed persistent server", func() {
		c := startDocsCluster()
		c.shell.installPlugin()
		c.shell.applySamples("network.yaml", "servergroup_survival.yaml")
		Eventually(func() *int32 { return c.group("survival").Status.ReadyReplicas }).Should(HaveValue(BeEquivalentTo(2)))
		Expect(c.gaugeSeries("spawnery_servergroup_consecutive_failures")).To(Equal(`{group="survival",namespace="minecraft",type="Persistent"} 0`))
		crashGame(c, "survival-1")
		Eventually(func() string { return c.gaugeSeries("spawnery_servergroup_consecutive_failures") }).
			Should(Equal(`{group="survival",namespace="minecraft",type="Persistent"} 1`), "the first failure is counted")

		page := c.page(alertsPage)

		By("diagnosing the failure")
		for _, command := range []string{"spawnery status -A", "spawnery status survival"} {
			Eventually(func() string { return c.shell.run(page.block(command)) }).Should(ContainSubstring("Error: ServerGroup survival"))
		}
		Eventually(c.gaugeSeries).WithArguments("spawnery_outage").Should(ContainSubstring(`{group="survival",kind="ServerGroup",namespace="minecraft"} 1`))
		diagnoseFailedServer(c, page)

		By("recovering")
		failures := func() string { return c.gaugeSeries("spawnery_servergroup_consecutive_failures") }
		const why, retry, noOrphans = "spawnery why survival", "spawnery.cloud/retry", "no orphans in namespace minecraft\n"
		c.shell.run(runbookCommand("delete server"))
		Eventually(func() v1alpha1.ServerPhase { return c.server("survival-1").Status.Phase }).Should(Equal(v1alpha1.ServerReady))
		Eventually(failures).Should(HaveSuffix(" 0"), "every required ordinal is Ready")
		crashGame(c, "survival-1")
		Eventually(failures).Should(HaveSuffix(" 1"))
		Expect(c.shell.run(page.block(why))).To(ContainSubstring("survival-1"))
		Expect(c.shell.run(page.blockAfter(why, listOrphans))).To(Equal(noOrphans))
		c.shell.run(page.block(retry))
		Eventually(failures).Should(HaveSuffix(" 0"), "a retry resets the count")
		Expect(c.shell.run(page.block("why servergroup/"))).To(ContainSubstring("survival-1"))
		Expect(c.shell.run(page.blockAfter(retry, "spawnery status"))).To(ContainSubstring("survival"))
		Expect(c.shell.run(page.blockAfter(retry, listOrphans))).To(Equal(noOrphans))

		By("running the commands for the other alerts")
		expectKnownFlags(c, page.block("spawnery_proxy_logins_total"))
		expectKnownFlags(c, page.block("recovered from a panic"))
		expectKnownFlags(c, page.block("-c agent --tail=-1"))
		c.shell.run(page.block("get externalservers"))
		Expect(parseTable(c.shell.run(page.block("get servergroups")))).To(ContainElement(HaveKeyWithValue("NAME", "survival")))
		Expect(c.shell.run(page.block("lastDecision"))).To(MatchRegexp(`\S`))
		Expect(c.shell.run(page.block("describe servergroup"))).To(ContainSubstring("MinimumReplicas"))
		diagnoseOperator(c, page)
		diagnoseBackups(c, page)
		Expect(c.shell.run(page.block("StorageResize"))).To(HavePrefix("StorageResized: "))
		page.expectAllUsedInOrder()
	})
})

// runbookCommand returns a command of the runbook that the alert links to, adapted to survival-1.
func runbookCommand(name string) string {
	GinkgoHelper()
	return strings.ReplaceAll(runbookSection(failedStartsSection).block(name), "survival-0", "survival-1")
}

// diagnoseFailedServer runs the commands of the page and the runbook that show why survival-1 failed.
func diagnoseFailedServer(c *cluster, page *page) {
	GinkgoHelper()
	Expect(c.shell.run(runbookCommand(showFailures))).To(MatchRegexp(`^1 \d{4}-\d\d-\d\dT`))
	Expect(parseTable(c.shell.run(page.block("get servers ")))).To(
		ContainElement(SatisfyAll(hasCells(row{"NAME": "survival-1", "PHASE": "Failed"})...)))
	Expect(c.shell.run(runbookCommand("describe pvc"))).To(And(HavePrefix("GameExited: "), ContainSubstring("survival-1-data")))
	describePod, showLogs, _ := strings.Cut(runbookCommand("kubectl logs"), "\n")
	Expect(c.shell.run(describePod)).To(MatchRegexp(`Reason:\s+CrashLoopBackOff`))
	expectKnownFlags(c, showLogs)
}

// diagnoseOperator runs the page's commands for the manager, the ceiling, drains, JoinRules and certificates.
func diagnoseOperator(c *cluster, page *page) {
	GinkgoHelper()
	c.shell.run(page.block("get pods,lease"))
	expectKnownFlags(c, page.block("component=manager"))

	c.shell.applySamples("servergroup_hub.yaml")
	c.patchGroup("hub", func(hub *v1alpha1.ServerGroup) {
		hub.Spec.Scaling.MinReplicas, hub.Spec.Scaling.MaxReplicas, hub.Spec.Scaling.SpareSlots = new(int32(1)), 1, new(int32(10000))
	})
	Eventually(c.shell.run).WithArguments(page.block("ScalingLimited")).Should(ContainSubstring("maxReplicas"))
	Eventually(c.gaugeSeries).WithArguments("spawnery_servergroup_withheld_servers").Should(MatchRegexp(`"demand",group="hub".* [1-9]`))

	Expect(c.shell.run(page.block("get events"))).To(ContainSubstring("ServerCreated"))
	Expect(c.shell.run(page.block("drainStartedAt"))).To(MatchRegexp(`^(\S+ since \S+\n)*$`))
	c.shell.run(`kubectl create -n minecraft -f - <<'END'
---
{apiVersion: spawnery.cloud/v1alpha1, kind: JoinRule, metadata: {name: typo}, spec: {networkRef: {name: production}, type: Queue, groupRef: {name: hbu}}}
END`)
	Eventually(c.shell.run).WithArguments(page.block("JoinRulesEnforced")).Should(HavePrefix("GroupNotFound: "))
	Expect(c.shell.run(page.block("auth can-i"))).To(Equal("yes\n"))
	Expect(c.gaugeSeries("spawnery_certificate_expiration_timestamp_seconds")).To(MatchRegexp(`"ca"} \d{10}\n.*"serving"} \d{10}$`))
}

// diagnoseBackups runs the page's commands for backups and schedules.
func diagnoseBackups(c *cluster, page *page) {
	GinkgoHelper()
	c.patchGroup("survival", func(survival *v1alpha1.ServerGroup) {
		survival.Spec.Backup = v1alpha1.BackupPolicy{Repository: v1alpha1.BackupRepository{SecretRef: v1alpha1.LocalReference{Name: "restic"}}}
		survival.Spec.Backup.DrillSchedule, survival.Spec.ScheduledRestart.Schedule = "0 6 29 2 *", "nightly"
	})
	Eventually(c.shell.run).WithArguments(page.block("BackedUp")).Should(HavePrefix("NoBackupYet: survival-0"))
	Expect(c.shell.run(page.block("lastSuccessfulTime"))).To(Equal("survival-0-data: \nsurvival-1-data: \n"))
	Expect(c.shell.run(page.block("Restorable"))).To(HavePrefix("NoDrillYet: survival-0"))
	c.shell.run(page.block("get mcrestore"))
	Expect(c.shell.run(page.block("InvalidSchedule"))).To(HavePrefix(`spec.scheduledRestart.schedule "nightly" is invalid`))
}

// expectKnownFlags runs a command that needs the logs or metrics of a pod. No kubelet serves them
// here, so the command may fail, but not because of an unknown flag.
func expectKnownFlags(c *cluster, command string) {
	GinkgoHelper()
	_, stderr := c.shell.tryRun(command)
	Expect(stderr).NotTo(ContainSubstring("unknown"), "kubectl must know the flags")
}

// crashGame puts a world's game into a crash loop, and waits until the Server is Failed.
func crashGame(c *cluster, name string) {
	GinkgoHelper()
	Eventually(func() error {
		var pod corev1.Pod
		if err := c.Client.Get(ctx, c.key(name), &pod); err != nil {
			return err
		}
		pod.Status.Conditions = nil
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{kubelet.Exited(&pod, naming.ContainerServer, corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"})}
		return c.Client.Status().Update(ctx, &pod)
	}).Should(Succeed())
	Eventually(func() v1alpha1.ServerPhase { return c.server(name).Status.Phase }).Should(Equal(v1alpha1.ServerFailed))
}

// gaugeSeries returns the labels and the value of each series of a gauge of the manager.
func (c *cluster) gaugeSeries(name string) string {
	families, err := c.metrics.Gather()
	if err != nil {
		return err.Error()
	}
	var lines []string
	for _, family := range families {
		if family.GetName() != name {
			continue
		}
		for _, metric := range family.GetMetric() {
			var labels []string
			for _, label := range metric.GetLabel() {
				labels = append(labels, fmt.Sprintf("%s=%q", label.GetName(), label.GetValue()))
			}
			lines = append(lines, fmt.Sprintf("{%s} %.0f", strings.Join(labels, ","), metric.GetGauge().GetValue()))
		}
	}
	return strings.Join(lines, "\n")
}
