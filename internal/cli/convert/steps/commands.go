// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// creator is the field manager of the objects that the steps create.
const (
	creator   = "spawnery-convert"
	asCreator = "--field-manager=" + creator
)

// writer builds the commands for one result.
type writer struct {
	*translate.Result
	clusterFlags string
}

// anywhere returns a command of kubectl without a namespace.
func (w writer) anywhere(words ...string) string {
	return "kubectl " + terminal.Shell(words...) + w.clusterFlags
}

func (w writer) kubectl(words ...string) string {
	return w.anywhere(slices.Concat(words, []string{"-n", w.Namespace})...)
}

func (w writer) compose(words ...string) string { return w.Compose + " " + terminal.Shell(words...) }

// inOldGame runs a program in the container of the old game.
func (w writer) inOldGame(old *setup.Server, words ...string) string {
	if w.Compose != "" {
		return w.compose(append([]string{"exec", "-T", old.Name}, words...)...)
	}
	return w.kubectl("exec", old.Ref().String(), "-c", old.Game().Name) + " -- " + terminal.Shell(words...)
}

// unlessCreated skips the creation of an object that an earlier run has made. For any other object of
// that name, the command runs and fails.
func (w writer) unlessCreated(ref setup.Ref, create string) string {
	return w.kubectl("get", ref.String(), "--ignore-not-found", "-o", "jsonpath={.metadata.managedFields[*].manager}") + " | grep -q " + creator + " || " + create
}

// ifPrints runs one of two commands, depending on whether a query prints anything. It fails if the query does.
func ifPrints(query, then, otherwise string) string {
	return "found=$(" + query + `) && if [ -n "$found" ]; then ` + then + "; else " + otherwise + "; fi"
}

// ifExists runs commands up to the first that fails, but only if a file exists.
func ifExists(file string, commands ...string) string {
	return "if [ -e " + terminal.Shell(file) + " ]; then " + strings.Join(commands, " && ") + "; fi"
}

// mustNotPrint fails if a query does, or if grep selects any of its output.
func mustNotPrint(query string, grep ...string) string {
	return "found=$(" + query + `) && ! printf %s "$found" | grep ` + terminal.Shell(grep...)
}

// each joins the commands for all items, without repeats.
func each[T any](items []T, commands func(T) []string) []string {
	var all []string
	for _, item := range items {
		for _, command := range commands(item) {
			if !slices.Contains(all, command) {
				all = append(all, command)
			}
		}
	}
	return all
}

func namesOf(refs []setup.Ref) []string {
	return each(refs, func(ref setup.Ref) []string { return []string{ref.String()} })
}

// workloads returns what stops for the move. The front is first, because mc-router starts servers.
func (w writer) workloads() []setup.Workload {
	var all []setup.Workload
	if w.Front != nil {
		all = append(all, *w.Front)
	}
	for _, name := range each(w.Servers, func(old *setup.Server) []string { return old.Companions }) {
		all = append(all, setup.Workload{Name: name})
	}
	for _, old := range w.Servers {
		all = append(all, old.Workload)
	}
	return all
}
