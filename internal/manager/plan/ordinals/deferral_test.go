// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

type inputChange = func(*ordinals.Input)

// deferredGroup returns two old, occupied servers. They have waited for one hour of three.
func deferredGroup(changes ...inputChange) ordinals.Input {
	in := group(2, ready(0, 1))
	for i := range in.Servers {
		in.Servers[i].Spec, in.Servers[i].CreatedAt = model.SpecOld, now.Add(-48*time.Hour)
	}
	in.Deferral = ordinals.Deferral{Until: v1alpha1.UntilEmpty, MaxDelay: 3 * time.Hour, Warning: 5 * time.Minute, Since: now.Add(-time.Hour)}
	for _, change := range changes {
		change(&in)
	}
	return in
}

func latestIn(d time.Duration) inputChange {
	return func(in *ordinals.Input) { in.Deferral.Since = now.Add(d - in.Deferral.MaxDelay) }
}

func warnedOf(server string, d time.Duration) inputChange {
	return func(in *ordinals.Input) {
		in.Deferral.Announced = ordinals.Announcement{Server: server, Time: now.Add(d)}
	}
}

func firstServer(change func(*model.Server)) inputChange {
	return func(in *ordinals.Input) { change(&in.Servers[0]) }
}

func untilAsleep(in *ordinals.Input) { in.Deferral.Until = v1alpha1.UntilAsleep }
func reverted(in *ordinals.Input) {
	in.Servers[0].Spec, in.Servers[1].Spec = model.SpecCurrent, model.SpecCurrent
}

// deferralStep summarizes a plan. Times are relative to now.
func deferralStep(plan *ordinals.Plan) string {
	if plan.Removal != nil {
		return "delete " + plan.Removal.Name
	}
	var parts []string
	if servers := plan.Deferred.Servers; len(servers) > 0 {
		parts = append(parts, "defer "+strings.ReplaceAll(strings.Join(servers, " "), "survival-", ""))
	}
	if announced := plan.Deferred.Announced; announced.Server != "" {
		parts = append(parts, "announce "+announced.Server+" in "+announced.Time.Sub(now).String())
	}
	if plan.AwaitsBackup != "" {
		parts = append(parts, "back up "+plan.AwaitsBackup)
	}
	if !plan.Recheck.IsZero() {
		parts = append(parts, "recheck in "+plan.Recheck.Sub(now).String())
	}
	return strings.Join(parts, ", ")
}

func TestDeferredUpdateWaitsForItsMoment(t *testing.T) {
	type changes = []inputChange
	const waits = "defer 0 1, recheck in 1h55m0s"
	needsBackup := func(in *ordinals.Input) {
		in.Backups.Holds = map[string]string{"survival-0": "hold", "survival-1": "hold"}
	}
	scheduled := func(in *ordinals.Input) { in.Schedule = dueNow().Schedule }
	for name, tt := range map[string]struct {
		changes changes
		want    string
	}{
		"both are occupied":          {nil, waits},
		"the lower ordinal is empty": {changes{emptied(0)}, "delete survival-0"},
		"a stale count of zero":      {changes{firstServer(func(s *model.Server) { s.Counts = model.Stale(0, now) })}, waits},
		"only the proxies see no one": {changes{firstServer(func(s *model.Server) {
			s.Counts, s.Roster = model.Stale(0, now), model.EmptyRosterSince(now.Add(-time.Hour))
		})}, waits},
		"a reserved seat":               {changes{emptied(0), firstServer(func(s *model.Server) { s.Roster = model.OccupiedRoster() })}, waits},
		"an admitted player":            {changes{emptied(0), firstServer(func(s *model.Server) { s.Counts = s.Counts.WithSeated(1) })}, waits},
		"empty is not asleep":           {changes{emptied(0), untilAsleep}, waits},
		"no latest time":                {changes{func(in *ordinals.Input) { in.Deferral.MaxDelay, in.Deferral.Warning = 0, 0 }}, "defer 0 1"},
		"a revert":                      {changes{reverted, latestIn(time.Minute), warnedOf("survival-1", time.Minute)}, ""},
		"the field is removed":          {changes{func(in *ordinals.Input) { in.Deferral = ordinals.Deferral{} }}, "delete survival-1"},
		"a node drain":                  {changes{firstServer(func(s *model.Server) { s.Node = model.NodeDeparting })}, "delete survival-0"},
		"another claim":                 {changes{func(in *ordinals.Input) { in.Claims.Changed = []string{"survival-0"} }}, "delete survival-0"},
		"a failed server":               {changes{firstServer(func(s *model.Server) { s.Phase = v1alpha1.ServerFailed })}, "defer 1, recheck in 1h55m0s"},
		"fewer replicas":                {changes{func(in *ordinals.Input) { in.Replicas = 1 }}, "delete survival-1"},
		"a degraded channel":            {changes{func(in *ordinals.Input) { in.Channel = model.ChannelDegraded }}, waits},
		"a scheduled restart":           {changes{scheduled}, "delete survival-1"},
		"a backup, but not days before": {changes{needsBackup}, waits},
		"a backup when it is empty":     {changes{needsBackup, emptied(0)}, "defer 1, back up survival-0, recheck in 1h55m0s"},
		"a backup for the schedule":     {changes{needsBackup, scheduled}, "defer 0 1, back up survival-1, recheck in 1m0s"},
	} {
		t.Run(name, func(t *testing.T) {
			plan := ordinals.DecidePersistentSize(deferredGroup(tt.changes...))
			if got := deferralStep(&plan); got != tt.want {
				t.Errorf("step = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestDeferredUpdateEndsAtTheLatestTime(t *testing.T) {
	type changes = []inputChange
	const warns = "announce survival-1 in 5m0s, recheck in 5m0s"
	newLeader := func(in *ordinals.Input) { in.LeaderSince, in.Servers[0].Counts = now, model.Counts{} }
	for name, tt := range map[string]struct {
		changes changes
		want    string
	}{
		"the warning":                {changes{latestIn(5 * time.Minute)}, "defer 0 1, " + warns},
		"the warning goes on":        {changes{latestIn(time.Minute), warnedOf("survival-0", time.Minute)}, "defer 0 1, announce survival-0 in 1m0s, recheck in 1m0s"},
		"the announced time":         {changes{latestIn(0), warnedOf("survival-1", 0)}, "delete survival-1"},
		"late, and no one is warned": {changes{latestIn(-time.Hour)}, warns},
		"an expired announcement":    {changes{latestIn(-time.Hour), warnedOf("survival-1", -time.Minute)}, warns},
		"empty needs no warning":     {changes{latestIn(0), untilAsleep, emptied(0)}, "delete survival-0"},
		"without a warning time":     {changes{latestIn(0), func(in *ordinals.Input) { in.Deferral.Warning = 0 }}, "delete survival-1"},
		"the delay was raised":       {changes{warnedOf("survival-1", time.Minute)}, "defer 0 1, recheck in 1h55m0s"},
		"a new leader":               {changes{latestIn(2 * time.Minute), warnedOf("survival-1", 2*time.Minute), newLeader}, "defer 0 1, announce survival-1 in 2m0s, recheck in 1m0s"},
		"no warning in vain":         {changes{latestIn(0), func(in *ordinals.Input) { in.InvalidSpec = "bad mount" }}, ""},
		"the new spec has failed":    {changes{latestIn(0), firstServer(func(s *model.Server) { s.Spec, s.Phase = model.SpecCurrent, v1alpha1.ServerFailed })}, ""},
		"the backup comes first":     {changes{latestIn(0), func(in *ordinals.Input) { in.Backups.Holds = map[string]string{"survival-1": "hold"} }}, "back up survival-1"},
		"a schedule waits for the warning": {
			changes{latestIn(0), warnedOf("survival-0", time.Minute), func(in *ordinals.Input) { in.Schedule = dueNow().Schedule }},
			"announce survival-0 in 1m0s, recheck in 1m0s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			plan := ordinals.DecidePersistentSize(deferredGroup(tt.changes...))
			if got := deferralStep(&plan); got != tt.want {
				t.Errorf("step = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestStartOfDeferral(t *testing.T) {
	recreated := func(ordinal int, d time.Duration) inputChange {
		return func(in *ordinals.Input) { in.Servers[ordinal].CreatedAt = now.Add(-d) }
	}
	for name, tt := range map[string]struct {
		changes []inputChange
		want    time.Time
	}{
		"the first edit":                 {[]inputChange{func(in *ordinals.Input) { in.Deferral.Since = time.Time{} }}, now},
		"a second edit":                  {[]inputChange{recreated(1, time.Minute)}, now.Add(-time.Hour)},
		"all have had the first edit":    {[]inputChange{recreated(1, time.Minute), recreated(0, 2*time.Minute)}, now.Add(-2 * time.Minute)},
		"a revert":                       {[]inputChange{reverted}, time.Time{}},
		"the last old server is unready": {[]inputChange{reverted, firstServer(func(s *model.Server) { s.Spec, s.Phase = model.SpecOld, v1alpha1.ServerStarting })}, now.Add(-time.Hour)},
	} {
		t.Run(name, func(t *testing.T) {
			if got := ordinals.DecidePersistentSize(deferredGroup(tt.changes...)).Deferred.Since; !got.Equal(tt.want) {
				t.Errorf("since = %s, want %s", got, tt.want)
			}
		})
	}
}

func TestDeferralSaysWhatEndsIt(t *testing.T) {
	for want, change := range map[string]inputChange{
		"survival-0 and 1 more keep their old spec; each server keeps the old spec until it is empty; the deadline is 2026-09-18T22:00:00Z": func(*ordinals.Input) {},
		"until it sleeps;": func(in *ordinals.Input) { in.Deferral.Until, in.Deferral.Sleeps = v1alpha1.UntilAsleep, true },
		"until it is stopped or restarted, because deferUpdate.until is Asleep and the group has no spec.sleep": untilAsleep,
		"there is no deadline": func(in *ordinals.Input) { in.Deferral.MaxDelay = 0 },
	} {
		if got := ordinals.DecidePersistentSize(deferredGroup(change)).Update.Note; !strings.Contains(got, want) {
			t.Errorf("note = %q, want %q", got, want)
		}
	}
}
