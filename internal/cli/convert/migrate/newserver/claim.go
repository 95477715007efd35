// SPDX-License-Identifier: Apache-2.0

package newserver

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	filescommand "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

// Claim is the data directory of a world. It keeps its pod until Close, so that none has to start during the downtime.
type Claim struct {
	session *remote.Session
	cancel  context.CancelFunc
}

// OpenClaim takes the directory as an argument, because the group that names it may be gone.
func OpenClaim(ctx context.Context, connector remote.Connector, name, subPath string, access remote.Access) (*Claim, error) {
	session, err := connector.Open(ctx, "pvc/"+name, access)
	if err != nil {
		return nil, err
	}
	if session.Target.World == nil {
		session.Place.SubPath = subPath
	}
	// The directory has the mount points of the group's other volumes.
	session.Place.OtherVolumes = nil
	alive, cancel := context.WithCancel(ctx)
	go session.KeepAlive(alive)
	return &Claim{session, cancel}, nil
}

// Close ends the pod.
func (c *Claim) Close(ctx context.Context) {
	c.cancel()
	c.session.Close(ctx)
}

// List returns the top of the directory, and the bytes of all its files.
func (c *Claim) List(ctx context.Context) ([]string, int64, error) {
	var names []string
	var bytes int64
	err := c.session.List(ctx, files.Request{Operation: files.List, Paths: []string{"."}, Folder: true}, func(entry files.Entry) error {
		if entry.Name != datadir.LostAndFound {
			names, bytes = append(names, entry.Name), bytes+entry.Size
		}
		return nil
	})
	return names, bytes, err
}

// Empty removes the names that List has returned. Its check also shows that the pod can verify a copy.
func (c *Claim) Empty(ctx context.Context, names []string) error {
	if len(names) > 0 {
		if _, err := c.ask(ctx, files.Request{Operation: files.Remove, Paths: names, Folder: true, DeleteTerrain: true}); err != nil {
			return err
		}
	}
	return c.Verify(ctx, &archive.Contents{})
}

func (c *Claim) ask(ctx context.Context, request files.Request) (files.Reply, error) {
	var reply files.Reply
	err := c.session.Call(ctx, request, func(stream files.Stream) error { return stream.Receive(&reply) })
	return reply, err
}

// Verify lets the pod read all files again.
func (c *Claim) Verify(ctx context.Context, want *archive.Contents) error {
	request := files.Request{Operation: files.Sum}
	for _, link := range want.Links {
		request.Paths = append(request.Paths, files.Escape(link))
	}
	reply, err := c.ask(ctx, request)
	if err == nil && (len(reply.Entries) != 1 || reply.Entries[0].Digest != want.Sum) {
		err = errors.New("its files differ from those that were written; check that nothing else writes to it, and that its disk is sound")
	}
	if err != nil {
		return fmt.Errorf("checking the claim: %w", err)
	}
	return nil
}

// Fill unpacks the tar stream of write, and shows the progress on log.
func (c *Claim) Fill(ctx context.Context, log io.Writer, bytes int64, write func(io.Writer) error) error {
	return filescommand.Upload(ctx, c.session, log, bytes, write)
}

// get calls read with a file's bytes, or with a folder's tar stream.
func (c *Claim) get(ctx context.Context, name string, read func(files.Entry, io.Reader) error) error {
	return c.session.Call(ctx, files.Request{Operation: files.Get, Paths: []string{name}, Folder: true}, func(stream files.Stream) error {
		entry, err := stream.ReceiveEntry()
		if err != nil {
			return err
		}
		return read(entry, stream)
	})
}

// Files returns all files, and shows the progress on log.
func (c *Claim) Files(ctx context.Context, log io.Writer) archive.Source {
	return func(visit func(*tar.Header, io.Reader) error) error {
		return c.get(ctx, ".", func(entry files.Entry, content io.Reader) error {
			progress := filescommand.NewProgress(log, entry.Size)
			defer progress.End()
			return files.EachEntry(io.TeeReader(content, progress), visit)
		})
	}
}

// Version returns the Minecraft version of the main world, or "". A game that runs counts although it may not have saved yet.
func (c *Claim) Version(ctx context.Context, runs bool) (string, error) {
	worlds, err := c.ask(ctx, files.Request{Operation: files.Worlds})
	if err != nil || len(worlds.Paths) == 0 {
		return "", err
	}
	folder, err := os.MkdirTemp("", "spawnery-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(folder) }()
	dir, err := files.Open(folder)
	if err != nil {
		return "", err
	}
	defer dir.Close()
	level := path.Join(datadir.MainWorld(dir.FS()), datadir.LevelFile)
	mainWorld := worlds.Paths[len(worlds.Paths)-1]
	for from, to := range map[string]string{serverspec.SoftwareFile: serverspec.SoftwareFile, path.Join(mainWorld, datadir.LevelFile): level} {
		// Either file may be missing.
		_ = c.get(ctx, from, func(entry files.Entry, content io.Reader) error {
			entry.Name = to
			return dir.Write(entry, content)
		})
	}
	last, _ := lastrun.Load(dir.FS()).Last(dir.FS())
	saved, started := protocol.FindVersion(datadir.Inspect(dir.FS(), path.Dir(level)).Version()), protocol.FindVersion(cmp.Or(last.Game, last.Version))
	if saved == "" || runs && protocol.IsNewer(started, saved) {
		saved = started
	}
	return saved, ctx.Err()
}
