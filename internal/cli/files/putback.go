// SPDX-License-Identifier: Apache-2.0

package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
)

// Snapshot describes where fetched files are from. Version is its Minecraft version, or empty.
type Snapshot struct{ Name, Version string }

// Fetcher writes a tar archive to a local file. It has those of the paths that a snapshot has.
type Fetcher func(ctx context.Context, paths []string, archive string) (Snapshot, error)

// Open finds the world of the later calls.
func (p *PutBack) Open(ctx context.Context, c *cluster.Client, world string) (cluster.World, error) {
	p.connector = remote.Connector{Client: c, Run: podexec.NewRunner(c), Note: p.note}
	var err error
	if p.target, err = remote.Find(ctx, c, world); err != nil {
		return cluster.World{}, err
	}
	if p.target.World == nil {
		return cluster.World{}, fmt.Errorf("%s is not a world of a Persistent group; specify a world, such as survival-0", p.target.Name)
	}
	return *p.target.World, nil
}

// Run replaces the part of a world that the flags name. An undo does not call fetch.
func (p *PutBack) Run(ctx context.Context, c *cluster.Client, world string, fetch Fetcher) error {
	if _, err := p.Open(ctx, c, world); err != nil {
		return err
	}
	request, err := p.buildRequest()
	if err != nil {
		return err
	}
	selection, err := p.locate(ctx, request)
	if err == nil && !p.restart.Wanted {
		err = p.checkGame(ctx, p.target.Server(), selection)
	}
	switch {
	case err != nil:
		return err
	case p.IsUndo():
		return p.apply(ctx, request, nil, request.Replaced)
	case selection.IsPlayer():
		// The name must not come to mean another player.
		request.Part.Player = selection.Player.ID.String()
	}
	return p.fetchAndApply(ctx, request, selection, fetch)
}

// locate is the dry run, which finds the paths in the world's layout.
func (p *PutBack) locate(ctx context.Context, request files.Request) (files.Selection, error) {
	var selection files.Selection
	request.DryRun = true
	err := p.readAnyAgent(ctx, request, func(stream files.Stream) error { return stream.Receive(&selection) })
	return selection, err
}

// fetchAndApply has all files on this machine, and has checked them, before a game is stopped for them.
func (p *PutBack) fetchAndApply(ctx context.Context, request files.Request, selection files.Selection, fetch Fetcher) error {
	archive, err := os.CreateTemp("", "spawnery-restore-*.tar")
	if err != nil {
		return fmt.Errorf("creating a temporary file: %w", err)
	}
	defer func() { _ = os.Remove(archive.Name()) }()
	_ = archive.Close()
	snapshot, err := fetch(ctx, selection.Paths, archive.Name())
	if err != nil {
		return err
	}
	fetched, err := inspectTar(archive.Name())
	has := func(name string) bool {
		return slices.ContainsFunc(fetched.paths, func(entry files.Entry) bool { return entry.Name == name })
	}
	if err := cmp.Or(err, selection.CheckComplete(has), selection.CheckVersion(snapshot.Version)); err != nil {
		return err
	}
	request.Sources = []files.Entry{fetched.Entry}
	if p.restart.Wanted && p.target.Server() != "" {
		if _, err := p.locate(ctx, request); err != nil {
			return err
		}
	}
	return p.apply(ctx, request, func(stream files.Stream) error { return p.send(stream, []source{fetched}, []string{"."}) }, snapshot.Name)
}

// apply makes the change. send is nil for an undo.
func (p *PutBack) apply(ctx context.Context, request files.Request, send func(files.Stream) error, origin string) error {
	work := func(s *remote.Session) error {
		change := replacement{PutBack: p, session: s, send: send, origin: origin}
		return change.run(ctx, request)
	}
	if p.restart.Wanted {
		return p.whileStopped(ctx, request, work)
	}
	err := p.with(ctx, remote.Write, work)
	if err == nil && p.target.World.IsStopped() {
		p.say("To start the world: %s", p.hint("start", p.target.World.Name()))
	}
	return err
}

// replacement is the exchange with the pod that changes the files.
type replacement struct {
	*PutBack

	session *remote.Session
	send    func(files.Stream) error
	// origin names the source of the files.
	origin    string
	selection files.Selection
	// begun is true once the pod may have changed something, and written once it has confirmed that.
	begun, written bool
}

func (r *replacement) run(ctx context.Context, request files.Request) error {
	err := r.session.Call(ctx, request, func(stream files.Stream) error { return r.talk(ctx, stream) })
	switch {
	case err == nil:
		r.say("Restored %s in %s from %s.", r.describe(r.selection), r.target.World.Name(), r.origin)
	case r.begun && !r.written:
		return fmt.Errorf("%w\nIf any files were replaced, they are kept in %s. To make sure that the restore is complete, repeat the command",
			err, r.selection.Kept)
	case !r.written:
		return err
	}
	if r.selection.IsPlayer() {
		r.sayKept(r.selection.Kept)
	} else {
		r.sayKept(r.selection.Kept, "--restart")
	}
	return err
}

// talk asks a running game about the player directly before and after the change.
func (r *replacement) talk(ctx context.Context, stream files.Stream) error {
	if err := stream.Receive(&r.selection); err != nil {
		return err
	}
	server := r.session.Target.Server()
	if inUse := r.session.Place.InUse; inUse != "" && server == "" {
		return errors.New("nothing was changed. " + inUse)
	}
	if err := r.checkGame(ctx, server, r.selection); err != nil {
		return err
	}
	r.begun = true
	err := stream.Send(files.Entry{})
	if err == nil && r.send != nil {
		err = r.send(stream)
	}
	if err == nil {
		err = stream.Receive(&files.Reply{})
	}
	if r.written = err == nil; err != nil || server == "" {
		return err
	}
	if err := r.checkStillOffline(ctx, server, r.selection.Player); err != nil {
		return err
	}
	return cmp.Or(stream.Send(files.Entry{}), stream.Receive(&files.Reply{}))
}
