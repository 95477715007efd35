// SPDX-License-Identifier: Apache-2.0

package stopcheck

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/dryrun"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/nodes"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// RetryInterval is how long the manager trusts a refusal. Its repair may change no object that the
// manager watches.
const RetryInterval = time.Minute

// maxQuote leaves room for the rest of the message in an event and in status.startProblem.
const maxQuote = 800

// DryRun is the result of a dry run of a world's next pod.
type DryRun struct {
	Server, PodHash string
	At              time.Time
	Refusal         Problem
	// OfGroup is true for a refusal that a dry run of another world's pod cannot disprove.
	OfGroup bool
}

// Holds reports whether the result is recent, and about the spec with podHash.
func (d DryRun) Holds(podHash string, now time.Time) bool {
	return d.PodHash == podHash && now.Sub(d.At) < RetryInterval
}

// Replacement is the next pod of a world.
type Replacement struct {
	Network *v1alpha1.Network
	// Group has the settings that are in effect.
	Group  *v1alpha1.ServerGroup
	Server *v1alpha1.Server
	// OperatorImage is the image of the new agent. If it is empty, the old pod's image stands in.
	OperatorImage string
}

// Try submits the pod as a dry run, and returns why it would not start. An error means that the API
// server has given no answer about the pod. The old pod is read live, because a cached one has no resources.
func (r Replacement) Try(ctx context.Context, c client.Writer, reader client.Reader) (Problem, error) {
	old, err := observe.Get[corev1.Pod](ctx, reader, "pod", client.ObjectKeyFromObject(r.Server))
	if old == nil {
		return Problem{}, err
	}
	inputs := podspec.ResolveServer(r.Network.DeepCopy(), r.Group.DeepCopy())
	err = dryrun.NextServerPod(ctx, c, inputs, podspec.Runtime{
		Server: r.Server, OperatorImage: cmp.Or(r.OperatorImage, agentImage(old)), ExistingClaim: podspec.ExistingClaimOf(r.Group, r.Server.Spec.Ordinal),
	}, old)
	if err != nil {
		return Refusal("the next pod of "+r.Server.Name, err)
	}
	lack, err := r.findLack(ctx, reader, inputs, old)
	if lack == "" {
		return Problem{}, ignoreForbidden(err)
	}
	return Problem{Reason: v1alpha1.ReasonTrialFailed, Message: "the next pod of " + r.Server.Name + " would not start, so running worlds are kept: " + lack}, nil
}

// findLack names a claim or a node that the next pod needs in vain. It asks nothing about what the old pod has too.
func (r Replacement) findLack(ctx context.Context, reader client.Reader, inputs podspec.Inputs, old *corev1.Pod) (string, error) {
	for _, name := range podspec.NewClaims(inputs, old) {
		if claim, err := live.Claim(ctx, reader, old.Namespace, name); err != nil {
			return "", err
		} else if claim == nil {
			return "claim " + name + " does not exist. Create it, or correct its name in the group's spec", nil
		}
	}
	next := podspec.WithScheduling(old, inputs)
	if old.Spec.NodeName == "" || nodes.AsksNoMore(next, old) {
		return "", nil
	}
	view, nodesErr := observe.Nodes(ctx, reader, nil)
	affinity, volumeErr := r.volumeAffinity(ctx, reader)
	if err := cmp.Or(nodesErr, volumeErr); err != nil || view.CanRun(next, affinity) || !view.CanRun(old, affinity) {
		return "", err
	}
	return "no node that can mount its claim matches spec.scheduling and is large enough for spec.resources. Correct them, or add a node. " +
		"If an autoscaler would add one, run: kubectl spawnery restart " + r.Server.Name + " --force-stop -n " + old.Namespace, nil
}

func (r Replacement) volumeAffinity(ctx context.Context, reader client.Reader) (*corev1.VolumeNodeAffinity, error) {
	claim, err := live.Claim(ctx, reader, r.Server.Namespace, podspec.NextClaim(r.Group, r.Server))
	if claim == nil {
		return nil, err
	}
	volume, err := observe.Volume(ctx, reader, claim)
	return cmp.Or(volume, &corev1.PersistentVolume{}).Spec.NodeAffinity, err
}

func agentImage(pod *corev1.Pod) string {
	for i := range pod.Spec.InitContainers {
		if container := &pod.Spec.InitContainers[i]; container.Name == naming.ContainerAgent {
			return container.Image
		}
	}
	return ""
}

// Refusal describes the error of a dry run. It returns the error itself if that is no refusal.
func Refusal(object string, err error) (Problem, error) {
	if err == nil {
		return Problem{}, nil
	}
	if !dryrun.IsRefusal(err) {
		return Problem{}, fmt.Errorf("submit %s as a dry run: %w", object, err)
	}
	reason := rejection.Reason(err)
	if reason == "" || reason == v1alpha1.ReasonNamespaceNotPrepared {
		reason = v1alpha1.ReasonPodRefused
	}
	return Problem{Reason: reason, Message: fmt.Sprintf(
		"a dry run of %s has failed, so running worlds are kept: %s", object, shorten.Bytes(err.Error(), maxQuote),
	)}, nil
}
