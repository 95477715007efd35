// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

const (
	// timeout is so long that it expires only if something is broken.
	timeout = 90 * time.Second
	// minSteps and maxSteps limit the number of random steps in a trial.
	minSteps, maxSteps = 5, 14
	// trialsPerUninstall makes every tenth trial uninstall the operator. Other trials may do so too.
	trialsPerUninstall = 10
	// trialsPerRun does the same for each of: a backup of a running world, one of a stopped world, a
	// restore, a world that sleeps and wakes, and one that is stopped and started.
	trialsPerRun = 5
)

// trial is one random sequence of steps, with separate namespaces and a separate manager.
//
// A trial runs outside of a spec, so it must not call Ginkgo or Gomega's global functions. It
// asserts with t.Expect and t.eventually, which record a failure and abort only this trial.
type trial struct {
	Gomega
	*cluster

	seed        uint64
	deletesCRDs bool
	random      *rand.Rand
	// namespace holds the Network and its groups. operatorNamespace holds the manager's objects.
	namespace, operatorNamespace string
	channelAddress               string
	dir                          string

	ctx     context.Context
	cancel  context.CancelFunc
	start   time.Time
	clock   clock.WithTicker
	monitor *monitor
	user    *user
	node    *fakeNode
	logs    logBuffer
	// storage is nil in a fault trial, whose volumes have no content.
	storage *storage
	// careless is nil except in the trial of a careless owner.
	careless *carelessOwner
	// games is nil except in a crash trial.
	games *games
	// manager is nil while no manager is running.
	manager *managerProcess

	uninstalled, crdsDeleted                            bool
	managerStarts, groupsCreated, serverCopies, imports int
	// runs counts the Backups and Restores.
	runs          int
	runsTriggered time.Time

	// done is closed when the trial has ended. Only then may other goroutines read the failures
	// field.
	done     chan struct{}
	failures []string
}

func newTrial(seed uint64, deletesCRDs bool) *trial {
	t := &trial{
		seed: seed, deletesCRDs: deletesCRDs, random: rand.New(rand.NewPCG(seed, 0)), done: make(chan struct{}),
		// Each trial has a separate loopback address, so that a restarted manager finds its port free.
		channelAddress: loopback.Address(),
	}
	t.Gomega = NewGomega(t.abort)
	return t
}

// assign gives the trial its context, its cluster, an empty namespace and an empty directory.
func (t *trial) assign(ctx context.Context, c *cluster, namespace, dir string) {
	t.ctx, t.cancel = context.WithCancel(ctx)
	t.cluster, t.dir = c, dir
	t.namespace, t.operatorNamespace = namespace, namespace+operatorSuffix
}

// abort is the trial's Gomega fail handler. Like testing.T.FailNow, it ends the calling goroutine.
func (t *trial) abort(message string, callerSkip ...int) {
	if len(callerSkip) > 0 {
		_, file, line, _ := runtime.Caller(callerSkip[0] + 1)
		message = fmt.Sprintf("%s:%d: %s", file, line, message)
	}
	t.failures = append(t.failures, message)
	runtime.Goexit()
}

// eventually polls until the timeout, or until the trial is cancelled.
func (t *trial) eventually(poll func() error) AsyncAssertion {
	return t.Eventually(poll).WithContext(t.ctx).WithTimeout(timeout).WithPolling(50 * time.Millisecond)
}

// run runs the trial and records its failures. Call it in a separate goroutine, because abort ends
// the goroutine with runtime.Goexit.
func (t *trial) run() {
	defer close(t.done)
	defer func() {
		if value := recover(); value != nil {
			t.failures = append(t.failures, fmt.Sprintf("panic: %v\n%s", value, debug.Stack()))
		}
	}()
	t.start = time.Now()
	t.clock = fastClock{start: t.start}
	t.monitor = newMonitor(t.start, t.counters)
	t.user = &user{Gomega: t.Gomega, ctx: t.ctx, client: t.userClient, kube: t.kube, namespace: t.namespace, monitor: t.monitor, counters: t.counters}
	t.node = newFakeNode(t, rand.New(rand.NewPCG(t.seed, 1<<32)))

	if t.hasOwner() {
		t.clock, t.monitor.anyRestoreName = &skippingClock{}, true
		t.storage.dir = filepath.Join(t.tools.dir, t.namespace)
		defer func() { _ = os.RemoveAll(t.storage.dir) }()
	}

	var watches sync.WaitGroup
	defer func() {
		t.cancel()
		watches.Wait()
		t.node.goroutines.Wait()
		t.failures = append(t.failures, t.monitor.violations()...)
	}()
	t.startWatches(&watches)
	defer t.cleanUp()

	switch {
	case t.hasOwner():
		t.runOwner(&watches)
	case t.games != nil:
		(&crashTrial{trial: t}).run()
	default:
		t.setUp()
		t.takeSteps()
		t.restore()
	}
	t.monitor.checkFinalClaims(time.Now(), t.user.listClaims())
}

// startWatches sends every event of the namespace's claims and pods to the monitor, and then to the
// fake node.
func (t *trial) startWatches(watches *sync.WaitGroup) {
	claims, pods := t.kube.CoreV1().PersistentVolumeClaims(t.namespace), t.kube.CoreV1().Pods(t.namespace)
	list, err := claims.List(t.ctx, metav1.ListOptions{})
	t.Expect(err).NotTo(HaveOccurred())
	for _, open := range []cache.WatchFuncWithContext{claims.Watch, pods.Watch} {
		watcher, err := watchtools.NewRetryWatcherWithContext(t.ctx, list.ResourceVersion, &cache.ListWatch{WatchFuncWithContext: open})
		t.Expect(err).NotTo(HaveOccurred())
		watches.Go(func() {
			for event := range watcher.ResultChan() {
				t.handleEvent(event)
			}
			if t.ctx.Err() == nil {
				t.monitor.watchFailed(time.Now())
			}
		})
	}
}

func (t *trial) handleEvent(event watch.Event) {
	if event.Type == watch.Bookmark || t.ctx.Err() != nil {
		return
	}
	switch object := event.Object.(type) {
	case *corev1.PersistentVolumeClaim:
		t.monitor.observeClaim(time.Now(), event.Type, object)
		t.node.handleClaim(t.ctx, object)
	case *corev1.Pod:
		t.monitor.observePod(time.Now(), event.Type, object)
		t.node.handlePod(t.ctx, event.Type, object)
	default:
		t.monitor.watchFailed(time.Now())
	}
}

// setUp installs the operator and creates a network with a Persistent group.
func (t *trial) setUp() {
	t.install()
	createNetwork(t)
	createGroup(t)
	if t.random.IntN(5) == 0 {
		createLobby(t)
	}
	if t.random.IntN(5) == 0 {
		createProxies(t)
	}
	t.startManager()
	t.waitForGroup(1500 * time.Millisecond)
}

func (t *trial) takeSteps() {
	count := minSteps + t.random.IntN(maxSteps-minSteps+1)
	for i := range count {
		t.restartCrashedManager()
		t.takeStep(i, count)
		t.triggerReconcile()
		t.pause()
		t.checkStops()
	}
}

// takeStep takes step i of count. Some trials have a step that is not random, so that a run with
// enough trials covers it.
func (t *trial) takeStep(i, count int) {
	first, middle, last := i == 0, i == count/2, i == count-1
	switch {
	case middle && t.deletesCRDs:
		deleteCRDs(t)
	case middle && t.seed%trialsPerUninstall == 0:
		uninstall(t)
	case first:
		t.takeFirstStep()
	case last && t.seed%trialsPerRun == 3:
		restoreWorld(t)
	default:
		t.takeRandomStep()
	}
}

func (t *trial) takeFirstStep() {
	switch t.seed % trialsPerRun {
	case 0:
		stopAndStart(t)
	case 1:
		t.waitForGroup(time.Second)
		backUp(t)
	case 2:
		backUpStoppedWorld(t)
	case 4:
		sleepAndWake(t)
	default:
		t.takeRandomStep()
	}
}

func (t *trial) takeRandomStep() {
	totalWeight := 0
	for _, s := range steps() {
		totalWeight += s.weight
	}
	roll := t.random.IntN(totalWeight)
	for _, s := range steps() {
		if roll -= s.weight; roll < 0 {
			s.do(t)
			return
		}
	}
}

// pause gives the manager a random amount of time to react to a step.
func (t *trial) pause() {
	switch t.random.IntN(4) {
	case 0:
	case 1:
		sleep(t.ctx, 20*time.Millisecond)
	case 2:
		sleep(t.ctx, 150*time.Millisecond)
	default:
		t.waitForGroup(500 * time.Millisecond)
	}
}

// waitForGroup waits until the group is running or the time limit has passed.
func (t *trial) waitForGroup(limit time.Duration) {
	ctx, cancel := context.WithTimeout(t.ctx, limit)
	defer cancel()
	for ctx.Err() == nil && t.user.checkGroupRunning() != nil {
		sleep(ctx, 50*time.Millisecond)
	}
}

// triggerReconcile annotates the Network, the group, its Servers and the runs, so that they are reconciled.
// Requeue timers use real time, so they would fire too late for deadlines on the manager's
// fastClock.
func (t *trial) triggerReconcile() {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{"worlds.test/trigger":"%d"}}}`, time.Now().UnixNano()))
	_ = t.userClient.Patch(t.ctx, &v1alpha1.Network{ObjectMeta: t.user.objectMeta(networkName)}, patch)
	_ = t.userClient.Patch(t.ctx, &v1alpha1.ServerGroup{ObjectMeta: t.user.objectMeta(groupName)}, patch)
	for _, server := range t.user.listServers() {
		_ = t.userClient.Patch(t.ctx, &server, patch)
	}
	t.triggerRuns(patch)
}

// cleanUp deletes the trial's objects to reduce the load on the API server. It keeps the claims, so
// that the audit log would show a late deletion of a claim.
func (t *trial) cleanUp() {
	t.stopManager()
	inNamespace := client.InNamespace(t.namespace)
	for _, kind := range []client.Object{
		&v1alpha1.ServerGroup{}, &v1alpha1.ProxyGroup{}, &v1alpha1.Network{}, &v1alpha1.Server{}, &v1alpha1.Backup{}, &v1alpha1.Restore{},
		&v1alpha1.JoinRule{},
	} {
		_ = t.userClient.DeleteAllOf(t.ctx, kind, inNamespace)
	}
	t.user.removeFinalizers()
	_ = t.userClient.DeleteAllOf(t.ctx, &corev1.Pod{}, inNamespace, client.GracePeriodSeconds(0))
}
