// SPDX-License-Identifier: Apache-2.0

// Package steps writes what an owner does for a move: the calls of migrate, and the tasks that no program can do.
package steps

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// ManifestFile is the file in which the steps expect the manifest.
const ManifestFile = "spawnery.yaml"

// Step is one instruction. Command may be empty.
type Step struct{ Text, Command string }

// Instructions are what convert prints beside the manifest.
type Instructions struct {
	Warnings, Notes, Routine []string
	// Move leads to the new servers. After it, Back returns to the old ones, or Finish removes them.
	Move, Back, Finish []Step
}

// Writer writes the steps for one result.
type Writer struct {
	*translate.Result
	// File and Flags are the arguments that gave the result, without the namespace.
	File  string
	Flags []string
	// ClusterFlags is empty or starts with a space, and sends kubectl to the caller's cluster.
	ClusterFlags string
}

// Kubectl returns a command line for the namespace of the move.
func (w Writer) Kubectl(words ...string) string {
	return "kubectl " + terminal.Shell(slices.Concat(words, []string{"-n", w.Namespace})...) + w.ClusterFlags
}

// Migrate returns a command line of migrate for the same input.
func (w Writer) Migrate(flags ...string) string {
	return w.Kubectl(slices.Concat([]string{"spawnery", "migrate", w.File}, w.Flags, flags)...)
}

// SaveObjects returns a command line that saves the objects of the namespace, with the policies of some more kinds.
func (w Writer) SaveObjects(file string, policies []string) string {
	kinds := []string{"deploy,sts,cronjob,svc,ing,netpol,pvc,cm"}
	for _, name := range policies {
		if kind, _, _ := strings.Cut(name, "/"); kind != "networkpolicy.networking.k8s.io" && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return w.Kubectl("get", strings.Join(kinds, ","), "--show-managed-fields", "-o", "yaml") + " > " + terminal.Shell(file)
}

// Instructions returns the notes and the steps.
func (w Writer) Instructions() Instructions {
	in := Instructions{Warnings: w.Warnings, Notes: w.Notes, Routine: w.Routine}
	switch {
	case w.File == "-" && w.Compose != nil:
		w.File = "compose.yaml"
		in.Move = []Step{{Text: "Save the input of convert as " + w.File + " in this directory, unless it is there already."}}
	case w.File == "-":
		w.File = w.Worlds[0].Group.Name + "-old.yaml"
		in.Move = []Step{{"Save the old server's objects, which are the input of migrate.", w.SaveObjects(w.File, w.PolicyNames)}}
	}
	var flags []string
	for _, folder := range w.Folders() {
		flags = append(flags, "--folder", folder)
	}
	var java string
	if slices.ContainsFunc(w.Worlds, func(world translate.World) bool { return world.JavaImage != "" }) {
		java = "The image's tag follows the newest Java, which can break mods, so migrate locks it to the Java of the running server. "
	}
	in.Move = slices.Concat(in.Move, byHand(w.TasksBefore()), []Step{
		{"Move the server. The manifest must be in " + ManifestFile + ", with any edits that you have made. " + java +
			"To only run the checks and see the plan, add --dry-run. To be asked before the downtime starts, omit --yes.", w.Migrate(append(flags, "--yes")...)},
		{Text: `Join the new server as your players do, and check your buildings and your inventory. After migrate has printed "Hand the claim over", ` +
			"start the old server only with the steps to go back."},
	}, byHand(w.TasksAfter()))

	back, finish := "Stop the new server, copy the world back, and start the old server.", "Remove the old containers. Your folders, volumes and archives stay."
	if w.Compose == nil {
		var scales []string
		for _, old := range w.Workloads() {
			scales = append(scales, fmt.Sprintf("%s to --replicas=%d", old.Ref(), old.Replicas))
		}
		back, finish = "Stop the new server, restore the Services, and scale "+strings.Join(scales, " and ")+".", "Delete the old workload."
	}
	in.Back = append(byHand(w.TasksBeforeRollback()), Step{back, w.Migrate(append(flags, "--rollback", "--yes")...)})
	in.Finish = append([]Step{{finish, w.Migrate("--finalize", "--yes")}}, byHand(w.TasksAfterFinalize())...)
	return in
}

func byHand(tasks setup.Texts) []Step {
	list := make([]Step, len(tasks))
	for i, task := range tasks {
		list[i].Text = task
	}
	return list
}

// Bullets returns a list below a title, or "" if it has no items.
func Bullets(title string, items []string) string {
	if len(items) == 0 {
		return ""
	}
	var text strings.Builder
	for _, item := range items {
		text.WriteString("  - " + terminal.Clean(item) + "\n")
	}
	return "\n" + title + "\n" + text.String()
}

// String returns the notes and the numbered steps for a terminal. Each command has a line of its own,
// which starts with five spaces.
func (in Instructions) String() string {
	var text strings.Builder
	text.WriteString(Bullets("WARNINGS:", in.Warnings) + Bullets("Notes:", in.Notes))
	if len(in.Routine) > 0 {
		fmt.Fprintf(&text, "\nRoutine: %s\n", terminal.Clean(strings.Join(in.Routine, " ")))
	}
	for _, part := range []struct {
		title string
		steps []Step
	}{
		{"To move in, save these steps and run them. If a command fails, stop, fix the cause, and start again at step 1.", in.Move},
		{"To go back:", in.Back},
		{"To stay on Spawnery permanently:", in.Finish},
	} {
		fmt.Fprintf(&text, "\n%s\n", part.title)
		for i, step := range part.steps {
			fmt.Fprintf(&text, "%2d. %s\n", i+1, terminal.Clean(step.Text))
			if step.Command != "" {
				fmt.Fprintf(&text, "     %s\n", terminal.Clean(step.Command))
			}
		}
	}
	return strings.TrimPrefix(text.String(), "\n")
}
