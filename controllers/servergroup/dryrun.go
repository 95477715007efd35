// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"slices"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/dryrun"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
)

// dryRunBudget limits the dry runs that follow a refusal. Each may wait for a webhook that is down.
const dryRunBudget = 10 * time.Second

// tryNextPod lets a plan stop a world only right after a dry run of that world's next pod has passed.
// After a refusal, the group's worlds are tried once in each stopcheck.RetryInterval.
func (p *persistent) tryNextPod(ctx context.Context, decided plan.Plan) (string, []string) {
	observed := p.observed
	if observed.Network == nil || observed.invalidSpec.Found() {
		return "", nil
	}
	last := observed.memory.dryRun
	if last.Refusal.Found() && last.Holds(observed.podHash, observed.now) && p.runningWorld(last.Server) != nil {
		return p.waitAfter(last), nil
	}
	reported, passed, err := p.tryAll(ctx, p.worldsToTry(decided, last))
	if err != nil {
		p.dryRunOutcome = result.Retry(err)
		return "the API server has not answered a dry run of the next pod", nil
	}
	if reported.Server != "" {
		observed.memory.dryRun = reported
	}
	if !reported.Refusal.Found() {
		return "", nil
	}
	return p.waitAfter(reported), passed
}

// tryAll returns the first refusal or else the last dry run, and the Servers whose dry runs have passed.
func (p *persistent) tryAll(ctx context.Context, servers []*v1alpha1.Server) (stopcheck.DryRun, []string, error) {
	var reported stopcheck.DryRun
	var passed []string
	for _, server := range servers {
		dryRun, err := p.try(ctx, server)
		if err != nil || dryRun.OfGroup {
			return dryRun, nil, err
		}
		if !dryRun.Refusal.Found() {
			passed = append(passed, server.Name)
		}
		if !reported.Refusal.Found() {
			reported = dryRun
		}
		if reported.Refusal.Found() && p.r.Clock.Since(p.observed.now) > dryRunBudget {
			break
		}
	}
	return reported, passed, nil
}

// waitAfter schedules the next dry run, and returns the refusal's message.
func (p *persistent) waitAfter(refused stopcheck.DryRun) string {
	p.dryRunOutcome = result.Wait(refused.At.Add(stopcheck.RetryInterval).Sub(p.observed.now), refused.Refusal.Reason, refused.Refusal.Message)
	if !refused.OfGroup {
		p.refusedServer = refused.Server
	}
	return refused.Refusal.Message
}

// worldsToTry returns the Servers whose replacements need a dry run now. A refused one stays the first,
// so that the status keeps its refusal while other worlds stop.
func (p *persistent) worldsToTry(decided plan.Plan, last stopcheck.DryRun) []*v1alpha1.Server {
	var servers []*v1alpha1.Server
	if server := p.runningWorld(last.Server); server != nil && last.Refusal.Found() {
		servers = append(servers, server)
	}
	for _, stop := range slices.Concat(decided.Remove, decided.Retire) {
		if server := p.runningWorld(stop.Name); server != nil && !slices.Contains(servers, server) {
			servers = append(servers, server)
		}
	}
	if len(servers) > 0 {
		return servers
	}
	if server := p.sampleWorld(last); server != nil {
		return []*v1alpha1.Server{server}
	}
	return nil
}

// sampleWorld returns a Server to try although the plan stops none, or nil.
func (p *persistent) sampleWorld(last stopcheck.DryRun) *v1alpha1.Server {
	// A refusal may be the cause of Accepted=False, and commands must know. An edit is tried at once,
	// because the rollout may wait for hours, until its owner is no longer watching.
	recheck := last.Refusal.Found() ||
		!last.Holds(p.observed.podHash, p.observed.now) && apimeta.IsStatusConditionFalse(p.group.Status.Conditions, v1alpha1.ConditionAccepted)
	if server := p.runningWorld(last.Server); server != nil && recheck {
		return server
	}
	for i := range p.observed.servers {
		s := &p.observed.servers[i]
		if !recheck && (s.Spec != model.SpecOld || last.PodHash == p.observed.podHash) {
			continue
		}
		if server := p.runningWorld(s.Name); server != nil {
			return server
		}
	}
	return nil
}

// runningWorld returns the Server with a name if it has a pod and the owner expects its world back.
func (p *persistent) runningWorld(name string) *v1alpha1.Server {
	server := p.observed.findServer(name)
	if server == nil || server.DeletionTimestamp != nil || p.observed.pods[types.UID(server.Status.PodUID)] == nil ||
		!stopcheck.IsWanted(p.group, ptr.Deref(server.Spec.Ordinal, -1)) {
		return nil
	}
	return server
}

func (p *persistent) try(ctx context.Context, server *v1alpha1.Server) (stopcheck.DryRun, error) {
	r, observed := p.r, *p.observed
	dryRun := stopcheck.DryRun{Server: server.Name, PodHash: observed.podHash, At: observed.now, OfGroup: true}
	next := buildServer(p.group, observed, plan.Creation{Ordinal: server.Spec.Ordinal}, func(int) int { return 0 })
	var err error
	dryRun.Refusal, err = stopcheck.Refusal("the next Server "+next.Name, dryrun.AfterStop(dryrun.Create(ctx, r.Client, next), nil))
	if dryRun.Refusal.Found() || err != nil {
		return dryRun, err
	}
	dryRun.Refusal, err = stopcheck.Replacement{Network: observed.Network, Group: p.group, Server: server, OperatorImage: r.Image}.Try(ctx, r.Client, r.Live)
	// A user's dry run says nothing about the manager's permissions.
	dryRun.OfGroup = dryRun.Refusal.Reason == v1alpha1.ReasonPermissionDenied
	return dryRun, err
}
