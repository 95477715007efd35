// SPDX-License-Identifier: Apache-2.0

package usage

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"

	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
)

// shell answers each line with a sample. The format gets a number that grows by two from one to the next.
func shell(format string) podexec.Runner {
	return func(_ context.Context, process podexec.Process) error {
		for requests, n := bufio.NewScanner(process.Stdin), 1; requests.Scan(); n += 2 {
			if _, err := fmt.Fprintf(process.Stdout, "uptime %[1]d.50 9.00\n"+format+"\n\n", n); err != nil {
				return err
			}
		}
		return nil
	}
}

func TestMeasure(t *testing.T) {
	const v2 = "cpu.stat usage_usec %[1]d00000\nmemory.current 900\nmemory.stat inactive_file 200\n"
	const v1 = "cpuacct.usage %[1]d000000000\ncpu.cfs_period_us 100000\nmemory.usage_in_bytes 900\nmemory.stat total_inactive_file 200\n"
	fails := func(text string) podexec.Runner {
		return func(context.Context, podexec.Process) error { return errors.New(text) }
	}
	for name, test := range map[string]struct {
		run     podexec.Runner
		want    Usage
		wantErr string
	}{
		"v2 with limits": {run: shell(v2 + "cpu.stat nr_throttled %[1]d0\ncpu.max 10000 100000\nmemory.max 1000"), want: Usage{100, 100, 100, 700, 1000}},
		"v2 without":     {run: shell(v2 + "cpu.stat nr_throttled 0\ncpu.max max 100000\nmemory.max max"), want: Usage{100, 0, 0, 700, 0}},
		"v1 with limits": {run: shell(v1 + "cpu.stat nr_throttled 500%[1]d\ncpu.cfs_quota_us 200000\nmemory.limit_in_bytes 1000"), want: Usage{1000, 2000, 10, 700, 1000}},
		"v1 without":     {run: shell(v1 + "cpu.stat nr_throttled 0\ncpu.cfs_quota_us -1\nmemory.limit_in_bytes 9223372036854771712"), want: Usage{1000, 0, 0, 700, 0}},
		"a missing file": {run: shell(v2 + "cpu.stat nr_throttled 0"), wantErr: "does not expose"},
		"endless output": {run: shell(strings.Repeat("x\n", maxOutput)), wantErr: "without a measurement"},
		"no shell":       {run: fails(`exec: "sh": executable file not found in $PATH`), wantErr: "has no shell"},
		"no permission":  {run: fails(`pods "hub" is forbidden: no`), wantErr: "spawnery-admin"},
		"a silent node": {wantErr: "did not respond", run: func(ctx context.Context, _ podexec.Process) error {
			<-ctx.Done()
			return context.Cause(ctx)
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			got, err := Measure(t.Context(), test.run, "hub")
			if got != test.want || (err != nil) != (test.wantErr != "") || !strings.Contains(fmt.Sprint(err), test.wantErr) {
				t.Errorf("%s: got %+v, %v; want %+v, %q", name, got, err, test.want, test.wantErr)
			}
		})
	}
}

func TestScriptNeedsNoProgramAndSkipsMissingFiles(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{"cpu.stat": {Data: []byte("a 1\nb 2\n")}}); err != nil {
		t.Fatal(err)
	}
	sh := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", dir+"/missing", dir+"/cpu.stat")
	sh.Env, sh.Stdin = []string{"PATH=" + dir}, strings.NewReader("\n\n")
	got, err := sh.CombinedOutput()
	if want := strings.Repeat("cpu.stat a 1\ncpu.stat b 2\n\n", 2); err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
