// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

func backupDue(in *ordinals.Input) { in.Backups.Running = map[string]string{"survival-0": "nightly"} }

func backupStarted(in *ordinals.Input) {
	backupDue(in)
	in.Backups.Existing = in.Backups.Running
}

func backupQueued(in *ordinals.Input) {
	backupStarted(in)
	in.Backups.Queued = map[string]bool{"survival-0": true}
}

func claimMistyped(in *ordinals.Input) {
	in.Claims.Problems = map[string]string{"survival-0": "claim typo does not exist"}
}

func restartDue(in *ordinals.Input) {
	in.Schedule = ordinals.Schedule{Last: now, Next: now.Add(time.Hour), InProgress: true}
}

func neverStarted(s *model.Server) {
	s.Phase, s.Pod, s.Game, s.Presence = v1alpha1.ServerPending, model.PodObserved, model.GameNotStarted, model.Presence{}
	s.ReadySince = time.Time{}
}

func onServer(index int, edit func(*model.Server)) change {
	return func(in *ordinals.Input) { edit(&in.Servers[index]) }
}

func crash(s *model.Server) {
	s.Phase, s.Spec, s.Game, s.Counts = v1alpha1.ServerStarting, model.SpecOld, model.GameCrashed, model.Counts{}
}

func writing(s *model.Server) { s.Writing = true }

func tried(trial ordinals.Trial) change {
	return func(in *ordinals.Input) { in.Trials = map[string]ordinals.Trial{"survival-0": trial} }
}

func downgraded(in *ordinals.Input) {
	in.Claims.Held = map[string]string{"survival-0": "26.1 has written"}
}

// stopCauses are the columns of stopObstacles, in the order of ordinals.Cause. The changes make the plan
// stop survival-0. The causes without changes ask through a Prospect.
var stopCauses = []struct {
	name    string
	changes []change
}{
	{"owner", []change{idleWorld(0, withPlayer), stopWorld}},
	{"unassigned", []change{idleWorld(0, withPlayer), func(in *ordinals.Input) {
		in.Worlds.Pool = ordinals.Pool{MaxAwake: 2, Titles: map[int]string{1: "ben"}}
	}}},
	{"scale-down", []change{idleWorld(0, withPlayer, func(s *model.Server) { s.Ordinal = 2 }), stopWorld}},
	{"retry", []change{idleWorld(0, failedMinuteAgo), countedFailure, awaitWorld}},
	{"sleep", []change{idleWorld(0)}},
	{"correction", []change{idleWorld(0, neverStarted, old)}},
	{"crash", []change{idleWorld(0, crash)}},
	{"claim change", []change{idleWorld(0, withPlayer, old), func(in *ordinals.Input) { in.Claims.Changed = []string{"survival-0"} }}},
	{"node move", []change{idleWorld(0, withPlayer, onLeavingNode)}},
	{"update", []change{idleWorld(0, withPlayer, old)}},
	{"resize", []change{idleWorld(0, withPlayer, resized)}},
	{"schedule", []change{idleWorld(0, withPlayer), restartDue}},
	{name: "fourth exit"},
	{name: "freeze"},
	{name: "eviction"},
	{name: "full disk"},
	{name: "retention"},
	{name: "stop"},
	{name: "uninstall"},
	{name: "drain"},
	{name: "restart"},
	{name: "files --restart"},
	{name: "import --restart"},
}

// In a cell, "." means that the server stops, and "W" that it waits and the plan says why. With "w" it
// waits, and the conditions of the Server or of the group say why.
var stopObstacles = []struct {
	cells, name string
	change      change
	wantReason  string
}{
	{". . . . . . . . . . . .  . . . . .  . . . . . .", "nothing", func(*ordinals.Input) {}, ""},
	{"W . . w W W W W W W W W  W W W W W  W W W W W W", "its claim is being deleted", onServer(0, claimTerminating), "its world will be lost"},
	{
		"W . . w W W W W W W W W  W W . W W  W W W W W W", "its game does not use its claim", onServer(0, func(s *model.Server) { s.Disk.OffClaim = true }),
		"WorldNotOnClaim",
	},
	{". . . . W . W W W W W W  W W . . .  . . W W W W", "the trial has failed", tried(ordinals.Trial{Failure: "no such image"}), "no such image"},
	{". . . . W . . W W W W W  . . . . .  . . W W W W", "the trial runs", tried(ordinals.Trial{Wait: "being tried"}), "being tried"},
	{". . . . W W W W W W W W  W W . . .  . . W W W W", "its next claim is unusable", claimMistyped, "claim typo does not exist"},
	{". . . . W W W W w W W W  W W . . .  . . . W W W", "its volume is on a cordoned node", onServer(0, func(s *model.Server) { s.Node = model.NodeDepartingVolumeBound }), "Uncordon"},
	{". . . . . W W . W W W W  . . . . .  . . . . . .", "its game writes the world", onServer(0, writing), "saving the world"},
	{"W . w . . W W W W W W W  . . . W .  W W W W W W", "its game upgrades the world", onServer(0, func(s *model.Server) { s.Upgrading = true }), "UpgradingWorld"},
	{". . w . . W W W W W W W  . . . . .  . . . . . .", "another server leaves", func(in *ordinals.Input) { deleted(&in.Servers[1]); recorded(1, recordedPlayers)(in) }, "is being removed"},
	{". . . w . W W W W W W W  . . . . .  . . . . . .", "the group backs off", gate(model.WaitUntil(now.Add(time.Second))), "no server is created before"},
	{". . . w . W W W W W W W  W W . . .  . . W W . .", "the group has given up", gate(model.GivenUp()), "too many starts"},
	{". . . . W W W W W W W W  W W . . .  . . W W W .", "its next version is older", downgraded, "26.1 has written"},
	{". . . . W W W W W W W W  W W . . .  . . W W W W", "the spec is invalid", invalidSpec, "a mount is invalid"},
	{". . . . W W W W W W W W  W W . . .  . . W W W W", "the pool is partly public", func(in *ordinals.Input) { in.Worlds.PartlyPublic = true }, "no spec.privateWorlds"},
	{". . . . . . W W W W W W  . . . . .  . . . . . .", "another server starts", onServer(1, neverStarted), "survival-1"},
	{". . . . . . W . . W W W  . . . . .  . . . . . .", "another server has failed", onServer(1, failedMinuteAgo), "failed at"},
	{". . . . . . . . . . . W  . . . . .  . . . . . .", "another server waits for its claim", onServer(1, withoutClaim), "is waiting for its claim"},
	{". . . . . . . . . . . W  . . . . .  . . . . . .", "onlyWhenEmpty", onlyWhenEmpty, "it is not empty"},
	{". . . . . . w . W W W W  . . . . .  . . . . . .", "a new image needs a backup", func(in *ordinals.Input) { in.Backups.Holds = map[string]string{"survival-0": "held"} }, "held"},
	{". . . . W . . . . W W W  . . . . .  . . . . . .", "its Backup has started", backupStarted, "Backup nightly has not ended"},
	{". . . . . . . . . W W W  . . . . .  . . . . . .", "its Backup is queued", backupQueued, "Backup nightly has not ended"},
	{". . . . . . . . . . . W  . . . . .  . . . . . .", "its Backup is about to be created", backupDue, "Backup nightly has not ended"},
	{"W W W W W W W W W W W W  . . . . .  . . . . . .", "the channel is degraded", func(in *ordinals.Input) { in.Channel = model.ChannelDegraded }, "agents are unreachable"},
}

func stopInput(cause []change, obstacle change) ordinals.Input {
	if cause == nil {
		cause = []change{idleWorld(0, withPlayer)}
	}
	neighbour := idleWorld(1, withPlayer, func(s *model.Server) { s.ReadySince = now })
	return sleepingGroup(2, slices.Concat(cause, []change{neighbour, obstacle})...)
}

// tryStop reports whether survival-0 stops, and returns the explanations.
func tryStop(why ordinals.Cause, obstacle change) (bool, string) {
	in := stopInput(stopCauses[why].changes, obstacle)
	if s := in.Servers[0]; stopCauses[why].changes == nil {
		reason := ordinals.Prospect{
			Claim: s.Claim, Node: s.Node, Gate: in.Gate, InvalidSpec: in.InvalidSpec, PartlyPublic: in.Worlds.PartlyPublic, Upgrading: s.Upgrading,
			ClaimProblem: in.Claims.Problems[s.Name], NextStart: in.Claims.Held[s.Name], OffClaim: s.Disk.OffClaim, Trial: in.Trials[s.Name],
		}.Obstacle(why)
		return reason == "", reason
	}
	plan := ordinals.DecidePersistentSize(in)
	actions := slices.Concat(plan.Worlds.Retire, plan.Worlds.Remove)
	if plan.Removal != nil {
		actions = append(actions, *plan.Removal)
	}
	return model.HasAction(actions, "survival-0"), strings.Join([]string{plan.Note, plan.Update.Note, plan.NodeWait, plan.Restarts.Note}, "\n")
}

func TestEachCauseAgainstEachObstacle(t *testing.T) {
	for why := range ordinals.CauseCount {
		if !ordinals.HasRow(why) || int(why) >= len(stopCauses) {
			t.Fatalf("cause %d needs a row in waitsFor, and a column in this test", why)
		}
		for _, obstacle := range stopObstacles {
			t.Run(stopCauses[why].name+"/"+obstacle.name, func(t *testing.T) {
				stops, notes := tryStop(why, obstacle.change)
				cell := strings.Fields(obstacle.cells)[why]
				if stops != (cell == ".") {
					t.Errorf("stops = %t, but the cell is %q:\n%s", stops, cell, notes)
				}
				if cell == "W" && !strings.Contains(notes, obstacle.wantReason) {
					t.Errorf("%q is missing from:\n%s", obstacle.wantReason, notes)
				}
			})
		}
	}
}

func TestEachObstacleIsInTheTable(t *testing.T) {
	var tested [ordinals.ObstacleCount]bool
	for _, obstacle := range stopObstacles {
		for _, at := range ordinals.ObstaclesOf(stopInput(nil, obstacle.change)) {
			tested[at] = true
		}
	}
	if at := slices.Index(tested[:], false); at >= 0 {
		t.Errorf("no row of stopObstacles triggers check %d", at)
	}
}

func TestCorrectedSpecReplacesAServerThatHasNotStarted(t *testing.T) {
	stuck := func(changes ...func(*model.Server)) []change {
		return []change{withoutSleep, idleWorld(0, append([]func(*model.Server){neverStarted, old}, changes...)...), idleWorld(1, withPlayer)}
	}
	deferred := func(in *ordinals.Input) { in.Deferral.Until = v1alpha1.UntilAsleep }
	worldCases{
		"at once":                             {stuck(), "recreate:0"},
		"despite deferUpdate":                 {append(stuck(), deferred), "recreate:0"},
		"before a running world":              {append(stuck(), onServer(1, old)), "recreate:0"},
		"if its game lacks forwarding":        {stuck(func(s *model.Server) { s.Game = model.GameMisconfigured }), "recreate:0"},
		"not while its game loads":            {stuck(func(s *model.Server) { s.Game = model.GameMayRun }), ""},
		"not with the current spec":           {stuck(func(s *model.Server) { s.Spec = model.SpecCurrent }), ""},
		"not if it has been Ready":            {stuck(func(s *model.Server) { s.ReadySince = now }), ""},
		"not on a node that is down":          {stuck(waitingForNode), ""},
		"before its retention is over":        {stuck(failedMinuteAgo), "recreate:0"},
		"if its game exited during the start": {stuck(func(s *model.Server) { s.Game = model.GameFailedToStart }), "recreate:0"},
		"not while a late game loads":         {stuck(failedMinuteAgo, func(s *model.Server) { s.Game = model.GameMayRun }), ""},
	}.run(t)
}

func TestCorrectedSpecReplacesACrashedServer(t *testing.T) {
	crashed := func(changes ...change) []change {
		return append([]change{withoutSleep, idleWorld(0, crash), idleWorld(1, withPlayer)}, changes...)
	}
	until := func(moment v1alpha1.UpdateMoment) change {
		return func(in *ordinals.Input) { in.Deferral.Until = moment }
	}
	worldCases{
		"at once":                               {crashed(), "recreate:0"},
		"one at a time":                         {crashed(onServer(1, crash)), "recreate:1"},
		"if it was to wait until it is empty":   {crashed(until(v1alpha1.UntilEmpty)), "recreate:0"},
		"not if it waits until it sleeps":       {crashed(until(v1alpha1.UntilAsleep)), ""},
		"unless it does not come back":          {crashed(until(v1alpha1.UntilAsleep), onServer(0, failedMinuteAgo)), "recreate:0"},
		"not with a spec that has failed":       {crashed(onServer(1, failedMinuteAgo)), ""},
		"not with a spec that is being tried":   {crashed(onServer(1, neverStarted)), ""},
		"not if its claim would be lost":        {crashed(onServer(0, claimTerminating)), ""},
		"not during a hold":                     {crashed(invalidSpec), ""},
		"not if its players are back":           {crashed(onServer(0, withPlayer)), ""},
		"not before the backup for a new image": {crashed(func(in *ordinals.Input) { in.Backups.Holds = map[string]string{"survival-0": "held"} }), ""},
	}.run(t)
}

func TestWritingWorldLetsOthersGoFirst(t *testing.T) {
	worldCases{
		"off a leaving node": {[]change{withoutSleep, idleWorld(0, onLeavingNode), idleWorld(1, onLeavingNode, writing)}, "recreate:0"},
		"after a crash":      {[]change{withoutSleep, idleWorld(0, crash), idleWorld(1, crash, writing)}, "recreate:0"},
	}.run(t)
}
