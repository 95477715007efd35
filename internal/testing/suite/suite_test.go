// SPDX-License-Identifier: Apache-2.0

package suite

import (
	"os/exec"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestGoTestReportsEverySelectedSpec(t *testing.T) {
	if testing.Short() {
		t.Skip("the test builds a suite")
	}
	command := exec.CommandContext(t.Context(), "go", "test", "-v", "-vet=off", "./testdata/sample", "-ginkgo.label-filter=!other")
	output, err := command.CombinedOutput()
	if err == nil {
		t.Errorf("go test succeeded although specs failed:\n%s", output)
	}
	got := map[string]string{}
	for _, match := range regexp.MustCompile(`--- (\w+): TestSample/(\S+)`).FindAllStringSubmatch(string(output), -1) {
		got[match[2]] = match[1]
	}
	want := map[string]string{"spec_passes": "PASS", "spec_fails": "FAIL", "spec_panics": "FAIL", "spec_skips": "SKIP"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("results differ (-want +got):\n%s\n%s", diff, output)
	}
}
