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

func old(s *model.Server) { s.Spec = model.SpecOld }

func resized(s *model.Server) { s.Resize = model.ResizePending }

// nameInUse marks a server as waiting for its pod name to become free.
func nameInUse(s *model.Server) {
	s.Phase, s.Pod, s.ReadySince = v1alpha1.ServerPending, model.PodNameInUse, time.Time{}
}

func failedMinuteAgo(s *model.Server) {
	s.Phase, s.FailedAt = v1alpha1.ServerFailed, now.Add(-time.Minute)
}

func waitingForNode(s *model.Server) {
	s.Phase, s.ReadySince, s.Outage = v1alpha1.ServerStarting, time.Time{}, model.OutageWaiting
}

func oldServers(o ...int) []model.Server {
	servers := ready(o...)
	for i := range servers {
		servers[i].Spec = model.SpecOld
	}
	return servers
}

func invalidSpec(in *ordinals.Input) { in.InvalidSpec = "a mount is invalid" }

func TestRequiredOrdinalIsDeletedOnlyToRecreateIt(t *testing.T) {
	soon := now.Add(40 * time.Second)
	type want struct{ removal, reason, note string }
	updates := func(name string) want { return want{name, "RollingOut", name + " is being recreated"} }
	resizes := func(name string) want { return want{name, "StorageResized", ""} }
	waits := func(note string) want { return want{note: note} }
	duplicate := server(1, v1alpha1.ServerPending)
	duplicate.Name = "survival-by-hand"
	tests := map[string]struct {
		in   ordinals.Input
		want want
	}{
		"updates the highest old ordinal":                 {group(3, oldServers(0, 1, 2)), updates("survival-2")},
		"skips a current server":                          {group(3, with(oldServers(0, 1, 2), 2, func(s *model.Server) { s.Spec = model.SpecCurrent })), updates("survival-1")},
		"deletes a surplus ordinal before updating":       {group(2, oldServers(0, 1, 2)), want{"survival-2", "SurplusOrdinal", "survival-1 is waiting for survival-2, which is being deleted"}},
		"moves a server off its node before updating":     {group(2, with(oldServers(0, 1), 0, onLeavingNode, inPhase(v1alpha1.ServerReady))), want{"survival-0", "NodeDraining", "survival-1 is waiting for survival-0, which is being deleted"}},
		"waits for a starting old server":                 {group(2, with(oldServers(0, 1), 0, inPhase(v1alpha1.ServerStarting))), waits("survival-1 is waiting: survival-0 must become Ready first")},
		"waits for a starting new server":                 {group(2, with(with(oldServers(0, 1), 1, inPhase(v1alpha1.ServerStarting)), 1, func(s *model.Server) { s.Spec = model.SpecCurrent })), waits("survival-0 is waiting: survival-1 must become Ready first")},
		"waits for a Draining server":                     {group(2, with(oldServers(0, 1), 0, inPhase(v1alpha1.ServerDraining))), waits("survival-1 is waiting: survival-0 is being removed")},
		"waits for a retired server":                      {group(2, with(oldServers(0, 1), 0, func(s *model.Server) { s.Retire = v1alpha1.RetireRequested })), waits("survival-1 is waiting: survival-0 is being removed")},
		"waits for a pending delete":                      {group(2, with(oldServers(0, 1), 0, deleted)), waits("survival-1 is waiting: survival-0 is being removed")},
		"waits for a missing ordinal":                     {group(3, oldServers(0, 1)), waits("survival-1 is waiting: ordinal 2 has no server yet")},
		"waits for a pending create":                      {group(3, oldServers(0, 1), pendingCreates(2)), waits("survival-1 is waiting: ordinal 2 has no server yet")},
		"skips a failed old server":                       {group(2, with(oldServers(0, 1), 1, failedMinuteAgo)), updates("survival-0")},
		"skips an old server that waits for its pod name": {group(2, with(oldServers(0, 1), 1, nameInUse)), updates("survival-0")},
		"skips a new server that waits for its claim":     {group(2, with(with(oldServers(0, 1), 1, withoutClaim), 1, func(s *model.Server) { s.Spec = model.SpecCurrent })), updates("survival-0")},
		"skips an old server that waits for a node":       {group(2, with(oldServers(0, 1), 1, waitingForNode)), updates("survival-0")},
		"skips several stuck old servers":                 {group(3, with(with(oldServers(0, 1, 2), 1, nameInUse), 2, failedMinuteAgo)), updates("survival-0")},
		"stops at a failed new server": {group(2, with(with(oldServers(0, 1), 1, failedMinuteAgo), 1, func(s *model.Server) { s.Spec = model.SpecCurrent })), waits(
			"survival-0 is waiting: survival-1 has the current spec and failed at 2026-09-18T19:59:00Z. Fix or revert the spec; if you only delete the Server, it is recreated with the same spec")},
		"waits for a new server that waits for its pod name": {group(2, with(with(oldServers(0, 1), 1, nameInUse), 1, func(s *model.Server) { s.Spec = model.SpecCurrent })), waits("survival-0 is waiting: survival-1 must become Ready first")},
		"does not delete a failed old server":                {group(1, with(oldServers(0), 0, failedMinuteAgo)), waits("the remaining old servers are not Ready; they get the new spec when they are recreated")},
		"does not update a duplicate":                        {group(2, append(oldServers(0, 1), duplicate)), updates("survival-0")},
		"waits for the end of a backoff":                     {group(2, oldServers(0, 1), gate(model.WaitUntil(soon))), waits("survival-1 is waiting: servers failed to start, and no server is created before 2026-09-18T20:00:40Z")},
		"waits in a group that gave up":                      {group(2, oldServers(0, 1), gate(model.GivenUp())), waits("survival-1 is waiting: too many starts have failed, and no server is created until you edit the group or change its spawnery.cloud/retry annotation")},
		"waits while the spec is invalid":                    {group(2, oldServers(0, 1), invalidSpec), waits("survival-1 is waiting: a mount is invalid")},

		"does not update a server whose claim is being deleted": {group(1, with(oldServers(0), 0, claimTerminating)), waits(
			"survival-0 is not recreated because its claim is being deleted; its world will be lost when its pod is deleted")},
		"updates the others if one claim is being deleted": {group(2, with(oldServers(0, 1), 1, claimTerminating)), updates("survival-0")},
		"does not resize a server whose claim is being deleted": {group(1, with(ready(0), 0, resized, claimTerminating)), waits(
			"survival-0 is not recreated because its claim is being deleted; its world will be lost when its pod is deleted")},
		"does not update a server that is bound to a cordoned node": {group(1, with(oldServers(0), 0, volumeBound)), waits(
			"survival-0 is not recreated because its node does not accept new pods, and no other node can run the server with its volume. " +
				"Uncordon the node, or delete the Server to take its world offline until the node is uncordoned")},
		"updates the others if one server is bound to a cordoned node": {group(2, with(oldServers(0, 1), 1, volumeBound)), updates("survival-0")},
		"does not resize a server that is bound to a cordoned node": {group(1, with(ready(0), 0, resized, volumeBound)), waits(
			"survival-0 is not recreated because its node does not accept new pods, and no other node can run the server with its volume. Uncordon the node, or delete the Server to take its world offline until the node is uncordoned")},

		"resizes the highest ordinal first":         {group(3, with(with(ready(0, 1, 2), 0, resized), 1, resized)), resizes("survival-1")},
		"updates before resizing":                   {group(2, with(with(ready(0, 1), 0, old), 1, resized)), updates("survival-0")},
		"deletes a surplus ordinal before resizing": {group(1, with(ready(0, 1), 0, resized)), want{"survival-1", "SurplusOrdinal", ""}},
		"a resize waits for a starting server": {group(2, with(with(ready(0, 1), 0, resized), 1, inPhase(v1alpha1.ServerStarting))), waits(
			"survival-0 is waiting: survival-1 must become Ready first")},
		"a resize waits for a failed server": {group(2, with(with(ready(0, 1), 0, resized), 1, failedMinuteAgo)), waits(
			"survival-0 is waiting: survival-1 has the current spec and failed at 2026-09-18T19:59:00Z. Fix or revert the spec; if you only delete the Server, it is recreated with the same spec")},
		"does not delete a failed server for a resize": {group(1, with(ready(0), 0, resized, failedMinuteAgo)), waits("")},
		"does not resize in a group that gave up": {group(1, with(ready(0), 0, resized), gate(model.GivenUp())), waits(
			"survival-0 is waiting: too many starts have failed, and no server is created until you edit the group or change its spawnery.cloud/retry annotation")},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := ordinals.DecidePersistentSize(tt.in)
			got := want{note: plan.Update.Note}
			if removal := plan.Removal; removal != nil {
				got.removal, got.reason = removal.Name, reasonOf(removal)
				if !strings.Contains(removal.Note, "claim is kept") {
					t.Errorf("Note = %q, want it to mention that the claim is kept", removal.Note)
				}
			}
			if diff := cmp.Diff(tt.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("plan (-want +got):\n%s", diff)
			}
		})
	}
}

func TestBlockedRestartIsRecheckedAfterBackoff(t *testing.T) {
	soon := now.Add(40 * time.Second)
	for name, servers := range map[string][]model.Server{
		"an old spec": oldServers(0), "a file system": with(ready(0), 0, resized), "a node": with(ready(0), 0, onLeavingNode),
	} {
		if plan := ordinals.DecidePersistentSize(group(1, servers, gate(model.WaitUntil(soon)))); !plan.Recheck.Equal(soon) {
			t.Errorf("%s: Recheck = %v, want %v", name, plan.Recheck, soon)
		}
	}
}

func TestUpdateProgressCountsRequiredOrdinals(t *testing.T) {
	servers := append(oldServers(0, 1, 2, 7), server(3, v1alpha1.ServerReady), server(4, v1alpha1.ServerPending))
	servers = with(with(servers, 2, inPhase(v1alpha1.ServerDraining)), 4, old)
	got := ordinals.DecidePersistentSize(group(6, servers)).Update
	if want := (ordinals.Update{Updated: 2, Old: 2, Leaving: 1, Note: got.Note}); got != want {
		t.Errorf("Update = %+v, want %+v", got, want)
	}
}

func TestUnreadyMessages(t *testing.T) {
	soon := now.Add(40 * time.Second)
	created := func(s *model.Server) { s.CreatedAt = now.Add(-time.Hour) }
	started := func(s *model.Server) { s.StartedAt = now.Add(-time.Minute) }
	kept := func(in *ordinals.Input) { in.Retention, in.LastFailureAt = time.Hour, now.Add(-time.Minute) }
	tests := map[string]struct {
		in   ordinals.Input
		want []string
	}{
		"no message if all ordinals are Ready":           {group(2, ready(0, 1)), nil},
		"no message for a surplus ordinal":               {group(1, append(ready(0), server(1, v1alpha1.ServerFailed))), nil},
		"no message for the duplicate of a Ready server": {group(1, append(ready(0), server(0, v1alpha1.ServerPending))), nil},
		"missing ordinal":                                {group(1, nil), []string{"ordinal 0 is being created"}},
		"pending create":                                 {group(1, nil, pendingCreates(0)), []string{"ordinal 0 is being created"}},
		"Starting server":                                {group(1, with(ready(0), 0, inPhase(v1alpha1.ServerStarting), started)), []string{"survival-0 has been starting since 2026-09-18T19:59:00Z"}},
		"Pending server without startedAt":               {group(1, with(ready(0), 0, inPhase(v1alpha1.ServerPending))), []string{"survival-0 is being created"}},
		"Draining server":                                {group(1, with(ready(0), 0, inPhase(v1alpha1.ServerDraining))), []string{"survival-0 is being removed"}},
		"pod name in use": {group(1, with(ready(0), 0, nameInUse, created)), []string{
			"survival-0, created at 2026-09-18T19:00:00Z, is waiting because another pod uses its name; see the Server's Accepted condition for details",
		}},
		"Failed server": {group(1, with(ready(0), 0, failedMinuteAgo), kept), []string{
			"survival-0 failed at 2026-09-18T19:59:00Z and is kept until 2026-09-18T20:59:00Z, or until you delete the Server; the Server is then recreated with the same claim",
		}},
		"Failed server in a group that gave up": {group(1, with(ready(0), 0, failedMinuteAgo), kept, gate(model.GivenUp())), []string{
			"survival-0 failed at 2026-09-18T19:59:00Z and is kept until 2026-09-18T20:59:00Z, or until you delete the Server; its claim is kept, but the Server will not be recreated automatically; " +
				"fix the cause, then edit the group or change the value of its spawnery.cloud/retry annotation",
		}},
		"missing ordinal during a backoff": {group(2, ready(0), kept, gate(model.WaitUntil(soon))), []string{
			"ordinal 1 is waiting because a start failed at 2026-09-18T19:59:00Z; next attempt at 2026-09-18T20:00:40Z",
		}},
		"missing ordinal in a group that gave up": {group(2, ready(0), kept, gate(model.GivenUp())), []string{
			"ordinal 1 is waiting because too many starts have failed, the last at 2026-09-18T19:59:00Z; its claim is kept; " +
				"fix the cause, then edit the group or change the value of its spawnery.cloud/retry annotation",
		}},
		"missing ordinal with a degraded channel": {group(1, nil, func(in *ordinals.Input) { in.Channel = model.ChannelDegraded }), []string{
			"ordinal 0 is waiting until the agents are reachable again",
		}},
		"missing ordinal with an invalid spec": {group(1, nil, invalidSpec), []string{"ordinal 0 is waiting: a mount is invalid"}},
		"several ordinals, lowest first":       {group(3, ready(1)), []string{"ordinal 0 is being created", "ordinal 2 is being created"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, ordinals.DecidePersistentSize(tt.in).Unready); diff != "" {
				t.Errorf("unready (-want +got):\n%s", diff)
			}
		})
	}
}

func claimTerminating(s *model.Server) { s.Claim = model.ClaimTerminating }

func volumeBound(s *model.Server) { s.Node = model.NodeDepartingVolumeBound }

// withoutClaim marks a server as waiting for a claim that cannot be mounted.
func withoutClaim(s *model.Server) {
	nameInUse(s)
	s.Pod = model.PodClaimUnavailable
}
