// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

var now = time.Date(2026, 10, 9, 18, 0, 0, 0, time.UTC)

// worldCase holds YAML that is merged into a group of two worlds, and the phase of survival-0's Server.
type worldCase struct {
	group string
	phase v1alpha1.ServerPhase
	want  progress
}

func (c worldCase) view(t *testing.T) worldsView {
	t.Helper()
	view := worldsView{group: &v1alpha1.ServerGroup{}, servers: map[string]*v1alpha1.Server{}}
	const base = `metadata: {name: survival, annotations: {awake.spawnery.cloud/survival-0: "2026-10-09T19:00:00Z",
		awake.spawnery.cloud/survival-1: "2026-10-09T19:00:00Z"}}, spec: {type: Persistent, replicas: 2}`
	for _, layer := range []string{base, c.group} {
		if err := yaml.UnmarshalStrict([]byte("{"+layer+"}"), view.group); err != nil {
			t.Fatal(err)
		}
	}
	if c.phase != "" {
		server := serving("survival-0")
		server.Status.Phase, view.servers[server.Name] = c.phase, &server
	}
	return view
}

func checkProgress(t *testing.T, judge func(worldsView) progress, cases map[string]worldCase) {
	t.Helper()
	for name, tt := range cases {
		t.Run(name, func(t *testing.T) {
			if got := judge(tt.view(t)); got.stage != tt.want.stage || !strings.Contains(got.text, tt.want.text) {
				t.Errorf("progress = %+v, want %+v", got, tt.want)
			}
		})
	}
}

func firstWorld(fields string) string { return "status: {worlds: [{ordinal: 0, " + fields + "}]}" }

const listed = "spec: {stoppedOrdinals: [0]}, "

func TestWakeSucceedsOnlyForAWorldThatStays(t *testing.T) {
	const ready = v1alpha1.ServerReady
	checkProgress(t, func(v worldsView) progress { return v.wakeAllProgress(cluster.WorldsOf(v.group)[:1], now) }, map[string]worldCase{
		"the manager has not reacted": {firstWorld("state: Asleep"), "", progress{stage: requested}},
		"about to fall asleep":        {firstWorld(`state: Awake, awakeUntil: "2026-10-09T18:00:01Z"`), ready, progress{stage: requested}},
		"the old server still saves":  {firstWorld("state: Stopping"), ready, progress{stage: running}},
		"behind a backup":             {firstWorld("state: Waking, delay: Backup"), "", progress{running, "is waiting for its backup"}},
		"after a failed start":        {firstWorld("state: Waking, delay: BackOff"), "", progress{running, "a start has failed"}},
		"it cannot start":             {firstWorld("state: Waking, delay: Failed"), "", progress{undone, "kubectl spawnery why survival-0"}},
		"starting":                    {firstWorld("state: Waking"), v1alpha1.ServerStarting, progress{running, "survival-0 is Starting"}},
		"ready until the end":         {firstWorld(`state: Awake, awakeUntil: "2026-10-09T19:00:00Z"`), ready, progress{done, "survival-0 is ready."}},
		"ready with players":          {firstWorld("state: Awake, reason: Players"), ready, progress{stage: done}},
		"stopped meanwhile":           {listed, ready, progress{undone, "survival-0 is stopped"}},
		"the group has given up on another world": {
			`status: {worlds: [{ordinal: 0, state: Waking}], conditions: [{type: BackingOff, status: "False", reason: GaveUp}]}`, "", progress{stage: running},
		},
		"the request has ended": {
			`metadata: {annotations: {awake.spawnery.cloud/survival-0: "2026-10-09T18:00:00Z"}}`, "", progress{undone, "a longer --for"},
		},
	})
}

func TestWakeOfGroupWaitsForEveryWorld(t *testing.T) {
	checkProgress(t, func(v worldsView) progress { return v.wakeAllProgress(cluster.WorldsOf(v.group), now) }, map[string]worldCase{
		"one is ready":        {"", v1alpha1.ServerReady, progress{running, "1 of 2 worlds are ready; survival-1 has no server yet"}},
		"a later one is lost": {"status: {worlds: [{ordinal: 1, state: Waking, delay: Failed}]}", "", progress{undone, "survival-1 cannot start"}},
	})
}

func TestStopSucceedsOnlyWithoutServer(t *testing.T) {
	checkProgress(t, func(v worldsView) progress { return v.stopProgress(0) }, map[string]worldCase{
		"draining":                {listed + firstWorld("state: Stopping"), v1alpha1.ServerDraining, progress{running, "survival-0 is Draining"}},
		"an unassigned world":     {listed + firstWorld("state: Unassigned"), "", progress{done, "survival-0 is stopped."}},
		"the status lags":         {listed + firstWorld("state: Stopping"), "", progress{stage: running}},
		"a stale status":          {listed + firstWorld("state: Stopped"), v1alpha1.ServerPending, progress{stage: running}},
		"stopped":                 {listed + firstWorld("state: Stopped"), "", progress{done, "survival-0 is stopped."}},
		"a GitOps tool undoes it": {firstWorld("state: Stopped"), "", progress{undone, "was reverted"}},
	})
}

func TestStartEndsWhenTheWorldIsReadyOrAsleep(t *testing.T) {
	checkProgress(t, func(v worldsView) progress { return v.startProgress(0, "WAKE") }, map[string]worldCase{
		"no server yet":           {"", "", progress{running, "no server yet"}},
		"ready":                   {"", v1alpha1.ServerReady, progress{done, "survival-0 is ready."}},
		"asleep":                  {firstWorld("state: Asleep"), "", progress{done, "is asleep, and starts when a player joins. To wake it now: WAKE"}},
		"the group has given up":  {`status: {conditions: [{type: BackingOff, status: "False", reason: GaveUp}]}`, "", progress{undone, "cannot start"}},
		"replicas was lowered":    {"spec: {replicas: 0}", "", progress{undone, "must be at least 1"}},
		"a GitOps tool undoes it": {listed, "", progress{undone, "was reverted"}},
	})
}

func TestRestartDoesNotWaitForRestingWorlds(t *testing.T) {
	drained := serving("survival-0")
	checkProgress(t, func(v worldsView) progress { return replacementProgress(&drained, v.group, nil) }, map[string]worldCase{
		"it falls asleep":     {firstWorld("state: Asleep"), "", progress{done, "is asleep"}},
		"it is stopped":       {listed + firstWorld("state: Stopped"), "", progress{undone, "kubectl spawnery start survival-0"}},
		"its neighbour rests": {"status: {worlds: [{ordinal: 0, state: Waking}, {ordinal: 1, state: Asleep}]}", "", progress{stage: running}},
	})
	if floor := floorOf(worldCase{group: firstWorld("state: Asleep")}.view(t).group); floor != 1 {
		t.Errorf("a restart waits for %d of two worlds, of which one sleeps", floor)
	}
}
