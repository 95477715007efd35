// SPDX-License-Identifier: Apache-2.0

// Package old describes an old server in the same terms for Compose and for a workload.
package old

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// ErrNoContainer means that the files are in a volume that cannot be reached.
var ErrNoContainer = errors.New("has no container through which to reach its volumes")

// State is what the engine or the API server says about one old server.
type State struct {
	Runs bool
	// Run identifies the current or the last run. It is empty if there is none.
	Run string
	// Unclean is the result of DescribeExit for the last run.
	Unclean string
	// Env holds the variables with which it would start.
	Env itzg.Env
	// KeepsFiles is true if its files can be read and written while it is stopped.
	KeepsFiles bool
	// IsFenced is true if no pod has run since a move stopped it.
	IsFenced bool
	// Claim is the claim that it would mount as its data directory. IsEphemeral is true if it would start with an empty one.
	Claim       string
	IsEphemeral bool
}

// DescribeExit returns "" for a game that has ended by itself, or on the signal to stop. Any other may not have saved.
func DescribeExit(code int32) string {
	const terminated = 128 + 15
	if code == 0 || code == terminated {
		return ""
	}
	return fmt.Sprintf("was killed or has crashed, with exit code %d", code)
}

// EnvOf returns the variables of a container.
func EnvOf(variables []corev1.EnvVar) itzg.Env {
	env := itzg.Env{}
	for _, variable := range variables {
		env[variable.Name] = itzg.Value{Text: variable.Value, FromSource: variable.ValueFrom != nil}
	}
	return env
}

// OtherVariables names the variables that differ, without their values. It returns nothing if none does.
func OtherVariables(input, actual map[string]string) []string {
	all := maps.Clone(input)
	maps.Copy(all, actual)
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool {
		value, isSet := input[name]
		other, isActual := actual[name]
		return value == other && isSet == isActual
	})
	if len(names) == 0 {
		return nil
	}
	return []string{"the variables " + strings.Join(names, ", ")}
}

// Names lists all that stops for a move.
func Names(input *translate.Result) []string {
	var names []string
	for _, workload := range input.Workloads() {
		names = append(names, workload.Name)
	}
	return names
}
