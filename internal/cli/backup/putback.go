// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	filescli "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// restorePart replaces a player's files, regions or paths on the claim that the world uses now.
func (o *restoreOptions) restorePart(ctx context.Context, spec v1alpha1.RestoreSpec) error {
	restore := &v1alpha1.Restore{ObjectMeta: o.metadata(spec.GroupRef.Name, o.ordinal.value, "files"), Spec: spec}
	world, err := o.worldFor(ctx, spec)
	if err != nil {
		return err
	}
	return o.putBack.Run(ctx, o.Client, world, func(ctx context.Context, paths []string, local string) (filescli.Snapshot, error) {
		restore.Spec.Paths = paths
		err := o.readFiles(ctx, restore, func(archive *tar.Reader) error { return spool(archive, paths, local) })
		status := &restore.Status
		return filescli.Snapshot{Name: "snapshot " + shortID(status.SnapshotID) + madeAt(o.Client, status.SnapshotTime), Version: status.Software.Version}, err
	})
}

// worldFor returns the name of the world on whose claim a snapshot's files belong.
func (o *restoreOptions) worldFor(ctx context.Context, spec v1alpha1.RestoreSpec) (string, error) {
	group, err := readGroup(ctx, o.Client, spec.GroupRef.Name)
	if err != nil {
		return "", err
	}
	ordinal := o.targetOf(ctx, &v1alpha1.Restore{Spec: spec}, group)
	if group == nil || ordinal == nil {
		return "", errors.New("the snapshot belongs to no current world; specify a server, such as survival-0, with --snapshot, or copy the files with --file")
	}
	return naming.PersistentServerName(group.Name, *ordinal), nil
}

// undo needs no repository, and refuses the flags that would seem to select a world or a snapshot.
func (o *restoreOptions) undo(ctx context.Context, world string) error {
	if slices.ContainsFunc([]string{"ordinal", "title", "snapshot", "before"}, o.Cmd.Flags().Changed) {
		return errors.New("--undo reads no snapshot; specify a server, such as survival-0, and omit --ordinal, --title, --snapshot and --before")
	}
	if o.putBack.UndoesWhole() {
		return o.undoWhole(ctx, world)
	}
	return o.putBack.Run(ctx, o.Client, world, nil)
}

// spool writes the pod's archive to a local file. It starts anew after a lost connection.
func spool(archive *tar.Reader, paths []string, local string) error {
	file, err := os.Create(local)
	if err != nil {
		return err
	}
	packer := files.NewPacker(file)
	if err := cmp.Or(eachFetched(archive, paths, packer.Copy), packer.Close(), file.Close()); err != nil {
		return fmt.Errorf("copying the files to %s: %w", local, err)
	}
	return nil
}
