// SPDX-License-Identifier: Apache-2.0

package why

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/usage"
)

func TestFindingsAboutCPUAndMemory(t *testing.T) {
	for name, test := range map[string]struct {
		usage   usage.Usage
		err     error
		lagging bool
		want    string
	}{
		"throttled without a log": {usage: usage.Usage{CPUMillicores: 49, CPULimitMillicores: 50, ThrottledPercent: 94}, want: `^CPU: 49m of 50m.*limit throttles the game in 94%`},
		"throttled now and then":  {usage: usage.Usage{CPUMillicores: 900, CPULimitMillicores: 2000, ThrottledPercent: 10}, want: `Memory: 0 B, with no limit\.$`},
		"enough to explain lag":   {usage: usage.Usage{CPUMillicores: 470, CPULimitMillicores: 500, ThrottledPercent: 10}, lagging: true, want: `limit throttles`},
		"busy":                    {usage: usage.Usage{CPUMillicores: 1100}, lagging: true, want: `^CPU: 1100m, with no limit.*too slow with the CPU that it has.*spark`},
		"idle":                    {usage: usage.Usage{CPUMillicores: 100}, lagging: true, want: `does not explain the lag`},
		"a reserved heap":         {usage: usage.Usage{MemoryBytes: 3900 << 20, MemoryLimitBytes: 4 << 30}, want: `3.8 GiB of 4.0 GiB.*does not indicate a shortage`},
		"unavailable":             {err: errors.New("no shell"), lagging: true, want: `^CPU and memory usage is unavailable: no shell\.$`},
	} {
		found := resources{lagging: test.lagging}
		found.AddUsage(test.usage, test.err)
		if got := strings.Join(found.Findings, " "); !regexp.MustCompile(test.want).MatchString(got) || (found.Usage == nil) != (test.err != nil) {
			t.Errorf("%s: got %q and %v, want %s", name, got, found.Usage, test.want)
		}
	}
}
