// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Console runs one console command, and logs its answer.
func (s *Server) Console(line string) {
	if answer := s.runConsoleCommand(line); answer != "" {
		s.logf("%s", answer)
	}
}

// runConsoleCommand runs a command from the console or from RCON, and returns its answer.
func (s *Server) runConsoleCommand(line string) string {
	s.hang.waitForRecovery()
	command, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
	if answer, ok := s.runSaveCommand(strings.TrimPrefix(command, "/")); ok {
		return answer
	}
	switch strings.TrimPrefix(command, "/") {
	case "":
	case "stop":
		s.Stop()
	case "say":
		s.Broadcast("[Server] " + rest)
	case "kick":
		if err := s.Kick(rest, protocol.Text{Translate: "multiplayer.disconnect.kicked", Fallback: "Kicked by an operator"}); err != nil {
			return err.Error()
		}
	case "op":
		if err := s.makeOperator(rest); err != nil {
			return err.Error()
		}
	case "hang":
		// Real servers do not have this command. It simulates a hung main thread.
		s.Hang()
	default:
		return s.answerCommand(command, rest)
	}
	return ""
}

const unknownCommand = "Unknown or incomplete command, see below for error: "

// answerCommand runs the commands that always have an answer.
func (s *Server) answerCommand(command, rest string) string {
	switch strings.TrimPrefix(command, "/") {
	case "list":
		return s.formatPlayerList()
	case "seed":
		return "Seed: [" + s.settings.Seed + "]"
	case "scoreboard":
		return s.world.runScoreboard(rest)
	case "help":
		return "stop, list, save-all, save-off, save-on, autosave, say, kick, op, hang, seed, scoreboard"
	}
	return unknownCommand + command
}
