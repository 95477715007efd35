// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// reportTemplate sets the condition TemplateCopied. After a success, the container template has a
// termination message only if it has left out a world or kept a jar. pod may be nil.
func reportTemplate(conditions *status.Conditions, pod *corev1.Pod) {
	worlds, jars, _ := strings.Cut(noteOf(pod, naming.ContainerTemplate), serverspec.JarsKept)
	if jars != "" {
		jars = "these jars differ from the template's and were kept: " + jars + ". To use the template's jars, delete them and restart the server"
	}
	switch {
	case worlds != "":
		conditions.False(v1alpha1.ConditionTemplateCopied, v1alpha1.ReasonWorldLeftOut, fmt.Sprintf(
			"%s. To replace a world, run: kubectl spawnery files import %s ZIP_OR_FOLDER --restart -n %s",
			strings.TrimSuffix(worlds+"; "+jars, "; "), pod.Name, pod.Namespace))
	case jars != "":
		conditions.False(v1alpha1.ConditionTemplateCopied, v1alpha1.ReasonJarKept, jars)
	}
}

// noteOf returns the termination message of an init container that has succeeded, or "". pod may be nil.
func noteOf(pod *corev1.Pod, name string) string {
	if pod == nil {
		return ""
	}
	container := podstatus.Container(pod.Status.InitContainerStatuses, name)
	if container == nil || container.State.Terminated == nil || container.State.Terminated.ExitCode != 0 {
		return ""
	}
	return container.State.Terminated.Message
}
