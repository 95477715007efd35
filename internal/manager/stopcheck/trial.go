// SPDX-License-Identifier: Apache-2.0

package stopcheck

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// A trial that takes longer than this holds no edit. A scheduler answers within milliseconds.
const (
	maxScheduling = 30 * time.Second
	maxTrial      = 15 * time.Minute
)

// Verdict is what the pod of a trial has shown. The zero value lets the edit go ahead.
type Verdict struct {
	ordinals.Trial
	// Deadline is when a wait ends without a result.
	Deadline time.Time
}

// Pending returns the verdict for a trial whose pod has not ended, or does not exist yet.
func Pending(pod string) Verdict {
	return Verdict{Wait: "the edit is being tried in pod " + pod}
}

// Judge holds an edit only for evidence that the world's next pod would fail too.
func Judge(pod *corev1.Pod, now time.Time) Verdict {
	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	// An injected sidecar never ends, so only the pod's own containers count.
	open, expected := 0, len(pod.Status.ContainerStatuses) > 0
	for i := range statuses {
		cause, ended := causes.OfTrial(pod, &statuses[i])
		switch isOwn := slices.Contains(naming.Listed(pod, naming.AnnotationTrialContainers), statuses[i].Name); {
		case cause.Found():
			return Verdict{Failure: "the trial of the edit has failed, so running worlds are kept: " + cause.Message()}
		case !ended && isOwn:
			open++
		}
	}
	verdict := Pending(pod.Name)
	verdict.Deadline = pod.CreationTimestamp.Add(maxTrial)
	if pod.Spec.NodeName == "" {
		verdict.Deadline = pod.CreationTimestamp.Add(maxScheduling)
	}
	if expected && open == 0 || isStuck(pod) || !now.Before(verdict.Deadline) {
		return Verdict{}
	}
	return verdict
}

// isStuck reports whether the containers of a trial will not run, for a cause that says nothing about the edit.
func isStuck(pod *corev1.Pod) bool {
	prepare, ended := podstatus.LastEnd(pod, podstatus.Container(pod.Status.InitContainerStatuses, naming.ContainerPrepare))
	return ended && prepare.ExitCode != 0 || podstatus.Finished(pod) || podstatus.Condition(pod, corev1.PodScheduled).Status == corev1.ConditionFalse
}

// For returns the part of a verdict that keeps a Server with an old spec running. A world that is down waits for no trial, but
// one that the kubelet restarts with its old spec does not exchange that for a spec that has failed.
func (v Verdict) For(server *v1alpha1.Server) ordinals.Trial {
	switch status := &server.Status; {
	case status.Phase == v1alpha1.ServerReady:
		return v.Trial
	case status.ReadySince != nil && status.Phase != v1alpha1.ServerFailed:
		return ordinals.Trial{Failure: v.Failure}
	}
	return ordinals.Trial{}
}

// ReadTrial returns the pod that tries an edit of a group, or nil.
func ReadTrial(ctx context.Context, reader client.Reader, group *v1alpha1.ServerGroup) (*corev1.Pod, error) {
	return observe.Get[corev1.Pod](ctx, reader, "pod", client.ObjectKey{Namespace: group.Namespace, Name: podspec.TrialName(group)})
}

// readTrial relies on the group's controller, which deletes the pod as soon as it holds nothing.
func (o Observer) readTrial(ctx context.Context, w *world) error {
	hash := w.group.Status.ObservedPodHash
	if w.server.Spec.PodHash == podspec.ServerDigest(hash, w.group, w.server) {
		return nil
	}
	pod, err := ReadTrial(ctx, o.Client, w.group)
	if pod != nil && pod.Annotations[naming.AnnotationTrialOf] == hash {
		w.trial = Judge(pod, o.Now).For(w.server)
	}
	return err
}
