// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Backups describes the backups that keep servers running.
type Backups struct {
	// Holds explains, by server name, why the next pod would have to wait for a backup.
	Holds map[string]string
	// Running names, by server name, a Backup that has not ended or is about to be created.
	Running map[string]string
	// Existing is Running without the Backups that are about to be created.
	Existing map[string]string
	// Queued has the servers whose Backup in Existing has not started.
	Queued map[string]bool
}

// UpgradeObstacle explains why a world must not stop during its upgrade.
const UpgradeObstacle = "its game is upgrading the world (" + v1alpha1.ReasonUpgradingWorld + "), and an interruption can leave the world half converted"

// OffClaimObstacle explains why a game that does not use its claim must not stop.
const OffClaimObstacle = "its game keeps nothing on its claim (" + v1alpha1.ReasonWorldNotOnClaim + "); its world will be lost when its pod is deleted"

// Trial is the state of the pod that tries an edit for a running world. At most one field is set.
type Trial struct {
	// Wait says that the trial has not ended, and Failure why the world would not start.
	Wait, Failure string
}

// checks lists the obstacles in the order in which they are reported. find returns the reason, or "" if
// the server does not have the obstacle.
var checks = [...]struct {
	obstacle obstacles
	find     func(*Input, *model.Server) string
}{
	{claimDeleted, func(_ *Input, s *model.Server) string {
		return when(s.Claim == model.ClaimTerminating && s.Pod != model.PodClaimUnavailable,
			"its claim is being deleted; its world will be lost when its pod is deleted")
	}},
	{offClaim, func(_ *Input, s *model.Server) string { return when(s.Disk.OffClaim, OffClaimObstacle) }},
	// This comes before the obstacles whose remedy is a stop.
	{gameUpgrades, func(_ *Input, s *model.Server) string { return when(s.Upgrading, UpgradeObstacle) }},
	{claimUnusable, func(in *Input, s *model.Server) string { return in.Claims.Problems[s.Name] }},
	{volumeBound, func(_ *Input, s *model.Server) string {
		return when(s.Node == model.NodeDepartingVolumeBound, "its node does not accept new pods, and no other node can run the server with its volume. "+
			"Uncordon the node, or delete the Server to take its world offline until the node is uncordoned")
	}},
	{startHeld, func(in *Input, s *model.Server) string { return in.Claims.Held[s.Name] }},
	{gameWrites, func(_ *Input, s *model.Server) string {
		return when(s.Writing, "its game is saving the world")
	}},
	{otherLeaving, func(in *Input, _ *model.Server) string {
		name := leavingServer(in)
		return when(name != "", name+" is being removed")
	}},
	{otherUnready, findOtherUnready},
	{backOff, findBackOff},
	{gaveUp, func(in *Input, _ *model.Server) string {
		return when(in.Gate.State() == model.GateGivenUp,
			"too many starts have failed, and no server is created until you edit the group or change its "+v1alpha1.AnnotationRetry+" annotation")
	}},
	{specInvalid, func(in *Input, s *model.Server) string {
		return cmp.Or(in.InvalidSpec, when(!slices.Contains(in.NextPodPassed, s.Name), in.NextPodProblem))
	}},
	{trialFailed, func(in *Input, s *model.Server) string { return in.Trials[s.Name].Failure }},
	{trialRuns, func(in *Input, s *model.Server) string { return in.Trials[s.Name].Wait }},
	{otherStarting, findOtherStarting},
	{specUnproven, findSpecUnproven},
	{specUntested, findSpecUntested},
	{notEmpty, func(in *Input, s *model.Server) string {
		return when(in.Schedule.OnlyWhenEmpty && s.MayHavePlayers(in.Now), "it is not empty, and scheduledRestart.onlyWhenEmpty is set")
	}},
	{imageNeedsBackup, func(in *Input, s *model.Server) string {
		return when(serves(s) && !slices.Contains(in.Claims.Changed, s.Name), in.Backups.Holds[s.Name])
	}},
	{backupStarted, func(in *Input, s *model.Server) string {
		return when(!in.Backups.Queued[s.Name], describeBackup(in.Backups.Existing[s.Name]))
	}},
	{backupQueued, func(in *Input, s *model.Server) string {
		return when(in.Backups.Queued[s.Name], describeBackup(in.Backups.Existing[s.Name]))
	}},
	{backupDue, func(in *Input, s *model.Server) string {
		return when(in.Backups.Existing[s.Name] == "", describeBackup(in.Backups.Running[s.Name]))
	}},
}

func when(applies bool, reason string) string {
	if applies {
		return reason
	}
	return ""
}

func describeBackup(name string) string { return when(name != "", "Backup "+name+" has not ended") }

func findBackOff(in *Input, _ *model.Server) string {
	if in.Gate.State() != model.GateWaiting {
		return ""
	}
	return "servers failed to start, and no server is created before " + model.FormatTime(in.Gate.OpensAt())
}

// findOtherStarting names an ordinal that is missing or starting, unless the given server is empty.
func findOtherStarting(in *Input, next *model.Server) string {
	if !next.MayHavePlayers(in.Now) {
		return ""
	}
	for _, s := range in.Servers {
		if s.Name != next.Name && s.Ordinal < in.Replicas && startsSoon(&s) {
			return s.Name + ", which is starting"
		}
	}
	for ordinal := range in.requiredOrdinals {
		if len(in.serversOf(ordinal)) == 0 || slices.Contains(in.PendingCreates, ordinal) {
			return fmt.Sprintf("ordinal %d, which has no server yet", ordinal)
		}
	}
	return ""
}

// startsSoon reports whether a server is starting for the first time and is not blocked by an
// unavailable claim, a backup or a node that is down. Those waits may never end.
func startsSoon(s *model.Server) bool {
	return s.FirstStart() && !claimUnavailable(s) && s.Pod != model.PodAwaitsBackup && s.Outage == model.OutageNone
}

// findOtherUnready describes the first ordinal that is not Ready. Private worlds have different owners,
// so a broken one does not count.
func findOtherUnready(in *Input, _ *model.Server) string {
	for ordinal := range in.requiredOrdinals {
		if reason := describeOrdinal(in, ordinal); reason != "" && !in.isBrokenPrivateWorld(ordinal) {
			return reason
		}
	}
	return ""
}

// findSpecUnproven describes an ordinal that has yet to show that the current spec works.
func findSpecUnproven(in *Input, _ *model.Server) string {
	if reason := describeFailedWake(in); reason != "" {
		return reason
	}
	for ordinal := range in.requiredOrdinals {
		servers := in.serversOf(ordinal)
		switch {
		case len(servers) == 0:
			return fmt.Sprintf("ordinal %d has no server yet", ordinal)
		case slices.ContainsFunc(servers, func(s model.Server) bool { return s.Phase == v1alpha1.ServerReady }):
			continue
		}
		for i := range servers {
			if reason := blockReason(&servers[i]); reason != "" {
				return reason
			}
		}
	}
	return ""
}

// findSpecUntested is findSpecUnproven without the servers that have an old spec. Several crashed worlds
// would otherwise wait for each other.
func findSpecUntested(in *Input, _ *model.Server) string {
	for ordinal := range in.requiredOrdinals {
		switch servers := in.serversOf(ordinal); {
		case len(servers) == 0:
			return fmt.Sprintf("ordinal %d has no server yet", ordinal)
		case servers[0].Current() && servers[0].Phase != v1alpha1.ServerReady && !claimUnavailable(&servers[0]):
			return blockReason(&servers[0])
		}
	}
	return describeFailedWake(in)
}

// describeFailedWake explains why a sleeping world stops a rollout, or returns "". Its failed Server may be
// gone, but the group has not been edited since, so the next world could fail in the same way.
func describeFailedWake(in *Input) string {
	for _, record := range in.Worlds.Records {
		if in.Worlds.Failures > 0 && in.resting[record.Ordinal] && !record.FailedAt.IsZero() {
			return fmt.Sprintf("ordinal %d failed at %s and has not started since. Wake that world, or fix or revert the spec",
				record.Ordinal, model.FormatTime(record.FailedAt))
		}
	}
	return ""
}

// blockReason explains why a server that is not Ready blocks the restart of other ordinals, or
// returns "". A server with an old spec does not block if it has failed, or waits for its pod name
// or for a node. It may never recover, and its problem does not show that the new spec is broken.
// The same is true of any server whose claim cannot be mounted. A failure with the new spec does
// block.
func blockReason(s *model.Server) string {
	stuck := s.Phase == v1alpha1.ServerFailed || s.Outage == model.OutageWaiting ||
		(s.Phase == v1alpha1.ServerPending && s.Pod == model.PodNameInUse)
	switch {
	case stuck && s.Spec == model.SpecOld, claimUnavailable(s):
		return ""
	case s.Phase == v1alpha1.ServerFailed:
		return fmt.Sprintf("%s has the current spec and failed at %s. Fix or revert the spec; "+
			"if you only delete the Server, it is recreated with the same spec", s.Name, model.FormatTime(s.FailedAt))
	}
	return s.Name + " must become Ready first"
}

// claimUnavailable reports whether a server cannot mount its claim, or must not open the world on it.
func claimUnavailable(s *model.Server) bool {
	return s.Phase == v1alpha1.ServerPending && (s.Pod == model.PodClaimUnavailable || s.StartHeld)
}
