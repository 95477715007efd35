// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// maxMarks limits the Backups that one reconcile marks as lost, so that a pool does not delay a restore.
const maxMarks = 50

// Expected returns the value of job.Spec.Expected. It names only Backups that have ended before the run
// starts, so a later one never looks lost.
func (o *Observation) Expected(backups []v1alpha1.Backup, limit int) []string {
	var ids []string
	for _, backup := range withSnapshots(backups) {
		if backup.Status.Repository == o.Repository.Key() && len(ids) < limit {
			ids = append(ids, shortID(backup))
		}
	}
	return ids
}

// withSnapshots returns the Backups whose snapshots should exist. The newest of each world come first,
// then the second newest, so that a limit leaves no world out.
func withSnapshots(backups []v1alpha1.Backup) []*v1alpha1.Backup {
	var found []*v1alpha1.Backup
	for i := range backups {
		succeeded := apimeta.FindStatusCondition(backups[i].Status.Conditions, v1alpha1.ConditionSucceeded)
		if succeeded != nil && succeeded.Reason == v1alpha1.ReasonCompleted && backups[i].Status.RepositoryID != "" {
			found = append(found, &backups[i])
		}
	}
	slices.SortFunc(found, func(a, b *v1alpha1.Backup) int {
		return cmp.Or(model.FromAPITime(b.Status.CompletedAt).Compare(model.FromAPITime(a.Status.CompletedAt)), cmp.Compare(b.Name, a.Name))
	})
	counts, ranks := map[string]int{}, map[*v1alpha1.Backup]int{}
	for _, backup := range found {
		counts[backup.Status.ClaimName]++
		ranks[backup] = counts[backup.Status.ClaimName]
	}
	slices.SortStableFunc(found, func(a, b *v1alpha1.Backup) int { return cmp.Compare(ranks[a], ranks[b]) })
	return found
}

// findLost returns the Backups of a repository that have one of the lost snapshots. It leaves out a world
// whose Backup is running, because that one may have removed them and not yet reported it.
func findLost(backups []v1alpha1.Backup, repositoryID string, lost []string) []*v1alpha1.Backup {
	ids, busy := sets.New(lost...), sets.New[string]()
	for i := range backups {
		if status := &backups[i].Status; status.StartedAt != nil && !status.Phase.Ended() {
			busy.Insert(status.ClaimName)
		}
	}
	return slices.DeleteFunc(withSnapshots(backups), func(b *v1alpha1.Backup) bool {
		return b.Status.RepositoryID != repositoryID || !ids.Has(shortID(b)) || busy.Has(b.Status.ClaimName)
	})
}

// markLost reports on Backups that a run has not found their snapshots. It returns errOutdated while
// more are left.
func (d *Driver) markLost(ctx context.Context, observed *Observation, result job.Result) error {
	if len(result.Lost) == 0 {
		return nil
	}
	run := observed.Run
	backups, err := kube.ListBackups(ctx, d.Client, run.GetNamespace(), kube.RunsOfGroup(run.Group))
	if err != nil {
		return err
	}
	// A Backup looks for the snapshots before it removes any, so it does not make its own world busy.
	backups = slices.DeleteFunc(backups, func(b v1alpha1.Backup) bool { return b.UID == run.GetUID() })
	kind := string(run.Kind)
	if run.Drill {
		kind = "drill"
	}
	for i, backup := range findLost(backups, result.RepositoryID, result.Lost.Select(expectedBy(observed.Pod))) {
		if i == maxMarks {
			return errOutdated
		}
		message := fmt.Sprintf("%s %s did not find snapshot %s in the repository, or did not find the record (receipt) that marks the snapshot as good", kind, run.GetName(), shortID(backup))
		if err := d.markGone(ctx, backup.DeepCopy(), v1alpha1.ReasonSnapshotLost, message); err != nil {
			return err
		}
	}
	return nil
}

// DescribeLost returns the warning of a Backup that has not found earlier snapshots, or "". It also counts
// the Backups that an earlier reconcile has marked.
func (o *Observation) DescribeLost(backups []v1alpha1.Backup, result job.Result) string {
	ids, count := sets.New(result.Lost.Select(expectedBy(o.Pod))...), 0
	for i := range backups {
		succeeded := apimeta.FindStatusCondition(backups[i].Status.Conditions, v1alpha1.ConditionSucceeded)
		if succeeded != nil && succeeded.Reason != v1alpha1.ReasonSnapshotRemoved && backups[i].Status.RepositoryID == result.RepositoryID && ids.Has(shortID(&backups[i])) {
			count++
		}
	}
	if count == 0 {
		return ""
	}
	return fmt.Sprintf("Earlier snapshots or their receipts are no longer in the repository (%d in all). kubectl spawnery backups shows them as Lost. Find out what removes snapshots.", count)
}

// expectedBy returns the snapshots that a pod was told to look for.
func expectedBy(pod *corev1.Pod) []string {
	for i := range pod.Spec.Containers {
		for _, variable := range pod.Spec.Containers[i].Env {
			var spec job.Spec
			if variable.Name == job.Variable && json.Unmarshal([]byte(variable.Value), &spec) == nil {
				return spec.Expected
			}
		}
	}
	return nil
}
