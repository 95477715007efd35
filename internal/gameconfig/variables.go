// SPDX-License-Identifier: Apache-2.0

// Package gameconfig renders the game's configuration from a server's spec. It merges settings into
// the content of existing files, and builds the environment variables for images that write these
// files themselves. It does no I/O.
package gameconfig

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// StopMarginSeconds is the time at the end of the grace period that is reserved for the kubelet and
// the agent. The game must have stopped before then.
const StopMarginSeconds = 10

// Variable is one environment variable of the game container.
type Variable struct {
	Name  string
	Value string
}

// Variables returns the environment variables for every game container, whatever its image. They
// repeat the prepared settings under the names that itzg/minecraft-server documents, because in
// that image a variable overrides the file. They contain none of the operator's secrets. They are
// not part of the digest that detects outdated pods, so a change here affects only new pods.
func Variables(spec serverspec.Spec, container itzg.Container) []Variable {
	variables := []Variable{
		{"SERVER_PORT", strconv.Itoa(int(spec.Port))},
		{"ONLINE_MODE", strings.ToUpper(strconv.FormatBool(spec.GameIsOnline()))},
		{"MAX_PLAYERS", strconv.Itoa(int(spec.MaxPlayers))},
		{"ENABLE_STATUS", "TRUE"},
		{"MANAGEMENT_SERVER_ENABLED", strings.ToUpper(strconv.FormatBool(!spec.ManagementDisabled))},
		{"MANAGEMENT_SERVER_HOST", managementHost},
		{"MANAGEMENT_SERVER_PORT", strconv.Itoa(int(spec.ManagementPort()))},
		{"MANAGEMENT_SERVER_TLS_ENABLED", "FALSE"},
		{"STOP_DURATION", strconv.Itoa(stopDuration(spec))},
	}
	if spec.AcceptEULA {
		variables = append(variables, Variable{"EULA", "TRUE"})
	}
	for _, variable := range container.HeapVariables() {
		variables = append(variables, Variable(variable))
	}
	return slices.Concat(variables, rconVariables(spec, container), envFromGuards(spec))
}

// stopDuration returns the seconds after the stop signal at which itzg's image kills the game. The agent holds
// that signal back while the game saves. Without RCON, the signal may be what begins the save.
func stopDuration(spec serverspec.Spec) int {
	grace := spec.IdleGrace()
	if spec.Itzg.WithoutRCON {
		grace = spec.GraceSeconds
	}
	return max(1, int(grace)-StopMarginSeconds)
}

// rconVariables repeats the user's RCON properties as variables. itzg/minecraft-server 2026.8.1
// gives these variables defaults that overwrite the properties (scripts/start-configuration). A
// variable that the user sets wins.
func rconVariables(spec serverspec.Spec, container itzg.Container) []Variable {
	var variables []Variable
	for _, rcon := range []struct{ property, variable string }{
		{"enable-rcon", "ENABLE_RCON"}, {"rcon.port", "RCON_PORT"}, {"rcon.password", "RCON_PASSWORD"},
	} {
		if value, ok := spec.Properties[rcon.property]; ok && !container.Env.Has(rcon.variable) {
			variables = append(variables, Variable{rcon.variable, value})
		}
	}
	return variables
}

// managementHost is the address on which the game's management protocol listens. It is a loopback
// address, because the protocol gives full control of the server. It is not "localhost", because
// the meaning of that name depends on the image.
const managementHost = "127.0.0.1"
