// SPDX-License-Identifier: Apache-2.0

package compose

import (
	"archive/tar"
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// removalBatch keeps a command line within the limit of Windows.
	removalBatch = 100
	shownPaths   = 20
)

// volumes are the parts of a data directory that only Docker can write.
type volumes struct {
	project   *Project
	world     translate.World
	container *container
	// writable leaves out the volumes that are mounted read-only. The old game cannot have changed those.
	writable []setup.Folder
}

func (p *Project) volumesOf(ctx context.Context, w translate.World) (volumes, error) {
	c, err := p.reachVolumes(ctx, w)
	if err != nil {
		return volumes{}, err
	}
	return volumes{p, w, c, slices.DeleteFunc(inData(w), func(folder setup.Folder) bool {
		m, isMounted := c.mountAt(folder.Target)
		return !isVolume(folder) || isMounted && !m.RW
	})}, nil
}

// stale returns the paths that source lacks, or has with another type. docker cp would keep them, or fail on them.
// A folder stands for its content, but none is named that has a mount below it.
func (v volumes) stale(ctx context.Context, source archive.Source) ([]string, error) {
	isFolder := map[string]bool{}
	if err := source(func(header *tar.Header, _ io.Reader) error {
		isFolder[header.Name] = header.Typeflag == tar.TypeDir
		return nil
	}); err != nil {
		return nil, err
	}
	var names []string
	list := func(header *tar.Header) {
		folder, isKept := isFolder[header.Name]
		hasMount := slices.ContainsFunc(inData(v.world), func(other setup.Folder) bool { return datadir.Within(translate.PlaceOf(other), header.Name) })
		isListed := len(names) > 0 && datadir.Within(header.Name, names[len(names)-1])
		if (!isKept || folder != (header.Typeflag == tar.TypeDir)) && !hasMount && !isListed && !datadir.Within(header.Name, datadir.LostAndFound) {
			names = append(names, header.Name)
		}
	}
	err := sequence.Each(v.writable, func(folder setup.Folder) error {
		return v.project.eachIn(ctx, v.world, folder, func(header *tar.Header, _ io.Reader) error { list(header); return nil })
	})
	return names, err
}

// remove uses the old server's image, which Docker has already.
func (v volumes) remove(ctx context.Context, names []string) error {
	c := v.container
	words := []string{"docker", "run", "--rm", "--network", "none", "--user", "0", "--volumes-from", c.ID, "--entrypoint", "rm", c.Image, "-rf"}
	for _, name := range names {
		words = append(words, path.Join(setup.DataDir, name))
	}
	return v.project.Engine.run(ctx, nil, v.project.Engine.Log, words...)
}

// check accepts an image without rm if there is nothing to remove.
func (v volumes) check(ctx context.Context, source archive.Source) error {
	failure := v.remove(ctx, nil)
	if failure == nil {
		return nil
	}
	names, err := v.stale(ctx, source)
	if err != nil || len(names) == 0 {
		return err
	}
	return fmt.Errorf("the image of %s cannot remove outdated files from its volume: %w. Nothing was changed.\n"+
		"Save and delete them yourself, and run the same command again. The first %d of %d are: %s",
		v.world.Old.Name, failure, min(len(names), shownPaths), len(names), strings.Join(names[:min(len(names), shownPaths)], ", "))
}

// replace writes through the container's mounts (pkg/compose/cp.go). Without --archive, the files get the owner
// that the archive names (moby/moby 086a3fa, daemon/archive_tarcopyoptions_unix.go).
func (v volumes) replace(ctx context.Context, source archive.Source) error {
	names, err := v.stale(ctx, source)
	if err == nil {
		err = sequence.Each(slices.Collect(slices.Chunk(names, removalBatch)), func(batch []string) error { return v.remove(ctx, batch) })
	}
	if err != nil {
		return err
	}
	all, engine := inData(v.world), v.project.Engine
	return archive.Pipe(func(out io.Writer) error {
		packer := files.NewPacker(out)
		if err := source(func(header *tar.Header, content io.Reader) error {
			if !slices.Contains(v.writable, mountOf(all, header.Name)) {
				return nil
			}
			header.Uid, header.Gid, header.Format = v.world.OldUID, v.world.OldGID, tar.FormatPAX
			return packer.Copy(header, content)
		}); err != nil {
			return err
		}
		return packer.Close()
	}, func(in io.Reader) error {
		return engine.run(ctx, in, engine.Log, engine.compose("cp", "-", v.world.Old.Name+":"+setup.DataDir)...)
	})
}
