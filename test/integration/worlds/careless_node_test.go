// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/fileserver"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/backup/runner"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const (
	pollPause = 25 * time.Millisecond
	// skipsPerWrite divides the time of a slow save or upgrade. The game reports after each skip of the clock.
	skipsPerWrite = 18
)

// runPod is the scheduler and the kubelet of a server pod. It returns when the pod is gone.
func (c *carelessOwner) runPod(ctx context.Context, pod *corev1.Pod) {
	// alive ends when the containers are killed, and wanted when the pod is deleted.
	alive, kill := context.WithCancel(ctx)
	wanted, unwant := context.WithCancel(alive)
	defer func() { _ = kubelet.Remove(ctx, c.userClient, pod) }()
	defer kill()
	c.node.goroutines.Go(func() {
		defer kill()
		c.awaitDeadline(alive, pod, unwant)
	})
	for c.cordoned.Load() && wanted.Err() == nil {
		sleep(wanted, pollPause)
	}
	game, err := c.preparePod(wanted, pod)
	if err == nil {
		err = c.runGame(alive, wanted, pod, game)
	}
	if err != nil && wanted.Err() == nil {
		c.problem.Store(&err)
		<-wanted.Done()
	}
}

// awaitDeadline calls deleted when the pod is deleted, and returns when its grace period has ended.
func (c *carelessOwner) awaitDeadline(ctx context.Context, pod *corev1.Pod, deleted func()) {
	var deadline time.Time
	for ; ctx.Err() == nil && (deadline.IsZero() || c.clock.Now().Before(deadline)); sleep(ctx, pollPause/5) {
		if grace := c.monitor.gracePeriod(pod.UID); grace != nil && deadline.IsZero() {
			deadline = c.clock.Now().Add(time.Duration(*grace) * time.Second)
			c.monitor.record(time.Now(), "kubelet: %s has %d s to end", pod.Name, *grace)
			deleted()
		}
	}
}

// preparePod runs the real prepare container until it succeeds.
func (c *carelessOwner) preparePod(ctx context.Context, pod *corev1.Pod) (*moddedGame, error) {
	config := prepare.Config{LookupEnv: os.LookupEnv, Measure: c.measure(pod)}
	claim, mountErr := c.node.mount(ctx, pod)
	runDir, err := os.MkdirTemp(c.dir, "run-")
	err = errors.Join(err, mountErr, kubelet.Bind(ctx, c.userClient, pod, c.nodeName()), decodeVariable(pod, serverspec.Variable, &config.Spec))
	if err != nil {
		return nil, err
	}
	config.Spec.DataDir, config.RunDir, config.ForwardingDir = c.storage.path(string(claim)), runDir, c.dir
	for reported := ""; ; sleep(ctx, 4*pollPause) {
		err := errors.Join(ctx.Err(), fileserver.Settle(ctx, config.Spec.DataDir))
		if err == nil {
			err = prepare.Run(ctx, config)
		}
		if err == nil || ctx.Err() != nil {
			return &moddedGame{
				carelessOwner: c, config: config, dataDir: config.Spec.DataDir, gauge: worldcopy.Gauge{Spec: config.Spec, RunDir: runDir, Measure: config.Measure},
				agent: agenttest.New(c.clock, agenttest.Game{Slots: seats}), elsewhere: c.writesElsewhere.Load(),
			}, err
		}
		if code, message := prepare.TerminationOf(err); message != reported {
			reported = message
			c.monitor.record(time.Now(), "prepare: %v", err)
			c.setStatus(pod, func(p *corev1.Pod) {
				exit := corev1.ContainerStateTerminated{ExitCode: int32(code), Message: message}
				p.Status.InitContainerStatuses = []corev1.ContainerStatus{kubelet.Exited(p, naming.ContainerPrepare, exit)}
			})
		}
	}
}

// runGame runs a game until its pod is deleted. As with the real stop hook, the game then ends its upgrade and saves.
func (c *carelessOwner) runGame(alive, wanted context.Context, pod *corev1.Pod, game *moddedGame) error {
	directory, err := os.MkdirTemp(c.dir, "agent-")
	for err == nil && kubelet.MountChannel(alive, c.userClient, pod, c.operatorNamespace, directory) != nil {
		sleep(alive, pollPause)
		err = alive.Err()
	}
	if err != nil {
		return err
	}
	defer game.update(func() { game.hasEnded = true })
	if last := c.game.Swap(game); last != nil {
		game.lastBuilds = last.state().Builds
	}
	c.setStatus(pod, func(p *corev1.Pod) {
		kubelet.SetReady(p, "127.0.0.1")
		p.Status.Conditions[0].Status = corev1.ConditionFalse
		p.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerAgent, State: p.Status.ContainerStatuses[0].State}}
	})
	c.node.goroutines.Go(func() {
		game.agent.RunWith(alive, channel.Config{
			Directory: directory, TokenFile: filepath.Join(directory, "token"), Version: "test", Clock: c.clock,
			Timing: channel.Timing{RetryMax: 2 * time.Second, ReportSpacing: time.Millisecond},
		}, agenttest.Hooks{
			EditReport: game.editReport,
			OnOrder: func(_ context.Context, order *agentv1alpha1.ServerOrder, send func(*agentv1alpha1.ServerMessage)) {
				game.obey(alive, order, send)
			},
		})
	})
	if err := game.load(alive, &pod.Spec.Containers[0]); err != nil {
		return err
	}
	c.setStatus(pod, func(p *corev1.Pod) { kubelet.SetReady(p, "127.0.0.1") })
	<-wanted.Done()
	return game.stop(alive)
}

func (c *carelessOwner) setStatus(pod *corev1.Pod, change func(*corev1.Pod)) {
	pods := c.kube.CoreV1().Pods(pod.Namespace)
	for {
		current, err := pods.Get(c.ctx, pod.Name, metav1.GetOptions{})
		if err != nil || current.UID != pod.UID {
			return
		}
		change(current)
		if _, err := pods.UpdateStatus(c.ctx, current, metav1.UpdateOptions{FieldManager: userFieldManager}); err == nil {
			return
		}
	}
}

// pass lets time go by while an agent keeps reporting. A skip fires no timer, so it wakes the manager.
func (g *moddedGame) pass(ctx context.Context, duration time.Duration) {
	for step := duration / skipsPerWrite; duration > 0 && ctx.Err() == nil; duration -= step {
		g.skipper.skip(step)
		// An agent whose Server is gone cannot report, and the game goes on without it.
		reporting, cancel := context.WithTimeout(ctx, time.Second)
		for sent := g.reports.Load(); g.reports.Load() == sent && reporting.Err() == nil; sleep(ctx, pollPause) {
			g.agent.RequestReport()
		}
		cancel()
		g.triggerReconcile()
		sleep(ctx, 4*pollPause)
	}
}

// measure gives the claim of a pod a disk with the size that it requests, or a share of a larger one that others fill by half.
func (c *carelessOwner) measure(pod *corev1.Pod) func(string) volume.Space {
	return func(directory string) volume.Space {
		size := c.monitor.claimBytes(mountedClaims(pod)[0])
		free := size
		if c.sharesDisk.Load() {
			size, free = 4*size, 9*size/5
		}
		_ = filepath.WalkDir(directory, func(_ string, entry fs.DirEntry, err error) error {
			if err != nil {
				return nil //nolint:nilerr // The file has just been removed.
			}
			if info, err := entry.Info(); err == nil {
				free -= info.Size()
			}
			return nil
		})
		return volume.Space{Size: volume.Amount{Bytes: size}, Free: volume.Amount{Bytes: max(0, free)}}
	}
}

// exec replaces pods/exec. It runs the real file server on the volume of the pod, or fetches the files of a drill.
func (c *carelessOwner) exec(ctx context.Context, process podexec.Process) error {
	var pod corev1.Pod
	if err := c.userClient.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: process.Pod}, &pod); err != nil || process.Stdin == nil {
		return err
	}
	if process.Container == naming.ContainerRestic {
		return c.fetchFrom(ctx, &pod, process)
	}
	claim, err := c.node.mount(ctx, &pod)
	if err != nil {
		return err
	}
	var request files.Request
	var rewritten bytes.Buffer
	in := files.NewStream(process.Stdin, io.Discard)
	if err := in.Receive(&request); err != nil {
		return err
	}
	request.Mount = c.storage.path(string(claim))
	if err := files.NewStream(nil, &rewritten).Send(request); err != nil {
		return err
	}
	fileserver.Serve(ctx, fileserver.Config{
		In: io.MultiReader(&rewritten, in), Out: process.Stdout, Err: process.Stderr, Clock: clock.RealClock{}, Measure: c.measure(&pod),
	})
	return nil
}

// fetchFrom ends with the pod of the drill, as a process in its container would.
func (c *carelessOwner) fetchFrom(ctx context.Context, pod *corev1.Pod, process podexec.Process) error {
	ended, scratch := make(chan error, 1), c.storage.path("scratch-"+string(pod.UID))
	go func() { ended <- runner.Fetch(scratch, process.Stdin, process.Stdout) }()
	for c.userClient.Get(ctx, client.ObjectKeyFromObject(pod), pod) == nil && !isFinished(pod) {
		select {
		case err := <-ended:
			return err
		case <-time.After(4 * pollPause):
		}
	}
	return errors.New("the container has ended")
}

// createRunning hides a files pod from the manager until it runs. The manager's clock is ahead of the
// API server's, so a Pending pod would look abandoned.
func (c *carelessOwner) createRunning(ctx context.Context, inner client.WithWatch, object client.Object, options ...client.CreateOption) error {
	pod, isPod := object.(*corev1.Pod)
	if !isPod {
		return inner.Create(ctx, object, options...)
	}
	delete(pod.Labels, naming.LabelManagedBy)
	err := inner.Create(ctx, pod, options...)
	for ; err == nil && pod.Status.Phase != corev1.PodRunning; sleep(ctx, pollPause) {
		err = inner.Get(ctx, client.ObjectKeyFromObject(pod), pod)
	}
	if err != nil {
		return err
	}
	hidden := pod.DeepCopy()
	pod.Labels[naming.LabelManagedBy] = naming.ManagedBy
	return inner.Patch(ctx, pod, client.MergeFrom(hidden))
}
