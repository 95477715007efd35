// SPDX-License-Identifier: Apache-2.0

package server

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

func TestPodThatThePlatformEndedIsNoFailedGame(t *testing.T) {
	ends := func(final corev1.PodPhase, reason string, conditions ...corev1.PodCondition) change {
		return func(p *corev1.Pod) {
			p.Status.Phase, p.Status.Reason, p.Status.Conditions = final, reason, conditions
			p.Status.InitContainerStatuses[1].State = terminated(0, "Completed")
		}
	}
	endsAfterHook := func(p *corev1.Pod) {
		ends(corev1.PodSucceeded, "")(p)
		p.Status.InitContainerStatuses[1].State.Terminated.Message = serverspec.StoppedByKubelet
	}
	disrupted := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}
	for name, tc := range map[string]struct {
		exit, end change
		want      phase.Pod
	}{
		"a shutdown with a clean exit": {gameExits(0, "Completed"), ends(corev1.PodSucceeded, "", disrupted), phase.PodEvicted},
		"a shutdown that kills":        {gameExits(137, "Error"), ends(corev1.PodFailed, "Terminated", disrupted), phase.PodEvicted},
		"a full emptyDir":              {gameExits(143, "Error"), ends(corev1.PodFailed, "Evicted"), phase.PodEvicted},
		"a full disk and a clean exit": {gameExits(0, "Completed"), endsAfterHook, phase.PodEvicted},
		"a critical pod":               {gameExits(143, "Error"), ends(corev1.PodFailed, "Preempting", disrupted), phase.PodEvicted},
		"a rejection after a reboot":   {unready, ends(corev1.PodFailed, "NodeAffinity"), phase.PodEvicted},
		"a power loss":                 {gameExits(255, "Unknown"), ends(corev1.PodFailed, ""), phase.PodEvicted},
		"the exits before the reason":  {gameExits(143, "Error"), ends(corev1.PodRunning, ""), phase.PodWaiting},
	} {
		round := roundInfo{readySince: now.Add(-24 * time.Hour)}
		for kind, ended := range map[string]*corev1.Pod{"lobby": pod(tc.exit, tc.end), "world": pod(tc.exit, tc.end, restarting)} {
			if got, detail := podState(ended, round); got != tc.want {
				t.Errorf("%s, %s: state = %v (%q), want %v", name, kind, got, detail, tc.want)
			}
			if outcome := gameContainerOf(ended, round).LastExit.Outcome; outcome != "" {
				t.Errorf("%s, %s: the run is recorded as %s", name, kind, outcome)
			}
		}
	}
}

func TestOwnFailureIsNoEviction(t *testing.T) {
	failed := func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed }
	for want, ended := range map[phase.Pod]*corev1.Pod{
		phase.PodGameExited:    pod(gameExits(255, "Error"), failed),
		phase.PodPrepareFailed: pod(prepareExits(1, "bad key"), gameExits(137, "ContainerStatusUnknown"), failed),
	} {
		if got, _ := podState(ended, roundInfo{}); got != want {
			t.Errorf("state = %v, want %v", got, want)
		}
	}
}

func TestShortRoundIsNoCrashWithoutTheAgentsLastReport(t *testing.T) {
	server := &v1alpha1.Server{Status: v1alpha1.ServerStatus{ReadySince: &metav1.Time{Time: now.Add(-time.Second)}}}
	for message, want := range map[string]phase.Pod{
		"":                                   phase.PodGameExited,
		serverspec.RoundEnded:                phase.PodFinished,
		`{"log":{}}` + serverspec.RoundEnded: phase.PodFinished,
	} {
		ended := pod(gameExits(0, "Completed"))
		ended.Status.Phase = corev1.PodSucceeded
		ended.Status.InitContainerStatuses[1].State = terminated(0, "Completed")
		ended.Status.InitContainerStatuses[1].State.Terminated.Message = message
		if got, detail := podState(ended, roundInfoOf(server, &observation{pod: ended})); got != want {
			t.Errorf("with the message %q, state = %v (%q), want %v", message, got, detail, want)
		}
	}
}
