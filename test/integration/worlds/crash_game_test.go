// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

// The tag of a pod's image says how its game behaves. Any other tag is a healthy build.
const (
	buildExits   = "exits-at-start"
	buildHangs   = "hangs-at-start"
	buildCrashes = "crashes-after-start"
)

// These times are on the trial's fast clock.
const (
	loadTime     = 4 * time.Second
	restartDelay = 6 * time.Second
	crashAfter   = 15 * time.Second
)

type gameState string

const (
	gameLoading gameState = "loads"
	gamePlaying gameState = "accepts players"
	gameFrozen  gameState = "is frozen"
	gameExited  gameState = "has exited"
)

// games holds the games of a crash trial.
type games struct {
	// byPod maps a pod's UID, as a string, to its *crashingGame.
	byPod sync.Map
	// downloadFails makes every start exit with an error.
	downloadFails atomic.Bool
}

// crashingGame is the container of a world's game, which the kubelet restarts after each exit.
type crashingGame struct {
	build string

	mu  sync.Mutex
	run gameRun
}

type gameRun struct {
	state            gameState
	since, startedAt time.Time
	restarts         int32
	lastExit         *corev1.ContainerStateTerminated
}

func (r *gameRun) enter(state gameState, now time.Time) { r.state, r.since = state, now }

func (r *gameRun) exit(code int32, now time.Time) {
	r.lastExit = &corev1.ContainerStateTerminated{ExitCode: code, StartedAt: metav1.NewTime(r.startedAt), FinishedAt: metav1.NewTime(now)}
	r.enter(gameExited, now)
}

// update changes the run, and returns a copy.
func (g *crashingGame) update(change func(*gameRun)) gameRun {
	g.mu.Lock()
	defer g.mu.Unlock()
	change(&g.run)
	return g.run
}

func (g *crashingGame) current() gameRun { return g.update(func(*gameRun) {}) }

// advance takes the step that a game or its kubelet takes by itself.
func (g *games) advance(r *gameRun, build string, now time.Time) {
	switch age := now.Sub(r.since); {
	case r.state == gameExited && age >= restartDelay:
		r.restarts, r.startedAt = r.restarts+1, now
		r.enter(gameLoading, now)
	case r.state == gamePlaying && build == buildCrashes && age >= crashAfter:
		r.exit(1, now)
	case r.state != gameLoading, age < loadTime, build == buildHangs:
	case build == buildExits, g.downloadFails.Load():
		r.exit(1, now)
	default:
		r.enter(gamePlaying, now)
	}
}

func (r *gameRun) editPod(pod *corev1.Pod) {
	kubelet.SetReady(pod, "127.0.0.1")
	container := podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer)
	container.RestartCount, container.LastTerminationState.Terminated = r.restarts, r.lastExit
	container.State.Running.StartedAt = metav1.NewTime(r.startedAt)
	if r.state != gamePlaying {
		pod.Status.Conditions[0].Status = corev1.ConditionFalse
	}
	if r.state == gameExited {
		container.Ready, container.State = false, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: podstatus.CrashLoop}}
	}
}

func (r *gameRun) editReport(report *agentv1alpha1.ServerReport, now time.Time) {
	switch r.state {
	case gameLoading, gameExited:
		report.GameState, report.SampledAt = agentv1alpha1.GameState_GAME_STATE_STARTING, nil
	case gameFrozen:
		report.GameState, report.SampledAt = agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING, timestamppb.New(r.since)
		report.SilentSeconds = int32(now.Sub(r.since).Seconds())
	case gamePlaying:
	}
}

// runGame runs the game of a pod and its agent until ctx ends.
func (n *fakeNode) runGame(ctx context.Context, pod *corev1.Pod, directory string) {
	g := &crashingGame{
		build: strings.TrimPrefix(pod.Spec.Containers[0].Image, imagePrefix),
		run:   gameRun{state: gameLoading, since: n.clock.Now(), startedAt: n.clock.Now()},
	}
	n.games.byPod.Store(string(pod.UID), g)
	defer n.games.byPod.Delete(string(pod.UID))
	agent := agenttest.New(n.clock, agenttest.Game{Slots: seats})
	agent.ConfirmsClosing = true
	n.goroutines.Go(func() {
		agent.RunWith(ctx, channel.Config{
			Directory: directory, TokenFile: filepath.Join(directory, "token"), Version: "test", Clock: n.clock, Timing: channel.Timing{RetryMax: 2 * time.Second},
		}, agenttest.Hooks{EditReport: func(report *agentv1alpha1.ServerReport) {
			g.update(func(r *gameRun) { r.editReport(report, n.clock.Now()) })
		}})
	})
	pods := n.kube.CoreV1().Pods(pod.Namespace)
	for written := (gameRun{}); ctx.Err() == nil; sleep(ctx, 25*time.Millisecond) {
		run := g.update(func(r *gameRun) { n.games.advance(r, g.build, n.clock.Now()) })
		if run == written {
			continue
		}
		agent.RequestReport()
		current, err := pods.Get(ctx, pod.Name, metav1.GetOptions{})
		if err != nil || current.UID != pod.UID {
			continue
		}
		run.editPod(current)
		if _, err := pods.UpdateStatus(ctx, current, metav1.UpdateOptions{FieldManager: userFieldManager}); err == nil {
			written = run
			n.monitor.record(time.Now(), "game %s: run %d of build %s %s", pod.Name, run.restarts, g.build, run.state)
		}
	}
}
