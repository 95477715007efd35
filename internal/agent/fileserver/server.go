// SPDX-License-Identifier: Apache-2.0

// Package fileserver is the end of "kubectl spawnery files" that runs in a pod.
package fileserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/remedy"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
)

// Config holds the standard streams of the process, and its clock.
type Config struct {
	In       io.Reader
	Out, Err io.Writer
	Clock    clock.WithTicker
	// Measure replaces volume.Measure, unless it is nil.
	Measure func(directory string) volume.Space
}

// server answers one request.
type server struct {
	files.Request

	stream  files.Stream
	dir     *files.Dir
	clock   clock.WithTicker
	measure func(directory string) volume.Space

	// wentBack is true once the worlds, the jars and their records have been swapped together.
	wentBack bool

	mu       sync.Mutex
	messages *json.Encoder
}

// Serve answers one request. It reports a failure to the plugin, and returns when the plugin closes
// the input. An earlier exit could end the connection before the plugin has read everything.
func Serve(ctx context.Context, cfg Config) {
	s := &server{stream: files.NewStream(cfg.In, cfg.Out), clock: cfg.Clock, messages: json.NewEncoder(cfg.Err), measure: cfg.Measure}
	if s.measure == nil {
		s.measure = volume.Measure
	}
	if err := s.serve(ctx); err != nil {
		parts, _ := errors.AsType[remedy.Error](err)
		s.tell(files.Message{Error: files.Escape(s.explain(err)), Cause: files.Escape(parts.Cause), Remedy: files.Escape(parts.Remedy)})
	}
	if s.dir != nil {
		s.dir.Close()
	}
	_, _ = io.Copy(io.Discard, cfg.In)
}

func (s *server) tell(message files.Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// This fails only if the plugin is gone.
	_ = s.messages.Encode(message)
}

func (s *server) note(text string) { s.tell(files.Message{Note: text}) }

func (s *server) serve(ctx context.Context) error {
	if err := s.stream.Receive(&s.Request); err != nil {
		return err
	}
	if s.Operation == files.Ping {
		return s.stream.Send(files.Reply{Revision: files.Revision})
	}
	operation, known := map[files.Operation]func(context.Context) error{
		files.List: s.list, files.Get: s.get, files.Put: s.put, files.Remove: s.remove, files.Sum: s.sum, files.PutBack: s.putBack,
		files.Import: s.importWorld, files.Export: s.exportWorld, files.SFTP: s.serveSFTP, files.Worlds: s.listWorlds, files.States: s.listStates,
	}[s.Operation]
	if !known {
		return fmt.Errorf("the pod does not support the operation %q; use the kubectl-spawnery plugin version that matches the operator", s.Operation)
	}
	if err := s.open(); err != nil {
		return err
	}
	// A game starts on a settled claim, so a swap that is open beside it only adds a new world.
	if s.ReadOnly == "" {
		if err := Settle(ctx, s.dir.Root.Name()); err != nil {
			// The owner may have come to repair just this.
			s.note(err.Error())
		}
	}
	for i, name := range s.Paths {
		s.Paths[i] = s.dir.Unescape(name)
		if err := s.checkVolume(name); err != nil {
			return err
		}
	}
	s.keepJars()
	defer s.markEdit()()
	defer s.noteMods()()
	return operation(ctx)
}

// open creates a missing SubPath itself, because the kubelet would give it to root.
func (s *server) open() error {
	mount, err := files.Open(s.Mount)
	if err != nil {
		return err
	}
	defer mount.Close()
	subPath := cmp.Or(s.SubPath, ".")
	if _, err = mount.Root.Stat(subPath); s.ReadOnly == "" {
		err = mount.MakeFolder(subPath)
	}
	if err != nil {
		return err
	}
	if s.dir, err = files.Open(filepath.Join(s.Mount, subPath)); err != nil {
		return err
	}
	s.dir.Amend = s.keepProperties
	// Sidecars and the servers that use a template may run as other users.
	s.dir.MinMode, s.dir.KeepsAnyLink, s.dir.Note, s.dir.Guard = 0o664, true, s.note, s.newGuard()
	return nil
}

// path returns the request's first path.
func (s *server) path() string {
	if len(s.Paths) == 0 {
		return "."
	}
	return s.Paths[0]
}

// explain adds the remedy to an error of the file system.
func (s *server) explain(err error) string {
	text := err.Error()
	failed, isPath := errors.AsType[*fs.PathError](err)
	if isPath && failed.Error() == text {
		text = failed.Path + ": " + failed.Err.Error()
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return text + "; files ls shows the names"
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return text + "; free some space with the files rm command, or raise storage.size"
	case errors.Is(err, fs.ErrPermission):
		return fmt.Sprintf("%s for user %d; %s", text, os.Getuid(), s.explainDenial(cmp.Or(failed, &fs.PathError{}).Path))
	case isPath && failed.Err.Error() == "path escapes from parent":
		// The package os does not export this error.
		return failed.Path + " has a link that is absolute or leads out of the directory; specify the link's target instead"
	}
	return text
}
