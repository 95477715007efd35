// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/worldbackups"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
)

// wakeRetryDelay replaces result.StaleCacheDelay before a wake, because a player is waiting.
const wakeRetryDelay = 50 * time.Millisecond

// persistent keeps one world for each ordinal of a group.
type persistent struct {
	scope

	worlds  *worlds.State
	backups *worldbackups.State
	// dryRunOutcome stops if a dry run has been refused or has failed.
	dryRunOutcome result.Outcome
	// refusedServer is set if the refusal in dryRunOutcome may apply to this Server only.
	refusedServer string
	trial         trial
}

func (p *persistent) observe(ctx context.Context) (plan.Input, error) {
	r, observed := p.r, p.observed
	held := observed.observeHolds()
	p.markOffClaim()
	trials, err := p.observeTrial(ctx, held)
	if err != nil {
		return plan.Input{}, err
	}
	p.worlds, err = worlds.Observer{Client: r.Client, Live: r.Live, Sessions: r.Sessions, Assignments: r.Assignments}.Observe(ctx, worlds.Members{
		Now: observed.now, Group: p.group, HasNetwork: observed.Network != nil, Objects: observed.objects, Servers: observed.servers, Pods: observed.pods,
	})
	if err != nil {
		return plan.Input{}, err
	}
	if p.backups, err = worldbackups.Observe(ctx, r.Client, p.worlds); err != nil {
		return plan.Input{}, err
	}
	observed.nameWayBack(p.backups)
	r.spacer.SetInterval(client.ObjectKeyFromObject(p.group), runInterval(p.backups.Runs()))
	in := r.inputOf(p.group, *observed)
	p.worlds.Fill(&in)
	in.Claims.Held, in.Trials, in.Losses = held, trials, p.worlds.DescribeLosses(p.backups.LastMeasured())
	if err := p.backups.Search(ctx, r.Live, in.Losses); err != nil {
		return plan.Input{}, err
	}
	p.backups.Fill(&in.Schedules)
	observed.awaited, observed.blocked, observed.poll = in.Sleep.Awaited, p.worlds.Blocked(), p.worlds.Poll()
	return in, nil
}

func (p *persistent) act(ctx context.Context, decided *plan.Plan) result.Outcome {
	writer := worldbackups.Writer{Client: p.r.Client, Events: p.r.Events, Owner: fieldOwner}
	tried := p.actOnTrial(ctx)
	return result.Join(p.actOnServers(ctx, *decided, p.recordAndCreate), p.dryRunOutcome, tried, writer.Act(ctx, p.backups, &decided.Backups),
		p.inheritAssignments(ctx))
}

// recordAndCreate creates the planned Servers. If the group has status.worlds, it writes that field
// first, so that no stoppedAt remains for a world that runs, whichever write is lost afterwards. The
// write also happens if the cache shows no change, because it fails if the cache is stale.
func (p *persistent) recordAndCreate(ctx context.Context, decided plan.Plan) result.Outcome {
	r, group := p.r, p.group
	if len(decided.Create) == 0 || len(group.Status.Worlds)+len(decided.Worlds.Status) == 0 {
		return p.create(ctx, decided)
	}
	if p.observed.memory.version.Outdated(group) {
		return result.Wait(wakeRetryDelay, "", "")
	}
	status, version := group.Status, group.ResourceVersion
	status.Worlds, status.SleepingReplicas = decided.Worlds.Status, decided.Worlds.Sleeping
	switch err := kube.ApplyStatus(ctx, r.Client, fieldOwner, group, nil, &status); {
	case apierrors.IsConflict(err):
		return result.Wait(wakeRetryDelay, "", "")
	case err != nil:
		return result.Retry(err)
	}
	p.observed.memory.version.RecordWrite(group, version)
	worlds.RecordEvents(ctx, r.Events, group, status.Worlds)
	r.Metrics.RecordWorlds(group, status.Worlds, p.observed.now)
	group.Status = status
	return p.create(ctx, decided)
}

// report counts a rollout as in progress until all servers are updated, or are left alone because of
// spec.deferUpdate.
func (p *persistent) report(conditions *status.Conditions, built *v1alpha1.ServerGroupStatus, decided plan.Plan, outcome result.Outcome) {
	reportResize(conditions, p.group, *p.observed, decided.Worlds.Status)
	p.worlds.Report(conditions, built, decided, outcome)
	built.StartProblem = status.EventNote(cmp.Or(p.observed.invalidSpec.Message, p.dryRunOutcome.Message))
	built.RefusedServer = p.refusedServer
	if p.dryRunOutcome.Err != nil {
		built.StartProblem, built.RefusedServer = p.group.Status.StartProblem, p.group.Status.RefusedServer
	}
	built.Backup = p.backups.Report(conditions, decided)
	conditions.SummarizeGroup(status.GroupProgress{
		SpecIsNew: specIsNew(p.group), AwaitsRollout: decided.Rollout.Progress.RollingOut() && !decided.UpdateDeferred(),
		Outage: p.outage(conditions, *built),
	})
}

// markOffClaim tells the plan which pods have the only copy of their worlds.
func (p *persistent) markOffClaim() {
	for i, object := range p.observed.objects {
		p.observed.servers[i].Disk.OffClaim = stopcheck.IsOffClaim(p.group, object, p.observed.pods[types.UID(object.Status.PodUID)])
	}
}
