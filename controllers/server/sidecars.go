// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// observeSidecars stops ignoring a crashed sidecar when the pod's node is down. Kubernetes marks the
// pods of such a node as not ready, which changes nothing in a pod that is already not ready.
func (r *Reconciler) observeSidecars(ctx context.Context, observed *observation) error {
	if observed.podState != phase.PodReady || !podstatus.OnlySidecarsUnready(observed.pod) {
		return nil
	}
	down, err := r.isNodeDown(ctx, observed.pod)
	if down {
		observed.podState = phase.PodRunning
	}
	return err
}

// serversWithCrashedSidecars enqueues the Servers on a node for which observeSidecars reads that node.
func (r *Reconciler) serversWithCrashedSidecars(ctx context.Context, node client.Object) []reconcile.Request {
	var pods corev1.PodList
	if err := r.Client.List(ctx, &pods, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Could not list the pods of a node")
		return nil
	}
	var requests []reconcile.Request
	for i := range pods.Items {
		if pod := &pods.Items[i]; pod.Spec.NodeName == node.GetName() && podstatus.OnlySidecarsUnready(pod) {
			requests = append(requests, serverForPod(ctx, pod)...)
		}
	}
	return requests
}

// reportSidecars sets the SidecarsRunning condition if the pod has sidecars. The condition keeps its
// value once the pod is ending, because the kubelet then stops the sidecars.
func reportSidecars(conditions *status.Conditions, observed observation) {
	live := observed.podState == phase.PodWaiting || observed.podState == phase.PodRunning || observed.podState == phase.PodReady
	if !live {
		conditions.Keep(v1alpha1.ConditionSidecarsRunning)
		return
	}
	sidecars := naming.Sidecars(observed.pod)
	var problems []string
	running := 0
	for _, name := range sidecars {
		switch container := podstatus.Container(observed.pod.Status.InitContainerStatuses, name); {
		case container == nil:
		case container.State.Running != nil:
			running++
		default:
			if problem := sidecarProblem(observed.pod, container); problem != "" {
				problems = append(problems, problem)
			}
		}
	}
	switch {
	case len(problems) > 0:
		conditions.False(v1alpha1.ConditionSidecarsRunning, v1alpha1.ReasonSidecarNotRunning, strings.Join(problems, "; "))
	case running > 0 && running == len(sidecars):
		conditions.True(v1alpha1.ConditionSidecarsRunning, v1alpha1.ReasonSidecarsRunning, "all sidecars are running")
	}
}

// sidecarProblem explains why a sidecar does not run. It returns "" while the sidecar waits for its
// first start.
func sidecarProblem(pod *corev1.Pod, container *corev1.ContainerStatus) string {
	waiting := container.State.Waiting
	if waiting != nil && waiting.Reason != podstatus.CrashLoop && waiting.Message != "" {
		return fmt.Sprintf("sidecar %s cannot start: %s", container.Name, waiting.Message)
	}
	if exit, found := podstatus.LastExit(pod, container); found {
		return causes.OfExit(exit).Message()
	}
	return ""
}
