// SPDX-License-Identifier: Apache-2.0

package compose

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
	"regexp"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	filescommand "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// inData returns the mounts that make up the data directory, parents first.
func inData(w translate.World) []setup.Folder {
	return slices.DeleteFunc(slices.Clone(w.Old.Folders), func(folder setup.Folder) bool { return !folder.IsInData() })
}

func isVolume(folder setup.Folder) bool { return folder.Path == "" }

// mountOf returns the one of some mounts through which the game sees a name of the claim.
func mountOf(folders []setup.Folder, name string) setup.Folder {
	for _, folder := range slices.Backward(folders) {
		if datadir.Within(name, translate.PlaceOf(folder)) {
			return folder
		}
	}
	return setup.Folder{}
}

// Export visits what the old game sees, under the names that the files get on the claim.
func (p *Project) Export(ctx context.Context, w translate.World, visit archive.Visitor) error {
	if slices.ContainsFunc(w.Old.Folders, isVolume) {
		if _, err := p.reachVolumes(ctx, w); err != nil {
			return err
		}
	}
	return sequence.Each(w.Old.Folders, func(folder setup.Folder) error { return p.eachIn(ctx, w, folder, visit) })
}

// eachIn leaves out what another mount hides.
func (p *Project) eachIn(ctx context.Context, w translate.World, folder setup.Folder, visit archive.Visitor) error {
	place := translate.PlaceOf(folder)
	placed := func(header *tar.Header, content io.Reader) error {
		if header.Name = path.Join(place, header.Name); header.Typeflag == tar.TypeLink {
			header.Linkname = path.Join(place, header.Linkname)
		}
		isHidden := slices.ContainsFunc(w.Old.Folders, func(other setup.Folder) bool {
			over := translate.PlaceOf(other)
			return over != place && datadir.Within(over, place) && datadir.Within(header.Name, over)
		})
		if isHidden || ctx.Err() != nil {
			return ctx.Err()
		}
		return visit(header, content)
	}
	if !isVolume(folder) {
		err := p.eachOnHost(folder.Path, placed)
		if errors.Is(err, fs.ErrPermission) {
			return fmt.Errorf("reading %s: %w; run migrate as the owner of the files, or as root", folder.Path, err)
		}
		return sequence.Wrapf(err, "reading %s on this machine, which must be the Docker host", folder.Path)
	}
	// The names in this stream begin with the last element of the path.
	return archive.Pipe(func(out io.Writer) error {
		return p.Engine.run(ctx, nil, out, p.Engine.compose("cp", w.Old.Name+":"+folder.Target, "-")...)
	}, func(in io.Reader) error {
		return files.EachEntry(in, func(header *tar.Header, content io.Reader) error {
			if _, header.Name, _ = strings.Cut(header.Name, "/"); header.Typeflag == tar.TypeLink {
				_, header.Linkname, _ = strings.Cut(header.Linkname, "/")
			}
			return placed(header, content)
		})
	})
}

// eachOnHost follows a link that is the source of a mount, as Docker does.
func (p *Project) eachOnHost(source string, visit archive.Visitor) error {
	return filescommand.WithLocal(source, func(dir *files.Dir, top string) error {
		dir.KeepsAnyLink, dir.Note = true, p.Engine.Note
		own := p.ownFiles(dir.Root.Name())
		return dir.Each(top, func(entry files.Entry, content io.Reader) error {
			if own.MatchString(entry.Name) {
				return nil
			}
			return visit(files.HeaderOf(entry), content)
		})
	})
}

// workingDirIn returns the path of the working directory in a folder, or "" if it is elsewhere.
func workingDirIn(folder string) string {
	directory, _ := os.Getwd()
	directory, _ = filepath.EvalSymlinks(directory)
	folder, _ = filepath.Abs(folder)
	folder, _ = filepath.EvalSymlinks(folder)
	if here, err := filepath.Rel(folder, directory); err == nil && filepath.IsLocal(here) {
		return filepath.ToSlash(here)
	}
	return ""
}

// ownFiles matches what a move leaves in a data folder: always its stages, and the rest if it runs in that folder.
func (p *Project) ownFiles(folder string) *regexp.Regexp {
	var names []string
	for _, w := range p.Input.Worlds {
		names = append(names, w.Group.Name)
	}
	group := "(" + strings.Join(names, "|") + ")"
	pattern := group + `-(return\.part|replaced\.[-\w]+)`
	if here := workingDirIn(folder); here != "" {
		pattern += "|" + strings.TrimSuffix(regexp.QuoteMeta(path.Join(here, "x")), "x") + "(" + regexp.QuoteMeta(p.Manifest) + "|(unpacked-)?" + group +
			`(-(world|backup|return|mount-\d+)[-.\d]*\.(tar|part)|-replaced\.[-\w]+|-old\.properties|\.(moved|java-release|online-mode)))`
	}
	return regexp.MustCompile("^(" + pattern + ")(/|$)")
}
