// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/worldbackups"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// largestPool has 1,000 private worlds, the longest name of a group, other names of 63 characters, and an
// image of 128.
func largestPool() *v1alpha1.ServerGroup {
	group := newPersistentGroup(1000)
	group.Name, group.Spec.Image = strings.Repeat("g", 40), strings.Repeat("i", 128)
	group.Spec.Sleep.AfterSeconds, group.Spec.PrivateWorlds.MaxAwake = 300, 20
	group.Spec.Backup = v1alpha1.BackupPolicy{
		Repository: v1alpha1.BackupRepository{SecretRef: v1alpha1.LocalReference{Name: strings.Repeat("s", 63)}, ClaimName: strings.Repeat("c", 63)},
		Schedule:   "0 4 * * *", DrillSchedule: "0 6 * * 0", BeforeImageChange: new(true),
	}
	return group
}

// fullStatus has every world asleep, with a long title, a failed and a good backup, and both runs due.
func fullStatus(group *v1alpha1.ServerGroup) v1alpha1.ServerGroupStatus {
	status, now := group.Status, new(metav1.NewTime(f.clock.Now()))
	status.Worlds, status.Backup.Worlds = nil, nil
	software := backups.SoftwareOf(&group.Spec, 0)
	const digest = "abcdef"
	record := losses.Record{Title: digest, Place: digest, Claim: digest, ID: digest, Folder: digest, Edit: digest, Terrain: 10 << 30, MeasuredAt: now.Time}
	status.Integrity = losses.Status(slices.Repeat([]losses.Record{record}, int(*group.Spec.Replicas)), string(group.UID))
	for ordinal := range *group.Spec.Replicas {
		title := fmt.Sprintf("%040d", ordinal)
		status.Worlds = append(status.Worlds, v1alpha1.WorldStatus{
			Ordinal: &ordinal, Title: title, State: v1alpha1.WorldAsleep, StoppedAt: now, LastStartSeconds: 120, DiskUsedPercent: 80, Protocol: 775,
			Claim: v1alpha1.WorldClaimUsable,
		})
		status.Backup.Worlds = append(status.Backup.Worlds, v1alpha1.WorldBackupStatus{
			Ordinal: &ordinal, ClaimName: naming.DataClaimName(naming.PersistentServerName(group.Name, ordinal)), ClaimUID: string(group.UID),
			Title: title, Repository: group.Spec.Backup.Repository.Key(), Image: software.Image, VersionDigest: software.VersionDigest,
			LastSuccessfulTime: now, LastFailureTime: now, LastScheduleTime: now, DueSince: now, StoppedAt: now,
			Drill: v1alpha1.WorldDrillStatus{
				Result: v1alpha1.DrillPassed, Reason: v1alpha1.ReasonDrillPassed, CompletedAt: now, LastSuccessfulTime: now, LastScheduleTime: now, DueSince: now,
			},
		})
	}
	return status
}

var _ = Describe("The status of 1,000 worlds", func() {
	It("fits into etcd with long names, and the group warns before its records have grown", func() {
		group := largestPool()
		f.createNetworkWith(group)
		Expect(f.get.groupCondition(group.Name, "Accepted")).To(HavePrefix("True NearSizeLimit: the worlds' backup records may increase"))

		group = get[v1alpha1.ServerGroup](group.Name)
		full := fullStatus(group)
		Expect(kube.ApplyStatus(f.ctx, f.Client, client.FieldOwner("spawnery-servergroup"), group, nil, &full)).To(Succeed())
		stored := get[v1alpha1.ServerGroup](group.Name)
		Expect(stored.Status.Backup.Worlds).To(HaveLen(1000))
		encoded, err := json.Marshal(stored)
		Expect(err).NotTo(HaveOccurred())
		AddReportEntry("bytes", len(encoded))
		Expect(worldbackups.LargestSize(stored)).To(BeNumerically("~", len(encoded), len(encoded)/50))
	})

	It("gets no warning with usual names", func() {
		group := largestPool()
		group.Name, group.Spec.Image = "islands", "docker.io/itzg/minecraft-server:2026.8.1-java25"
		group.Spec.Backup.Repository = testRepository
		Expect(worldbackups.SizeWarning(group)).To(BeEmpty())
	})
})
