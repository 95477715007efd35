// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// parsePaths returns the values of --file, relative to the data directory.
func (o *restoreOptions) parsePaths() ([]string, error) {
	flags := o.Cmd.Flags()
	switch {
	case len(o.paths) == 0 && flags.Changed("to"):
		return nil, errors.New("--to needs --file, because a whole world is restored to a claim")
	case len(o.paths) > 0 && (!o.Wait || slices.ContainsFunc([]string{"new-claim", "size", "storage-class"}, flags.Changed)):
		return nil, errors.New("with --file, the command does not create a claim, and always waits for the files; " +
			"omit --new-claim, --size, --storage-class and --wait")
	}
	var paths []string
	for _, given := range o.paths {
		name := path.Clean(strings.TrimLeft(filepath.ToSlash(given), "/"))
		if !fs.ValidPath(name) || name == "." {
			return nil, fmt.Errorf("--file is %q; specify a file inside the data directory, such as world/level.dat", given)
		}
		paths = append(paths, name)
	}
	slices.Sort(paths)
	return slices.Compact(paths), nil
}

// fetch copies single files to this machine.
func (o *restoreOptions) fetch(ctx context.Context, spec v1alpha1.RestoreSpec) error {
	restore := &v1alpha1.Restore{ObjectMeta: o.metadata(spec.GroupRef.Name, o.ordinal.value, "files"), Spec: spec}
	if err := o.readFiles(ctx, restore, func(archive *tar.Reader) error { return o.receive(archive, spec.Paths) }); err != nil {
		return err
	}
	o.reportFiles(ctx, restore)
	return nil
}

// receive accepts only the files that were asked for.
func (o *restoreOptions) receive(archive *tar.Reader, paths []string) error {
	for _, name := range paths {
		header, err := archive.Next()
		if err != nil {
			return err
		}
		if header.Name != name || header.Typeflag != tar.TypeReg {
			return fmt.Errorf("the pod sent %q instead of the file %s; check repository.image", header.Name, name)
		}
		o.Cmd.PrintErrf("Copying %s (%s).\n", name, describeSize(&header.Size))
		if err := o.store(header, archive); err != nil {
			return fmt.Errorf("copying %s to %s: %w", name, o.directory, err)
		}
	}
	// The pod writes the end of the archive, too.
	_, _ = archive.Next()
	return nil
}

// store replaces a local file only with a complete one.
func (o *restoreOptions) store(header *tar.Header, content io.Reader) error {
	if err := os.MkdirAll(o.directory, 0o755); err != nil {
		return err
	}
	dir, err := files.Open(o.directory)
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Write(files.Entry{Name: header.Name, Size: header.Size, Mode: 0o644, Modified: header.ModTime}, content)
}

func (o *restoreOptions) reportFiles(ctx context.Context, restore *v1alpha1.Restore) {
	status, world := &restore.Status, putBack{name: "SERVER", from: o.directory}
	// The files are here, so a group that cannot be read only makes the advice less exact.
	group, _ := readGroup(ctx, o.Client, restore.Spec.GroupRef.Name)
	if ordinal := o.targetOf(ctx, restore, group); ordinal != nil {
		world.name = naming.PersistentServerName(restore.Spec.GroupRef.Name, *ordinal)
		world.isStopped = group != nil && cluster.World{Group: group, Ordinal: *ordinal}.IsStopped()
	}
	o.Say("Copied %s from snapshot %s%s to %s.", describeFiles(status.Files, status.SizeBytes), shortID(status.SnapshotID), madeAt(status.SnapshotTime), o.directory)
	o.Say("The world is unchanged. To copy the fetched files into the world (a running server restarts once):")
	for _, command := range world.commands(restore.Spec.Paths) {
		o.Say("  %s", o.command("spawnery "+command))
	}
}

// putBack describes a world, and the local folder with its restored files.
type putBack struct {
	name, from string
	isStopped  bool
}

// commands keeps the game from running between two files. It names each file, because the folder may
// hold those of an earlier restore.
func (p putBack) commands(paths []string) []string {
	var puts []string
	for _, name := range paths {
		puts = append(puts, fmt.Sprintf("files put %s %s %s", p.name, terminal.Shell(filepath.Join(p.from, name)), terminal.Shell(name)))
	}
	switch {
	case len(puts) == 1:
		return []string{puts[0] + " --restart"}
	case p.isStopped:
		return puts
	}
	return slices.Concat([]string{"stop " + p.name}, puts, []string{"start " + p.name})
}
