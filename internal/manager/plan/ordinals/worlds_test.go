// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/testing/statespace"
)

const sleepAfter = 10 * time.Minute

type change = func(*ordinals.Input)

// sleepingGroup returns a group with spec.sleep whose worlds have been asleep for an hour.
func sleepingGroup(replicas int, changes ...change) ordinals.Input {
	in := group(replicas, nil)
	in.Worlds.After = sleepAfter
	for ordinal := range replicas {
		in.Worlds.Records = append(in.Worlds.Records, ordinals.World{
			Ordinal: ordinal, State: v1alpha1.WorldAsleep, StoppedAt: now.Add(-time.Hour), LastStart: time.Minute,
		})
	}
	for _, apply := range changes {
		apply(&in)
	}
	return in
}

// idleWorld gives an ordinal a server that has been empty for exactly afterSeconds, as its record says.
func idleWorld(ordinal int, changes ...func(*model.Server)) change {
	return func(in *ordinals.Input) {
		s := server(ordinal, v1alpha1.ServerReady)
		s.Counts, s.EmptySince = model.Fresh(0, now), now.Add(-sleepAfter)
		for _, apply := range changes {
			apply(&s)
		}
		in.Servers = append(slices.Clone(in.Servers), s)
		recorded(ordinal, func(w *ordinals.World) {
			w.State, w.Reason, w.AwakeUntil, w.StoppedAt = v1alpha1.WorldAwake, v1alpha1.AwakeIdle, now, time.Time{}
		})(in)
	}
}

func recorded(ordinal int, edit func(*ordinals.World)) change {
	return func(in *ordinals.Input) {
		in.Worlds.Records = slices.Clone(in.Worlds.Records)
		edit(&in.Worlds.Records[ordinal])
	}
}

func awaitWorld(in *ordinals.Input)   { in.Worlds.Awaited = map[int]bool{0: true} }
func stopWorld(in *ordinals.Input)    { in.Worlds.Stopped = map[int]bool{0: true} }
func withoutSleep(in *ordinals.Input) { in.Worlds.After = 0 }
func withPlayer(s *model.Server)      { s.Counts, s.EmptySince = model.Fresh(1, now), time.Time{} }
func withSeat(s *model.Server)        { s.Roster = model.OccupiedRoster() }
func withStaleCount(s *model.Server)  { s.Counts = model.Stale(0, now.Add(-time.Hour)) }
func closing(s *model.Server)         { s.Phase, s.Retire = v1alpha1.ServerRetiring, v1alpha1.RetireSleep }

func saving(s *model.Server) { s.Phase, s.Retire = v1alpha1.ServerTerminating, v1alpha1.RetireSleep }

func recordedPlayers(w *ordinals.World) {
	w.State, w.Reason, w.AwakeUntil = v1alpha1.WorldAwake, v1alpha1.AwakePlayers, time.Time{}
}

// countedFailure records that world 0 failed a minute ago.
func countedFailure(in *ordinals.Input) {
	in.Worlds.Failures = 1
	recorded(0, func(w *ordinals.World) { w.State, w.FailedAt = v1alpha1.WorldWaking, now.Add(-time.Minute) })(in)
}

// outcome summarizes a plan as the record of world 0, followed by all actions.
func outcome(plan ordinals.Plan) string {
	var parts []string
	if records := plan.Worlds.Records; len(records) > 0 {
		parts = []string{string(records[0].State), string(records[0].Reason), string(records[0].Delay)}
		if until := records[0].AwakeUntil; until.After(now) {
			parts = append(parts, "for", until.Sub(now).String())
		}
	}
	for _, ordinal := range plan.CreateOrdinals {
		parts = append(parts, fmt.Sprintf("create:%d", ordinal))
	}
	add := func(verb string, actions ...model.Action) {
		for _, action := range actions {
			parts = append(parts, verb+":"+strings.TrimPrefix(action.Name, "survival-"))
		}
	}
	add("retire", plan.Worlds.Retire...)
	add("unretire", plan.Worlds.Unretire...)
	add("delete", plan.Worlds.Remove...)
	if plan.Removal != nil {
		add("recreate", *plan.Removal)
	}
	return strings.Join(strings.Fields(strings.Join(parts, " ")), " ")
}

type worldCases map[string]struct {
	changes []change
	want    string
}

func (cases worldCases) run(t *testing.T) {
	t.Helper()
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			if got := outcome(ordinals.DecidePersistentSize(sleepingGroup(2, test.changes...))); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestWhatWakesAWorld(t *testing.T) {
	request := func(length time.Duration) change {
		return func(in *ordinals.Input) { in.Worlds.Requests = map[int]time.Time{0: now.Add(length)} }
	}
	window := func(in *ordinals.Input) { in.Worlds.WindowEnd = now.Add(time.Hour) }
	invalidWindow := func(in *ordinals.Input) { in.Worlds.AllAwake = v1alpha1.AwakeInvalidSchedule }
	newLeader := func(in *ordinals.Input) { in.LeaderSince = now }
	invalidSpec := func(in *ordinals.Input) { in.InvalidSpec = "a mount is invalid" }
	neverStarted := recorded(0, func(w *ordinals.World) { w.LastStart = 0 })
	backedUp := func(s *model.Server) { s.Phase, s.Pod = v1alpha1.ServerPending, model.PodAwaitsBackup }
	worldCases{
		"nothing":                         {nil, "Asleep"},
		"not a new manager":               {[]change{newLeader}, "Asleep"},
		"a player":                        {[]change{awaitWorld}, "Waking Players create:0"},
		"a player, at a new manager":      {[]change{awaitWorld, newLeader}, "Waking Players create:0"},
		"a player, while another stops":   {[]change{awaitWorld, idleWorld(1, saving)}, "Waking Players create:0"},
		"a player, once":                  {[]change{awaitWorld, pendingCreates(0)}, "Waking Players"},
		"a player, after the save":        {[]change{awaitWorld, idleWorld(0, saving)}, "Waking Players"},
		"a player, after a backup":        {[]change{awaitWorld, idleWorld(0, backedUp)}, "Waking Players Backup"},
		"a player, after a correction":    {[]change{awaitWorld, invalidSpec}, "Waking Players Failed create:0"},
		"a request":                       {[]change{request(time.Minute)}, "Waking Requested for 1m0s create:0"},
		"not a request that has ended":    {[]change{request(0)}, "Asleep"},
		"a window, and a longer request":  {[]change{window, request(2 * time.Hour)}, "Waking Window for 2h0m0s create:0 create:1"},
		"an invalid window":               {[]change{invalidWindow}, "Waking InvalidSchedule create:0 create:1"},
		"its first start":                 {[]change{neverStarted}, "Waking FirstStart create:0"},
		"nothing if it is stopped":        {[]change{stopWorld, awaitWorld, neverStarted, window}, "Stopped create:1"},
		"the removal of spec.sleep":       {[]change{withoutSleep}, "create:0 create:1"},
		"the loss of a server in use":     {[]change{recorded(0, recordedPlayers)}, "Waking Idle for 10m0s create:0"},
		"not a server that was let sleep": {[]change{idleWorld(0, saving), recorded(0, recordedPlayers)}, "Stopping"},
	}.run(t)
}

func TestWhenAWorldFallsAsleep(t *testing.T) {
	degraded := func(in *ordinals.Input) { in.Channel = model.ChannelDegraded }
	oneReplica := func(in *ordinals.Input) { in.Replicas = 1 }
	early := func(s *model.Server) { s.EmptySince = s.EmptySince.Add(time.Second) }
	plugin := func(s *model.Server) { s.AwakeUntil = now.Add(time.Hour) }
	worldCases{
		"after afterSeconds":             {[]change{idleWorld(0)}, "Stopping retire:0"},
		"together with another":          {[]change{idleWorld(0), idleWorld(1)}, "Stopping retire:0 retire:1"},
		"instead of an update":           {[]change{idleWorld(0, old)}, "Stopping retire:0"},
		"not a second earlier":           {[]change{idleWorld(0, early)}, "Awake Idle for 1s"},
		"not with a player":              {[]change{idleWorld(0, withPlayer)}, "Awake Players"},
		"not with a reserved seat":       {[]change{idleWorld(0, withSeat)}, "Awake Players"},
		"not with a stale count":         {[]change{idleWorld(0, withStaleCount)}, "Awake Players"},
		"not against a plugin":           {[]change{idleWorld(0, plugin)}, "Awake Plugin for 1h0m0s"},
		"not during its start":           {[]change{idleWorld(0, inPhase(v1alpha1.ServerStarting))}, "Waking Idle"},
		"not during a backup":            {[]change{idleWorld(0), backupStarted}, "Awake Idle"},
		"not while the channel is down":  {[]change{idleWorld(0), degraded}, "Awake Idle"},
		"not before the status is idle":  {[]change{idleWorld(0), recorded(0, recordedPlayers)}, "Awake Idle"},
		"not on a claim that is deleted": {[]change{idleWorld(0, func(s *model.Server) { s.Claim = model.ClaimTerminating })}, "Awake Idle"},
		"not where it could not wake":    {[]change{idleWorld(0, func(s *model.Server) { s.Node = model.NodeDepartingVolumeBound })}, "Awake Idle"},
		"behind its closed door":         {[]change{idleWorld(0, closing)}, "Stopping"},
		"not if a player got a seat":     {[]change{idleWorld(0, closing, withSeat)}, "Waking Players unretire:0"},
		"not if a player waits":          {[]change{idleWorld(0, closing), awaitWorld}, "Waking Players unretire:0"},
		"not if a plugin asks in time":   {[]change{idleWorld(0, closing, plugin)}, "Waking Plugin for 1h0m0s unretire:0"},
		"not if spec.sleep is removed":   {[]change{idleWorld(0, closing), withoutSleep}, "create:1 unretire:0"},
		"not as an occupied surplus":     {[]change{idleWorld(1, closing, withPlayer), oneReplica}, "Asleep unretire:1"},
	}.run(t)
}

func TestFailedWake(t *testing.T) {
	failed, backingOff, givenUp := idleWorld(0, failedMinuteAgo), gate(model.WaitUntil(now.Add(time.Second))), gate(model.GivenUp())
	slow := func(took time.Duration) change {
		return idleWorld(0, failedMinuteAgo, func(s *model.Server) { s.MissedStartup, s.StartedAt = true, s.FailedAt.Add(-took) })
	}
	edited := func(in *ordinals.Input) { in.Worlds.Failures = 0 }
	raised := func(in *ordinals.Input) { in.Startup = time.Hour }
	awaitOther := func(in *ordinals.Input) { in.Worlds.Awaited = map[int]bool{1: true} }
	worldCases{
		"is repeated before the retention ends": {[]change{failed, countedFailure, awaitWorld}, "Waking Players BackOff delete:0"},
		"is counted first":                      {[]change{failed, awaitWorld}, "Waking Players BackOff"},
		"is kept during the back-off":           {[]change{failed, countedFailure, awaitWorld, backingOff}, "Waking Players BackOff"},
		"is kept if no one waits":               {[]change{failed, countedFailure}, "Failed"},
		"is removed if its spec was replaced":   {[]change{idleWorld(0, failedMinuteAgo, old), countedFailure}, "Stopping delete:0"},
		"gets more time if it is only slow":     {[]change{slow(2 * time.Minute), countedFailure, awaitWorld}, "Waking Players BackOff"},
		"keeps that time after an edit":         {[]change{slow(2 * time.Minute), countedFailure, awaitWorld, edited}, "Waking Players BackOff"},
		"keeps that time with an old spec":      {[]change{slow(2 * time.Minute), countedFailure, awaitWorld, onServer(0, old)}, "Waking Players BackOff"},
		"gets a raised deadline":                {[]change{slow(time.Minute), countedFailure, awaitWorld, edited, raised}, "Waking Players BackOff"},
		"is kept while it has players":          {[]change{failed, countedFailure, awaitWorld, onServer(0, withPlayer)}, "Waking Players BackOff"},
		"gets that time once":                   {[]change{slow(time.Minute), countedFailure, awaitWorld}, "Waking Players BackOff delete:0"},
		"waits for the back-off":                {[]change{countedFailure, awaitWorld, backingOff}, "Waking Players BackOff"},
		"waits for the owner in the end":        {[]change{countedFailure, awaitWorld, givenUp}, "Waking Players Failed"},
		"keeps no other world from waking":      {[]change{countedFailure, awaitOther, givenUp}, "Asleep create:1"},
		"stops the rollout of its spec":         {[]change{failed, countedFailure, idleWorld(1, withPlayer, old)}, "Failed"},
	}.run(t)
}

func TestRestingWorldsBlockNothing(t *testing.T) {
	resting := map[string][]change{
		"Asleep":            nil,
		"Stopping":          {idleWorld(0, saving)},
		"Stopping retire:0": {idleWorld(0)},
		"Stopped":           {stopWorld, withoutSleep},
		"Stopping delete:0": {stopWorld, idleWorld(0, withPlayer)},
	}
	steps := map[string][]change{
		"rollout":           {idleWorld(1, withPlayer, old)},
		"node move":         {idleWorld(1, withPlayer, onLeavingNode)},
		"scheduled restart": {idleWorld(1, withPlayer), restartDue},
	}
	for state, world := range resting {
		for name, step := range steps {
			plan := ordinals.DecidePersistentSize(sleepingGroup(2, slices.Concat(world, step)...))
			if got, want := outcome(plan), state+" recreate:1"; got != want || len(plan.Unready) > 0 || plan.Worlds.Resting != 1 {
				t.Errorf("%s: got %q with unready %q and %d resting, want %q", name, got, plan.Unready, plan.Worlds.Resting, want)
			}
		}
	}
}

func TestStoppedAtBeginsAfterTheLastPod(t *testing.T) {
	in := sleepingGroup(1, recorded(0, func(w *ordinals.World) { w.State, w.StoppedAt = v1alpha1.WorldStopping, time.Time{} }))
	in.Now, in.Worlds.Pods = now.Add(time.Millisecond), map[int]bool{0: true}
	if got := ordinals.DecidePersistentSize(in).Worlds.Records[0]; got.State != v1alpha1.WorldStopping || !got.StoppedAt.IsZero() {
		t.Errorf("with a pod that has outlived its Server: %+v", got)
	}
	in.Worlds.Pods = nil
	if got := ordinals.DecidePersistentSize(in).Worlds.Records[0].StoppedAt; !got.Equal(now.Add(time.Second)) {
		t.Errorf("stoppedAt = %v, want the next whole second after %v", got, in.Now)
	}
}

func TestLastStartIgnoresAReturnToReadiness(t *testing.T) {
	for losses, want := range []time.Duration{5 * time.Second, time.Minute} {
		in := sleepingGroup(1, idleWorld(0, func(s *model.Server) { s.StartedAt, s.ReadySince, s.Losses = now.Add(-5*time.Second), now, losses }),
			recorded(0, func(w *ordinals.World) { w.State = v1alpha1.WorldWaking }))
		if got := ordinals.DecidePersistentSize(in).Worlds.Records[0].LastStart; got != want {
			t.Errorf("after %d losses: last start = %v, want %v", losses, got, want)
		}
	}
}

func changeAxis(name string, values map[string]change) axis {
	a := axis{Name: name, Values: []statespace.Value[ordinals.Input]{{Name: "none", Set: func(*ordinals.Input) {}}}}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		a.Values = append(a.Values, statespace.Value[ordinals.Input]{Name: key, Set: values[key]})
	}
	return a
}

// worldAxis extends serverStates with the states of a world that is in use or falls asleep.
func worldAxis(ordinal int) axis {
	values := map[string]change{
		"player": idleWorld(ordinal, withPlayer), "playerOld": idleWorld(ordinal, withPlayer, old), "seat": idleWorld(ordinal, withSeat),
		"stale": idleWorld(ordinal, withStaleCount), "closing": idleWorld(ordinal, closing), "saving": idleWorld(ordinal, saving),
		"closingSeat": idleWorld(ordinal, closing, withSeat), "lost": recorded(ordinal, recordedPlayers),
	}
	for name, state := range serverStates {
		values[name] = idleWorld(ordinal, state)
	}
	return changeAxis(strconv.Itoa(ordinal), values)
}

var worldInvariants = map[string]func(ordinals.Input, ordinals.Plan) bool{
	"only a world that is known to be empty and is not awaited falls asleep": func(in ordinals.Input, plan ordinals.Plan) bool {
		return !slices.ContainsFunc(plan.Worlds.Retire, func(a model.Action) bool {
			s := named(in, a.Name)
			return !s.Counts.KnownEmpty() || s.Occupied(now) || in.Worlds.Awaited[s.Ordinal] || in.Worlds.After == 0
		})
	},
	"only a stopped or failed world is deleted without a restart": func(in ordinals.Input, plan ordinals.Plan) bool {
		return !slices.ContainsFunc(plan.Worlds.Remove, func(a model.Action) bool {
			s := named(in, a.Name)
			return !in.Worlds.Stopped[s.Ordinal] && s.Phase != v1alpha1.ServerFailed
		})
	},
	"a world that has a Server or is stopped is not created": func(in ordinals.Input, plan ordinals.Plan) bool {
		return !slices.ContainsFunc(plan.CreateOrdinals, func(o int) bool { return len(serversOf(in, o)) > 0 || in.Worlds.Stopped[o] })
	},
	"a world that runs or starts has no stoppedAt": func(in ordinals.Input, plan ordinals.Plan) bool {
		return !slices.ContainsFunc(plan.Worlds.Records, func(w ordinals.World) bool {
			return !w.StoppedAt.IsZero() && (len(serversOf(in, w.Ordinal)) > 0 || slices.Contains(plan.CreateOrdinals, w.Ordinal))
		})
	},
	"a Server gets at most one action": func(_ ordinals.Input, plan ordinals.Plan) bool {
		actions := slices.Concat(plan.Worlds.Retire, plan.Worlds.Unretire, plan.Worlds.Remove)
		if plan.Removal != nil {
			actions = append(actions, *plan.Removal)
		}
		return len(actions) < 2 || (len(actions) == 2 && actions[0].Name != actions[1].Name)
	},
	"the records settle at once": func(in ordinals.Input, plan ordinals.Plan) bool {
		if in.Worlds.Records = plan.Worlds.Records; plan.Removal != nil || len(plan.Worlds.Retire)+len(plan.Worlds.Remove) > 0 {
			return true
		}
		again := ordinals.DecidePersistentSize(in).Worlds
		return len(again.Retire)+len(again.Remove) > 0 || slices.Equal(again.Records, plan.Worlds.Records)
	},
}

func TestInvariantsHoldForAllGroupsOfTwoWorlds(t *testing.T) {
	space := statespace.Space[ordinals.Input]{
		worldAxis(0), worldAxis(1),
		changeAxis("wish", map[string]change{"awaited": awaitWorld, "stopped": stopWorld}),
		changeAxis("sleep", map[string]change{"off": withoutSleep}),
		changeAxis("history", map[string]change{"failed": countedFailure, "new": recorded(0, func(w *ordinals.World) { w.LastStart = 0 })}),
		changeAxis("gate", map[string]change{"waiting": gate(model.WaitUntil(now.Add(time.Second))), "givenUp": gate(model.GivenUp())}),
	}
	for at, in := range space.Points(sleepingGroup(2)) {
		plan := ordinals.DecidePersistentSize(in)
		for name, holds := range worldInvariants {
			if !holds(in, plan) {
				t.Fatalf("%s: violated at %s\n%+v", name, at, plan)
			}
		}
	}
}

func TestThousandSleepingWorldsNeedNothing(t *testing.T) {
	in := sleepingGroup(1000)
	in.Now = now.Add(24 * time.Hour)
	plan := ordinals.DecidePersistentSize(in)
	if got := outcome(plan); got != "Asleep" || !plan.Recheck.IsZero() || !cmp.Equal(plan.Worlds.Records, in.Worlds.Records) {
		t.Errorf("got %q and a recheck at %v, or the records changed", got, plan.Recheck)
	}
}

func TestSleepingWorldRemembersItsDisk(t *testing.T) {
	disk := func(d model.Disk) change { return idleWorld(0, func(s *model.Server) { s.Disk = d }) }
	for name, test := range map[string]struct {
		change change
		want   int32
	}{
		"while it sleeps":         {serversEnd, 93},
		"while it starts":         {idleWorld(0, neverStarted), 93},
		"until it is measured":    {disk(model.Disk{UsedPercent: 40}), 40},
		"not a shared disk":       {disk(model.Disk{UsedPercent: 95, Shared: true}), 0},
		"not without a new value": {disk(model.Disk{}), 0},
		"not while it is stopped": {stopWorld, 0},
	} {
		in := sleepingGroup(1, recorded(0, func(w *ordinals.World) { w.DiskUsed = 93 }), test.change)
		if got := ordinals.DecidePersistentSize(in).Worlds.Records[0].DiskUsed; got != test.want {
			t.Errorf("%s: got %d%%, want %d%%", name, got, test.want)
		}
	}
}
