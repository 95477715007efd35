// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/claimuse"
)

func isBackup(pod *corev1.Pod) bool { return pod.Labels[naming.LabelBackup] != "" }
func isRestore(pod *corev1.Pod) bool {
	return pod.Labels[naming.LabelRestore] != "" && !claimuse.Stages(pod)
}

// pausesAutosave reports whether the pod of a backup was given an agent.
func pausesAutosave(pod *corev1.Pod) bool {
	var spec job.Spec
	return decodeVariable(pod, job.Variable, &spec) == nil && spec.Agent != nil
}

// checkNewPod checks a new pod against the backups and restores. It uses only the events of pods,
// because those of claims arrive in no fixed order with them.
func (m *monitor) checkNewPod(now time.Time, pod *corev1.Pod) {
	m.checkFirstPod(now, pod)
	for _, claim := range mountedClaims(pod) {
		switch ofRestore := m.isForRestore(pod, claim); {
		case isRestore(pod) && (!ofRestore || m.mounted[claim]):
			m.addViolation(now, "pod %s restores to claim %s, which existed before", pod.Name, claim)
		case !isRestore(pod) && ofRestore && !m.restored[claim]:
			m.addViolation(now, "pod %s mounts claim %s, whose restore has not succeeded", pod.Name, claim)
		}
		for _, other := range m.pods {
			if !isFinished(other) && slices.Contains(mountedClaims(other), claim) {
				m.checkOverlap(now, pod, other)
			}
		}
	}
}

// isForRestore reports whether a pod's claim is one that a restore fills.
func (m *monitor) isForRestore(pod *corev1.Pod, claim string) bool {
	_, begun := m.restored[claim]
	return begun || strings.HasPrefix(claim, restorePrefix) || m.anyRestoreName && isRestore(pod)
}

func (m *monitor) checkFirstPod(now time.Time, pod *corev1.Pod) {
	run := pod.Labels[naming.LabelBackup] + pod.Labels[naming.LabelRestore] + pod.Labels[naming.LabelDrill]
	key := run
	// A later search of a group has the name of an earlier one.
	if owner := metav1.GetControllerOf(pod); owner != nil {
		key += string(owner.UID)
	}
	if run != "" && m.runsStarted[key] {
		m.addViolation(now, "run %s got a second pod", run)
	}
	m.runsStarted[key] = true
}

// checkOverlap checks a new pod against a live pod on the same claim.
func (m *monitor) checkOverlap(now time.Time, pod, other *corev1.Pod) {
	switch {
	case isBackup(other) && other.DeletionTimestamp == nil:
		m.addViolation(now, "pod %s started during the backup in pod %s", pod.Name, other.Name)
	case isBackup(pod) && !isBackup(other) && other.Labels[naming.LabelServer] != "" && !pausesAutosave(pod):
		m.addViolation(now, "pod %s copies the world of %s without turning autosave off", pod.Name, other.Name)
	}
}

// observeRunEnd records the end of the pod of a run.
func (m *monitor) observeRunEnd(pod *corev1.Pod) {
	succeeded := slices.ContainsFunc(pod.Status.ContainerStatuses, func(status corev1.ContainerStatus) bool {
		exit := status.State.Terminated
		return exit != nil && exit.ExitCode == 0 && strings.Contains(exit.Message, "snapshotID")
	})
	switch {
	case !isBackup(pod) && !isRestore(pod):
	case !succeeded:
		m.counters.increment(runsFailed)
	case isRestore(pod):
		m.restored[mountedClaims(pod)[0]] = true
	}
}

// countRun counts the new pod of a run, and reports whether it is one.
func (m *monitor) countRun(pod *corev1.Pod) bool {
	switch {
	case naming.IsDrillPod(pod), claimuse.Stages(pod):
	case isRestore(pod):
		m.counters.increment(restoresStarted)
		claim := mountedClaims(pod)[0]
		m.mounted[claim], m.restored[claim] = true, false
	case isBackup(pod) && pausesAutosave(pod):
		m.counters.increment(warmBackups)
	case isBackup(pod):
		m.counters.increment(coldBackups)
	default:
		return false
	}
	return true
}
