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

	"github.com/dustin/go-humanize/english"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// parsePaths returns the values of --file, relative to the data directory.
func (o *restoreOptions) parsePaths() ([]string, error) {
	flags := o.Cmd.Flags()
	switch {
	case len(o.paths) == 0 && flags.Changed("to"):
		return nil, errors.New("--to needs --file, because nothing else is copied to this machine")
	case len(o.paths) == 0 && !o.putBack.Wanted() && !o.putBack.IsWhole():
	case !o.Wait || slices.ContainsFunc([]string{"new-claim", "size", "storage-class"}, flags.Changed):
		return nil, errors.New("with --restart, --player, --path, --region or --file, the command does not create a claim, and always waits for the files; " +
			"omit --new-claim, --size, --storage-class and --wait")
	}
	var paths []string
	for _, given := range o.paths {
		name := path.Clean(strings.TrimLeft(filepath.ToSlash(given), "/"))
		if !fs.ValidPath(name) || name == "." {
			return nil, fmt.Errorf("--file is %q; specify a file or folder inside the data directory, such as world/level.dat", given)
		}
		paths = append(paths, name)
	}
	slices.Sort(paths)
	return slices.Compact(paths), nil
}

// fetch copies files and folders to this machine.
func (o *restoreOptions) fetch(ctx context.Context, spec v1alpha1.RestoreSpec) error {
	restore := &v1alpha1.Restore{ObjectMeta: o.metadata(spec.GroupRef.Name, o.ordinal.value, "files"), Spec: spec}
	var missing []string
	err := o.readFiles(ctx, restore, func(archive *tar.Reader) error {
		var err error
		missing, err = o.receive(archive, spec.Paths)
		return err
	})
	if err != nil {
		return err
	}
	status := &restore.Status
	o.Say("Copied %s from snapshot %s%s to %s.",
		describeFiles(status.Files, status.SizeBytes), shortID(status.SnapshotID), madeAt(o.Client, status.SnapshotTime), o.directory)
	if len(missing) > 0 {
		return fmt.Errorf("the snapshot has no %s; correct the path, or choose another snapshot", english.WordSeries(missing, "or"))
	}
	o.Say("The world is unchanged. To put the snapshot's files back (a running server restarts once):")
	o.Say("  %s", o.hint(o.putBackCommand(ctx, restore)))
	return nil
}

// eachFetched accepts only what was asked for.
func eachFetched(archive *tar.Reader, paths []string, visit func(*tar.Header, io.Reader) error) error {
	for {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF) && !errors.Is(err, errStream):
			return nil
		case err != nil:
			return err
		}
		if header.Name = path.Clean(header.Name); !(files.Selection{Paths: paths}).Covers(header.Name) || header.Typeflag == tar.TypeLink {
			return fmt.Errorf("the pod sent %q, which was not asked for; check repository.image", header.Name)
		}
		if err := visit(header, archive); err != nil {
			return err
		}
	}
}

// receive returns the paths that the archive lacks.
func (o *restoreOptions) receive(archive *tar.Reader, paths []string) ([]string, error) {
	missing := slices.Clone(paths)
	err := eachFetched(archive, paths, func(header *tar.Header, content io.Reader) error {
		if at := slices.Index(missing, header.Name); at >= 0 {
			missing = slices.Delete(missing, at, at+1)
			o.Cmd.PrintErrf("Copying %s.\n", terminal.Clean(header.Name))
		}
		if err := o.store(header, content); err != nil {
			return fmt.Errorf("copying %s to %s: %w", header.Name, o.directory, err)
		}
		return nil
	})
	return missing, err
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
	dir.Note = func(text string) { o.Cmd.PrintErrln(terminal.Clean(text)) }
	return dir.Store(header, content)
}

// putBackCommand returns the arguments that restore the same paths of the same snapshot in the world itself.
func (o *restoreOptions) putBackCommand(ctx context.Context, restore *v1alpha1.Restore) []string {
	world := "SERVER"
	// The files are here, so a group that cannot be read only makes the advice less exact.
	group, _ := readGroup(ctx, o.Client, restore.Spec.GroupRef.Name)
	if ordinal := o.targetOf(ctx, restore, group); ordinal != nil {
		world = naming.PersistentServerName(restore.Spec.GroupRef.Name, *ordinal)
	}
	args := o.restoreArguments(world, restore.Status.SnapshotID, restore.Spec.Repository)
	for _, name := range restore.Spec.Paths {
		args = append(args, "--path", name)
	}
	return append(args, "--restart")
}

// restoreArguments returns the arguments that select a snapshot for a world.
func (o *restoreOptions) restoreArguments(world, snapshot string, repository v1alpha1.BackupRepository) []string {
	args := []string{"restore", world, "--snapshot", shortID(snapshot)}
	add := func(flag, value string) {
		if value != "" {
			args = append(args, flag, value)
		}
	}
	add("--secret", repository.SecretRef.Name)
	add("--repository-claim", repository.ClaimName)
	add("--restic-image", o.repository.image)
	return args
}
