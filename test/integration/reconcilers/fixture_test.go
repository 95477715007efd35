// SPDX-License-Identifier: Apache-2.0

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
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/backup"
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
// the background: a spec calls each reconcile and moves the clock.
type fixture struct {
	*testenv.Env
	ctx       context.Context
	namespace string
	cache     *fakeCache
	clock     *clocktesting.FakeClock
	channel   podspec.Channel
	// kubernetesVersion is the version that the reconcilers read. If it is empty, the read fails.
	kubernetesVersion string
	// release is the version that the manager will have after the next call of restartManager.
	release string

	// The manager's in-memory state, which restartManager resets.
	leaderSince time.Time
	store       *sessions.Store
	events      *events.FakeRecorder
	recorder    *metrics.Recorder
	agents      map[types.UID]*sessions.ServerSession
	proxies     map[types.UID]*sessions.ProxySession
	reconcilers map[reflect.Type]reconcile.Reconciler
	handler     *requests.Handler
	sweeper     *gc.Sweeper

	// loginOrigins is sent in each report of reportProxy. It counts the logins that came from
	// addresses inside the cluster.
	loginOrigins  *agentv1alpha1.LoginOrigins
	randomCalls   int
	scheduledPods int
}

func newFixture(env *testenv.Env) *fixture {
	GinkgoHelper()
	f := &fixture{
		Env: env, ctx: GinkgoTB().Context(), namespace: env.Namespace(GinkgoTB()),
		cache: &fakeCache{Client: env.Client, indexes: map[reflect.Type]map[string]client.IndexerFunc{}},
		// The clock starts at the real time because the API server sets real timestamps.
		clock:             clocktesting.NewFakeClock(time.Now()),
		channel:           podspec.Channel{Endpoint: "spawnery-agent.spawnery-system.svc:9443", CA: []byte("certificates")},
		kubernetesVersion: "v1.37.2",
		release:           podRelease,
	}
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
	f.agents, f.proxies = map[types.UID]*sessions.ServerSession{}, map[types.UID]*sessions.ProxySession{}
	f.reconcilers = map[reflect.Type]reconcile.Reconciler{}
	clientset, err := kubernetes.NewForConfig(f.Config)
	Expect(err).NotTo(HaveOccurred())
	f.handler = &requests.Handler{Client: f.cache, Live: f.Client, Sessions: f.store, Players: f.store, Events: f.events, Clock: f.clock}
	f.sweeper = &gc.Sweeper{Live: f.Client, Sessions: f.store, Clock: f.clock}
	since := func() time.Time { return f.leaderSince }
	f.register((&network.Reconciler{
		Client: f.cache, Kube: clientset, Sessions: f.store, Channel: func() podspec.Channel { return f.channel },
		Events: f.events, Clock: f.clock, LeaderSince: since, Random: func(b []byte) (int, error) { return len(b), nil },
	}).ByName(f.cache), &v1alpha1.Network{})
	f.register(reconcile.AsReconciler(f.cache, &servergroup.Reconciler{
		Client: f.cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock, LeaderSince: since, Random: f.nextRandom, Version: f.release,
		KubernetesVersion: f.getKubernetesVersion, Manager: podspec.ManagerAddress{Namespace: "spawnery-system", Ports: []int32{9443}},
		Metrics: f.recorder,
	}), &v1alpha1.ServerGroup{})
	driver := backuprun.Driver{
		Client: f.cache, Live: f.Client, Events: f.events, Clock: f.clock, Image: "spawnery.test/operator:dev", ClaimLocks: &claims.Locks{},
	}
	f.register(reconcile.AsReconciler(f.cache, &backup.Reconciler{Driver: driver}), &v1alpha1.Backup{})
	f.register(reconcile.AsReconciler(f.cache, &restore.Reconciler{Driver: driver}), &v1alpha1.Restore{})
	f.register(reconcile.AsReconciler(f.cache, &server.Reconciler{
		Client: f.cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock, LeaderSince: since,
		Image: "spawnery.test/operator:dev", StartupDeadline: 5 * time.Minute, NewStopToken: func() string { return "hook" },
		Metrics: f.recorder, ClaimLocks: driver.ClaimLocks,
	}), &v1alpha1.Server{})
	f.register(reconcile.AsReconciler(f.cache, &proxygroup.Reconciler{
		Client: f.cache, Live: f.Client, Sessions: f.store, Events: f.events, Clock: f.clock,
		Image: "spawnery.test/operator:dev", Random: f.nextRandom, Version: f.release, Metrics: f.recorder,
	}), &v1alpha1.ProxyGroup{})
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

// nextRandom replaces the random numbers in generated Server and pod names. It is deterministic,
// and its value changes every four calls so that the names differ.
func (f *fixture) nextRandom(n int) int {
	f.randomCalls++
	return (f.randomCalls / 4) % n
}

// tryReconcile reconciles an object once. It records the object's conditions, which
// conditions_test.go compares with the catalogue of conditions.
func (f *fixture) tryReconcile(kind client.Object, name string) (ctrl.Result, error) {
	key := types.NamespacedName{Namespace: f.namespace, Name: name}
	result, err := f.reconcilers[reflect.TypeOf(kind)].Reconcile(f.ctx, ctrl.Request{NamespacedName: key})
	object := kind.DeepCopyObject().(client.Object)
	if f.Client.Get(f.ctx, key, object) == nil {
		recordConditions(object)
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

// resourceVersion returns an object's resource version, or "" if the object cannot be read.
func (f *fixture) resourceVersion(kind client.Object, name string) string {
	object := kind.DeepCopyObject().(client.Object)
	if f.Client.Get(f.ctx, client.ObjectKey{Namespace: f.namespace, Name: name}, object) != nil {
		return ""
	}
	return object.GetResourceVersion()
}

func get[T any, P interface {
	*T
	client.Object
}](name string) P {
	GinkgoHelper()
	found := P(new(T))
	Expect(f.Client.Get(f.ctx, client.ObjectKey{Namespace: f.namespace, Name: name}, found)).To(Succeed())
	return found
}

// edit simulates a user who patches an object.
func edit[T any, P interface {
	*T
	client.Object
}](name string, change func(P)) {
	GinkgoHelper()
	before := get[T, P](name)
	after := before.DeepCopyObject().(P)
	change(after)
	Expect(f.Client.Patch(f.ctx, after, client.MergeFrom(before))).To(Succeed())
}

func (f *fixture) create(objects ...client.Object) {
	GinkgoHelper()
	for _, object := range objects {
		object.SetNamespace(f.namespace)
		Expect(f.Client.Create(f.ctx, object)).To(Succeed())
	}
}

func (f *fixture) delete(object client.Object) {
	GinkgoHelper()
	Expect(f.Client.Delete(f.ctx, object)).To(Succeed())
}

// forceDelete removes an object's finalizers and deletes it.
func (f *fixture) forceDelete(object client.Object) {
	GinkgoHelper()
	before := object.DeepCopyObject().(client.Object)
	object.SetFinalizers(nil)
	Expect(f.Client.Patch(f.ctx, object, client.MergeFrom(before))).To(Succeed())
	Expect(client.IgnoreNotFound(f.Client.Delete(f.ctx, object))).To(Succeed())
}

func (f *fixture) isGone(kind client.Object, name string) bool {
	return f.resourceVersion(kind, name) == ""
}

// isDeleted reports whether an object is terminating or gone.
func (f *fixture) isDeleted(kind client.Object, name string) bool {
	GinkgoHelper()
	object := kind.DeepCopyObject().(client.Object)
	err := f.Client.Get(f.ctx, client.ObjectKey{Namespace: f.namespace, Name: name}, object)
	Expect(client.IgnoreNotFound(err)).To(Succeed())
	return err != nil || object.GetDeletionTimestamp() != nil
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
