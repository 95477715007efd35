// SPDX-License-Identifier: Apache-2.0

package stopcheck_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	passes, waits = "passes", "waits"
	// These lines have the form of itzg/mc-image-helper 1.84.0.
	refused    = "[mc-image-helper] 10:00:00.000 ERROR : Invalid parameter provided for "
	badVersion = refused + "'install-paper' command: Requested version 9.9 is not available\n[init] [ERROR] Failed to download paper\n"
	outage     = "[mc-image-helper] 10:00:00.000 ERROR : 'mcopy' command failed. Version is 1.84.0\n" +
		"me.itzg.helpers.http.FailedRequestException: HTTP request of https://ada:hunter2@files.test/hunter2/a.jar?key=hunter2 failed with 503 Service Unavailable\n"
)

func waiting(reason, message string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
}

func exited(code int32, output string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: output, StartedAt: metav1.Unix(1, 0)}}
}

func TestOnlyPositiveEvidenceHoldsAnEdit(t *testing.T) {
	running, now := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}, time.Now()
	game := func(state corev1.ContainerState) func(*corev1.Pod) {
		return func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].State = state }
	}
	prepare := func(state corev1.ContainerState) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			pod.Status.InitContainerStatuses[0].State, pod.Status.ContainerStatuses[0].State = state, waiting("PodInitializing", "")
		}
	}
	for name, test := range map[string]struct {
		change func(*corev1.Pod)
		want   string
	}{
		"a success beside an injected sidecar": {game(exited(0, "")), passes},
		"an installation that runs":            {game(running), waits},
		"a pull that takes long":               {game(waiting("ContainerCreating", "")), waits},
		"a pod without a status":               {func(pod *corev1.Pod) { pod.Status = corev1.PodStatus{} }, waits},
		"a mistyped tag":                       {game(waiting("ErrImagePull", "paper:typo: not found")), "paper:typo: not found"},
		"a missing Secret":                     {game(waiting("CreateContainerConfigError", `secret "keys" not found`)), `secret "keys" not found`},
		"a broken overlay":                     {prepare(exited(1, "key a.yml of ConfigMap files is missing")), "a.yml"},
		"a version that does not exist":        {game(exited(1, badVersion)), "Requested version 9.9 is not available"},
		"a service that is down":               {game(exited(1, outage)), "cannot install the software"},
		"an address with a token": {
			game(exited(1, refused+"'mcopy' command: no https://ada:hunter2@files.test/hunter2?hunter2 found")),
			"no files.test found",
		},
		"the next attempt after a failure": {func(pod *corev1.Pod) {
			pod.Status.ContainerStatuses[0].LastTerminationState = exited(1, badVersion)
		}, "9.9"},
		"a file that is on the claim": {game(exited(2, refused+"'mcopy' command: Source file 'extra/a.jar' does not exist")), passes},
		"a pack that is on the claim": {game(exited(1, refused+"'install-modrinth-modpack' command: Local modpack file does not exist: "+
			"a.mrpack\n[init] [ERROR] Failed to install Modrinth modpack")), passes},
		"an unknown error":                 {game(exited(1, "line 7: hunter2: command not found")), passes},
		"a value that the runtime rejects": {game(waiting("CreateContainerError", "string field contains invalid UTF-8")), passes},
		"a node without room for a save":   {prepare(exited(4, `{"cause":"DiskFull"}`)), passes},
		"a withdrawn server that the world has": {func(pod *corev1.Pod) {
			pod.Annotations[naming.AnnotationInstalls] = naming.TrialOfLists
			game(exited(1, badVersion))(pod)
		}, passes},
		"a pod that cannot be scheduled": {func(pod *corev1.Pod) {
			pod.Status = corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse}}}
		}, passes},
		"a pod that the kubelet has rejected": {func(pod *corev1.Pod) { pod.Status = corev1.PodStatus{Phase: corev1.PodFailed} }, passes},
		"a trial that does not end":           {func(pod *corev1.Pod) { pod.CreationTimestamp.Time = now.Add(-time.Hour) }, passes},
	} {
		pod := &corev1.Pod{Name: "trial", CreationTimestamp: metav1.NewTime(now), Spec: corev1.PodSpec{NodeName: "node1"}, Annotations: map[string]string{
			naming.AnnotationTrialContainers: naming.ContainerServer, naming.AnnotationInstalls: naming.TrialOfServer,
		}}
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerPrepare, State: exited(0, "")}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerServer, State: running}, {Name: "istio-proxy", State: running}}
		test.change(pod)
		verdict, got := stopcheck.Judge(pod, now), passes
		if verdict.Wait != "" {
			got = waits
		} else if verdict.Failure != "" {
			got = verdict.Failure
		}
		if !strings.Contains(got, test.want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: the trial gives %q, want %q and no password", name, got, test.want)
		}
	}
}
