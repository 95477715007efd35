// SPDX-License-Identifier: Apache-2.0

package why

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestSchedules(t *testing.T) {
	group := func(status string) string {
		return `spec: {scaling: {schedules: [{name: friday, schedule: "30 18 * * 5", timeZone: Europe/Berlin, durationSeconds: 18000, replicas: 2}]}},
			status: {boostSchedules: [{name: friday, ` + status + `}]}`
	}
	const next, open = `nextScheduleTime: "2026-10-16T16:30:00Z"`, `, openUntil: "2026-10-09T21:30:00Z"`
	check(t, target{overview.KindServerGroup, "mc", "hub"}, map[string]situation{
		"between two windows": {
			group: group(next),
			want:  []string{`The schedule friday asks for +2 servers for 5h at "30 18 * * 5" (Europe/Berlin). The next window opens at 2026-10-16T16:30:00Z (in 6d22h).`},
		},
		"in a window": {
			group: group(next + open + ", boostName: hub-friday-x"),
			want:  []string{"The schedule's time window is open until 2026-10-09T21:30:00Z (in 3h30m), with the boost hub-friday-x. The next window opens"},
		},
		"after staff have ended the boost": {group: group(next + open), want: []string{"ended early"}, wantNot: []string{"is open"}},
		"an invalid entry":                 {group: group(""), want: []string{"has not scheduled another time window"}},
	})
}
