// SPDX-License-Identifier: Apache-2.0

package phase

import (
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	pending     = v1alpha1.ServerPending
	starting    = v1alpha1.ServerStarting
	ready       = v1alpha1.ServerReady
	retiring    = v1alpha1.ServerRetiring
	draining    = v1alpha1.ServerDraining
	terminating = v1alpha1.ServerTerminating
	failed      = v1alpha1.ServerFailed
)

// keepReason leaves the reason of the Ready condition unchanged, so that a failed server shows the
// cause of its failure until it is deleted.
const keepReason = ""

// Rule is one row of the transition table.
type Rule struct {
	// Name describes when the rule matches. It appears in the lifecycle reference.
	Name string
	From []v1alpha1.ServerPhase
	// Next is the next phase. It equals the current phase if the rule causes no transition.
	Next v1alpha1.ServerPhase
	// Effects are specific to this rule. Decide adds the effects that follow from the next phase.
	Effects Effects
	// Reason is the reason of the Ready condition. If it is empty, the current reason is kept.
	Reason string

	when condition
	note func(*facts) string
}

var (
	beforeReady = []v1alpha1.ServerPhase{pending, starting}
	started     = []v1alpha1.ServerPhase{starting, ready}
	serving     = []v1alpha1.ServerPhase{pending, starting, ready}
	afterReady  = []v1alpha1.ServerPhase{starting, ready, retiring, draining, failed}
)

const deadSentence = "The game has written a crash report and stopped working, but its process has not exited."

var (
	deadNote        = staticNote(deadSentence)
	outOfMemoryNote = detailNote("The game used more memory than resources.limits allows")
	exitNote        = detailNote("The game exited")

	upgradeBegunNote = staticNote("The game is about to upgrade its world. The startup deadline runs until the upgrade makes progress.")
)

// rules is the transition table. The first matching rule wins. Rules for several phases come first,
// followed by one block of rules for each phase.
var rules = []Rule{
	{
		"the server's pod is lost", serving, terminating, 0, v1alpha1.ReasonGameNotReady,
		podLost, detailNote("The server is replaced, because its pod was deleted or evicted"),
	},
	{
		"deletion is requested, and the server has been registered with the proxies", serving, draining, 0, v1alpha1.ReasonDraining,
		all(deletionRequested, everRegistered), staticNote("Deletion was requested."),
	},
	{
		"deletion is requested, and the server was never registered with the proxies", serving, terminating, 0, v1alpha1.ReasonGameNotReady,
		deletionRequested, staticNote("Deletion was requested, and the server has no players."),
	},
	{
		"the server is Persistent and was Ready, its game has crashed without exiting, and a new pod would be able to start", afterReady, terminating, 0, v1alpha1.ReasonGameCrashed,
		deadWorld, staticNote(deadSentence + " The server's pod is replaced, and the claim is kept."),
	},
	{
		"the server is Persistent, its game has been frozen for startupDeadlineSeconds, and a new pod would be able to start", afterReady, terminating, 0, v1alpha1.ReasonUnresponsive,
		frozenWorld, limitNote("The game has not responded for %s (startupDeadlineSeconds). The server's pod is replaced, and the claim is kept.", startupLimit),
	},
	{
		"a Persistent server's game has stopped cleanly, the kubelet is delaying its fourth or later restart, and a new pod would be able to start", serving, terminating, 0, v1alpha1.ReasonGameNotReady,
		all(isWorld, podIs(PodFinished)), staticNote("The game was stopped. The pod is replaced, because the kubelet would delay the restart of the container."),
	},
	{
		"the server's game has finished its round", serving, terminating, 0, v1alpha1.ReasonRoundEnded,
		podIs(PodFinished), staticNote("The round has ended. The server is replaced."),
	},
	{
		"the server's game ran out of memory", serving, failed, 0, v1alpha1.ReasonOutOfMemory,
		podIs(PodOutOfMemory), outOfMemoryNote,
	},
	{
		"the pod's prepare container has failed", serving, failed, 0, v1alpha1.ReasonPrepareFailed,
		podIs(PodPrepareFailed), detailNote("Preparing the game failed"),
	},
	{
		"the server's game has exited", serving, failed, 0, v1alpha1.ReasonGameExited,
		podIs(PodGameExited), exitNote,
	},
	{
		"the server's game has crashed without exiting", serving, failed, 0, v1alpha1.ReasonGameCrashed,
		dead, deadNote,
	},
	{
		"the server is ephemeral, and lost readiness three times", serving, failed, 0, v1alpha1.ReasonFlapping,
		flapping, staticNote("The server lost readiness three times without staying Ready for ten minutes in between."),
	},
	{
		"the server's world upgrade has stopped making progress, or has lasted for 24 hours", from(starting), failed, 0, v1alpha1.ReasonStartupTimeout,
		upgradeExpired, upgradeExpiredNote,
	},
	{
		"the server has been Ready, and its game has not responded for startupDeadlineSeconds", started, failed, 0, v1alpha1.ReasonUnresponsive,
		all(unresponsive, wasReady), limitNote("The game has not responded to its agent for %s.", startupLimit),
	},
	{
		"the server lost readiness and did not recover before its startup deadline", beforeReady, failed, 0, v1alpha1.ReasonRecoveryTimeout,
		all(startupExpired, wasReady), limitNote("The server did not become Ready again within %s of losing readiness.", startupLimit),
	},
	{
		"the server's startup deadline has passed", beforeReady, failed, 0, v1alpha1.ReasonStartupTimeout,
		startupExpired, limitNote("The server did not become Ready within %s (startupDeadlineSeconds).", startupLimit),
	},

	{
		"the server waits for a node that is down", from(pending), pending, 0, v1alpha1.ReasonNodeNotReady,
		inOutage, outageNote,
	},
	{
		"the server's pod and agent are already ready", from(pending), ready, 0, v1alpha1.ReasonGameReady,
		podAndAgentReady, staticNote("The game accepts players."),
	},
	{
		"the server's pod is running, and its start is a world upgrade", from(pending), starting, 0, v1alpha1.ReasonUpgradingWorld,
		upgradeBegun, upgradeBegunNote,
	},
	{
		"the server's pod is running", from(pending), starting, 0, v1alpha1.ReasonGameNotReady,
		podStarted, staticNote("The pod is running, and the game is starting."),
	},
	{
		"another pod uses the server's name", from(pending), pending, 0, v1alpha1.ReasonGameNotReady,
		nameInUse, staticNote("Another pod uses the same name. Waiting until the name is free."),
	},
	{
		"the server's claim cannot be mounted", from(pending), pending, 0, v1alpha1.ReasonGameNotReady,
		podIs(PodClaimUnavailable), staticNote("The claim that stores the world cannot be used yet. The Accepted condition has the cause and the remedy."),
	},
	{
		"the server's pod is not running yet", from(pending), pending, 0, v1alpha1.ReasonGameNotReady,
		always, staticNote("The pod is not running yet."),
	},

	{
		"the server's pod and agent are both ready", from(starting), ready, 0, v1alpha1.ReasonGameReady,
		podAndAgentReady, staticNote("The game accepts players."),
	},
	{
		"the server waits for a node that is down", from(starting), starting, 0, v1alpha1.ReasonNodeNotReady,
		inOutage, outageNote,
	},
	{
		"the server's game has reported that it is saving the world", from(starting), starting, 0, v1alpha1.ReasonSavingWorld,
		saving, staticNote("The game is saving its world. The startup deadline is paused for up to 15 minutes."),
	},
	{
		"the server's world upgrade is making progress", from(starting), starting, 0, v1alpha1.ReasonUpgradingWorld,
		upgrading, staticNote("The game is upgrading its world. The startup deadline is paused while the upgrade makes progress, for up to 24 hours."),
	},
	{
		"the server's start is a world upgrade that has not made progress yet", from(starting), starting, 0, v1alpha1.ReasonUpgradingWorld,
		upgradeBegun, upgradeBegunNote,
	},
	{
		"the server's agent became unreachable during a save or a world upgrade", from(starting), starting, 0, keepReason,
		mayStillWrite, staticNote("The game was writing its world when its agent disconnected. The startup deadline runs until the agent reconnects."),
	},
	{
		"the server's pod or agent is not ready yet", from(starting), starting, 0, v1alpha1.ReasonGameNotReady,
		always, staticNote("The game does not accept players yet."),
	},

	{
		"the server is no longer ready, and waits for a node that is down", from(ready), starting, 0, v1alpha1.ReasonNodeNotReady,
		all(readinessLost, inOutage), outageNote,
	},
	{
		"the server's pod or agent is no longer ready", from(ready), starting, CountLoss, v1alpha1.ReasonGameNotReady,
		readinessLost, staticNote("The game no longer accepts players."),
	},
	{
		"the server has a retire reason", from(ready), retiring, 0, v1alpha1.ReasonRetiring,
		retireRequested, retirementNote("The server accepts no new players (%s). Its players stay until they leave."),
	},
	{
		"the server is still ready", from(ready), ready, 0, v1alpha1.ReasonGameReady,
		always, staticNote("The game accepts players."),
	},

	{
		"the server is ephemeral, and its game ran out of memory", from(retiring), failed, 0, v1alpha1.ReasonOutOfMemory,
		all(not(isWorld), podIs(PodOutOfMemory)), outOfMemoryNote,
	},
	{
		"the server is ephemeral, and its game has crashed", from(retiring), failed, 0, v1alpha1.ReasonGameExited,
		all(not(isWorld), podIs(PodGameExited)), exitNote,
	},
	{
		"the server is ephemeral, and its game has crashed without exiting", from(retiring), failed, 0, v1alpha1.ReasonGameCrashed,
		all(not(isWorld), dead), deadNote,
	},
	{
		"the server's pod is lost or has ended", from(retiring), terminating, 0, keepReason,
		podGone, staticNote("The pod has stopped, so there are no players to wait for."),
	},
	{
		"the server has no players, and no player could still be connecting to it", from(retiring), terminating, 0, keepReason,
		all(not(occupied), not(mayStayAwake)), staticNote("The last player has left."),
	},
	{
		"the server's deletion is requested", from(retiring), draining, 0, v1alpha1.ReasonDraining,
		deletionRequested, staticNote("Deletion was requested."),
	},
	{
		"the server's retirement took longer than maxStaleSeconds", from(retiring), draining, 0, v1alpha1.ReasonDraining,
		retirementExpired, limitNote("The server has been retiring for %s (maxStaleSeconds).", staleLimit),
	},
	{
		"the server's retirement was canceled, and its pod and its agent are ready", from(retiring), ready, 0, v1alpha1.ReasonGameReady,
		all(not(retireRequested), podAndAgentReady), staticNote("The retirement was canceled. The server accepts players again."),
	},
	{
		"the server is Persistent and not ready, and its retirement was canceled", from(retiring), starting, 0, v1alpha1.ReasonGameNotReady,
		unretiredWorld, staticNote("The retirement was canceled, but the game does not accept players."),
	},
	{
		"the server may still have players", from(retiring), retiring, 0, v1alpha1.ReasonRetiring,
		always, retirementNote("The server accepts no new players (%s). Its players stay until they leave."),
	},

	{
		"the server's pod is lost or has ended", from(draining), terminating, 0, keepReason,
		podGone, staticNote("The pod has stopped, so there are no players to move."),
	},
	{
		"the server has no players", from(draining), terminating, 0, keepReason,
		not(occupied), staticNote("The last player has left."),
	},
	{
		"the server's drain deadline has passed", from(draining), terminating, 0, keepReason,
		drainExpired, limitNote("The drain timed out after %s (drain.timeoutSeconds). Remaining players are disconnected when the pod stops.", drainLimit),
	},
	{
		"the server may still have players", from(draining), draining, 0, v1alpha1.ReasonDraining,
		always, staticNote("The server is being drained."),
	},

	{
		"the server is Persistent and is not being deleted, and its pod and its agent are now ready", from(failed), ready, 0, v1alpha1.ReasonGameReady,
		all(isWorld, podAndAgentReady, not(deletionRequested)), staticNote("The game had failed, but it accepts players now."),
	},
	{
		"the server is Persistent and is not being deleted, and its game is saving or upgrading the world", from(failed), starting, 0, v1alpha1.ReasonGameNotReady,
		all(isWorld, writesAfterFailure, not(deletionRequested)), staticNote("The game is writing its world, so the server gets more time to become Ready."),
	},
	{
		"the server is Persistent, its first start is still in progress, and its startup deadline was raised", from(failed), starting, 0, v1alpha1.ReasonGameNotReady,
		all(isWorld, deadlineRaised, not(deletionRequested)), staticNote("The startup deadline was raised, so the server gets more time to start."),
	},
	{
		"the server missed a deadline or crashed without exiting, but its pod and agent are now ready, and the server is neither deleted nor retired", from(failed), ready, 0, v1alpha1.ReasonGameReady,
		recovered, staticNote("The game had failed, but it accepts players now."),
	},
	{
		"the pod was deleted or evicted, and the server either is Persistent or failed by missing a deadline", from(failed), terminating, 0, keepReason,
		all(either(isWorld, missedDeadline), podRemoved), staticNote("The pod was deleted or evicted, so the failed server is no longer kept."),
	},
	{
		"the server is empty or past its drain deadline, and either (a) deletion is requested, or (b) failedRetentionSeconds has passed, the claim is not being deleted and no recent report shows players", from(failed), terminating, 0, keepReason,
		all(either(retentionExpired, deletionRequested), either(not(playersAtRisk), drainExpired)), staticNote("The failed server is no longer kept for diagnosis."),
	},
	{
		"the server missed a deadline, and its game has since crashed without exiting", from(failed), failed, 0, v1alpha1.ReasonGameCrashed,
		all(missedDeadline, dead), deadNote,
	},
	{
		"the server is kept for diagnosis", from(failed), failed, 0, keepReason,
		always, staticNote("The failed server is kept for diagnosis (failedRetentionSeconds)."),
	},

	{
		"the server's pod no longer exists", from(terminating), terminating, Release, keepReason,
		noPod, staticNote("The pod no longer exists. The Server is being deleted."),
	},
	{
		"the pod's grace period ended 30 s ago", from(terminating), terminating, Release, keepReason,
		podOverdue, staticNote("The pod is stuck in Terminating, and its node may be dead. The Server is deleted without waiting for the pod."),
	},
	{
		"the server's pod is terminating", from(terminating), terminating, 0, keepReason,
		podIs(PodTerminating), staticNote("The pod is stopping."),
	},
	{
		"a player joined after termination began", from(terminating), terminating, 0, keepReason,
		hasLatePlayers, staticNote("A player joined after termination began. The server is drained before the pod is deleted."),
	},
	{
		"the server's pod still exists", from(terminating), terminating, DeletePod, keepReason,
		always, staticNote("The pod is deleted once the server's world is saved."),
	},
}

func from(p v1alpha1.ServerPhase) []v1alpha1.ServerPhase { return []v1alpha1.ServerPhase{p} }

func staticNote(sentence string) func(*facts) string {
	return func(*facts) string { return sentence }
}

func detailNote(summary string) func(*facts) string {
	return func(f *facts) string {
		if f.PodDetail == "" {
			return summary + "."
		}
		return summary + ": " + f.PodDetail
	}
}

func outageNote(f *facts) string { return f.Outage }

func limitNote(format string, selectLimit func(Limits) time.Duration) func(*facts) string {
	return func(f *facts) string { return fmt.Sprintf(format, selectLimit(f.Limits)) }
}

func startupLimit(l Limits) time.Duration { return l.Startup }

func drainLimit(l Limits) time.Duration { return l.Drain }

func staleLimit(l Limits) time.Duration { return l.MaxStale }

func retirementNote(format string) func(*facts) string {
	return func(f *facts) string {
		if f.Retire == v1alpha1.RetireNone {
			return fmt.Sprintf(format, "retirement canceled, but not ready yet")
		}
		return fmt.Sprintf(format, f.Retire)
	}
}
