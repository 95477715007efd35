// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// The reasons and messages in this file are those of kubernetes/kubernetes v1.37.2, in
// pkg/kubelet/images, pkg/kubelet/kuberuntime, pkg/kubelet/status and pkg/scheduler/framework.

// volumeGrace is how long provisioning or mounting volumes may take in a normal start. A pod's status
// looks the same whether that work is in progress or cannot succeed.
const volumeGrace = time.Minute

// backOffPrefix is the start of the kubelet's message for ImagePullBackOff.
const backOffPrefix = "Back-off pulling image "

// backOffWrapper matches the text that the kubelet puts before the error of the last pull.
var backOffWrapper = regexp.MustCompile(`^` + backOffPrefix + `"[^"]*": \w+: `)

// These are the reasons of a container that cannot be created.
const (
	missingReference = "CreateContainerConfigError"
	refusedByRuntime = "CreateContainerError"
)

// ofWaitingPod returns what keeps a pod's containers from being created.
func ofWaitingPod(pod *corev1.Pod, now time.Time) Cause {
	if pod.Spec.NodeName == "" {
		return ofUnscheduledPod(pod, now)
	}
	for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if cause := ofWaitingContainer(pod, &container); cause.Found() {
			return cause
		}
	}
	return ofUnmountedPod(pod, now)
}

func ofWaitingContainer(pod *corev1.Pod, container *corev1.ContainerStatus) Cause {
	switch waiting := container.State.Waiting; {
	case waiting == nil:
	case podstatus.PullFailed(waiting):
		return Cause{
			Reason:  v1alpha1.ReasonImagePullFailed,
			problem: fmt.Sprintf("pod %s cannot pull an image for container %s", pod.Name, container.Name),
			quote:   backOffWrapper.ReplaceAllString(waiting.Message, ""),
			remedy:  pullRemedy(waiting.Message, "the image"),
		}
	case waiting.Reason == missingReference, waiting.Reason == refusedByRuntime:
		return containerNotStarted(pod, container.Name, waiting.Message)
	}
	return Cause{}
}

// pullRemedy returns the remedy for a failed pull. CRI-O 1.34 refuses a name without a registry if
// the node searches several (cri-o/cri-o, pull request 9401).
func pullRemedy(message, image string) string {
	if strings.Contains(message, "short name mode is enforcing") {
		return "Write " + image + " with its registry as a prefix, such as docker.io for Docker Hub"
	}
	return "Correct " + image + ", or set defaults.imagePullSecrets in the Network"
}

// WithStorageClass names the class of a group's claims if c is about an unbound claim. The manager
// may not read StorageClasses, so it cannot tell whether the class exists. The group may be nil.
func (c Cause) WithStorageClass(group *v1alpha1.ServerGroup) Cause {
	if c.Reason != v1alpha1.ReasonClaimNotBound || group == nil || group.IsEphemeral() {
		return c
	}
	const check = ". To see whether it exists, run: kubectl get storageclass"
	switch class := group.Spec.Storage.StorageClassName; {
	case class == nil:
		c.remedy += ". The group's claims need a default StorageClass, because spec.storage.storageClassName is unset" + check
	case *class != "":
		c.remedy += fmt.Sprintf(". The group's claims need StorageClass %q (spec.storage.storageClassName)", *class) + check
	}
	return c
}

func containerNotStarted(pod *corev1.Pod, container, message string) Cause {
	return Cause{
		Reason:  v1alpha1.ReasonContainerNotStarted,
		problem: fmt.Sprintf("pod %s cannot start container %s", pod.Name, container), quote: message,
		remedy: "Create what is missing, or correct the group's spec",
	}
}

func ofUnscheduledPod(pod *corev1.Pod, now time.Time) Cause {
	// Drop the part of the scheduler's message about preemption. It repeats the number of nodes and
	// rarely helps.
	message, _, _ := strings.Cut(podstatus.Condition(pod, corev1.PodScheduled).Message, " preemption: ")
	claims := claimsOf(pod)
	// There is no message while the scheduler waits for a WaitForFirstConsumer volume.
	if len(claims) > 0 && (message == "" || isAboutClaims(message)) {
		return after(pod.CreationTimestamp.Add(volumeGrace), now, Cause{
			Reason:  v1alpha1.ReasonClaimNotBound,
			problem: fmt.Sprintf("pod %s is waiting for claim %s", pod.Name, strings.Join(claims, " or ")), quote: message,
			remedy: fmt.Sprintf("Check the claim and its StorageClass: kubectl describe pvc %s -n %s", strings.Join(claims, " "), pod.Namespace),
		})
	}
	if message == "" {
		return Cause{}
	}
	return Cause{
		Reason: v1alpha1.ReasonUnschedulable, problem: fmt.Sprintf("pod %s cannot be scheduled", pod.Name), quote: message,
		remedy: "Lower the group's resources, change its scheduling, or add a node",
	}
}

func isAboutClaims(message string) bool {
	return strings.Contains(strings.ToLower(message), "persistentvolumeclaim") || strings.Contains(message, "VolumeBinding")
}

// ofUnmountedPod returns a cause if a scheduled pod has had no sandbox for volumeGrace. The kubelet
// mounts all volumes before it creates the sandbox, and names a missing Secret, ConfigMap or claim
// only in an event. The operator has no permission to read events or Secrets, so the message lists
// all objects that the pod mounts.
func ofUnmountedPod(pod *corev1.Pod, now time.Time) Cause {
	sandbox := podstatus.Condition(pod, corev1.PodReadyToStartContainers)
	if pod.Status.Phase != corev1.PodPending || sandbox.Status != corev1.ConditionFalse {
		return Cause{}
	}
	return after(sandbox.LastTransitionTime.Add(volumeGrace), now, Cause{
		Reason:  v1alpha1.ReasonVolumesNotMounted,
		problem: fmt.Sprintf("node %s has not set up the volumes or the network of pod %s", pod.Spec.NodeName, pod.Name),
		remedy: fmt.Sprintf("The pod needs %s. Create what is missing; the pod's events name the missing object: kubectl describe pod %s -n %s",
			strings.Join(sourcesOf(pod), ", "), pod.Name, pod.Namespace),
	})
}

// after returns cause if the deadline has been reached. Before that, it returns the cause without a
// Reason and with Recheck set.
func after(deadline, now time.Time, cause Cause) Cause {
	if now.Before(deadline) {
		cause.Reason, cause.Recheck = "", deadline
	}
	return cause
}

func claimsOf(pod *corev1.Pod) []string {
	var names []string
	for i := range pod.Spec.Volumes {
		if claim := pod.Spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			names = append(names, claim.ClaimName)
		}
	}
	return names
}

// sourcesOf returns the required Secrets and ConfigMaps, and the claims, that a pod mounts.
func sourcesOf(pod *corev1.Pod) []string {
	var sources []string
	for i := range pod.Spec.Volumes {
		switch volume := &pod.Spec.Volumes[i]; {
		case volume.Secret != nil && !ptr.Deref(volume.Secret.Optional, false):
			sources = append(sources, "Secret "+volume.Secret.SecretName)
		case volume.ConfigMap != nil && !ptr.Deref(volume.ConfigMap.Optional, false):
			sources = append(sources, "ConfigMap "+volume.ConfigMap.Name)
		case volume.PersistentVolumeClaim != nil:
			sources = append(sources, "claim "+volume.PersistentVolumeClaim.ClaimName)
		}
	}
	slices.Sort(sources)
	return slices.Compact(sources)
}
