// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

// dueNow returns two occupied servers whose restart is due, and announced for survival-1.
func dueNow() ordinals.Input {
	in := group(2, ready(0, 1))
	in.Schedule = ordinals.Schedule{
		Last: now, Next: now.Add(24 * time.Hour), InProgress: true, Warning: 5 * time.Minute,
		Announced: ordinals.Announcement{Server: "survival-1", Time: now},
	}
	return in
}

func notDueFor(d time.Duration) func(*ordinals.Input) {
	return func(in *ordinals.Input) {
		in.Schedule = ordinals.Schedule{Next: now.Add(d), Warning: 5 * time.Minute}
	}
}

func lateBy(d time.Duration) func(*ordinals.Input) {
	return func(in *ordinals.Input) { in.Schedule.Last, in.Schedule.Announced.Time = now.Add(-d), now.Add(-d) }
}

func onlyWhenEmpty(in *ordinals.Input) { in.Schedule.OnlyWhenEmpty = true }

func emptied(ordinal int) func(*ordinals.Input) {
	return func(in *ordinals.Input) { in.Servers[ordinal].Counts = model.Fresh(0, now) }
}

// stepOf summarizes a plan. Times are relative to now.
func stepOf(plan *ordinals.Plan) string {
	var parts []string
	if plan.Removal != nil {
		parts = append(parts, "delete "+plan.Removal.Name)
	}
	if announced := plan.Restarts.Announced; announced.Server != "" {
		parts = append(parts, "announce "+announced.Server+" in "+announced.Time.Sub(now).String())
	}
	if _, reason, waits := strings.Cut(plan.Restarts.Note, " is waiting: "); waits {
		parts = append(parts, "wait: "+reason)
	}
	if len(plan.Restarts.Missed) > 0 {
		parts = append(parts, "missed "+strings.Join(plan.Restarts.Missed, " "))
	}
	if plan.Removal == nil && !plan.Recheck.IsZero() {
		parts = append(parts, "recheck in "+plan.Recheck.Sub(now).String())
	}
	return strings.Join(parts, ", ")
}

func TestScheduledRestart(t *testing.T) {
	type changes = []func(*ordinals.Input)
	unannounced := func(in *ordinals.Input) { in.Schedule.Announced = ordinals.Announcement{} }
	restarted := func(in *ordinals.Input) { in.Servers[1].ReadySince = now }
	backingUp := func(in *ordinals.Input) { in.Backups.Running = map[string]string{"survival-1": "nightly"} }
	for name, tt := range map[string]struct {
		changes changes
		want    string
	}{
		"no schedule":                {changes{func(in *ordinals.Input) { in.Schedule = ordinals.Schedule{} }}, ""},
		"before the warning":         {changes{notDueFor(6 * time.Minute)}, "recheck in 1m0s"},
		"the warning":                {changes{notDueFor(5 * time.Minute)}, "announce survival-1 in 5m0s, recheck in 5m0s"},
		"a late warning is complete": {changes{notDueFor(time.Minute)}, "announce survival-1 in 5m0s, recheck in 1m0s"},
		"empty, but not due":         {changes{notDueFor(5 * time.Minute), emptied(1)}, "announce survival-1 in 5m0s, recheck in 5m0s"},
		"the announced time":         {nil, "delete survival-1"},
		"not announced":              {changes{unannounced}, "announce survival-1 in 5m0s, recheck in 5m0s"},
		"empty needs no warning":     {changes{unannounced, emptied(1)}, "delete survival-1"},
		"without a warning time":     {changes{unannounced, func(in *ordinals.Input) { in.Schedule.Warning = 0 }}, "delete survival-1"},
		"an expired announcement":    {changes{lateBy(time.Minute)}, "announce survival-1 in 5m0s, recheck in 5m0s"},
		"the second server":          {changes{restarted}, "announce survival-0 in 5m0s, recheck in 5m0s"},
		"all have restarted":         {changes{restarted, func(in *ordinals.Input) { in.Servers[0].ReadySince = now }}, "recheck in 23h55m0s"},
		"an hour late":               {changes{lateBy(time.Hour)}, "missed survival-1 survival-0, recheck in 23h55m0s"},
		"a long round": {
			changes{lateBy(3 * time.Hour), restarted, emptied(0), func(in *ordinals.Input) { in.Schedule.LastRestart = now.Add(-time.Minute) }},
			"delete survival-0",
		},
		"a leaving server": {
			changes{func(in *ordinals.Input) { deleted(&in.Servers[1]) }}, "wait: survival-1 is being removed, recheck in 1h0m0s",
		},
		"a starting server": {
			changes{func(in *ordinals.Input) { in.Servers[1].Phase = v1alpha1.ServerPending }}, "wait: survival-1 is being created, recheck in 1h0m0s",
		},
		"a node drain": {
			changes{func(in *ordinals.Input) { in.Servers[0].Node = model.NodeDeparting }},
			"delete survival-0, announce survival-1 in 0s, wait: survival-0 is being deleted",
		},
		"a degraded channel": {
			changes{func(in *ordinals.Input) { in.Channel = model.ChannelDegraded }},
			"announce survival-1 in 0s, wait: most agents are unreachable, recheck in 1m0s",
		},
		"an invalid spec": {
			changes{unannounced, func(in *ordinals.Input) { in.InvalidSpec = "bad mount" }}, "wait: bad mount, recheck in 1h0m0s",
		},
		"a running backup":          {changes{backingUp}, "announce survival-1 in 0s, wait: Backup nightly has not ended, recheck in 1m0s"},
		"another server goes first": {changes{unannounced, backingUp}, "announce survival-0 in 5m0s, recheck in 5m0s"},
		"only when empty": {
			changes{onlyWhenEmpty, lateBy(5 * time.Hour)}, "wait: it is not empty, and scheduledRestart.onlyWhenEmpty is set, recheck in 23h55m0s",
		},
		"empty at last": {changes{onlyWhenEmpty, lateBy(5 * time.Hour), emptied(0)}, "delete survival-0"},
	} {
		t.Run(name, func(t *testing.T) {
			in := dueNow()
			for _, change := range tt.changes {
				change(&in)
			}
			plan := ordinals.DecidePersistentSize(in)
			if diff := cmp.Diff(tt.want, stepOf(&plan)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestServerKeepsRunningUntilItsWorldIsBackedUp(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*ordinals.Input)
		held   bool
	}{
		"a rollout":    {func(*ordinals.Input) {}, true},
		"a node drain": {func(in *ordinals.Input) { in.Servers[0].Node = model.NodeDeparting }, true},
		"a new claim":  {func(in *ordinals.Input) { in.Claims.Changed = []string{"survival-0"} }, false},
		"a starting server on a leaving node": {func(in *ordinals.Input) {
			in.Servers[0].Node, in.Servers[0].Phase = model.NodeDeparting, v1alpha1.ServerStarting
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := group(1, ready(0), tt.change)
			in.Servers[0].Spec, in.Backups.Holds = model.SpecOld, map[string]string{"survival-0": "no backup"}
			plan := ordinals.DecidePersistentSize(in)
			if (plan.Removal == nil) != tt.held || (plan.AwaitsBackup == "survival-0") != tt.held {
				t.Errorf("removal %v, awaiting the backup of %q; want held: %t", plan.Removal, plan.AwaitsBackup, tt.held)
			}
		})
	}
}

func TestRolloutWaitsForAServerThatAwaitsItsBackup(t *testing.T) {
	in := group(2, []model.Server{server(0, v1alpha1.ServerReady), server(1, v1alpha1.ServerPending)})
	in.Servers[0].Spec, in.Servers[1].Pod = model.SpecOld, model.PodAwaitsBackup
	if plan := ordinals.DecidePersistentSize(in); plan.Removal != nil {
		t.Errorf("two worlds are down: %s", plan.Note)
	}
}

func TestNodeMoveDoesNotWaitForAnotherWorldsBackup(t *testing.T) {
	in := group(2, []model.Server{server(0, v1alpha1.ServerReady), server(1, v1alpha1.ServerPending)})
	in.Servers[0].Node, in.Servers[0].Counts, in.Servers[1].Pod = model.NodeDeparting, model.Fresh(1, now), model.PodAwaitsBackup
	if plan := ordinals.DecidePersistentSize(in); plan.Removal == nil {
		t.Errorf("the server stays: %s", plan.NodeWait)
	}
}

func TestUpdateAndResizeWaitForARunningBackup(t *testing.T) {
	for _, change := range []func(*model.Server){
		func(s *model.Server) { s.Spec = model.SpecOld },
		func(s *model.Server) { s.Resize = model.ResizePending },
	} {
		in := group(1, with(ready(0), 0, change))
		in.Backups.Running = map[string]string{"survival-0": "nightly"}
		if plan := ordinals.DecidePersistentSize(in); plan.Removal == nil {
			t.Errorf("the server waits for a Backup that does not exist yet: %s", plan.Update.Note)
		}
		in.Backups.Existing = in.Backups.Running
		if plan := ordinals.DecidePersistentSize(in); plan.Removal != nil || !strings.Contains(plan.Update.Note, "Backup nightly has not ended") {
			t.Errorf("got removal %v and note %q, want an explained wait", plan.Removal, plan.Update.Note)
		}
	}
}
