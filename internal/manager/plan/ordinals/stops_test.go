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

// stopCauses are the columns of stopObstacles. Each makes survival-0 stop.
var stopCauses = []struct {
	name    string
	changes []change
}{
	{"owner", []change{idleWorld(0, withPlayer), stopWorld}},
	{"scale-down", []change{idleWorld(0, withPlayer, func(s *model.Server) { s.Ordinal = 2 }), stopWorld}},
	{"retry", []change{idleWorld(0, failedMinuteAgo), countedFailure, awaitWorld}},
	{"sleep", []change{idleWorld(0)}},
	{"correction", []change{idleWorld(0, neverStarted, old)}},
	{"claim change", []change{idleWorld(0, withPlayer, old), func(in *ordinals.Input) { in.Claims.Changed = []string{"survival-0"} }}},
	{"node move", []change{idleWorld(0, withPlayer, onLeavingNode)}},
	{"update", []change{idleWorld(0, withPlayer, old)}},
	{"resize", []change{idleWorld(0, withPlayer, resized)}},
	{"schedule", []change{idleWorld(0, withPlayer), restartDue}},
}

// In a cell, "." means that the server stops, and "W" that it waits and the plan says why. With "w" it
// waits, and the conditions of the Server or of the group say why.
var stopObstacles = []struct {
	cells, name string
	change      change
	wantReason  string
}{
	{". . . . . . . . . .", "nothing", func(*ordinals.Input) {}, ""},
	{". . w W W W W W W W", "its claim is being deleted", onServer(0, claimTerminating), "its world will be lost"},
	{". . . W W W W W W W", "its next claim is unusable", claimMistyped, "claim typo does not exist"},
	{". . . W W W w W W W", "its volume is on a cordoned node", onServer(0, func(s *model.Server) { s.Node = model.NodeDepartingVolumeBound }), "Uncordon"},
	{". w . . W W W W W W", "another server leaves", func(in *ordinals.Input) { deleted(&in.Servers[1]); recorded(1, recordedPlayers)(in) }, "is being removed"},
	{". . w . W W W W W W", "the group backs off", gate(model.WaitUntil(now.Add(time.Second))), "no server is created before"},
	{". . . W W W W W W W", "the spec is invalid", invalidSpec, "a mount is invalid"},
	{". . . W W W W W W W", "the pool is partly public", func(in *ordinals.Input) { in.Worlds.PartlyPublic = true }, "no spec.privateWorlds"},
	{". . . . . W W W W W", "another server starts", onServer(1, neverStarted), "survival-1"},
	{". . . . . . . W W W", "another server has failed", onServer(1, failedMinuteAgo), "failed at"},
	{". . . . . . . . . W", "another server waits for its claim", onServer(1, withoutClaim), "is waiting for its claim"},
	{". . . . . . . . . W", "onlyWhenEmpty", onlyWhenEmpty, "it is not empty"},
	{". . . . . . W W W W", "a new image needs a backup", func(in *ordinals.Input) { in.Backups.Holds = map[string]string{"survival-0": "held"} }, "held"},
	{". . . W . . . W W W", "its Backup has started", backupStarted, "Backup nightly has not ended"},
	{". . . . . . . W W W", "its Backup is queued", backupQueued, "Backup nightly has not ended"},
	{". . . . . . . . . W", "its Backup is about to be created", backupDue, "Backup nightly has not ended"},
	{"W W W W W W W W W W", "the channel is degraded", func(in *ordinals.Input) { in.Channel = model.ChannelDegraded }, "agents are unreachable"},
}

func TestEachCauseAgainstEachObstacle(t *testing.T) {
	neighbour := idleWorld(1, withPlayer, func(s *model.Server) { s.ReadySince = now })
	for _, obstacle := range stopObstacles {
		for column, cause := range stopCauses {
			t.Run(cause.name+"/"+obstacle.name, func(t *testing.T) {
				plan := ordinals.DecidePersistentSize(sleepingGroup(2, slices.Concat(cause.changes, []change{neighbour, obstacle.change})...))
				actions := slices.Concat(plan.Worlds.Retire, plan.Worlds.Remove)
				if plan.Removal != nil {
					actions = append(actions, *plan.Removal)
				}
				notes := strings.Join([]string{plan.Note, plan.Update.Note, plan.NodeWait, plan.Restarts.Note}, "\n")
				cell := strings.Fields(obstacle.cells)[column]
				if stops := model.HasAction(actions, "survival-0"); stops != (cell == ".") {
					t.Errorf("stops = %t, but the cell is %q:\n%s", stops, cell, notes)
				}
				if cell == "W" && !strings.Contains(notes, obstacle.wantReason) {
					t.Errorf("%q is missing from:\n%s", obstacle.wantReason, notes)
				}
			})
		}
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
	crash := func(s *model.Server) {
		s.Phase, s.Spec, s.Game, s.Counts = v1alpha1.ServerStarting, model.SpecOld, model.GameCrashed, model.Counts{}
	}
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
