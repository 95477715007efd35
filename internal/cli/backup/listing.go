// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// maxListingBytes is enough for 100,000 snapshots.
const maxListingBytes = 128 << 20

// listSnapshots reads the repository of a spec, and returns its ID too. A repository that no backup has created yet is empty.
func (f *follower) listSnapshots(ctx context.Context, spec v1alpha1.RestoreSpec) (job.Listing, string, error) {
	var listing job.Listing
	restore := &v1alpha1.Restore{ObjectMeta: f.metadata(spec.GroupRef.Name, nil, "listing"), Spec: v1alpha1.RestoreSpec{
		GroupRef: spec.GroupRef, Source: spec.Source, Repository: spec.Repository, Paths: []string{job.StatesFile},
	}}
	quiet := *f
	quiet.onlyWaits = true
	err := quiet.readFiles(ctx, restore, func(archive *tar.Reader) error {
		encoded, err := readOnlyFile(archive, limited.Limit{Bytes: maxListingBytes})
		return cmp.Or(err, json.Unmarshal(encoded, &listing))
	})
	switch {
	case reasonOf(restore) == v1alpha1.ReasonRepositoryNotFound:
		return job.Listing{Problem: "the repository does not exist yet, so the world has no snapshot"}, "", nil
	case errors.Is(err, errCut):
		return listing, "", errors.New("the listing of the repository was interrupted or timed out")
	case err != nil:
		return listing, "", fmt.Errorf("listing the repository: %w", err)
	}
	return listing, restore.Status.RepositoryID, nil
}

// readOnlyFile returns the content of an archive with one file.
func readOnlyFile(archive *tar.Reader, limit limited.Limit) ([]byte, error) {
	if _, err := archive.Next(); err != nil {
		return nil, err
	}
	content, err := limit.ReadAll(archive)
	// The pod writes the end of the archive, too.
	_, _ = archive.Next()
	return content, err
}

func reasonOf(restore *v1alpha1.Restore) string {
	if succeeded := apimeta.FindStatusCondition(restore.Status.Conditions, v1alpha1.ConditionSucceeded); succeeded != nil {
		return succeeded.Reason
	}
	return ""
}

// listWorld returns the snapshots of the world that a spec selects. A private world may have had another ordinal.
func (o *restoreOptions) listWorld(ctx context.Context, spec v1alpha1.RestoreSpec) (job.Listing, error) {
	o.Cmd.PrintErrln("Listing the repository.")
	listing, _, err := o.listSnapshots(ctx, spec)
	source := spec.Source
	listing.States = slices.DeleteFunc(listing.States, func(s preflight.State) bool {
		return s.Group != cmp.Or(source.Group, spec.GroupRef.Name) || s.Title != source.Title || s.Title == "" && !ptr.Equal(s.Ordinal, source.Ordinal)
	})
	return listing, err
}

// wishFor returns what the flags and the argument ask for.
func (o *restoreOptions) wishFor(source v1alpha1.RestoreSource) wish {
	w := wish{snapshotID: source.SnapshotID, beforeUpdate: o.before == beforeUpdate}
	if source.Before != nil {
		w.before = model.FromAPITime(source.Before).Truncate(time.Second)
	}
	if w.snapshotID == "" {
		w.keptAs = o.snapshot
	}
	return w
}

// findSnapshot turns a wish that needs a listing into the ID of a snapshot.
func (o *restoreOptions) findSnapshot(ctx context.Context, spec v1alpha1.RestoreSpec) (v1alpha1.RestoreSource, error) {
	listing, err := o.listWorld(ctx, spec)
	if err != nil {
		return spec.Source, err
	}
	state, err := choice{listing: listing, fits: func(preflight.State) bool { return true }}.choose(o.wishFor(spec.Source))
	return v1alpha1.RestoreSource{SnapshotID: state.Snapshot, Title: spec.Source.Title}, err
}
