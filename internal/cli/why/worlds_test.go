// SPDX-License-Identifier: Apache-2.0

package why

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

// sleepy returns a group with spec.sleep and six worlds, of which hub-5 is stopped.
func sleepy(status string) string {
	return `spec: {type: Persistent, replicas: 6, stoppedOrdinals: [5], sleep: {afterSeconds: 600,
		awake: [{schedule: "0 7 * * *", timeZone: Europe/Paris, durationSeconds: 60}, {schedule: never, durationSeconds: 60}]}},
		status: {decision: {outcome: ""}, lastDecision: "replicas 6: no change needed", ` + status + "}"
}

func TestGroupOfSleepingWorlds(t *testing.T) {
	check(t, target{overview.KindServerGroup, "mc", "hub"}, map[string]situation{
		"each state has one sentence": {
			group: sleepy(`worlds: [{ordinal: 0, state: Asleep}, {ordinal: 1, state: Asleep}, {ordinal: 2, state: Asleep}, {ordinal: 3, state: Asleep},
				{ordinal: 4, state: Awake, reason: Plugin, awakeUntil: "2026-10-09T18:30:00Z"}, {ordinal: 5, state: Stopped}]`),
			want: []string{
				"4 worlds asleep, 1 world stopped", "sleeps after 600 s", "hub-0, hub-1, hub-2, and 1 more are asleep", "hub-4 is awake, because a plugin asked",
				"hub-4 does not sleep before 2026-10-09T18:30:00Z (in 30m)", "hub-5 is stopped", "opens at 2026-10-10T05:00:00Z", "wake hub-0", "start hub-5",
			},
			wantNot: []string{"Problems", "one server for each ordinal"},
		},
	})
}

func TestWorldWithoutServer(t *testing.T) {
	check(t, target{kindWorld, "mc", "hub-0"}, map[string]situation{
		"asleep": {
			group: sleepy(`worlds: [{ordinal: 0, state: Asleep, stoppedAt: "2026-10-09T17:00:00Z", lastStartSeconds: 42}]`),
			want:  []string{"World hub-0: Asleep, has not run since 2026-10-09T17:00:00Z", "last start took 42 s", "next window", "kubectl spawnery wake hub-0 -n mc"},
		},
		"behind a backup": {
			group: sleepy(`worlds: [{ordinal: 0, state: Waking, reason: Players, delay: Backup}]`),
			want:  []string{"a backup must end first", "spawnery backups hub-0"},
		},
		"it cannot wake": {
			group: sleepy(`worlds: [{ordinal: 0, state: Waking, reason: Players, delay: Failed}],
				conditions: [{type: BackingOff, status: "False", reason: GaveUp}, {type: Degraded, status: "True", reason: GaveUp, message: the image is wrong}]`),
			want:    []string{"cannot start", "the image is wrong", "annotate servergroup/hub "},
			wantNot: []string{"spawnery wake"},
		},
		"its last wake has failed": {
			group: sleepy(`worlds: [{ordinal: 0, state: Asleep, failedAt: "2026-10-09T17:00:00Z"}], conditions: [{type: BackingOff, status: "False", reason: GaveUp},
				{type: SleepReady, status: "False", reason: WakeFailed, message: the last server has failed}]`),
			want: []string{"Asleep, its last server failed", "Warning: ServerGroup hub: WakeFailed", "failed at 2026-10-09T17:00:00Z", "annotate"},
		},
		"only another world has failed": {
			group: sleepy(`worlds: [{ordinal: 0, state: Asleep}], conditions: [{type: BackingOff, status: "False", reason: GaveUp}]`), wantNot: []string{"annotate"},
		},
		"a reason of a later version": {
			group: sleepy(`worlds: [{ordinal: 0, state: Waking, reason: Moon}]`), want: []string{"waking, because of Moon"},
		},
		"a group without spec.sleep": {
			group: `spec: {type: Persistent, replicas: 1}`, want: []string{"World hub-0: no server", "why servergroup/hub"}, wantNot: []string{"sleep"},
		},
	})
	check(t, target{kindWorld, "mc", "hub-5"}, map[string]situation{
		"stopped": {
			group: sleepy(`worlds: [{ordinal: 5, state: Stopped}]`), want: []string{"spec.stoppedOrdinals", "spawnery start hub-5"}, wantNot: []string{"spawnery wake"},
		},
	})
}

func TestServerOfSleepingGroup(t *testing.T) {
	const world = "metadata: {name: hub-0}, spec: {ordinal: 0}"
	check(t, target{overview.KindServer, "mc", "hub-0"}, map[string]situation{
		"on request": {
			server: world, group: sleepy(`worlds: [{ordinal: 0, state: Awake, reason: Requested, awakeUntil: "2026-10-09T20:00:00Z"}]`),
			want: []string{"awake, because a user asked", "does not sleep before 2026-10-09T20:00:00Z", "wake hub-0 --end"},
		},
		"something delays its sleep": {
			server: world, group: sleepy(`worlds: [{ordinal: 0, state: Awake, reason: Idle, awakeUntil: "2026-10-09T17:00:00Z"}]`),
			want: []string{"was due to sleep at 2026-10-09T17:00:00Z (60m ago). The group's last decision: replicas 6"},
		},
		"falling asleep": {
			server: "metadata: {name: hub-0}, spec: {ordinal: 0, retireReason: Sleep}, status: {phase: Retiring}", group: sleepy(`worlds: [{ordinal: 0, state: Stopping}]`),
			want: []string{"going to sleep", "no player is connecting"}, wantNot: []string{"spawnery drain"},
		},
		"an invalid window": {
			server: world, group: sleepy(`worlds: [{ordinal: 0, state: Awake, reason: InvalidSchedule}]`),
			want: []string{"spec.sleep.awake is invalid", "why servergroup/hub"},
		},
	})
}
