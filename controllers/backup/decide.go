// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/gitops"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	// startTimeout is how long the pod may take to start restic.
	startTimeout = 5 * time.Minute
	// urgentStartTimeout replaces startTimeout while a server waits for the backup.
	urgentStartTimeout = 2 * time.Minute
	// serverTurn is how long after a backup the next one leaves the claim to a server that has waited.
	serverTurn = 30 * time.Second
	// restartWait is how long a blocked backup leaves the claim to a server that is about to get a pod.
	// It is shorter than runs.BlockedTimeout, so a world whose server stays away is still backed up.
	restartWait = 5 * time.Minute
	// startPollInterval is the delay between two checks whether a server has begun to wait.
	startPollInterval = 15 * time.Second
	// lockLifetime is the age at which restic removes any lock by itself.
	lockLifetime = 30 * time.Minute
	// maxFailed limits the failed Backups that a pod's job names.
	maxFailed = 50
)

// decide returns the next state of a Backup that has not ended.
func decide(o *observation) backuprun.Decision {
	if o.Started() {
		return decideStarted(o)
	}
	return backuprun.FirstDecision(o.checkRequest, o.CheckRepository, o.checkClaim, o.awaitServer, o.awaitRestart, o.yieldToServer, o.TakeTurn)
}

// checkRequest fails a copy of a Backup. A tool that restores a namespace creates all its Backups
// again without a status. If they ran, snapshots of a new, empty world would replace the good ones.
func (o *observation) checkRequest() backuprun.Decision {
	switch {
	case o.backup.Annotations[v1alpha1.AnnotationOriginalUID] != string(o.backup.UID):
		return backuprun.Fail(v1alpha1.ReasonCopiedObject, fmt.Sprintf("this object is a copy of an earlier Backup, so it does not run, and the "+
			"repository is unchanged. For a new backup, create a Backup without the %s annotation", v1alpha1.AnnotationOriginalUID))
	case o.Group == nil && (o.backup.Spec.Ordinal != nil || o.Repository.SecretRef.Name == ""):
		if slices.ContainsFunc(o.Groups, func(group v1alpha1.ServerGroup) bool { return group.Name == o.Run.Group }) {
			return backuprun.Fail(v1alpha1.ReasonGroupNotFound, fmt.Sprintf("ServerGroup %s is Ephemeral, and only Persistent groups have "+
				"worlds to back up. Create a Backup whose spec.groupRef names a Persistent group", o.Run.Group))
		}
		return backuprun.Fail(v1alpha1.ReasonGroupNotFound, fmt.Sprintf("namespace %s has no Persistent ServerGroup %s. "+
			"To back up a claim without its group, set spec.claimName and spec.repository", o.backup.Namespace, o.Run.Group))
	}
	return backuprun.Decision{}
}

func (o *observation) checkClaim() backuprun.Decision {
	if o.serverPod != nil && o.claim != nil && o.claim.Status.Phase == corev1.ClaimPending {
		// The claim is bound for the first pod of its server.
		return o.waitForServer("is starting")
	}
	if problem := o.mount.CheckSource(o.claim); problem.Found() {
		return backuprun.Fail(problem.Reason, problem.Message)
	}
	if o.serverPod != nil && slices.Contains(o.claim.Spec.AccessModes, corev1.ReadWriteOncePod) {
		return backuprun.Fail(v1alpha1.ReasonClaimNotUsable, fmt.Sprintf("claim %s has the ReadWriteOncePod access mode, so a second pod cannot "+
			"mount it while server %s runs. Back up the world while the server is stopped, or move the "+
			"world to a ReadWriteOnce claim", o.Claim, o.serverPod.Name))
	}
	return backuprun.Decision{}
}

// awaitServer waits while a game may write to the world and its agent cannot be relied on.
func (o *observation) awaitServer() backuprun.Decision {
	switch pod := o.serverPod; {
	case pod == nil:
	case pod.DeletionTimestamp != nil, isStopping(o.server):
		return o.waitForServer("is stopping")
	case !podstatus.Ready(pod), pod.Status.PodIP == "":
		return o.waitForServer("is starting or not ready")
	}
	return backuprun.Decision{}
}

func isStopping(server *v1alpha1.Server) bool {
	return server != nil &&
		(server.DeletionTimestamp != nil || server.Status.Phase == v1alpha1.ServerDraining || server.Status.Phase == v1alpha1.ServerTerminating)
}

func (o *observation) waitForServer(state string) backuprun.Decision {
	return backuprun.Block(v1alpha1.ReasonWaitingForServer, fmt.Sprintf(
		"server %s %s. The backup starts when that server is ready, or when it has stopped and is not restarting", o.serverPod.Name, state))
}

// awaitRestart leaves the claim to a server between two pods. Otherwise the world would stay down for
// the whole copy. Before an image change, the server needs the backup first.
func (o *observation) awaitRestart() backuprun.Decision {
	since := o.Run.Status.BlockedSince
	if !o.expectsServerPod() || o.beforeImageChange() || since != nil && o.Now.Sub(since.Time) >= restartWait {
		return backuprun.Decision{}
	}
	return backuprun.Block(v1alpha1.ReasonWaitingForServer, fmt.Sprintf("server %s is about to start, and a backup would delay the start. The "+
		"backup starts when that server is ready. It also starts if the server still has no pod after %.0f minutes",
		naming.PersistentServerName(o.Run.Group, *o.Ordinal), restartWait.Minutes()))
}

// yieldToServer keeps a series of backups from delaying a server again and again.
func (o *observation) yieldToServer() backuprun.Decision {
	justRan := func(other v1alpha1.Backup) bool {
		s := other.Status
		return s.StartedAt != nil && other.DeletionTimestamp == nil && (s.CompletedAt == nil || o.Now.Sub(s.CompletedAt.Time) < serverTurn)
	}
	if slices.ContainsFunc(o.sameClaim, justRan) {
		return backuprun.Queue(fmt.Sprintf("server %s was already delayed by another Backup, so this backup waits "+
			"for the server to start", o.server.Name))
	}
	return backuprun.Decision{}
}

func decideStarted(o *observation) backuprun.Decision {
	timeout := startTimeout
	if o.serverWaits() {
		timeout = urgentStartTimeout
	}
	decision := o.explainSecondMount(o.FollowPod(timeout))
	switch {
	case decision.Phase == v1alpha1.RunSucceeded:
		saved := fmt.Sprintf("claim %s is saved as %s; %s", o.Claim, backuprun.Describe(decision.Result), describeRemoved(decision.Result))
		decision.Message = backups.SuccessMessage(saved, strings.TrimSpace(o.DescribeLost(o.sameWorld, decision.Result)+" "+decision.Message))
	case decision.Phase == v1alpha1.RunFailed || o.Pod == nil:
	case o.serverChanged():
		// The pod is deleted, so that it does not hold the volume on this node.
		return backuprun.Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("a server stopped or started on claim %s during the backup; create a new Backup", o.Claim))
	default:
		return o.considerServer(decision)
	}
	return decision
}

func describeRemoved(result job.Result) string {
	expired, incomplete := len(result.Removed), max(0, result.RemovedIncomplete)
	return fmt.Sprintf("removed snapshots: %d expired, %d temporary or incomplete", expired, incomplete)
}

// considerServer ends a Backup that keeps a server from starting, and copies nothing. It does not end the
// Backup that the server needs before an image change.
func (o *observation) considerServer(decision backuprun.Decision) backuprun.Decision {
	switch locked := o.WaitsForLock(); {
	case decision.Phase == v1alpha1.RunPending && o.mustGiveWay():
		return backuprun.Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("the backup had not begun to copy, and was canceled so that server %s could start. "+
			"The backup was waiting for this reason (%s): %s",
			o.server.Name, decision.Reason, decision.Message))
	case locked && o.serverWaits() && !o.beforeImageChange():
		return backuprun.Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf(
			"the backup was waiting for a lock on the repository, and gave way to server %s: the backup was canceled so that the server could "+
				"start; create a new Backup", o.server.Name))
	case locked:
		decision.Message = "restic waits for a lock on the repository. If nothing else uses the repository, run restic unlock --remove-all"
		decision.Recheck = min(decision.Recheck, backuprun.PollInterval)
	case decision.Phase == v1alpha1.RunPending, !podstatus.Ready(o.Pod):
		decision.Recheck = min(decision.Recheck, startPollInterval)
	}
	return decision
}

// mustGiveWay reports whether a scheduled Backup is slow to start while a server waits for it. A player
// may be waiting too, and the group repeats the Backup.
func (o *observation) mustGiveWay() bool {
	started := o.Run.Status.StartedAt
	return o.serverWaits() && o.trigger() == v1alpha1.TriggerSchedule && started != nil && o.Now.Sub(started.Time) >= startPollInterval
}

// serverChanged reports whether the claim has another server pod than when the backup began.
func (o *observation) serverChanged() bool {
	return string(cmp.Or(o.serverPod, &corev1.Pod{}).UID) != o.Pod.Annotations[podspec.AnnotationServerPod]
}

// podInputs describes the pod. Only a backup to the group's own repository removes old snapshots. One
// that a GitOps tool tracks removes none, because the tool creates it again in a new cluster.
func podInputs(o *observation) podspec.Run {
	policy := backuprun.PolicyOf(o.Group)
	inputs := o.PodInputs()
	inputs.Server, inputs.SubPath = o.serverPod, o.mount.SubPath
	inputs.Job = job.Spec{
		World:    job.World{Namespace: o.backup.Namespace, Group: o.Run.Group, Ordinal: o.Ordinal, Claim: o.Claim, Title: claims.TitleOf(o.claim)},
		ClaimUID: string(o.claim.UID), Members: o.members, Exclude: policy.Exclude, BeforeImageChange: o.beforeImageChange(),
		KeepAs: o.backup.Spec.KeepAs, SeriesStart: o.seriesStart(), UID: string(o.backup.UID),
	}
	inputs.Job.Software = o.runningSoftware()
	own := policy.Repository.SecretRef == o.Repository.SecretRef && policy.Repository.ClaimName == o.Repository.ClaimName
	if own && !gitops.Tracks(o.backup) && !o.followsUpgrade() {
		inputs.Job.Keep, inputs.Job.Calendar = policy.Keep, backups.CalendarOf(&policy)
	}
	return inputs
}

// followsUpgrade reports whether the schedule may be copying an unchanged world, only because no earlier
// Backup has checked for the main world. Such a copy must not displace an older state.
func (o *observation) followsUpgrade() bool {
	var succeeded bool
	for i := range o.sameWorld {
		if earlier := &o.sameWorld[i]; earlier.Status.Phase == v1alpha1.RunSucceeded && earlier.Status.ClaimName == o.Claim {
			if earlier.Annotations[podspec.AnnotationSelection] != "" {
				return false
			}
			succeeded = true
		}
	}
	return succeeded && o.serverPod == nil
}

// runningSoftware returns the software of the server on the claim, or zero. The spec may already name the next.
func (o *observation) runningSoftware() serverspec.Software {
	if o.serverPod == nil {
		return serverspec.Software{}
	}
	software := podspec.SoftwareOfPod(o.serverPod)
	if o.server != nil {
		software.Version = cmp.Or(software.Version, o.server.Status.Game.Version)
	}
	return software
}

// seriesStart is the due time for the first attempt of a scheduled Backup. Any other Backup needs a check
// from after its creation, of which the API server records only the second.
func (o *observation) seriesStart() time.Time {
	if due, ok := backups.DueTimeOf(o.backup.Name); ok && o.trigger() == v1alpha1.TriggerSchedule {
		return due
	}
	return o.backup.CreationTimestamp.Add(time.Second).UTC()
}

// wasUnreadable reports whether a Backup could not read this world, which an interrupted import can cause.
func (o *observation) wasUnreadable(failed v1alpha1.Backup) bool {
	condition := apimeta.FindStatusCondition(failed.Status.Conditions, v1alpha1.ConditionSucceeded)
	return failed.Status.ClaimName == o.Claim && condition != nil && condition.Reason == v1alpha1.ReasonWorldUnreadable
}

// endedPods names the newest pods of failed Backups that have finished or are gone.
func (o *observation) endedPods(failed []v1alpha1.Backup) []string {
	failed = slices.DeleteFunc(failed, func(backup v1alpha1.Backup) bool {
		s := &backup.Status
		return s.PodName == "" || s.CompletedAt == nil || o.Now.Sub(s.CompletedAt.Time) > lockLifetime ||
			slices.ContainsFunc(o.Pods, func(pod corev1.Pod) bool { return pod.Name == s.PodName && !podstatus.Finished(&pod) })
	})
	slices.SortFunc(failed, func(a, b v1alpha1.Backup) int { return b.Status.CompletedAt.Compare(a.Status.CompletedAt.Time) })
	var names []string
	for i := range min(len(failed), maxFailed) {
		names = append(names, failed[i].Status.PodName)
	}
	return names
}

// failedUIDs returns the UIDs of the newest Backups that have failed after their start.
func failedUIDs(earlier []v1alpha1.Backup) []string {
	failed := slices.DeleteFunc(slices.Clone(earlier), func(b v1alpha1.Backup) bool {
		return b.Status.Phase != v1alpha1.RunFailed || b.Status.StartedAt == nil
	})
	slices.SortFunc(failed, func(a, b v1alpha1.Backup) int { return b.Status.StartedAt.Compare(a.Status.StartedAt.Time) })
	var uids []string
	for i := range min(len(failed), maxFailed) {
		uids = append(uids, string(failed[i].UID))
	}
	return uids
}
