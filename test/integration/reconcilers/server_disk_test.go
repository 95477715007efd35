// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// reportDisk sends the use of the disk of survival-0, and returns the group's condition.
func (f *fixture) reportDisk(percent int32, size int64) string {
	GinkgoHelper()
	f.clock.Step(30 * time.Second)
	f.agents.send("survival-0", &agentv1alpha1.ServerReport{
		GameState: agentv1alpha1.GameState_GAME_STATE_READY, Slots: 50, JoinsOpen: true, Disk: &agentv1alpha1.DiskUsage{UsedPercent: percent, SizeBytes: size},
	})
	f.reconcileUntilStable(serverKind, "survival-0")
	f.reconcileUntilStable(serverGroupKind, "survival")
	return f.get.groupCondition("survival", "StorageResize")
}

var _ = Describe("The disk of a world", Label("server", "storage"), func() {
	const gibibyte = 1 << 30
	BeforeEach(func() { f.startSurvival(0) })
	expectNoWrites := func(percents ...int32) {
		GinkgoHelper()
		server, group := f.resourceVersion(serverKind, "survival-0"), f.resourceVersion(serverGroupKind, "survival")
		for _, percent := range percents {
			f.reportDisk(percent, gibibyte)
		}
		Expect(f.resourceVersion(serverKind, "survival-0")).To(Equal(server))
		Expect(f.resourceVersion(serverGroupKind, "survival")).To(Equal(group))
	}

	It("causes a warning when it is nearly full, and no writes while its use wavers", func() {
		Expect(f.reportDisk(87, gibibyte)).To(HavePrefix("True"))
		expectNoWrites(89, 83, 88, 0, -1)
		Expect(f.reportDisk(90, gibibyte)).To(MatchRegexp("^False DiskNearlyFull: the disk of survival-0 .* Raise spec.storage.size"))
		Expect(metricValues("spawnery_servergroup_disk_used_percent")).To(Equal(map[string]int{"survival": 90}))
		expectNoWrites(89, 90, 86, 90)
		f.reportDisk(250, gibibyte)
		Expect(f.get.serverStatus("survival-0").Disk).To(Equal(v1alpha1.DiskUsage{UsedPercent: 100}))
		Expect(f.reportDisk(50, gibibyte)).To(HavePrefix("True"))
	})

	It("has each of its copies named, and each removal reported once", func() {
		made := f.clock.Now().Add(-50 * time.Hour).Unix()
		disk := &agentv1alpha1.DiskUsage{
			UsedPercent: 95, SizeBytes: gibibyte, RemovedCopies: []*agentv1alpha1.WorldCopy{{Folder: "replaced-worlds/before-update-1", Bytes: 1 << 20, MadeAt: 1}},
			Copies: []*agentv1alpha1.WorldCopy{{Folder: "replaced-worlds/before-update", Bytes: 300 << 20, MadeAt: made}, {Folder: "world", Bytes: 1, MadeAt: made}},
		}
		for range 2 {
			f.clock.Step(30 * time.Second)
			f.agents.send("survival-0", &agentv1alpha1.ServerReport{GameState: agentv1alpha1.GameState_GAME_STATE_READY, Slots: 50, JoinsOpen: true, Disk: disk})
			f.reconcileUntilStable(serverKind, "survival-0")
			f.reconcileUntilStable(serverGroupKind, "survival")
		}
		Expect(f.get.groupCondition("survival", "StorageResize")).To(MatchRegexp(
			`300 MiB, 2 days old\), run: kubectl spawnery files rm -r survival-0 replaced-worlds/before-update -n \S+$`))
		Expect(strings.Count(f.takeEvents(), "CopyRemoved survival-0 has removed the expired copy replaced-worlds/before-update-1")).To(Equal(1))
	})

	It("has another remedy if it is much larger than the claim", func() {
		Expect(f.reportDisk(95, 500*gibibyte)).To(And(HavePrefix("False DiskNearlyFull"), HaveSuffix("Free space on the node or the file server")))
	})
})
