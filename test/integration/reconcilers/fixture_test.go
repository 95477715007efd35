// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/backup"
	"github.com/spawnery/spawnery-operator/controllers/externalserver"
	"github.com/spawnery/spawnery-operator/controllers/gc"
	"github.com/spawnery/spawnery-operator/controllers/network"
	"github.com/spawnery/spawnery-operator/controllers/proxygroup"
	"github.com/spawnery/spawnery-operator/controllers/requests"
	"github.com/spawnery/spawnery-operator/controllers/restore"
	"github.com/spawnery/spawnery-operator/controllers/server"
	"github.com/spawnery/spawnery-operator/controllers/servergroup"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/metrics"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

const (
	node1 = "node1"
	node2 = "node2"
	// podRelease is the version of every fake agent and proxy.
	podRelease = "0.2.0"
)

// These empty objects select a kind in calls such as f.reconcile(serverKind, name).
var (
	networkKind     = &v1alpha1.Network{}
	serverGroupKind = &v1alpha1.ServerGroup{}
	serverKind      = &v1alpha1.Server{}
	proxyGroupKind  = &v1alpha1.ProxyGroup{}
)

// fixture holds the namespace of one spec and the reconcilers of one manager. No controller runs in
// the background: a spec calls each reconcile and moves the clock. The fields from get to proxies have
// the helpers that need no reconcile. A helper that serves one file is a function in that file.
type fixture struct {
	*apiServer
	get       reader
	foreign   foreignObjects
	admission admission
	kubelet   *fakeKubelet
	nodes     fakeNodes
	storage   fakeStorage
	// agents and proxies lose their sessions when the manager restarts.
	agents  *fakeAgents
	proxies *fakeProxies

	cache   *fakeCache
	clock   *clocktesting.FakeClock
	channel podspec.Channel
	// kubernetesVersion is the version that the reconcilers read. If it is empty, the read fails.
	kubernetesVersion string
	// release is the version that the manager will have after the next call of restartManager.
	release string

	// The manager's in-memory state, which restartManager resets.
	leaderSince time.Time
	store       *sessions.Store
	events      *events.FakeRecorder
	recorder    *metrics.Recorder
	reconcilers map[reflect.Type]reconcile.Reconciler
	controllers map[reflect.Type]controllerWithMemory
	handler     *requests.Handler
	sweeper     *gc.Sweeper

	// These leave the trial of an edit and the search of a repository to the spec. Otherwise, they find no obstacle.
	holdsTrials, holdsSearches bool

	randomCalls int
}

func newFixture(env *testenv.Env) *fixture {
	GinkgoHelper()
	api := &apiServer{Env: env, ctx: GinkgoTB().Context(), namespace: env.Namespace(GinkgoTB())}
	// All specs share the cluster's node ports and addresses.
	DeferCleanup(func(ctx SpecContext) error {
		return env.Client.DeleteAllOf(ctx, &corev1.Service{}, client.InNamespace(api.namespace))
	})
	f := &fixture{
		apiServer: api, get: reader{api}, foreign: foreignObjects{api}, admission: admission{api}, nodes: fakeNodes{api}, storage: fakeStorage{api},
		cache: &fakeCache{Client: env.Client, indexes: map[reflect.Type]map[string]client.IndexerFunc{}},
		// The clock starts at the real time because the API server sets real timestamps.
		clock:             clocktesting.NewFakeClock(time.Now()),
		channel:           podspec.Channel{Endpoint: "spawnery-agent.spawnery-system.svc:9443", CA: []byte("certificates")},
		kubernetesVersion: "v1.37.2",
		release:           podRelease,
	}
	f.kubelet = &fakeKubelet{api: api, clock: f.clock}
	Expect(kube.RegisterIndexes(f.ctx, f.cache)).To(Succeed())
	f.restartManager()
	// Specs start with a manager that has been the leader for an hour. A spec calls restartManager
	// to get a new leader.
	f.leaderSince = f.leaderSince.Add(-time.Hour)
	return f
}

// restartManager simulates a manager restart, which loses all sessions and other in-memory state.
func (f *fixture) restartManager() {
	GinkgoHelper()
	f.leaderSince = f.clock.Now()
	f.store = sessions.New(sessions.Config{Version: f.release, Clock: f.clock})
	f.events, f.recorder = events.NewFakeRecorder(1000), &metrics.Recorder{}
	f.agents = &fakeAgents{api: f.apiServer, clock: f.clock, store: f.store, sessions: map[types.UID]*sessions.ServerSession{}}
	f.proxies = &fakeProxies{api: f.apiServer, clock: f.clock, store: f.store, sessions: map[types.UID]*sessions.ProxySession{}}
	f.reconcilers, f.controllers = map[reflect.Type]reconcile.Reconciler{}, map[reflect.Type]controllerWithMemory{}
	clientset, err := kubernetes.NewForConfig(f.Config)
	Expect(err).NotTo(HaveOccurred())
	f.handler = &requests.Handler{Client: f.cache, Live: f.Client, Sessions: f.store, Players: f.store, Events: f.events, Clock: f.clock}
	f.sweeper = &gc.Sweeper{Live: f.Client, Sessions: f.store, Clock: f.clock}
	since := func() time.Time { return f.leaderSince }
	f.register((&network.Reconciler{
		Client: f.cache, Live: f.Client, Kube: clientset, Sessions: f.store, Channel: func() podspec.Channel { return f.channel },
		Events: f.events, Clock: f.clock, LeaderSince: since, Random: func(b []byte) (int, error) { return len(b), nil },
	}).ByName(f.cache), &v1alpha1.Network{})
	f.registerByName(&servergroup.Reconciler{
		Client: f.cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock, LeaderSince: since, Random: f.nextRandom, Version: f.release,
		KubernetesVersion: f.getKubernetesVersion, Manager: podspec.ManagerAddress{Namespace: "spawnery-system", Ports: []int32{9443}},
		Image: "spawnery.test/operator:dev", Metrics: f.recorder,
	}, serverGroupKind)
	f.register(&externalserver.Reconciler{
		Client: f.cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock, Image: "spawnery.test/operator:dev",
	}, externalKind)
	locks := &claims.Locks{}
	driver := func() backuprun.Driver {
		return backuprun.Driver{Client: f.cache, Live: f.Client, Events: f.events, Clock: f.clock, Image: "spawnery.test/operator:dev", ClaimLocks: locks}
	}
	f.register(reconcile.AsReconciler(f.cache, &backup.Reconciler{Driver: driver()}), &v1alpha1.Backup{})
	f.register(reconcile.AsReconciler(f.cache, &restore.Reconciler{Driver: driver()}), &v1alpha1.Restore{})
	f.registerByName(&server.Reconciler{
		Client: f.cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock, LeaderSince: since,
		Image: "spawnery.test/operator:dev", StartupDeadline: 5 * time.Minute, NewStopToken: func() string { return "hook" },
		Metrics: f.recorder, ClaimLocks: locks,
	}, serverKind)
	f.registerByName(&proxygroup.Reconciler{
		Client: f.cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock,
		Image: "spawnery.test/operator:dev", Random: f.nextRandom, Version: f.release, Metrics: f.recorder,
	}, proxyGroupKind)
}

func (f *fixture) getKubernetesVersion(context.Context) (string, error) {
	if f.kubernetesVersion == "" {
		return "", errors.New("reading the Kubernetes version: injected error")
	}
	return f.kubernetesVersion, nil
}

func (f *fixture) register(r reconcile.Reconciler, kind client.Object) {
	f.reconcilers[reflect.TypeOf(kind)] = r
}

type controllerWithMemory interface {
	ByName(cache client.Reader) reconcile.Reconciler
}

func (f *fixture) registerByName(controller controllerWithMemory, kind client.Object) {
	f.controllers[reflect.TypeOf(kind)] = controller
	f.register(controller.ByName(f.cache), kind)
}

// nextRandom replaces the random numbers in generated Server and pod names. It is deterministic,
// and its value changes every four calls so that the names differ.
func (f *fixture) nextRandom(n int) int {
	f.randomCalls++
	return (f.randomCalls / 4) % n
}

// tryReconcile reconciles an object once. It records the object's conditions, which
// conditions_test.go compares with the catalogue of conditions.
func (f *fixture) tryReconcile(kind client.Object, name string) (ctrl.Result, error) {
	key := f.key(name)
	result, err := f.reconcilers[reflect.TypeOf(kind)].Reconcile(f.ctx, ctrl.Request{NamespacedName: key})
	object := kind.DeepCopyObject().(client.Object)
	if f.Client.Get(f.ctx, key, object) == nil {
		recordConditions(object)
	}
	if group, isGroup := object.(*v1alpha1.ServerGroup); isGroup && err == nil && group.Spec.Type == v1alpha1.GroupPersistent {
		if !f.holdsTrials && f.passTrial(group) {
			_, err = f.reconcilers[reflect.TypeOf(kind)].Reconcile(f.ctx, ctrl.Request{NamespacedName: key})
			Expect(err).NotTo(HaveOccurred())
		} else if f.holdsSearches || !f.answerSearch(group) {
			return result, nil
		}
		return f.tryReconcile(kind, name)
	}
	return result, err
}

// reconcile reconciles an object once and expects no error.
func (f *fixture) reconcile(kind client.Object, name string) ctrl.Result {
	GinkgoHelper()
	result, err := f.tryReconcile(kind, name)
	Expect(err).NotTo(HaveOccurred())
	return result
}

// reconcileUntilStable reconciles an object until it stops changing. In a real manager, the
// object's watch would trigger these reconciles.
func (f *fixture) reconcileUntilStable(kind client.Object, name string) ctrl.Result {
	GinkgoHelper()
	for range 10 {
		before := f.resourceVersion(kind, name)
		result := f.reconcile(kind, name)
		if after := f.resourceVersion(kind, name); after == before {
			return result
		}
	}
	Fail(fmt.Sprintf("%T %s still changes after 10 reconciles", kind, name))
	return ctrl.Result{}
}

// reconcileAfter advances the clock and calls reconcileUntilStable.
func (f *fixture) reconcileAfter(step time.Duration, kind client.Object, name string) {
	GinkgoHelper()
	f.clock.Step(step)
	f.reconcileUntilStable(kind, name)
}

// reconcileAndExpect calls reconcileUntilStable, and checks the start of a condition as formatCondition
// prints it.
func (f *fixture) reconcileAndExpect(kind client.Object, name, conditionType, prefix string) {
	GinkgoHelper()
	f.reconcileUntilStable(kind, name)
	object := kind.DeepCopyObject().(client.Object)
	Expect(f.Client.Get(f.ctx, f.key(name), object)).To(Succeed())
	Expect(formatCondition(conditionsOf(object), conditionType)).To(HavePrefix(prefix))
}

// get reads an object of the running spec.
func get[T any, P pointerTo[T]](name string) P {
	GinkgoHelper()
	return read[T, P](f.apiServer, name)
}

// edit simulates a user who patches an object of the running spec.
func edit[T any, P pointerTo[T]](name string, change func(P)) {
	GinkgoHelper()
	patchObject(f.apiServer, name, change)
}

// editAndReconcile edits an object and reconciles it until it stops changing.
func editAndReconcile[T any, P pointerTo[T]](name string, change func(P)) {
	GinkgoHelper()
	edit(name, change)
	f.reconcileUntilStable(P(new(T)), name)
}

// takeEvents returns the events since the last call, one per line.
func (f *fixture) takeEvents() string {
	var all []string
	for {
		select {
		case event := <-f.events.Events:
			all = append(all, event)
		default:
			return strings.Join(all, "\n")
		}
	}
}

// formatCondition returns a condition as "True Reason: message", or "" if it is not set.
func formatCondition(list []metav1.Condition, conditionType string) string {
	found := apimeta.FindStatusCondition(list, conditionType)
	if found == nil {
		return ""
	}
	return fmt.Sprintf("%s %s: %s", found.Status, found.Reason, found.Message)
}
