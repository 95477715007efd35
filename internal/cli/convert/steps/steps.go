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

// step is one instruction. Its command may be empty.
type step struct{ text, command string }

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

// Incomplete returns the error for an input that does not describe the cluster. It takes the policies that the input lacks.
func (w Writer) Incomplete(problem string, policies ...string) error {
	return fmt.Errorf("the input %s; run convert and migrate on the output of: %s", problem, w.SaveObjects("old.yaml", append(policies, w.PolicyNames...)))
}

// Instructions returns what convert prints beside the manifest: the notes, and the steps to move in, go back and stay.
func (w Writer) Instructions() string {
	var move []step
	switch {
	case w.File == "-" && w.Compose != nil:
		w.File = "compose.yaml"
		move = []step{{text: "Save the input of convert as " + w.File + " in this directory, unless it is there already."}}
	case w.File == "-":
		w.File = w.Worlds[0].Group.Name + "-old.yaml"
		move = []step{{"Save the old server's objects, which are the input of migrate.", w.SaveObjects(w.File, w.PolicyNames)}}
	}
	var flags []string
	for _, folder := range w.Folders() {
		flags = append(flags, "--folder", folder)
	}
	var java string
	if slices.ContainsFunc(w.Worlds, func(world translate.World) bool { return world.JavaImage != "" }) {
		java = "The image's tag follows the newest Java, which can break mods, so migrate locks it to the Java of the running server. "
	}
	move = slices.Concat(move, byHand(w.TasksBefore()), []step{
		{"Move the server. The manifest must be in " + ManifestFile + ", with any edits that you have made. " + java +
			"To only run the checks and see the plan, add --dry-run. To be asked before the downtime starts, omit --yes.", w.Migrate(append(flags, "--yes")...)},
		{text: `Join the new server as your players do, and check your buildings and your inventory. After migrate has printed "Hand the claim over", ` +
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
	text := Bullets("WARNINGS:", w.Warnings) + Bullets("Notes:", w.Notes)
	if len(w.Routine) > 0 {
		text += "\nRoutine: " + terminal.Clean(strings.Join(w.Routine, " ")) + "\n"
	}
	text += numbered("To move in, save these steps and run them. If a command fails, stop, fix the cause, and start again at step 1.", move)
	text += numbered("To go back:", append(byHand(w.TasksBeforeRollback()), step{back, w.Migrate(append(flags, "--rollback", "--yes")...)}))
	text += numbered("To stay on Spawnery permanently:", append([]step{{finish, w.Migrate("--finalize", "--yes")}}, byHand(w.TasksAfterFinalize())...))
	return strings.TrimPrefix(text, "\n")
}

func byHand(tasks setup.Texts) []step {
	list := make([]step, len(tasks))
	for i, task := range tasks {
		list[i].text = task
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

// numbered returns steps below a title. Each command has a line of its own, which starts with five spaces.
func numbered(title string, steps []step) string {
	var text strings.Builder
	for i, s := range steps {
		fmt.Fprintf(&text, "%2d. %s\n", i+1, terminal.Clean(s.text))
		if s.command != "" {
			fmt.Fprintf(&text, "     %s\n", terminal.Clean(s.command))
		}
	}
	return "\n" + title + "\n" + text.String()
}
