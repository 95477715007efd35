// SPDX-License-Identifier: Apache-2.0

package memorylimit

import (
	"math"
	"runtime/debug"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

func TestFollow(t *testing.T) {
	const unlimited = math.MaxInt64
	for name, test := range map[string]struct {
		variable     string
		atStart      int64
		container    uint64
		containerErr error
		want         int64
	}{
		"a fifth of the limit stays free":       {atStart: unlimited, container: 1000 << 20, want: 800 << 20},
		"GOMEMLIMIT wins":                       {variable: "2GiB", atStart: 2 << 30, container: 1000 << 20, want: 2 << 30},
		"GOMEMLIMIT=off wins":                   {variable: "off", atStart: unlimited, container: 1000 << 20, want: unlimited},
		"a container without a limit sets none": {atStart: unlimited, containerErr: memlimit.ErrNoLimit, want: unlimited},
		"a process without a cgroup sets none":  {atStart: unlimited, containerErr: memlimit.ErrNoCgroup, want: unlimited},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("GOMEMLIMIT", test.variable)
			defer debug.SetMemoryLimit(debug.SetMemoryLimit(test.atStart))

			follow(t.Context(), func() (uint64, error) { return test.container, test.containerErr })

			if got := debug.SetMemoryLimit(-1); got != test.want {
				t.Errorf("memory limit = %d, want %d", got, test.want)
			}
		})
	}
}

func TestCollectOftenYieldsToGOGC(t *testing.T) {
	for variable, want := range map[string]int{"": gcPercent, "200": 200} {
		t.Setenv("GOGC", variable)
		original := debug.SetGCPercent(200)
		CollectOften()
		if got := debug.SetGCPercent(original); got != want {
			t.Errorf("with GOGC=%q, the target = %d, want %d", variable, got, want)
		}
	}
}
