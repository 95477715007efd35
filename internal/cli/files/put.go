// SPDX-License-Identifier: Apache-2.0

package files

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/files"
)

func putCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:   "put TARGET LOCAL... PATH",
		Short: "Copy files or folders from this machine",
		Long: "If PATH is a folder or ends with a slash, the copies go into it. LOCAL/. stands for a folder's content.\n" +
			"Each file is replaced whole, so an interrupted copy leaves the old one. It belongs to the game's user.",
		Example: "  kubectl spawnery files put survival Chunky.jar plugins/ --restart\n  kubectl spawnery files put pvc/maps lobby /",
		Args:    arguments(math.MaxInt, "TARGET", "LOCAL", "PATH"),
	}
	in.restart.AddFlags(cmd)
	fromTar := cmd.Flags().Bool("tar", false, "unpack the tar archive LOCAL into PATH, with all its links")
	return cmd, func(ctx context.Context, args []string) error {
		locals, to := args[:len(args)-1], args[len(args)-1]
		request, err := in.request(files.Put, to)
		if err != nil {
			return err
		}
		request.Folder = len(locals) > 1 || strings.HasSuffix(to, "/")
		inspect := in.inspectPath
		if *fromTar {
			inspect = inspectTar
		}
		sources := make([]source, len(locals))
		for i, local := range locals {
			if sources[i], err = inspect(local); err != nil {
				return fmt.Errorf("reading %s on this machine: %w", local, err)
			}
			request.Sources = append(request.Sources, files.Entry{Name: sources[i].Name, IsWorld: sources[i].IsWorld})
		}
		return in.change(ctx, request, func(s *remote.Session) error {
			if *fromTar {
				// The archive of a whole directory has the mount points of other volumes.
				s.Place.OtherVolumes = nil
			}
			return in.put(ctx, s, request, sources)
		})
	}
}

// source is something to send.
type source struct {
	files.Entry

	pack func(p files.Packer, as string) error
}

// inspectPath follows a link that the owner has named.
func (in *invocation) inspectPath(local string) (source, error) {
	folder, err := filepath.EvalSymlinks(local)
	if err != nil {
		return source{}, err
	}
	name := "."
	if info, err := os.Stat(folder); err == nil && !info.IsDir() {
		folder, name = filepath.Dir(folder), filepath.Base(folder)
	}
	withDir := func(work func(*files.Dir) error) error {
		dir, err := files.Open(folder)
		if err != nil {
			return err
		}
		defer dir.Close()
		dir.Note = in.note
		return work(dir)
	}
	found := source{pack: func(p files.Packer, as string) error {
		return withDir(func(dir *files.Dir) error { return dir.Pack(p, name, as) })
	}}
	err = withDir(func(dir *files.Dir) error {
		found.Entry, err = dir.Describe(name)
		return err
	})
	if found.Name = filepath.Base(local); !filepath.IsLocal(found.Name) {
		found.Name = "."
	}
	return found, err
}

// inspectTar reads the whole archive, so that a damaged one changes nothing.
func inspectTar(local string) (source, error) {
	each := func(visit func(*tar.Header, io.Reader) error) error {
		archive, err := os.Open(local)
		if err != nil {
			return err
		}
		defer func() { _ = archive.Close() }()
		return files.EachEntry(archive, visit)
	}
	found := source{Entry: files.Entry{Name: "."}, pack: func(p files.Packer, as string) error {
		return each(func(header *tar.Header, content io.Reader) error {
			header.Name, header.Format = path.Join(as, header.Name), tar.FormatPAX
			if header.Typeflag == tar.TypeLink {
				header.Linkname = path.Join(as, header.Linkname)
			}
			return p.Copy(header, content)
		})
	}}
	err := each(func(header *tar.Header, _ io.Reader) error {
		if header.FileInfo().Mode().IsRegular() {
			found.Size, found.Files = found.Size+header.Size, found.Files+1
		}
		return nil
	})
	if errors.Is(err, tar.ErrHeader) || errors.Is(err, files.ErrCut) {
		return source{}, fmt.Errorf("%w; --tar takes a complete archive without compression", err)
	}
	return found, err
}

func (in *invocation) put(ctx context.Context, s *remote.Session, request files.Request, sources []source) error {
	var total files.Entry
	for _, source := range sources {
		total.Size, total.Files = total.Size+source.Size, total.Files+source.Files
	}
	return s.Call(ctx, request, func(stream files.Stream) error {
		targets, err := receivePaths(stream, len(sources))
		if err != nil {
			return err
		}
		if err := in.send(stream, sources, targets); err != nil {
			return err
		}
		if _, err := receivePaths(stream, 0); err != nil {
			return err
		}
		if len(targets) > 1 {
			targets = request.Paths
		}
		in.say("Copied %s to %s in %s.", amount(total), path.Join("/", targets[0]), in.target.Name)
		return nil
	})
}

// send writes one tar stream, in which each source has the name of its target.
func (in *invocation) send(stream files.Stream, sources []source, targets []string) error {
	progress := in.newProgress(0)
	defer progress.end()
	for _, source := range sources {
		progress.total += source.Size
	}
	packer := files.NewPacker(io.MultiWriter(stream.Writer, progress))
	for i, source := range sources {
		if err := source.pack(packer, targets[i]); err != nil {
			return err
		}
	}
	return packer.Close()
}
