// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/decoding"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// headLength is the number of waiting runs of a repository that read the whole line.
	headLength = 10
	// headLifetime is how long the end of a head is remembered. It is shorter than PollInterval.
	headLifetime = time.Second
)

// heads remembers the last entry in the head of each long line. A run behind that entry cannot start, and
// finds that out with one comparison. The zero value is ready to use.
type heads struct {
	mu   sync.Mutex
	ends map[lineKey]headEnd
}

type lineKey struct{ namespace, repository string }

type headEnd struct {
	Entry

	seenAt time.Time
}

func (h *heads) isBehind(own Entry, now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	end, known := h.ends[lineKey{own.GetNamespace(), own.Repository}]
	return known && now.Sub(end.seenAt) < headLifetime && compareEntries(own, end.Entry) > 0
}

// record finds the end of the head among the sorted other runs. A blocked run does not hold the repository.
func (h *heads) record(own Entry, others []Entry, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.ends, func(_ lineKey, end headEnd) bool { return now.Sub(end.seenAt) >= headLifetime })
	ahead := 0
	for _, entry := range others {
		if entry.Repository != own.Repository || entry.Status.BlockedSince != nil {
			continue
		}
		if ahead++; ahead == headLength {
			if h.ends == nil {
				h.ends = map[lineKey]headEnd{}
			}
			h.ends[lineKey{own.GetNamespace(), own.Repository}] = headEnd{entry, now}
			return
		}
	}
}

// observeQueue always reads the other runs from the cache. They only decide the order, and the pods
// decide what may run.
func (d *Driver) observeQueue(ctx context.Context, reader client.Reader, observed *Observation) error {
	own := observed.ownEntry()
	if observed.FarBack = !observed.Started() && d.heads.isBehind(own, observed.Now); observed.FarBack {
		return nil
	}
	roles, err := labels.NewRequirement(naming.LabelRole, selection.In, []string{naming.RunRoleBackup, naming.RunRoleRestore, naming.RunRoleDrill})
	if err != nil {
		return fmt.Errorf("build the selector for the pods of backups and restores: %w", err)
	}
	var pods corev1.PodList
	if err := list(ctx, reader, observed.Run, &pods, client.MatchingLabelsSelector{Selector: labels.NewSelector().Add(*roles)}); err != nil {
		return err
	}
	observed.Pods = pods.Items
	if err := d.observeOthers(ctx, observed); err != nil {
		return err
	}
	d.heads.record(own, observed.Others, observed.Now)
	observed.FarBack = !observed.Started() && d.heads.isBehind(own, observed.Now)
	return nil
}

func (d *Driver) observeOthers(ctx context.Context, observed *Observation) error {
	backups, err := kube.ListBackups(ctx, d.Client, observed.Run.GetNamespace(), kube.UnfinishedRuns())
	if err != nil {
		return err
	}
	restores, err := kube.ListRestores(ctx, d.Client, observed.Run.GetNamespace(), kube.UnfinishedRuns())
	if err != nil {
		return err
	}
	for i := range backups {
		backup := &backups[i]
		claim := cmp.Or(backup.Status.ClaimName, PlannedClaim(backup, observed.findGroup(backup.Spec.GroupRef.Name)))
		observed.addOther(OfBackup(backup), claim, backup.Spec.Repository)
	}
	for i := range restores {
		restore := &restores[i]
		observed.addOther(OfRestore(restore), cmp.Or(naming.RestoredClaimName(restore), restore.Status.ClaimName), restore.Spec.Repository)
	}
	slices.SortFunc(observed.Others, compareEntries)
	return nil
}

// addOther leaves out a run that can never start, so that it holds no place in the queue.
func (o *Observation) addOther(run *Run, claim string, repository v1alpha1.BackupRepository) {
	if run.Waiting() && run.GetUID() != o.Run.GetUID() && decoding.Problem(run) == "" {
		o.Others = append(o.Others, o.entryOf(run, claim, resolveRepository(repository, o.findGroup(run.Group))))
	}
}

func (o *Observation) ownEntry() Entry { return o.entryOf(o.Run, o.Claim, o.Repository) }

func (o *Observation) entryOf(run *Run, claim string, repository v1alpha1.BackupRepository) Entry {
	return Entry{Run: run, Claim: claim, Repository: podspec.RepositoryKey(repository), Awaited: o.isAwaited(run)}
}

// StaysQueued reports whether the run is far back, and its status says that it waits for its turn. It needs
// no other check until it reaches the head.
func (o *Observation) StaysQueued() bool {
	succeeded := apimeta.FindStatusCondition(o.Run.Status.Conditions, v1alpha1.ConditionSucceeded)
	return o.FarBack && succeeded != nil && succeeded.Reason == v1alpha1.ReasonQueued
}
