// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"archive/tar"
	"cmp"
	"context"
	"encoding/hex"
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
	"time"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	filescommand "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// The kinds of archives: the old server's files, a world that is converted in place or replaced, and a claim in a rollback.
const (
	worldArchive  = "-world"
	backupArchive = "-backup"
	returnArchive = "-return"
)

// newName returns a name that no file has, so that nothing that was kept is ever overwritten. The time is
// in UTC, because latest sorts the names.
func (w *world) newName(kind, extension string) string {
	for now := time.Now().UTC(); ; now = now.Add(time.Second) {
		stem := w.name + kind + now.Format(".20060102-150405")
		if taken, _ := filepath.Glob(stem + "*"); len(taken) == 0 {
			return stem + extension
		}
	}
}

// latest returns the newest archive of a kind, or "". Those of 0.6.0 have no time in their names.
func (w *world) latest(kind string) string {
	if names, _ := filepath.Glob(w.name + kind + ".[0-9]*.tar"); len(names) > 0 {
		return slices.Max(names)
	}
	if name := w.name + kind + ".tar"; exists(name) {
		return name
	}
	return ""
}

// archivedBytes returns the size of the newest archive of the old server, or 0.
func (w *world) archivedBytes() int64 {
	info, err := os.Stat(w.latest(worldArchive))
	if err != nil {
		return 0
	}
	return info.Size()
}

// visitor receives an entry of a tar stream.
type visitor = func(*tar.Header, io.Reader) error

// pipe connects a writer of a tar stream to its reader, and prefers the error of the one that has failed first.
func pipe(write func(io.Writer) error, read func(io.Reader) error) error {
	reader, writer := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := write(writer)
		written <- err
		_ = writer.CloseWithError(err)
	}()
	err := read(reader)
	if err == nil {
		// tar pads its output.
		_, err = io.Copy(io.Discard, reader)
	}
	select {
	case failure := <-written:
		return cmp.Or(failure, err)
	default:
		_ = reader.Close()
		<-written //nolint:errcheck // Closing the reader has caused this error.
		return err
	}
}

// ownFiles matches what a move leaves in a data folder: always its stages, and the rest if it runs in that folder.
func (m *move) ownFiles(folder string) *regexp.Regexp {
	var names []string
	for _, w := range m.worlds {
		names = append(names, w.name)
	}
	group := "(" + strings.Join(names, "|") + ")"
	pattern := group + `-(return\.part|replaced\.[-\w]+)`
	directory, _ := os.Getwd()
	directory, _ = filepath.EvalSymlinks(directory)
	if here, err := filepath.Rel(folder, directory); err == nil && filepath.IsLocal(here) {
		pattern += "|" + strings.TrimSuffix(regexp.QuoteMeta(path.Join(filepath.ToSlash(here), "x")), "x") + "(" + regexp.QuoteMeta(m.manifest) + "|(unpacked-)?" + group +
			`(-(world|backup|return|mount-\d+)[-.\d]*\.(tar|part)|-replaced\.[-\w]+|-old\.properties|\.(moved|java-release|online-mode)))`
	}
	return regexp.MustCompile("^(" + pattern + ")(/|$)")
}

// eachIn visits what the old game sees of one mount, under the names that it gets on the claim.
func (m *move) eachIn(ctx context.Context, w *world, folder setup.Folder, visit visitor) error {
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
	if folder.Path != "" {
		err := m.eachOnHost(folder.Path, placed)
		if errors.Is(err, fs.ErrPermission) {
			return fmt.Errorf("reading %s: %w; run migrate as the owner of the files, or as root", folder.Path, err)
		}
		return wrap(err, "reading %s on this machine, which must be the Docker host", folder.Path)
	}
	// The names in this stream begin with the last element of the path.
	return pipe(func(out io.Writer) error { return m.compose(ctx, nil, out, "cp", w.Old.Name+":"+folder.Target, "-") }, func(in io.Reader) error {
		return files.EachEntry(in, func(header *tar.Header, content io.Reader) error {
			if _, header.Name, _ = strings.Cut(header.Name, "/"); header.Typeflag == tar.TypeLink {
				_, header.Linkname, _ = strings.Cut(header.Linkname, "/")
			}
			return placed(header, content)
		})
	})
}

// eachOnHost follows a link that is the source of a mount, as Docker does.
func (m *move) eachOnHost(source string, visit visitor) error {
	return filescommand.WithLocal(source, func(dir *files.Dir, top string) error {
		dir.KeepsAnyLink, dir.Note = true, m.note
		own := m.ownFiles(dir.Root.Name())
		return dir.Each(top, func(entry files.Entry, content io.Reader) error {
			if own.MatchString(entry.Name) {
				return nil
			}
			return visit(files.HeaderOf(entry), content)
		})
	})
}

// survey writes all files of the old server to out, as a tar stream. It sets the world's digest, and returns
// the time of the last change. Mounts outside the data directory count for neither.
func (m *move) survey(ctx context.Context, w *world, out io.Writer) (time.Time, error) {
	var digest files.Digest
	var newest time.Time
	archive := tar.NewWriter(out)
	err := each(w.Old.Folders, func(folder setup.Folder) error {
		return m.eachIn(ctx, w, folder, func(header *tar.Header, content io.Reader) error {
			modified := header.ModTime
			header.Format, header.ModTime = tar.FormatPAX, modified.Truncate(time.Second)
			switch err := archive.WriteHeader(header); {
			case err != nil || header.Typeflag != tar.TypeReg:
				return err
			case !folder.IsInData():
				_, err := io.Copy(archive, content)
				return err
			case modified.After(newest):
				newest = modified
			}
			return digest.Add(header.Name, io.TeeReader(content, archive))
		})
	})
	w.digest = hex.EncodeToString(digest[:])
	return newest, cmp.Or(err, archive.Close())
}

func (m *move) archiveOld(ctx context.Context, w *world) error {
	return m.save(w, w.newName(worldArchive, ".tar"), func(out io.Writer) error {
		_, err := m.survey(ctx, w, out)
		return err
	})
}

// archivePod also keeps a world that the owner has not chosen, but under a name that no later run copies.
func (m *move) archivePod(ctx context.Context, w *world) error {
	name := w.newName(backupArchive, ".tar")
	if w.keepsPod {
		name = w.newName(worldArchive, "."+string(w.oldPod.UID)+".tar")
	}
	err := m.save(w, name, func(file io.Writer) error {
		packer := files.NewPacker(file)
		return pipe(func(out io.Writer) error {
			return m.inOldGame(ctx, w, out, "tar", "-cf", "-", "-C", setup.DataDir, ".")
		}, func(in io.Reader) error { return cmp.Or(files.EachEntry(in, packer.Copy), packer.Close()) })
	})
	if err != nil || !w.needsCopy() {
		return err
	}
	return m.checkRoom(w, w.archivedBytes())
}

// save gives an archive its name only when it is complete and on the disk. The next run replaces an incomplete one.
func (m *move) save(w *world, name string, write func(io.Writer) error) error {
	file, err := os.OpenFile(w.name+worldArchive+".part", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	if err := cmp.Or(write(file), file.Sync(), file.Close()); err != nil {
		return err
	}
	w.archive = name
	m.note("Saved " + name)
	return os.Rename(file.Name(), name)
}
