// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// checkImages reports each image once per group.
func checkImages(facts *Facts, namespace *Namespace, found *findings) {
	found.skip(namespace.Pods.Gap)
	seen := map[[2]string]bool{}
	for i := range namespace.Pods.Items {
		pod := &namespace.Pods.Items[i]
		if naming.IsRunPod(pod) || naming.IsFilesPod(pod) {
			// Its Backup, Restore or command reports the image.
			continue
		}
		object := named(ownerKind(pod), pod.Namespace, pod.Labels[naming.LabelGroup])
		for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			key := [2]string{object, container.Image}
			if !podstatus.PullFailed(container.State.Waiting) || pod.DeletionTimestamp != nil || seen[key] {
				continue
			}
			seen[key] = true
			source := "the image in the group's spec"
			if slices.ContainsFunc(facts.Selected, func(manager *Manager) bool { return manager.AgentImage == container.Image }) {
				source = "OPERATOR_IMAGE in the manager's Deployment"
			}
			found.fail(object,
				fmt.Sprintf("Pod %s cannot pull image %s: %s", pod.Name, container.Image, sentence(container.State.Waiting.Reason+" "+container.State.Waiting.Message)),
				"Correct "+source+", or add a pull secret to the Network's defaults.imagePullSecrets.")
		}
	}
}

// ownerKind returns the kind of the object that a pod's LabelGroup names.
func ownerKind(pod *corev1.Pod) string {
	switch naming.Role(pod.Labels[naming.LabelRole]) {
	case naming.RoleProxy:
		return "ProxyGroup"
	case naming.RoleExternal:
		return "ExternalServer"
	case naming.RoleServer, naming.RoleTrial:
	}
	return "ServerGroup"
}
