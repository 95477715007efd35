// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// OfTrial returns the cause for a container of a trial's pod, if a world's next pod would fail in the same way. It also
// reports whether the container has shown all that it can.
func OfTrial(pod *corev1.Pod, container *corev1.ContainerStatus) (Cause, bool) {
	if waiting := container.State.Waiting; waiting != nil && waiting.Reason == refusedByRuntime {
		return Cause{}, true
	}
	if cause := ofWaitingContainer(pod, container); cause.Found() {
		return cause, true
	}
	switch exit, ended := podstatus.LastEnd(pod, container); {
	case !ended || exit.ExitCode == 0 || exit.OutOfMemory() || exit.NeverStarted():
		return Cause{}, ended
	case exit.Container == naming.ContainerPrepare && exit.ExitCode == 1 && gamelog.CauseOf(exit.Message) != gamelog.DiskFull:
		return OfExit(exit), true
	case exit.Container == naming.ContainerServer:
		return ofInstallation(exit), true
	}
	return Cause{}, true
}

func ofInstallation(exit podstatus.Exit) Cause {
	failure, installs := gamelog.ServiceFailure(exit.Message), exit.Pod.Annotations[naming.AnnotationInstalls]
	// The world has its server software, even if the service no longer offers it.
	ofInstalledServer := installs == naming.TrialOfLists &&
		(strings.Contains(exit.Message, "'install-") || strings.Contains(exit.Message, "[init] [ERROR] Failed to"))
	if failure == "" || installs == "" || ofInstalledServer {
		return Cause{}
	}
	return Cause{
		Reason: v1alpha1.ReasonGameExited, problem: fmt.Sprintf("pod %s cannot install the software", exit.Pod.Name), quote: failure,
		remedy: fmt.Sprintf("Correct spec.env, or wait for the service. Read the log: kubectl logs %s -c %s -n %s",
			exit.Pod.Name, exit.Container, exit.Pod.Namespace),
	}
}
