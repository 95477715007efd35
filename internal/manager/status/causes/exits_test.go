// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

func degrading(proxy corev1.ContainerStatus) Cause {
	pod := &corev1.Pod{Spec: corev1.PodSpec{NodeName: "node1"}, Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{proxy}}}
	return OfProxy(pod, time.Time{}).Degrading()
}

func TestRestartAfterLongRunIsNotCrashLoop(t *testing.T) {
	finishedAt := time.Date(2026, time.March, 6, 20, 0, 0, 0, time.UTC)
	for name, row := range map[string]struct {
		startedAt time.Time
		loops     bool
	}{
		"ran for seconds": {finishedAt.Add(-3 * time.Second), true},
		"never started":   {time.Unix(0, 0), true},
		"ran for a week":  {finishedAt.AddDate(0, 0, -7), false},
	} {
		status := corev1.ContainerStatus{Name: naming.ContainerProxy, RestartCount: 5}
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
			StartedAt: metav1.NewTime(row.startedAt), FinishedAt: metav1.NewTime(finishedAt),
		}
		if got := degrading(status); got.Found() != row.loops {
			t.Errorf("%s: failure = %v, want a crash loop: %v", name, got, row.loops)
		}
	}
}

func TestUnavailableRegistryIsPullFailureBetweenBackOffs(t *testing.T) {
	for _, reason := range []string{"RegistryUnavailable", "ImagePullBackOff"} {
		status := corev1.ContainerStatus{Name: naming.ContainerProxy}
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: reason}
		if got := degrading(status); got.Reason != v1alpha1.ReasonImagePullFailed {
			t.Errorf("%s: failure = %v, want ImagePullFailed", reason, got)
		}
	}
}

func TestPreparationOnAFullDiskDoesNotBlameTheFile(t *testing.T) {
	ended := &corev1.ContainerStateTerminated{ExitCode: 1, Message: "write server.properties: no space left on device"}
	got := OfExit(podstatus.Exit{ContainerStateTerminated: ended, Pod: &corev1.Pod{}, Role: podstatus.RolePreparation}).Message()
	if !strings.Contains(got, "The disk is full") {
		t.Errorf("message = %q, want the remedy for a full disk", got)
	}
}

func TestOnlyAGameThatRestartsHasAPreviousLog(t *testing.T) {
	for policy, want := range map[corev1.RestartPolicy]bool{corev1.RestartPolicyAlways: true, corev1.RestartPolicyNever: false} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{RestartPolicy: policy}}
		got := OfExit(podstatus.Exit{ContainerStateTerminated: &corev1.ContainerStateTerminated{ExitCode: 1}, Pod: pod, Role: podstatus.RoleGame}).Message()
		if strings.Contains(got, "--previous") != want {
			t.Errorf("%s: message = %q, want --previous: %v", policy, got, want)
		}
	}
}
