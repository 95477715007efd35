// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// edit returns the change as a part of the manifest, and as a command if all values are known. entries
// is the new storage.existingClaims, or nil.
func (w *wayBack) edit(entries []v1alpha1.ExistingClaim, command func(string) string) string {
	text := w.manifest(entries) + "\n"
	if w.then.Variables["TYPE"] != w.now.Variables["TYPE"] {
		text += "This edit changes the TYPE variable, so check that server.flavor matches the new TYPE.\n"
	}
	if len(w.unknown) > 0 {
		return text + "In the same edit, set the values that the snapshot does not record: " + strings.Join(w.unknown, ", ") + ".\n\n"
	}
	return text + "If no GitOps tool, such as Flux, manages the group, you can use the command below. Edit the manifest too,\n" +
		"because applying the old manifest would bring back the other software.\n\n" +
		command(fmt.Sprintf("patch servergroup %s --type json -p %s", w.group.Name, quoteJSON(w.patch(entries)))) + "\n\n"
}

func (w *wayBack) manifest(entries []v1alpha1.ExistingClaim) string {
	var text strings.Builder
	if version := w.confirmation(); version != "" {
		fmt.Fprintf(&text, "metadata:\n  annotations:\n    %s: %q\n", v1alpha1.AnnotationConfirmVersion, version)
	}
	text.WriteString("spec:\n")
	if w.then.Image != w.now.Image {
		fmt.Fprintf(&text, "  image: %q\n", w.then.Image)
	}
	if len(w.changed())+len(w.removed()) > 0 {
		text.WriteString("  env:  # keep the other entries\n")
	}
	for _, name := range w.changed() {
		if value := w.then.Variables[name]; serverspec.IsHidden(value) {
			fmt.Fprintf(&text, "  # give %s its earlier value\n", name)
		} else {
			fmt.Fprintf(&text, "  - {name: %s, value: %q}\n", name, value)
		}
	}
	for _, name := range w.removed() {
		fmt.Fprintf(&text, "  # remove %s\n", name)
	}
	if entries != nil {
		text.WriteString(strings.TrimPrefix(render(entries), "spec:\n"))
	}
	return text.String()
}

// operation is a step of a JSON patch. A merge patch would have to print all of env, with its secrets.
type operation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

func (w *wayBack) patch(entries []v1alpha1.ExistingClaim) []operation {
	patch := w.patchEnv()
	if w.then.Image != w.now.Image {
		patch = append(patch, operation{"add", "/spec/image", w.then.Image})
	}
	if entries != nil {
		patch = append(patch, operation{"add", "/spec/storage/existingClaims", entries})
	}
	switch version := w.confirmation(); {
	case version == "":
		return patch
	case w.group.Annotations == nil:
		return append(patch, operation{"add", "/metadata/annotations", map[string]string{v1alpha1.AnnotationConfirmVersion: version}})
	default:
		return append(patch, operation{"add", "/metadata/annotations/" + strings.ReplaceAll(v1alpha1.AnnotationConfirmVersion, "/", "~1"), version})
	}
}

// patchEnv tests each position that it changes, so the whole patch fails if the list has moved.
func (w *wayBack) patchEnv() []operation {
	var patch []operation
	entry := func(name string) v1alpha1.EnvVar {
		return v1alpha1.EnvVar{Name: name, Value: new(w.then.Variables[name])}
	}
	changed, removed := w.changed(), w.removed()
	for i, variable := range slices.Backward(w.group.Spec.Env) {
		at := fmt.Sprint("/spec/env/", i)
		switch test := (operation{"test", at + "/name", variable.Name}); {
		case slices.Contains(changed, variable.Name):
			patch = append(patch, test, operation{"replace", at, entry(variable.Name)})
		case slices.Contains(removed, variable.Name):
			patch = append(patch, test, operation{"remove", at, nil})
		}
	}
	if len(w.group.Spec.Env) == 0 && len(changed) > 0 {
		patch = append(patch, operation{"add", "/spec/env", []v1alpha1.EnvVar{}})
	}
	for _, name := range changed {
		if _, found := w.now.Variables[name]; !found {
			patch = append(patch, operation{"add", "/spec/env/-", entry(name)})
		}
	}
	return patch
}

// quoteJSON returns a value that holds only strings and numbers as one word for a shell.
func quoteJSON(value any) string {
	encoded, _ := json.Marshal(value)
	return terminal.Shell(string(encoded))
}
