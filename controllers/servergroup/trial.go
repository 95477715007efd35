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

// trial is the latest dry run of a world's next Server and pod.
type trial struct {
	server, podHash string
	at              time.Time
	refusal         stopcheck.Problem
}

// tryNextPod lets a plan stop a world only right after a dry run of that world's next pod has passed.
func (p *persistent) tryNextPod(ctx context.Context, decided plan.Plan) string {
	observed := p.observed
	if observed.Network == nil || observed.invalidSpec.Found() {
		return ""
	}
	last, _ := p.r.trials.Get(p.group.UID)
	if !last.refusal.Found() || !last.holds(*observed) || p.runningWorld(last.server) == nil {
		server := p.worldToTry(decided, last)
		if server == nil {
			return ""
		}
		refusal, err := p.try(ctx, server)
		if err != nil {
			p.trialOutcome = result.Retry(err)
			return "the API server has not answered a dry run of the next pod"
		}
		last = trial{server.Name, observed.podHash, observed.now, refusal}
		p.r.trials.Set(p.group.UID, last)
	}
	if last.refusal.Found() {
		p.trialOutcome = result.Wait(last.at.Add(stopcheck.RetryInterval).Sub(observed.now), last.refusal.Reason, last.refusal.Message)
	}
	return last.refusal.Message
}

// holds reports whether the result is recent, and about the current spec.
func (t trial) holds(observed observation) bool {
	return t.podHash == observed.podHash && observed.now.Sub(t.at) < stopcheck.RetryInterval
}

// worldToTry returns the Server whose replacement needs a dry run now, or nil.
func (p *persistent) worldToTry(decided plan.Plan, last trial) *v1alpha1.Server {
	for _, stop := range slices.Concat(decided.Remove, decided.Retire) {
		if server := p.runningWorld(stop.Name); server != nil {
			return server
		}
	}
	// A refusal may be the cause of Accepted=False, and commands must know. An edit is tried at once,
	// because the rollout may wait for hours, until its owner is no longer watching.
	recheck := last.refusal.Found() || !last.holds(*p.observed) && apimeta.IsStatusConditionFalse(p.group.Status.Conditions, v1alpha1.ConditionAccepted)
	if server := p.runningWorld(last.server); server != nil && recheck {
		return server
	}
	for i := range p.observed.servers {
		s := &p.observed.servers[i]
		if !recheck && (s.Spec != model.SpecOld || last.podHash == p.observed.podHash) {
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

func (p *persistent) try(ctx context.Context, server *v1alpha1.Server) (stopcheck.Problem, error) {
	r, observed := p.r, *p.observed
	next := buildServer(p.group, observed, plan.Creation{Ordinal: server.Spec.Ordinal}, func(int) int { return 0 })
	refusal, err := stopcheck.Refusal("the next Server "+next.Name, dryrun.AfterStop(dryrun.Create(ctx, r.Client, next), nil))
	if refusal.Found() || err != nil {
		return refusal, err
	}
	return stopcheck.Replacement{Network: observed.Network, Group: p.group, Server: server, OperatorImage: r.Image}.Try(ctx, r.Client, r.Live)
}
