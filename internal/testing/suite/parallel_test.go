// SPDX-License-Identifier: Apache-2.0

package suite

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParallelRunReportsEverySpecOnce(t *testing.T) {
	command := exec.CommandContext(t.Context(), "go", "test", "-v", "-vet=off", "./testdata/parallel")
	command.Env = append(os.Environ(), "MEETING_FOLDER="+t.TempDir())
	output, err := command.CombinedOutput()
	if err == nil {
		t.Errorf("go test succeeded although a spec failed:\n%s", output)
	}
	var got []string
	for _, match := range regexp.MustCompile(`--- (\w+): TestParallel/(\S+)`).FindAllStringSubmatch(string(output), -1) {
		got = append(got, match[2]+" "+match[1])
	}
	slices.Sort(got)
	want := []string{"first_fails FAIL", "first_passes PASS", "first_skips SKIP", "second_passes PASS"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("results differ (-want +got):\n%s\n%s", diff, output)
	}
}
