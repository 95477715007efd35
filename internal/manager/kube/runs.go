// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// A pool keeps thousands of Backups and drills, so one run must find the others through an index.
const (
	// byResult is the phase of a run that has ended, and noResult for any other.
	byResult = "result"
	byClaim  = "status.claimName"
	// byWorld is the group and the ordinal of a Backup. The ordinal is -1 if the Backup names a claim.
	byWorld = "world"

	noResult = "none"
)

// RunFilter selects Backups or Restores in the cache.
type RunFilter struct{ field, value string }

// RunsOfGroup selects the Backups or Restores of a group.
func RunsOfGroup(name string) RunFilter { return RunFilter{byGroup, name} }

// UnfinishedRuns selects the Backups or Restores that have not ended.
func UnfinishedRuns() RunFilter { return RunFilter{byResult, noResult} }

// FailedRuns selects the Backups or Restores that have failed.
func FailedRuns() RunFilter { return RunFilter{byResult, string(v1alpha1.RunFailed)} }

// BackupsOfClaim selects Backups by status.claimName.
func BackupsOfClaim(name string) RunFilter { return RunFilter{byClaim, name} }

// BackupsOfOrdinal selects Backups by their spec. With nil, it selects those that name a claim.
func BackupsOfOrdinal(group string, ordinal *int32) RunFilter {
	return RunFilter{byWorld, fmt.Sprintf("%s/%d", group, ptr.Deref(ordinal, -1))}
}

func resultOf(phase v1alpha1.RunPhase) string {
	if phase.Ended() {
		return string(phase)
	}
	return noResult
}

func registerRunIndexes(ctx context.Context, indexer client.FieldIndexer) error {
	return errors.Join(
		addIndex(ctx, indexer, byGroup, func(o *v1alpha1.Backup) string { return o.Spec.GroupRef.Name }),
		addIndex(ctx, indexer, byGroup, func(o *v1alpha1.Restore) string { return o.Spec.GroupRef.Name }),
		addIndex(ctx, indexer, byResult, func(o *v1alpha1.Backup) string { return resultOf(o.Status.Phase) }),
		addIndex(ctx, indexer, byResult, func(o *v1alpha1.Restore) string { return resultOf(o.Status.Phase) }),
		addIndex(ctx, indexer, byClaim, func(o *v1alpha1.Backup) string { return o.Status.ClaimName }),
		addIndex(ctx, indexer, byWorld, func(o *v1alpha1.Backup) string { return BackupsOfOrdinal(o.Spec.GroupRef.Name, o.Spec.Ordinal).value }),
	)
}

// ListBackups returns Backups that share memory with the cache and must not be modified.
func ListBackups(ctx context.Context, cache client.Reader, namespace string, filter RunFilter) ([]v1alpha1.Backup, error) {
	var list v1alpha1.BackupList
	err := cache.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{filter.field: filter.value}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list the backups with %s %s", filter.field, filter.value)
}

// ListRestores returns Restores that share memory with the cache and must not be modified.
func ListRestores(ctx context.Context, cache client.Reader, namespace string, filter RunFilter) ([]v1alpha1.Restore, error) {
	var list v1alpha1.RestoreList
	err := cache.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{filter.field: filter.value}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list the restores with %s %s", filter.field, filter.value)
}
