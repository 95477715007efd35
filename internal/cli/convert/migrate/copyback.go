// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	filescommand "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// folder returns the old data directory if it is one folder on this machine, and otherwise "".
func (w *world) folder() string {
	if inData := slices.DeleteFunc(slices.Clone(w.Old.Folders), func(f setup.Folder) bool { return !f.IsInData() }); len(inData) == 1 {
		return inData[0].Path
	}
	return ""
}

// ownerOf lets package tar find the IDs, because only some systems have them.
func ownerOf(folder string) (int, int, error) {
	info, err := os.Stat(folder)
	if err != nil {
		return 0, 0, err
	}
	header, err := tar.FileInfoHeader(info, "")
	if err != nil {
		return 0, 0, err
	}
	return header.Uid, header.Gid, nil
}

// withOldKeys takes the operator's keys from the old server.properties, and all other lines from the new one.
func withOldKeys(current, old []byte) []byte {
	var merged []byte
	for i, content := range [][]byte{current, old} {
		for line := range bytes.Lines(content) {
			key := bytes.TrimSpace(line[:max(0, bytes.IndexAny(line, "=:"))])
			if isReserved := translate.WhyReserved(gameconfig.ReservedProperties(), string(key)) != ""; isReserved == (i == 1) {
				merged = append(append(merged, bytes.TrimSuffix(line, []byte("\n"))...), '\n')
			}
		}
	}
	return merged
}

// eachReturned visits the files of the claim's archive as the old server gets them. properties may be nil. It is
// saved, because the old server has no such file for a moment of the swap.
func (w *world) eachReturned(archive string, properties []byte, visit visitor) error {
	saved := w.name + "-old.properties"
	if properties == nil {
		properties, _ = os.ReadFile(saved)
	} else if err := os.WriteFile(saved, properties, 0o600); err != nil {
		return err
	}
	return filescommand.EachInArchive(archive, func(header *tar.Header, content io.Reader) error {
		if header.Name != datadir.PropertiesFile || header.Typeflag != tar.TypeReg || properties == nil {
			return visit(header, content)
		}
		current, err := io.ReadAll(content)
		if err != nil {
			return err
		}
		merged := withOldKeys(current, properties)
		header.Size = int64(len(merged))
		return visit(header, bytes.NewReader(merged))
	})
}

func (m *move) copyBack(ctx context.Context, w *world) error {
	install := m.throughDocker
	if w.folder() != "" {
		install = m.intoFolder
	}
	if err := install(ctx, w, w.archive); err != nil {
		return fmt.Errorf("copying the world back: %w", err)
	}
	return m.markClaim(ctx, w, fields{returned: settled}, nil)
}

// intoFolder replaces each entry whole, so that no world is mixed. The folder itself stays, because it may be a
// link, a mount point or the working directory. The stage is inside it, because a rename cannot cross file systems.
func (m *move) intoFolder(ctx context.Context, w *world, archive string) error {
	folder, name := w.folder(), w.newName("-replaced", "")
	stage := filepath.Join(folder, w.name+returnArchive+".part")
	if err := w.unpack(ctx, archive, stage); err != nil {
		return err
	}
	entries, err := os.ReadDir(stage)
	if err != nil {
		return err
	}
	kept, err := os.MkdirTemp(folder, name+"-")
	if err != nil {
		return err
	}
	err = each(entries, func(entry fs.DirEntry) error {
		target := filepath.Join(folder, entry.Name())
		if err := os.Rename(target, filepath.Join(kept, entry.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return cmp.Or(os.Rename(filepath.Join(stage, entry.Name()), target), ctx.Err())
	})
	if os.Rename(kept, name) == nil {
		kept = name
	}
	m.note("The replaced files are in " + kept)
	return cmp.Or(err, os.Remove(stage))
}

// unpack gives the files to the folder's owner, which is the game's user as the host sees it, unless it is root.
func (w *world) unpack(ctx context.Context, archive, stage string) error {
	properties, err := os.ReadFile(filepath.Join(w.folder(), datadir.PropertiesFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	uid, gid, err := ownerOf(w.folder())
	if uid == 0 {
		uid, gid = w.OldUID, w.OldGID
	}
	if err := cmp.Or(err, os.RemoveAll(stage), os.Mkdir(stage, 0o700)); err != nil {
		return err
	}
	dir, err := files.Open(stage)
	if err != nil {
		return err
	}
	defer dir.Close()
	dir.KeepsAnyLink = true
	err = w.eachReturned(archive, properties, func(header *tar.Header, content io.Reader) error {
		return cmp.Or(dir.Store(header, content), ctx.Err())
	})
	if err != nil || os.Getuid() != 0 {
		return err
	}
	return dir.Walk(".", func(name string, _ fs.FileInfo) error { return dir.Root.Lchown(name, uid, gid) })
}

// throughDocker writes through all mounts (pkg/compose/cp.go). Without --archive, the files get the owner
// that the archive names (moby/moby 086a3fa, daemon/archive_tarcopyoptions_unix.go).
func (m *move) throughDocker(ctx context.Context, w *world, archive string) error {
	if err := m.archiveOld(ctx, w); err != nil {
		return err
	}
	var properties []byte
	if err := filescommand.EachInArchive(w.archive, func(header *tar.Header, content io.Reader) error {
		var err error
		if header.Name == datadir.PropertiesFile {
			properties, err = io.ReadAll(content)
		}
		return err
	}); err != nil {
		return err
	}
	return pipe(func(out io.Writer) error {
		packer := files.NewPacker(out)
		if err := w.eachReturned(archive, properties, func(header *tar.Header, content io.Reader) error {
			header.Uid, header.Gid = w.OldUID, w.OldGID
			header.Format = tar.FormatPAX
			return packer.Copy(header, content)
		}); err != nil {
			return err
		}
		return packer.Close()
	}, func(in io.Reader) error {
		return m.compose(ctx, in, m.errOut, "cp", "-", w.Old.Name+":"+setup.DataDir)
	})
}
