// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"os"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// The inputs are Kubernetes objects, because a Compose file makes the reader open other files.
func FuzzObjects(f *testing.F) {
	for _, file := range []string{"release.yaml", "statefulset.yaml"} {
		content, err := os.ReadFile("testdata/" + file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(content))
	}
	f.Fuzz(func(t *testing.T, input string) {
		result, err := convert(t, stdin("kind: Namespace\n---\n"+input), translate.Options{})
		if err == nil && strings.ContainsAny(output(result), "\x1b\r") {
			t.Errorf("the output has a control character:\n%q", output(result))
		}
	})
}
