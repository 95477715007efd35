// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/sourcegraph/jsonrpc2"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

// RegionFile is the file below the world's directory that autosave writes. It holds the number of
// autosave intervals in which players were online since the server started.
const RegionFile = "region/r.0.0.mca"

// Autosave reports whether autosave is on.
func (s *Server) Autosave() bool { return !s.autosaveOff.Load() }

// switchAutosave runs save-on or save-off, and returns the game's answer. It logs each change.
func (s *Server) switchAutosave(command string) string {
	off := command == "save-off"
	state, change := "on", "enabled"
	if off {
		state, change = "off", "disabled"
	}
	if s.autosaveOff.Swap(off) == off {
		return "Saving is already turned " + state
	}
	s.logf("%s", s.describeAutosave())
	return "Automatic saving is now " + change
}

func (s *Server) describeAutosave() string {
	if s.Autosave() {
		return "Autosave is on"
	}
	return "Autosave is off"
}

// runSaveCommand runs a console command about saving. It returns false for other commands.
func (s *Server) runSaveCommand(command string) (string, bool) {
	switch command {
	case "save-all":
		if s.save() != nil {
			return "Unable to save the game (is there enough disk space?)", true
		}
		return "Saved the game", true
	case "save-on", "save-off":
		s.mainThread.Lock()
		defer s.mainThread.Unlock()
		return s.switchAutosave(command), true
	case "autosave":
		// Real servers do not have this command.
		return s.describeAutosave(), true
	}
	return "", false
}

func (m *managementServer) setAutosave(params *json.RawMessage) (any, error) {
	var args []bool
	if err := decodeParams(params, &args); err != nil {
		return nil, err
	}
	if len(args) != 1 {
		return nil, &jsonrpc2.Error{Code: jsonrpc2.CodeInvalidParams, Message: "Expected exactly one element in the params array"}
	}
	command := "save-off"
	if args[0] {
		command = "save-on"
	}
	m.server.switchAutosave(command)
	return m.server.Autosave(), nil
}

// runAutosave lets the players change the region, and writes it while autosave is on.
func (s *Server) runAutosave() {
	for range waiting.Ticks(s.done, s.settings.Clock, s.settings.AutosaveInterval) {
		s.mainThread.Lock()
		if s.playerCount() > 0 {
			s.world.played++
		}
		if s.Autosave() {
			if err := s.world.saveRegion(); err != nil {
				s.logf("Could not save: %v", err)
			}
		}
		s.mainThread.Unlock()
	}
}

// saveRegion writes a changed region in place, as the game does. The caller holds the main thread.
func (w *world) saveRegion() error {
	if w.path == "" || w.played == w.playedOnDisk {
		return nil
	}
	path := filepath.Join(filepath.Dir(w.path), RegionFile)
	err := os.MkdirAll(filepath.Dir(path), 0o775)
	if err == nil {
		err = os.WriteFile(path, fmt.Appendln(nil, w.played), 0o664)
	}
	if err != nil {
		return fmt.Errorf("saving the region: %w", err)
	}
	w.playedOnDisk = w.played
	return nil
}
