// SPDX-License-Identifier: Apache-2.0

// Package plan computes the changes for one reconcile of a ServerGroup. It calls its subpackages in
// dependency order and merges their decisions into one Plan.
package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/nodedrain"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/rollout"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

// Input is the observed state of a group.
type Input struct {
	Now time.Time
	// Trigger is the cause of the reconcile. Only ephemeral groups use it.
	Trigger scaling.Trigger
	Group   *v1alpha1.ServerGroup
	Servers []model.Server
	// PodHash is the digest of a new pod. It is empty without an accepted Network.
	PodHash string
	// Pending lists the created Servers that the cache does not show yet.
	Pending []string
	Boosts  boosts.Effect
	// ScheduledSpare is the result of the function ScheduledSpare.
	ScheduledSpare int
	// Waiting is the number of players who wait at the proxies for a seat in this group.
	Waiting int
	// Parties are the parties among the waiting players, oldest first.
	Parties []model.Party
	Channel model.ChannelHealth
	// LeaderSince is the time at which this manager became the leader.
	LeaderSince time.Time
	// ConsolidationTimers is the value of the same field in the previous Plan.
	ConsolidationTimers scaling.ConsolidationTimers
	// InvalidSpec explains why no server can be created from the current spec. It is empty if the
	// spec is valid.
	InvalidSpec string
	// NextPodProblem explains why the API server may not accept the next pod of a running world.
	NextPodProblem string
	// NextPodPassed names the servers to which NextPodProblem does not apply.
	NextPodPassed []string
	// Trials has, by name, the running worlds for which an edit is being tried or has failed.
	Trials map[string]ordinals.Trial
	// Stranded names the servers of an ephemeral group that are on leaving nodes and for which no
	// node could run a replacement. Standby names the servers that have naming.AnnotationStandby.
	Stranded, Standby []string
	// RolloutsAhead names the groups that keep the rollout of an ephemeral group from its turn.
	RolloutsAhead []string
	// Claims describes the claims that the next pods of a persistent group would mount.
	Claims ordinals.Claims
	// ClaimStates is status.worlds[].claim, and Losses describes each world's record. Both are indexed by ordinal.
	ClaimStates []v1alpha1.WorldClaimState
	Losses      []losses.Observed
	Schedules   Schedules
	Sleep       Sleep
}

// Creation describes one Server to create.
type Creation struct {
	// Ordinal is nil in an ephemeral group.
	Ordinal *int32
	// Standby is true for a server that is created only so that a node autoscaler sees a Pending
	// pod and adds a node for the stranded servers.
	Standby bool
	// Surge is true for an additional server that a rollout has requested.
	Surge bool
}

// Plan lists the changes for one reconcile. It names each Server at most once.
type Plan struct {
	Create []Creation
	// CreateNote says in words why the servers are created.
	CreateNote string
	Remove     []model.Action
	Retire     []model.Action
	Unretire   []model.Action
	// Closed names the servers of an ephemeral group whose agents must grant no seat. All others are reopened.
	Closed   []string
	Failures backoff.Decision
	Crashes  backoff.Crashes
	// ShortRuns has the worst entry first.
	ShortRuns []backoff.ShortRuns
	// Gate says whether failed starts or crashes block the creation of servers.
	Gate model.Gate
	// Limit describes how the ceiling limits an ephemeral group.
	Limit scaling.Limit
	// Slack says how far the players of an ephemeral group can change without a new scaling decision.
	Slack scaling.Slack
	// ConsolidationTimers must be passed back in the Input of the next reconcile.
	ConsolidationTimers scaling.ConsolidationTimers
	// Rollout is the next step of a rollout. Its actions are already included in the lists
	// above. For a persistent group only Progress and Note are set.
	Rollout rollout.Plan
	// Deferred is the state of spec.deferUpdate.
	Deferred ordinals.Deferred
	// Unready has one message for each ordinal below spec.replicas that is not Ready.
	Unready []string
	// NodeWait explains why the next server cannot move off its leaving node yet. It is empty if no
	// server is waiting.
	NodeWait string
	// Backups and Restarts are the next steps for spec.backup and spec.scheduledRestart. BackupTimes
	// and RestartTimes are the new positions in their schedules.
	Backups                   backups.Plan
	Restarts                  ordinals.Restarts
	BackupTimes, RestartTimes cron.Position
	// DrillTimes is the position of spec.backup.drillSchedule.
	DrillTimes cron.Position
	// Worlds describes the worlds of a group with spec.sleep or spec.stoppedOrdinals.
	Worlds Worlds
	// Losses has the new record of each ordinal, for status.integrity.
	Losses []losses.Record
	// Floor is the number of Ready servers that the group needs to be Available.
	Floor int
	// Note summarizes the decision in one line.
	Note string
	// Summary is Note as data. It is zero if Note has no numbers, as in a persistent group. Kept
	// explains the servers that a scale-down keeps.
	Summary scaling.Summary
	Kept    []scaling.Kept
	// Recheck is the time at which the plan must be computed again, because a deadline expires. It
	// is zero if no deadline is pending.
	Recheck time.Time
}

// Decide computes the plan for a group. It changes nothing, so the same input gives the same plan. It counts
// failed starts and crashes first, because they can block the creation of servers.
func Decide(in Input) Plan {
	slowRetry := time.Duration(in.Group.Spec.SlowRetrySeconds) * time.Second
	failures := backoff.DecideBackoff(countFailures(in), in.Now).WithSlowRetry(slowRetry, in.Now)
	result := Plan{Failures: failures, Gate: backoff.MayCreate(failures)}
	result.planCrashes(in)
	if in.Group.IsEphemeral() {
		result.planWithStandby(in)
		result.closeFirst(in)
	} else {
		result.planPersistent(in)
	}
	result.nameConfigChanges(in.Servers)
	result.planShortRuns(in)
	result.Recheck = model.Earliest(result.Recheck, failures.Recheck, result.Crashes.EndsAt(in.Servers))
	return result
}

// planEphemeral plans an ephemeral group. The rollout runs before scaling, so that scaling does not
// count the servers that the rollout removes. Only scaling decides how many servers are created.
func (p *Plan) planEphemeral(in Input) {
	p.Unretire, in.Servers = nodedrain.Unretire(in.Servers)
	in.Servers = p.removeEndedRounds(in)
	p.planRollout(in)
	sizePlan := scaling.Decide(scaling.Input{
		Now:                 in.Now,
		Trigger:             in.Trigger,
		Sizes:               in.sizes(),
		Boosts:              scaling.Boosts(in.Boosts),
		Servers:             p.Rollout.Apply(in.Servers),
		PendingCreates:      len(in.Pending),
		Waiting:             in.Waiting,
		Parties:             in.Parties,
		Surge:               p.Rollout.Surge,
		KeepOld:             p.Rollout.OnTrial,
		MinAvailable:        int(in.Group.Spec.Update.MinAvailable),
		Displaced:           nodedrain.Displaced(in.Servers, in.Now),
		Gate:                p.Gate,
		Channel:             in.Channel,
		LeaderSince:         in.LeaderSince,
		FirstRegisteredAt:   model.FromAPITime(in.Group.Status.FirstRegisteredAt),
		ConsolidationTimers: in.ConsolidationTimers,
	})
	p.Create, p.CreateNote = make([]Creation, sizePlan.Creates), sizePlan.CreateNote
	for i := range min(p.Rollout.Surge, len(p.Create)) {
		p.Create[i].Surge = true
	}
	p.Remove = append(p.Remove, sizePlan.Removals...)
	p.Retire = append(p.Retire, sizePlan.Retirements...)
	p.Unretire = append(p.Unretire, sizePlan.Unretirements...)
	if in.Channel == model.ChannelHealthy {
		p.Remove = append(p.Remove, pruneFailed(in)...)
	}
	p.Limit, p.ConsolidationTimers = sizePlan.Limit, sizePlan.ConsolidationTimers
	p.Summary, p.Kept, p.Slack = sizePlan.Summary, sizePlan.Kept, sizePlan.Slack
	if note := p.Rollout.Note; note != "" {
		p.Summary.Outcome += "; rollout: " + note
	}
	p.Note = p.Summary.String()
	p.Recheck = model.Earliest(p.Recheck, sizePlan.Recheck, p.Rollout.Recheck)
	p.Floor = min(sizePlan.Floor, sizePlan.Ceiling)
	p.planNodeDrain(in)
	p.dropOverriddenUnretirements()
}

// Overrule replaces the explanation of a plan whose actions are dropped.
func (p *Plan) Overrule(note string) { p.Note, p.Summary, p.Kept = note, scaling.Summary{}, nil }

// sizes returns the settings that apply now. A pin pauses the spare seats of schedules, as it pauses boosts.
func (in *Input) sizes() scaling.Sizes {
	sizes := sizesOf(&in.Group.Spec)
	if !in.Boosts.Pin.Active() {
		sizes.SpareSlots = max(sizes.SpareSlots, in.ScheduledSpare)
	}
	return sizes
}

func sizesOf(spec *v1alpha1.ServerGroupSpec) scaling.Sizes {
	return scaling.Sizes{
		MinReplicas:   int(ptr.Deref(spec.Scaling.MinReplicas, 0)),
		MaxReplicas:   int(spec.Scaling.MaxReplicas),
		SpareSlots:    int(ptr.Deref(spec.Scaling.SpareSlots, 0)),
		Capacity:      model.Capacity(int(spec.PlayableSlots), int(spec.MaxPlayers)),
		Stabilization: time.Duration(ptr.Deref(spec.Scaling.ScaleDownStabilizationSeconds, 0)) * time.Second,
		Consolidation: spec.Scaling.Consolidation,
	}
}

func (p *Plan) planPersistent(in Input) {
	replicas := int(ptr.Deref(in.Group.Spec.Replicas, 0))
	sizePlan := ordinals.DecidePersistentSize(ordinals.Input{
		Now:            in.Now,
		Replicas:       replicas,
		Servers:        in.Servers,
		PendingCreates: pendingOrdinals(in),
		Gate:           p.Gate,
		Channel:        in.Channel,
		LeaderSince:    in.LeaderSince,
		Retention:      time.Duration(ptr.Deref(in.Group.Spec.FailedRetentionSeconds, 0)) * time.Second,
		Startup:        time.Duration(in.Group.Spec.StartupDeadlineSeconds) * time.Second,
		InvalidSpec:    in.InvalidSpec,
		NextPodProblem: in.NextPodProblem,
		NextPodPassed:  in.NextPodPassed,
		Trials:         in.Trials,
		Claims:         in.Claims,
		Deferral:       DeferralOf(in.Group),
		Backups:        p.planBackups(in),
		Schedule:       p.advanceRestarts(in),
		Worlds:         p.readWorlds(in),

		LastFailureAt: p.Failures.Streak.LastFailureAt,
	})
	for _, ordinal := range sizePlan.CreateOrdinals {
		p.Create = append(p.Create, Creation{Ordinal: new(int32(ordinal))})
		p.CreateNote = fmt.Sprintf("replicas is %d, and each replica needs a server", replicas)
	}
	if removal := sizePlan.Removal; removal != nil {
		p.Remove = append(p.Remove, *removal)
	}
	p.Backups.Request(sizePlan.AwaitsBackup)
	p.Note, p.NodeWait, p.Restarts = sizePlan.Note, sizePlan.NodeWait, sizePlan.Restarts
	p.Recheck = model.Earliest(sizePlan.Recheck, p.Backups.Recheck, p.BackupTimes.Next, p.DrillTimes.Next)
	p.Floor, p.Unready = replicas-sizePlan.Worlds.Resting, sizePlan.Unready
	p.addWorlds(in, &sizePlan.Worlds)
	p.Rollout.Note = withConfigChanges(sizePlan.Update.Note, in.Servers)
	p.Deferred, p.Losses = sizePlan.Deferred, losses.Decide(in.Losses, in.Now)
	p.Rollout.Progress = rollout.Progress{
		Updated: sizePlan.Update.Updated, Old: sizePlan.Update.Old, Leaving: sizePlan.Update.Leaving,
	}
	if note := p.Rollout.Note; note != "" {
		p.Note += "; update: " + note
	}
	if note := p.Restarts.Note; note != "" {
		p.Note += "; scheduled restart: " + note
	}
}

// pendingOrdinals returns the ordinals of the Servers in in.Pending.
func pendingOrdinals(in Input) []int {
	var pending []int
	for _, name := range in.Pending {
		if ordinal, ok := ordinalOf(in.Group, name); ok {
			pending = append(pending, ordinal)
		}
	}
	return pending
}

// pruneFailed deletes all failed servers except the newest, which is kept for diagnosis. It applies
// only to ephemeral groups. In a persistent group, a failed server keeps its ordinal until its
// retention ends. A pod that hangs still counts against its node and the quota, so it is not kept once
// its spec is replaced.
func pruneFailed(in Input) []model.Action {
	var failed []model.Server
	var pruned []model.Action
	hasValidSpec := in.PodHash != "" && in.InvalidSpec == ""
	for i := range in.Servers {
		switch s := &in.Servers[i]; {
		case s.Phase != v1alpha1.ServerFailed || s.Deletion != model.DeletionNone:
		case hasValidSpec && s.Spec == model.SpecOld && s.Hangs():
			pruned = append(pruned, model.Action{Name: s.Name, Note: s.Name + " is unresponsive and has an old spec, so it is deleted to free its pod's resources"})
		default:
			failed = append(failed, *s)
		}
	}
	// Sort by name as well, because several servers can fail in the same second.
	slices.SortFunc(failed, func(a, b model.Server) int {
		return cmp.Or(b.FailedAt.Compare(a.FailedAt), cmp.Compare(a.Name, b.Name))
	})
	for i := 1; i < len(failed); i++ {
		pruned = append(pruned, model.Action{Name: failed[i].Name, Note: "only the newest failed server is kept for diagnosis"})
	}
	return pruned
}

// maxRetryBytes is the size limit of status.observedRetry, in bytes.
const maxRetryBytes = 253

// RequestedRetry returns the value of the group's retry annotation, truncated to fit into the status. It
// is empty if no retry is requested.
func RequestedRetry(group *v1alpha1.ServerGroup) string {
	value := group.Annotations[v1alpha1.AnnotationRetry]
	if len(value) > maxRetryBytes {
		value = strings.ToValidUTF8(value[:maxRetryBytes], "")
	}
	return value
}

// countFailures returns the group's streak. A group with private worlds has none, because each world has its own.
func countFailures(in Input) backoff.Streak {
	if in.Group.HasPrivateWorlds() {
		return backoff.Streak{}
	}
	history := historyOf(in)
	history.Hangs = hungDownloads(in.Group, func(v1alpha1.Crash) bool { return true })
	var required []int
	if !in.Group.IsEphemeral() {
		history.ResetRule, required = resetRuleOf(in)
	}
	return backoff.CountFailures(history, required)
}

func historyOf(in Input) backoff.History {
	status := &in.Group.Status
	return backoff.History{
		Streak: backoff.Streak{
			Failures:      int(ptr.Deref(status.ConsecutiveFailures, 0)),
			Outages:       int(status.OutageAttempts),
			LastFailureAt: model.FromAPITime(status.LastFailureAt),
			LastHangAt:    model.FromAPITime(status.LastHungDownloadAt),
		},
		ObservedGeneration: ptr.Deref(status.ObservedGeneration, in.Group.Generation),
		Generation:         in.Group.Generation,
		ObservedRetry:      status.ObservedRetry,
		Retry:              RequestedRetry(in.Group),
		ObservedPodHash:    status.ObservedPodHash,
		PodHash:            in.PodHash,
		Crashes:            CrashesOf(in.Group),
		ResetRule:          backoff.AnyCurrentReady,
		Servers:            in.Servers,
	}
}
