// SPDX-License-Identifier: Apache-2.0

package rollout_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/rollout"
)

type servers = []model.Server

func TestFirstServerWithNewSpec(t *testing.T) {
	tests := map[string]struct {
		in      rollout.Input
		surge   int
		removed []string
		note    string
	}{
		"is requested immediately":                             {group(servers{oldServer("a", 5), oldServer("b", 0)}), 1, nil, "creating the first server with the new spec"},
		"is not requested during a pending create":             {group(servers{oldServer("a", 5)}, pendingCreates(1)), 0, nil, "to become Ready"},
		"is awaited while it starts":                           {group(servers{oldServer("a", 0), starting("b")}), 0, nil, "to become Ready"},
		"is awaited until it reports a count":                  {group(servers{oldServer("a", 0), serving("b", 0, unknownCount)}), 0, nil, "to become Ready"},
		"is awaited after it lost readiness":                   {group(servers{oldServer("a", 0), serving("b", 0, inPhase(v1alpha1.ServerStarting))}), 0, nil, "to become Ready"},
		"can be a server without a pod":                        {group(servers{oldServer("a", 0), starting("b", withoutPod, old)}), 0, nil, "to become Ready"},
		"can be an unretired server":                           {group(servers{oldServer("a", 0), serving("b", 3, retiring())}), 0, nil, "to become Ready"},
		"cannot be a failed server":                            {group(servers{oldServer("a", 0), starting("b", inPhase(v1alpha1.ServerFailed))}), 1, nil, "creating"},
		"cannot be a deleted server":                           {group(servers{oldServer("a", 0), serving("b", 0, deleted)}), 1, nil, "creating"},
		"cannot be a server on a leaving node":                 {group(servers{oldServer("a", 0), serving("b", 0, onLeavingNode)}), 1, nil, "creating"},
		"is requested at the ceiling":                          {group(servers{oldServer("a", 0), oldServer("b", 0)}, ceiling(2)), 1, nil, "no room"},
		"is requested above a lowered ceiling":                 {group(servers{oldServer("a", 0), oldServer("b", 0), starting("c", old)}, ceiling(2)), 1, []string{"c"}, "no room"},
		"replaces a server that was never Ready":               {group(servers{oldServer("a", 0), starting("b", old), starting("c", old, aged(time.Second))}, ceiling(3)), 1, []string{"c", "b"}, "creating"},
		"is requested immediately with WhenEmpty":              {group(servers{oldServer("a", 5)}, whenEmpty), 1, nil, "creating"},
		"is not requested during a backoff":                    {group(servers{oldServer("a", 5)}, gated(model.WaitUntil(now.Add(10*time.Second)))), 0, nil, "next attempt at 2026-09-18T20:00:10Z; the old servers keep running"},
		"is not requested after the group gave up":             {group(servers{oldServer("a", 5)}, gated(model.GivenUp())), 0, nil, "keep running until you edit the group or change its spawnery.cloud/retry annotation"},
		"is not requested while the channel is degraded":       {group(servers{oldServer("a", 5)}, degraded), 0, nil, "most agents are unreachable"},
		"is not requested while a new leader is syncing":       {group(servers{oldServer("a", 5, unknownCount)}, leaderFor(time.Second)), 0, nil, "new leader"},
		"is not requested if all servers are current":          {group(servers{serving("a", 5), starting("b")}), 0, nil, ""},
		"is not requested if no old server is alive":           {group(servers{oldServer("a", 5, inPhase(v1alpha1.ServerFailed)), oldServer("b", 5, retiring())}), 0, nil, "the last old server is being removed"},
		"is not requested for an old server on a leaving node": {group(servers{oldServer("a", 5, onLeavingNode)}), 0, nil, ""},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := rollout.Decide(tt.in)
			if plan.Surge != tt.surge || len(plan.Retirements) > 0 {
				t.Errorf("Surge = %d, Retirements = %v, want %d and none", plan.Surge, plan.Retirements, tt.surge)
			}
			if diff := cmp.Diff(tt.removed, names(plan.Removals)); diff != "" {
				t.Errorf("removals (-want +got):\n%s", diff)
			}
			if !strings.Contains(plan.Note, tt.note) || (tt.note == "") != (plan.Note == "") {
				t.Errorf("Note = %q, want it to contain %q", plan.Note, tt.note)
			}
		})
	}
}

func TestRetirementOfOldServers(t *testing.T) {
	spare := serving("new", 0)
	tests := map[string]struct {
		in    rollout.Input
		want  []string
		surge int
		note  string
	}{
		"retires the youngest server":                                    {group(servers{spare, oldServer("a", 5, aged(2*time.Hour)), oldServer("b", 5)}), []string{"b"}, 0, "1 server is being removed, and maxUnavailable does not allow more"},
		"retires the emptiest server":                                    {group(servers{spare, oldServer("a", 9, aged(time.Minute)), oldServer("b", 5)}), []string{"b"}, 0, ""},
		"breaks ties by name":                                            {group(servers{spare, oldServer("b", 5), oldServer("a", 5)}), []string{"a"}, 0, ""},
		"prefers an empty server":                                        {group(servers{spare, oldServer("a", 5, aged(2*time.Hour)), oldServer("b", 0)}), []string{"b"}, 0, ""},
		"a server with a connecting player is not empty":                 {group(servers{spare, oldServer("a", 0, aged(2*time.Hour), playerConnecting), oldServer("b", 0)}), []string{"b"}, 0, ""},
		"a server with a stale count is not empty":                       {group(servers{spare, oldServer("a", 0, aged(2*time.Hour), staleCount), oldServer("b", 0)}), []string{"b"}, 0, ""},
		"retires up to maxUnavailable servers":                           {group(servers{spare, oldServer("a", 0), oldServer("b", 0), oldServer("c", 5)}, maxUnavailable(2)), []string{"a", "b"}, 0, "2 servers are being removed, and maxUnavailable does not allow more"},
		"retires all old servers if maxUnavailable allows it":            {group(servers{spare, oldServer("a", 0), oldServer("b", 0)}, maxUnavailable(9)), []string{"a", "b"}, 0, "2 servers are being removed"},
		"a Retiring server counts against maxUnavailable":                {group(servers{spare, oldServer("a", 0), oldServer("b", 5, retiring())}), nil, 0, "1 server is being removed, and maxUnavailable does not allow more"},
		"a retired Ready server counts against maxUnavailable":           {group(servers{spare, oldServer("a", 0), oldServer("b", 5, retiredFor(v1alpha1.RetireChangeover, v1alpha1.ServerReady))}), nil, 0, "1 server is being removed"},
		"a Draining server counts against maxUnavailable":                {group(servers{spare, oldServer("a", 0), oldServer("b", 5, retiredFor(v1alpha1.RetireChangeover, v1alpha1.ServerDraining))}), nil, 0, "1 server is being removed"},
		"a Terminating server counts against maxUnavailable":             {group(servers{spare, oldServer("a", 0), oldServer("b", 0, retiredFor(v1alpha1.RetireChangeover, v1alpha1.ServerTerminating))}), nil, 0, "1 server is being removed"},
		"a Failed server does not count against maxUnavailable":          {group(servers{spare, oldServer("a", 0), oldServer("b", 0, retiredFor(v1alpha1.RetireChangeover, v1alpha1.ServerFailed))}), []string{"a"}, 0, ""},
		"other removals do not count against maxUnavailable":             {group(servers{spare, oldServer("a", 0), oldServer("b", 3, retiredFor(v1alpha1.RetirePin, v1alpha1.ServerRetiring)), oldServer("c", 3, deleted)}), []string{"a"}, 0, ""},
		"waits until a new server is Ready":                              {group(servers{starting("new"), oldServer("a", 0), oldServer("b", 0)}), nil, 0, "to become Ready"},
		"waits while the new server has a stale count":                   {group(servers{serving("new", 0, staleCount), oldServer("a", 0), oldServer("b", 0)}), nil, 0, "to become Ready"},
		"waits during a backoff":                                         {group(servers{spare, oldServer("a", 0)}, gated(model.WaitUntil(now.Add(time.Second)))), nil, 0, "next attempt"},
		"waits while the channel is degraded":                            {group(servers{spare, oldServer("a", 0)}, degraded), nil, 0, "most agents"},
		"waits while a new leader is syncing":                            {group(servers{spare, oldServer("a", 0), oldServer("b", 0, unknownCount)}, leaderFor(10*time.Second)), nil, 0, "new leader"},
		"WhenEmpty retires an empty server":                              {group(servers{spare, oldServer("a", 5, aged(2*time.Hour)), oldServer("b", 0)}, whenEmpty), []string{"b"}, 0, ""},
		"WhenEmpty keeps occupied servers":                               {group(servers{spare, oldServer("a", 5), oldServer("b", 0, staleCount)}, whenEmpty), nil, 0, "to become empty (strategy WhenEmpty)"},
		"WhenEmpty retires a server that the rosters confirm as empty":   {group(servers{spare, oldServer("a", 0, staleCount, func(s *model.Server) { s.Roster = model.EmptyRosterSince(ago(time.Minute)) })}, whenEmpty), []string{"a"}, 0, ""},
		"deleting a server that was never Ready makes room for a surge":  {group(servers{serving("new", 50), oldServer("a", 5), starting("b", old)}, ceiling(3)), nil, 1, "before retiring a"},
		"does not retire a server that was never Ready":                  {group(servers{spare, oldServer("a", 0, retiring()), starting("b", old)}), nil, 0, ""},
		"requests a surge if seats are missing":                          {group(servers{serving("new", 30), oldServer("a", 5), oldServer("b", 45)}), nil, 1, "creating another server with the new spec before retiring a"},
		"waits for a starting server if seats are missing":               {group(servers{serving("new", 30), oldServer("a", 5), oldServer("b", 45), starting("c")}), nil, 0, "waiting for a new server to become Ready before retiring a"},
		"waits for a pending create if seats are missing":                {group(servers{serving("new", 30), oldServer("a", 5)}, pendingCreates(1)), nil, 0, "waiting for a new server"},
		"retires at the ceiling even if seats are missing":               {group(servers{serving("new", 50), oldServer("a", 5), oldServer("b", 45)}, ceiling(3)), []string{"a"}, 0, ""},
		"requests a surge before the second retirement at the ceiling":   {group(servers{serving("new", 50), oldServer("a", 5), oldServer("b", 45)}, ceiling(3), maxUnavailable(2)), []string{"a"}, 1, "creating another server with the new spec before retiring b"},
		"retires if exactly the spare seats remain":                      {group(servers{serving("new", 20), oldServer("a", 5)}), []string{"a"}, 0, ""},
		"requests a surge if one seat is missing":                        {group(servers{serving("new", 21), oldServer("a", 5)}), nil, 1, ""},
		"does not count a reserved seat as free":                         {group(servers{serving("new", 20, seated(21)), oldServer("a", 5)}), nil, 1, ""},
		"counts the seats of old servers":                                {group(servers{serving("new", 50), oldServer("a", 20, aged(time.Minute)), oldServer("b", 20)}), []string{"a"}, 0, ""},
		"does not count the seats of Retiring servers":                   {group(servers{serving("new", 50), oldServer("a", 50), oldServer("b", 0, retiring())}, maxUnavailable(2)), nil, 1, ""},
		"does not count the seats behind a closed door":                  {group(servers{serving("new", 0, closed), oldServer("a", 50)}), nil, 1, ""},
		"checks the spare seats for all retirements together":            {group(servers{serving("new", 21), oldServer("a", 10), oldServer("b", 10)}, maxUnavailable(2)), []string{"a"}, 1, "before retiring b"},
		"retires if minAvailable servers remain":                         {group(servers{spare, oldServer("a", 0), oldServer("b", 0)}, twoAvailable), []string{"a"}, 0, ""},
		"requests a surge to keep minAvailable":                          {group(servers{spare, oldServer("a", 0)}, twoAvailable), nil, 1, "creating another server with the new spec before retiring a"},
		"keeps minAvailable at the ceiling":                              {group(servers{spare, oldServer("a", 0), oldServer("b", 0, closed)}, twoAvailable, ceiling(3)), nil, 0, "minAvailable requires 2 joinable servers besides a"},
		"retires at the ceiling if only the spare seats are missing":     {group(servers{spare, oldServer("a", 0), oldServer("b", 0)}, twoAvailable, ceiling(3), keep(999)), []string{"a"}, 0, ""},
		"checks minAvailable for all retirements together":               {group(servers{spare, oldServer("a", 0), oldServer("b", 0)}, twoAvailable, maxUnavailable(2)), []string{"a"}, 1, "before retiring b"},
		"retires a server that lost readiness":                           {group(servers{spare, oldServer("a", 5, inPhase(v1alpha1.ServerStarting))}), []string{"a"}, 0, ""},
		"retires nothing if all servers are current":                     {group(servers{spare, serving("a", 0)}), nil, 0, ""},
		"retires although a new server has a closed door":                {group(servers{serving("new", 0, closed), oldServer("a", 50), oldServer("b", 0, aged(time.Minute)), serving("c", 0)}), []string{"b"}, 0, ""},
		"retires in a full group without spare seats":                    {group(servers{serving("new", 50), oldServer("a", 0)}, keep(0)), []string{"a"}, 0, ""},
		"WhenEmpty retires an empty server at the ceiling":               {group(servers{serving("new", 50), oldServer("a", 0), oldServer("b", 50)}, whenEmpty, ceiling(3)), []string{"a"}, 0, ""},
		"WhenEmpty requests no surge while all old servers are occupied": {group(servers{serving("new", 50), oldServer("a", 1), oldServer("b", 50)}, whenEmpty), nil, 0, "to become empty"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := rollout.Decide(tt.in)
			if diff := cmp.Diff(tt.want, names(plan.Retirements)); diff != "" {
				t.Errorf("retirements (-want +got):\n%s\n%s", diff, plan.Note)
			}
			if plan.Surge != tt.surge || !strings.Contains(plan.Note, tt.note) {
				t.Errorf("Surge = %d, Note = %q, want %d and %q", plan.Surge, plan.Note, tt.surge, tt.note)
			}
		})
	}
}

func TestUnstartedOldServersAreDeletedAtOnce(t *testing.T) {
	in := group(servers{
		serving("new", 50), starting("a", old), starting("b", old, inPhase(v1alpha1.ServerPending)),
		starting("c", old, withoutPod), oldServer("d", 5, inPhase(v1alpha1.ServerStarting)), oldServer("e", 5, retiring()),
	}, maxUnavailable(9), keep(0))
	plan := rollout.Decide(in)
	if diff := cmp.Diff([]string{"a", "b"}, names(plan.Removals)); diff != "" {
		t.Errorf("removals (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"d"}, names(plan.Retirements)); diff != "" {
		t.Errorf("retirements (-want +got):\n%s", diff)
	}
	in.Servers[0].Phase = v1alpha1.ServerStarting
	if plan := rollout.Decide(in); len(plan.Removals) != 2 {
		t.Errorf("Removals = %v before a new server is Ready, want a and b", plan.Removals)
	}
}

func TestRevertUnretiresServers(t *testing.T) {
	retiredForRollout := func(p v1alpha1.ServerPhase) change { return retiredFor(v1alpha1.RetireChangeover, p) }
	plan := rollout.Decide(group(servers{
		serving("retiring", 3, retiring()),
		serving("not-yet", 3, retiredForRollout(v1alpha1.ServerReady)),
		serving("recovering", 3, retiredForRollout(v1alpha1.ServerStarting)),
		serving("draining", 3, retiredForRollout(v1alpha1.ServerDraining)),
		serving("stopping", 0, retiredForRollout(v1alpha1.ServerTerminating)),
		serving("deleted", 3, retiring(), deleted),
		serving("departing", 3, retiring(), onLeavingNode),
		serving("empty", 0, retiring()),
		serving("pinned", 3, retiredFor(v1alpha1.RetirePin, v1alpha1.ServerRetiring)),
		serving("taken-back", 3, retiredFor(v1alpha1.RetireNone, v1alpha1.ServerRetiring)),
		serving("serving", 3),
		oldServer("broken", 0, inPhase(v1alpha1.ServerFailed)),
		starting("never", old),
	}))
	if diff := cmp.Diff([]string{"not-yet", "recovering", "retiring"}, names(plan.Unretirements)); diff != "" {
		t.Errorf("withdrawals (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"never"}, names(plan.Removals)); diff != "" {
		t.Errorf("removals (-want +got):\n%s", diff)
	}
	if len(plan.Retirements) > 0 || plan.Surge > 0 {
		t.Errorf("Retirements = %v, Surge = %d, want none and 0", plan.Retirements, plan.Surge)
	}
}

func TestProgress(t *testing.T) {
	plan := rollout.Decide(group(servers{
		serving("a", 0), starting("b"), oldServer("c", 5), oldServer("d", 0), oldServer("e", 5, retiring()), starting("f", old),
		oldServer("g", 0, inPhase(v1alpha1.ServerFailed)), oldServer("h", 4, retiredFor(v1alpha1.RetirePin, v1alpha1.ServerRetiring)),
	}, maxUnavailable(2), pendingCreates(1)))
	want := rollout.Progress{Updated: 3, Old: 1, Leaving: 2}
	if diff := cmp.Diff(want, plan.Progress); diff != "" {
		t.Errorf("progress (-want +got):\n%s", diff)
	}
	if !plan.Progress.RollingOut() || plan.Progress.Total() != 6 {
		t.Errorf("RollingOut() = %v, Total() = %d, want true and 6", plan.Progress.RollingOut(), plan.Progress.Total())
	}
	if settled := rollout.Decide(group(servers{serving("a", 0)})).Progress; settled.RollingOut() {
		t.Errorf("RollingOut() = true for %+v, want false", settled)
	}
}

func TestApplyReturnsUpdatedCopy(t *testing.T) {
	in := group(servers{
		serving("new", 0), oldServer("a", 0), starting("b", old), serving("c", 3, retiredFor(v1alpha1.RetireChangeover, v1alpha1.ServerReady)),
	})
	plan := rollout.Decide(in)
	after := plan.Apply(in.Servers)
	want := map[string]bool{"new": true, "a": false, "b": false, "c": true}
	for i := range after {
		if s := &after[i]; s.Alive() != want[s.Name] {
			t.Errorf("%s: Alive() = %v, want %v", s.Name, s.Alive(), want[s.Name])
		}
	}
	if !in.Servers[1].Alive() {
		t.Error("the input servers were modified")
	}
}

func TestRecheck(t *testing.T) {
	agreed := func(s *model.Server) { s.Roster = model.EmptyRosterSince(ago(20 * time.Second)) }
	tests := map[string]struct {
		in   rollout.Input
		want time.Time
	}{
		"none in a normal rollout":                 {group(servers{serving("new", 0), oldServer("a", 5)}), time.Time{}},
		"at the end of a backoff":                  {group(servers{oldServer("a", 5)}, gated(model.WaitUntil(now.Add(time.Minute)))), now.Add(time.Minute)},
		"at the sync timeout of a new leader":      {group(servers{oldServer("a", 5, unknownCount)}, leaderFor(10*time.Second)), now.Add(50 * time.Second)},
		"when the rosters confirm an empty server": {group(servers{serving("new", 0), oldServer("a", 5, staleCount, agreed)}, whenEmpty), now.Add(40 * time.Second)},
		"none without a rollout":                   {group(servers{serving("a", 5, staleCount, agreed)}, gated(model.WaitUntil(now.Add(time.Minute)))), time.Time{}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if got := rollout.Decide(tt.in).Recheck; !got.Equal(tt.want) {
				t.Errorf("Recheck = %v, want %v", got, tt.want)
			}
		})
	}
}
