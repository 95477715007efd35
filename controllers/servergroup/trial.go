// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/dryrun"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=delete

var trialEvent = status.Event{Reason: v1alpha1.EventTrialCreated, Action: v1alpha1.EventActionCreate}

// trial is the state of the pod that tries an edit before a running world is stopped for it.
type trial struct {
	stopcheck.Verdict
	// obsolete is a pod to delete, and wanted one to create. Both may be nil.
	obsolete, wanted *corev1.Pod
	// isOver is true if the spec needs no further trial.
	isOver bool
}

// observeTrial returns the servers that wait for the trial. held has those that do not stop in any case.
func (p *persistent) observeTrial(ctx context.Context, held map[string]string) (map[string]ordinals.Trial, error) {
	pod, err := stopcheck.ReadTrial(ctx, p.r.Client, p.group)
	if err != nil {
		return nil, err
	}
	old := p.untriedServers(held)
	switch isCurrent := pod != nil && pod.Annotations[naming.AnnotationTrialOf] == p.observed.podHash; {
	case len(old) == 0:
		p.trial = trial{obsolete: pod}
	case isCurrent:
		p.trial = judgeTrial(pod, stopcheck.Judge(pod, p.observed.now))
	default:
		p.trial, err = p.planTrial(ctx, old)
		p.trial.obsolete = pod
	}
	waiting := map[string]ordinals.Trial{}
	for _, server := range old {
		waiting[server.Name] = p.trial.For(server)
	}
	return waiting, err
}

func judgeTrial(pod *corev1.Pod, verdict stopcheck.Verdict) trial {
	switch {
	case verdict == stopcheck.Verdict{}:
		// The world stops in the next reconcile, when the pod takes none of the quota of its next one.
		return trial{Verdict: stopcheck.Pending(pod.Name), obsolete: pod, isOver: true}
	case podstatus.Finished(pod):
		// The kubelet has ended a trial that had failed, so it would not be repeated.
		return trial{Verdict: verdict, obsolete: pod}
	}
	return trial{Verdict: verdict}
}

// untriedServers returns the worlds that have been Ready with an old spec, unless the new one is known to start.
func (p *persistent) untriedServers(held map[string]string) []*v1alpha1.Server {
	observed := p.observed
	if observed.Network == nil || observed.invalidSpec.Found() || observed.memory.triedSpec == observed.podHash {
		return nil
	}
	var old []*v1alpha1.Server
	for i, object := range observed.objects {
		isCurrent := object.Spec.PodHash == podspec.ServerDigest(observed.podHash, p.group, object)
		switch server := &observed.servers[i]; {
		case isCurrent && server.Phase == v1alpha1.ServerReady:
			return nil
		case !isCurrent && !server.ReadySince.IsZero() && server.Phase != v1alpha1.ServerFailed && held[object.Name] == "" && p.runningWorld(object.Name) != nil:
			old = append(old, object)
		}
	}
	return old
}

// planTrial compares the next pod with one Ready world of each old spec.
func (p *persistent) planTrial(ctx context.Context, old []*v1alpha1.Server) (trial, error) {
	var compared []string
	for _, server := range old {
		cached := p.observed.pods[types.UID(server.Status.PodUID)]
		if server.Status.Phase != v1alpha1.ServerReady || cached.Spec.NodeName == "" || slices.Contains(compared, server.Spec.PodHash) {
			continue
		}
		compared = append(compared, server.Spec.PodHash)
		pod, err := observe.Get[corev1.Pod](ctx, p.r.Live, "pod", client.ObjectKeyFromObject(server))
		if pod == nil {
			return trial{}, err
		}
		// The dry run reports a spec that gives no pod.
		wanted, _ := podspec.Trial{
			Inputs: p.podInputs(), Group: p.group, PodHash: p.observed.podHash, Server: server, Old: pod, OperatorImage: p.r.Image,
		}.Build()
		if wanted != nil {
			return trial{Verdict: stopcheck.Pending(wanted.Name), wanted: wanted}, nil
		}
	}
	return trial{isOver: len(compared) > 0}, nil
}

func (p *persistent) podInputs() podspec.Inputs {
	return podspec.ResolveServer(p.observed.Network.DeepCopy(), p.group.DeepCopy())
}

func (p *persistent) actOnTrial(ctx context.Context) result.Outcome {
	t := &p.trial
	if t.isOver {
		p.observed.memory.triedSpec = p.observed.podHash
	}
	if t.obsolete != nil {
		if err := kube.DeleteChild(ctx, p.r.Client, t.obsolete); err != nil {
			return result.Retry(err)
		}
	}
	switch {
	case t.Failure != "":
		return result.Block(v1alpha1.ReasonTrialFailed, t.Failure)
	case t.wanted != nil && !p.dryRunOutcome.Stops():
		return p.createTrial(ctx, t.wanted)
	case !t.Deadline.IsZero():
		return result.Wait(t.Deadline.Sub(p.observed.now), "", "")
	}
	return result.Continue()
}

func (p *persistent) createTrial(ctx context.Context, pod *corev1.Pod) result.Outcome {
	err := p.r.Client.Create(ctx, pod, fieldOwner)
	if withoutIDs, ok := podspec.WithoutDefaultIDs(p.podInputs(), pod); ok && podspec.IsSCCRefusal(err) {
		err = p.r.Client.Create(ctx, withoutIDs, fieldOwner)
	}
	switch {
	case err == nil:
		trialEvent.Record(ctx, p.r.Events, p.group, pod, "the edit changes an image, a reference or the software, so it is tried before a world is stopped")
	case dryrun.IsRefusal(err):
		// A full quota or a policy says nothing about the edit.
		p.observed.memory.triedSpec = p.observed.podHash
		return result.Wait(result.StaleCacheDelay, "", "")
	case !apierrors.IsAlreadyExists(err):
		return result.Retry(fmt.Errorf("create pod %s: %w", pod.Name, err))
	}
	return result.Continue()
}

// groupOfTrial names the group whose edit a pod tries.
func groupOfTrial(pod *corev1.Pod) string {
	if pod.Labels[naming.LabelRole] != string(naming.RoleTrial) {
		return ""
	}
	return pod.Labels[naming.LabelGroup]
}
