// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/spawnery/spawnery-operator/internal/cli/scaffold"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
)

func TestSelection(t *testing.T) {
	for name, tc := range map[string]struct {
		selection
		wantRows, wantError string
	}{
		"local rows need no consent":   {selection: selection{games: "minestom,double"}, wantRows: "minestom double"},
		"a real row runs with consent": {selection: selection{games: "paper-image", acceptEULA: "1"}, wantRows: "paper-image"},
		"a real row needs consent":     {selection: selection{games: "local paper-image"}, wantError: "ACCEPT_EULA=1"},
		"0 is no consent":              {selection: selection{games: "real", acceptEULA: "0"}, wantError: "ACCEPT_EULA=1"},
		"another image needs consent":  {selection: selection{games: "double", image: "example.org/paper:1"}, wantError: "ACCEPT_EULA=1"},
		"an image is for one row":      {selection: selection{games: "local", image: squidImage}, wantError: "exactly one"},
		"a mistyped name runs nothing": {selection: selection{games: "double papr"}, wantError: "GAME=papr is unknown"},
		"an empty list does not pass":  {selection: selection{games: ","}, wantError: "at least one"},
	} {
		t.Run(name, func(t *testing.T) {
			chosen, err := tc.choose()
			if got := strings.Join(namesOf(chosen), " "); got != tc.wantRows {
				t.Errorf("rows = %q, want %q", got, tc.wantRows)
			}
			if (err == nil) != (tc.wantError == "") || err != nil && !strings.Contains(err.Error(), tc.wantError) {
				t.Errorf("error = %v, want %q", err, tc.wantError)
			}
		})
	}
}

func TestRowThatMustFailPassesOnlyWithItsError(t *testing.T) {
	r := row{mustFail: unauthenticated}
	for err, wantPass := range map[error]bool{nil: false, errors.New("no image"): false, errors.New("it " + unauthenticated): true} {
		if got := r.judge(err); (got == nil) != wantPass {
			t.Errorf("judge(%v) = %v", err, got)
		}
	}
}

// The real rows run only once a week, so this test finds a broken one earlier.
func TestEveryRowHasAValidManifest(t *testing.T) {
	for _, r := range rows {
		t.Run(r.name, func(t *testing.T) {
			offline := trial{row: r, mode: offlineMode}
			var written strings.Builder
			command := scaffold.NewCommand()
			command.Flags().String("namespace", "", "")
			command.SetArgs(offline.initArgs()[1:])
			command.SetOut(&written)
			command.SetErr(io.Discard)
			if err := command.ExecuteContext(t.Context()); err != nil {
				t.Fatal(err)
			}
			manifest, err := offline.complete(written.String())
			if err != nil || !strings.Contains(manifest, seed) || !strings.Contains(manifest, "name: TYPE") {
				t.Fatalf("the manifest lacks the seed or the variables of init: %v\n%s", err, manifest)
			}
			for document := range strings.SplitSeq(manifest, "\n---\n") {
				var object map[string]any
				err := yaml.Unmarshal([]byte(document), &object)
				if err := errors.Join(err, crdschema.Admit(t.Context(), object)); err != nil {
					t.Errorf("%v\n%s", err, document)
				}
			}
		})
	}
}

func TestManualSaysOfEveryRowWhetherItHasRun(t *testing.T) {
	page, err := os.ReadFile("../../docs/development/games.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range namesOf(rows) {
		if start := "| `" + name + "` | "; !strings.Contains(string(page), start+"run") && !strings.Contains(string(page), start+"**not run**") {
			t.Errorf("the table of games.md lacks the row %s", name)
		}
	}
}
