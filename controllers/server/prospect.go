// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// observeProspect reads whether a world could come back in a new pod. It submits that pod as a dry run
// only while this controller may replace the old one, and at most once a minute for each spec.
func (r *Reconciler) observeProspect(ctx context.Context, server *v1alpha1.Server, observed *observation) (ordinals.Prospect, error) {
	observer := stopcheck.Observer{Client: r.Client, Live: r.Live, Now: observed.now, DrainTaints: r.DrainTaints}
	_, exited := podstatus.FinalExit(observed.pod, podstatus.Container(observed.pod.Status.ContainerStatuses, naming.ContainerServer))
	if (exited || observed.gameHangs()) && observed.pod.DeletionTimestamp == nil {
		observer.Try = func(ctx context.Context, next stopcheck.Replacement) (stopcheck.Problem, error) {
			last := &r.memories.Of(server).dryRun
			if last.Holds(observed.podHash, observed.now) {
				return last.Refusal, nil
			}
			next.OperatorImage = r.Image
			refusal, err := next.Try(ctx, r.Client, r.Live)
			if err == nil {
				*last = stopcheck.DryRun{Server: server.Name, PodHash: observed.podHash, At: observed.now, Refusal: refusal}
			}
			return refusal, err
		}
	}
	return observer.Observe(ctx, server)
}
