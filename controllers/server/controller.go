// SPDX-License-Identifier: Apache-2.0

// Package server reconciles Servers. It manages a Server's claim, its pod, its registration with
// the proxies, its drain and its deletion.
package server

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/evictions"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/memory"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/metrics"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

// fieldOwner is the field manager of this controller's writes.
const fieldOwner = client.FieldOwner("spawnery-server")

// Sessions is the part of the session store that this controller uses.
type Sessions interface {
	observe.Reports
	proxyReports
	agentCommands
	// Proxy returns the state of the proxy in a pod.
	Proxy(pod types.UID) sessions.ProxyState
	// ProxiesOf returns the proxies that may send players to a group.
	ProxiesOf(group types.NamespacedName) []sessions.ProxyAccess
}

// proxyReports provides the proxies' reports about a server.
type proxyReports interface {
	// MoveProgress returns the progress of moving the players off a server.
	MoveProgress(server types.NamespacedName) (sessions.MoveProgress, bool)
	// ForwardingProblem returns why proxies refuse to connect players to a server.
	ForwardingProblem(server types.NamespacedName) agentv1alpha1.ForwardingState
	// CompareCounts compares the game server's player count with the count of the proxies. The list must
	// contain all proxies of the network.
	CompareCounts(pod types.UID, proxies []types.UID) sessions.CountComparison
}

// agentCommands sends settings and commands to agents.
type agentCommands interface {
	// SetServerSettings sets the settings that are sent to the agent in a pod.
	SetServerSettings(pod types.UID, settings *agentv1alpha1.ServerSettings)
	// RequestSave orders the agent to save the world and returns the progress. Repeated calls do
	// not send another order.
	RequestSave(pod types.UID) (sessions.SaveState, error)
	// Forget removes the state of a deleted pod.
	Forget(pod types.UID)
}

// Reconciler reconciles Servers.
type Reconciler struct {
	Client client.Client
	// Live is an uncached reader for objects that the cache may not contain.
	Live     client.Reader
	Sessions Sessions
	Events   recorder.EventRecorder
	Clock    clock.PassiveClock
	// Image is the operator's image, which contains the agent.
	Image string
	// StartupDeadline applies to groups that do not set startupDeadlineSeconds.
	StartupDeadline time.Duration
	// LeaderSince returns the time at which this manager became the leader.
	LeaderSince func() time.Time
	// DrainTaints are additional taint keys that mark a node as about to be removed.
	DrainTaints []string
	// NewStopToken generates the token with which a pod's preStop hook calls the agent.
	NewStopToken func() string
	// Assignments reads the WorldAssignments.
	Assignments kube.Assignments
	// Externals reads the ExternalServers.
	Externals kube.ExternalServers
	// ClaimLocks is shared with the controllers of Backups and Restores.
	ClaimLocks *claims.Locks
	// CountInterval replaces throttle.CountInterval, unless it is zero. SetupWithManager reads it.
	CountInterval time.Duration
	// CountPace is shared with the other controllers. It may be nil. SetupWithManager reads it.
	CountPace *throttle.CountPace
	// Metrics may be nil.
	Metrics *metrics.Recorder

	memories    memory.Store[serverMemory]
	digests     observe.Digests
	proxies     proxyPods
	writes      writeLimits
	evictions   evictions.Backoff
	crashWrites sync.Mutex
}

// +kubebuilder:rbac:groups=spawnery.cloud,resources=servers,verbs=get;list;watch;patch;delete
// +kubebuilder:rbac:groups=spawnery.cloud,resources=externalservers;joinrules,verbs=get;list;watch
// +kubebuilder:rbac:groups=spawnery.cloud,resources=servers/status,verbs=get;patch
// +kubebuilder:rbac:groups=spawnery.cloud,resources=servergroups;networks,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;create;delete
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=create;get;list;watch;patch
// +kubebuilder:rbac:groups="",resources=nodes,verbs=get;list;watch

// Reconcile reads the state of one Server, computes and applies the changes, and writes the status.
// The status is written even if an action fails.
func (r *Reconciler) Reconcile(ctx context.Context, server *v1alpha1.Server) (ctrl.Result, error) {
	remembered := r.memories.Of(server)
	remembered.countTurn.Store(nil)
	if remembered.version.Outdated(server) {
		return ctrl.Result{RequeueAfter: result.StaleCacheDelay}, nil
	}
	observed, err := r.observe(ctx, server)
	if err != nil {
		return ctrl.Result{}, err
	}
	adoption := r.adoptPod(ctx, server, observed)
	if adoption.Stops() {
		return adoption.Result(0), adoption.Err
	}
	lifecycle := r.buildLifecycle(observed)
	decision := phase.Decide(lifecycle.Input(server))
	rs := &reconcileState{server: server, memory: remembered, observed: observed, lifecycle: lifecycle, decision: decision}
	outcome := result.Join(result.Run(ctx, rs, r.steps()), adoption)
	if rs.released {
		remembered.final.Store(nil)
		return outcome.Result(0), outcome.Err
	}
	due, err := r.report(ctx, rs, outcome)
	if err != nil {
		return ctrl.Result{}, err
	}
	due = result.Soonest(due, rs.recheck)
	if observed.gameHangs() && observed.prospect.Obstacle(ordinals.ForFreeze) != "" {
		// The end of an obstacle may change only the group's status, which causes no reconcile.
		due = result.Soonest(due, kube.RejectedRetryDelay)
	}
	return outcome.Result(result.Soonest(due, result.Until(decision.Recheck, observed.now))), nil
}

// reconcileState is the state of one reconcile of a Server. The steps record their results in it.
type reconcileState struct {
	server    *v1alpha1.Server
	memory    *serverMemory
	observed  observation
	lifecycle *observe.Lifecycle
	decision  phase.Decision

	// podName and podUID identify the Server's pod, including a pod that was just created.
	podName string
	podUID  types.UID
	// claimBytes is the size of the claim, or 0 if it was not read.
	claimBytes int64
	// resizeError explains why the claim could not be resized.
	resizeError string
	// resizePending is true while the resized claim waits for a restart.
	resizePending bool
	// recheck is the delay before the next reconcile. It is set by a step that must be retried but
	// does not block the other steps.
	recheck time.Duration
	// released is true after the Server has been deleted and needs no status.
	released bool
}

// recheckIn schedules another reconcile within the given time.
func (rs *reconcileState) recheckIn(wait time.Duration) {
	rs.recheck = result.Soonest(rs.recheck, wait)
}

// ByName returns the reconciler that reads each Server from a cache, and forgets the deleted ones.
func (r *Reconciler) ByName(cache client.Reader) reconcile.Reconciler {
	return memory.Reconciler(&r.memories, cache, r.Reconcile)
}
