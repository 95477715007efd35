// SPDX-License-Identifier: Apache-2.0

package externalserver

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/dryrun"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// tryNextPod keeps an outdated pod, and so its players, unless the next pod passes a dry run.
func (r *Reconciler) tryNextPod(ctx context.Context, observed observation, decided plan) (plan, result.Outcome) {
	if !decided.update {
		return decided, result.Continue()
	}
	err := r.submitNextPod(ctx, observed)
	if err == nil {
		return decided, result.Continue()
	}
	decided.pod = keep
	err = fmt.Errorf("pod %s is kept, because a dry run of the next pod has failed: %w", observed.pod.Name, err)
	return decided, kube.OutcomeOfWrite(err, v1alpha1.ReasonPodRefused)
}

// submitNextPod reads the old pod live, because a cached one has no resources to free in a quota.
func (r *Reconciler) submitNextPod(ctx context.Context, observed observation) error {
	next, err := podspec.BuildExternalPod(observed.Network, observed.external, r.Image)
	if err != nil {
		return err
	}
	old, err := observe.Get[corev1.Pod](ctx, r.Live, "pod", client.ObjectKeyFromObject(observed.pod))
	if err != nil {
		return err
	}
	return dryrun.NextPod(ctx, r.Client, next, old)
}

// act applies the plan. A policy that cannot be written is reported and does not block the pod.
func (r *Reconciler) act(ctx context.Context, observed observation, decided plan) result.Outcome {
	policy := kube.OutcomeOfWrite(r.actOnPolicy(ctx, observed, decided.policy), v1alpha1.ReasonPodRefused)
	if observed.external != nil {
		key := client.ObjectKeyFromObject(observed.external)
		r.evictions.Record(key, observed.pod, observed.now)
		if wait := r.evictions.Check(key, observed.now); wait.Stops() && decided.pod == create {
			return result.Join(wait, policy)
		}
	}
	err := r.actOnPod(ctx, observed, decided.pod)
	if rejection.Reason(err) == v1alpha1.ReasonNamespaceNotPrepared {
		return result.Join(kube.OutcomeOfCreate(err), policy)
	}
	return result.Join(kube.OutcomeOfWrite(err, v1alpha1.ReasonPodRefused), policy)
}

func (r *Reconciler) actOnPolicy(ctx context.Context, observed observation, next step) error {
	switch next {
	case create:
		return owned.Sync(ctx, r.clients(), podspec.BuildExternalPolicy(observed.external))
	case remove:
		return kube.DeleteChild(ctx, r.Client, observed.policy)
	case keep, abandon:
	}
	return nil
}

func (r *Reconciler) actOnPod(ctx context.Context, observed observation, next step) error {
	switch next {
	case create:
		pod, err := podspec.BuildExternalPod(observed.Network, observed.external, r.Image)
		if err != nil {
			return err
		}
		return r.createPod(ctx, pod)
	case remove:
		ctrl.LoggerFrom(ctx).Info("Deleting the pod of an external server, which moves its players", "pod", observed.pod.Name)
		return kube.DeleteChild(ctx, r.Client, observed.pod)
	case abandon:
		return kube.DeleteChild(ctx, r.Client, observed.pod, client.GracePeriodSeconds(0))
	case keep:
	}
	if observed.pod == nil || !observed.owns(observed.pod) {
		return nil
	}
	r.Sessions.SetServerSettings(observed.pod.UID, &agentv1alpha1.ServerSettings{
		Server: observed.pod.Name, Group: observed.external.Name, MaxPlayers: observed.external.Spec.MaxPlayers,
	})
	return nil
}

func (r *Reconciler) createPod(ctx context.Context, pod client.Object) error {
	created, err := kube.CreateChild(ctx, r.Client, r.Live, pod)
	if err == nil && created == kube.NameTaken {
		return fmt.Errorf("pod %s exists and does not belong to this ExternalServer; delete it: %w", pod.GetName(), kube.ErrNameTaken)
	}
	return err
}
