// SPDX-License-Identifier: Apache-2.0

// Package servergroup reconciles ServerGroups. It scales an Ephemeral group with the number of its
// free seats, and keeps one Server for each ordinal of a Persistent group.
//
// ephemeral.go and persistent.go hold what differs between the two. The subpackages are parts that
// observe, act and report on one subject each.
package servergroup

import (
	"cmp"
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/boosting"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/exposure"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/expectations"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/pdb"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/syncmap"
	"github.com/spawnery/spawnery-operator/internal/manager/metrics"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// fieldOwner is the field manager of this controller's writes.
	fieldOwner = client.FieldOwner("spawnery-servergroup")
	// resyncInterval is the time between two resyncs, which are the periodic reconciles of an
	// Ephemeral group. Only a resync scales a group down for lack of demand.
	resyncInterval = 5 * time.Second
)

// Sessions is the part of the session store that this controller uses.
type Sessions interface {
	observe.Reports
	doors
	// CountPlayers counts each player who has a seat in a group, or waits for one, exactly once.
	// The pods map contains the pod UID for each server name.
	CountPlayers(group types.NamespacedName, pods map[string]types.UID) sessions.PlayerCounts
	// QueueLength returns the number of players in the group's queue.
	QueueLength(group types.NamespacedName) int
	// AwaitedWorlds returns the names of the group's worlds that players wait for.
	AwaitedWorlds(group types.NamespacedName) []string
	// Proxy returns the state of the proxy in a pod.
	Proxy(pod types.UID) sessions.ProxyState
	// ProxiesOf returns the proxies that may send players to a group.
	ProxiesOf(group types.NamespacedName) []sessions.ProxyAccess
}

// Reconciler reconciles ServerGroups.
type Reconciler struct {
	Client client.Client
	// Live is an uncached reader for objects that the cache may not contain.
	Live     client.Reader
	Sessions Sessions
	Events   recorder.EventRecorder
	Clock    clock.PassiveClock
	// LeaderSince returns the time at which this manager became the leader.
	LeaderSince func() time.Time
	// DrainTaints are additional taint keys that mark a node as about to be removed.
	DrainTaints []string
	// KubernetesVersion returns the version of the API server, such as v1.37.2.
	KubernetesVersion func(context.Context) (string, error)
	// Manager is the manager's address, which the NetworkPolicy must allow.
	Manager podspec.ManagerAddress
	// Image is the operator's image, which contains the agent.
	Image string
	// Version is the version of the manager.
	Version string
	// Random generates the suffixes of Server names.
	Random naming.IntN
	// ResyncInterval and CountInterval replace the default intervals, unless they are zero.
	// SetupWithManager reads them.
	ResyncInterval, CountInterval time.Duration
	// CountPace is shared with the other controllers. It may be nil. SetupWithManager reads it.
	CountPace *throttle.CountPace
	// Members may be zero.
	Members kube.Members
	// Assignments reads the WorldAssignments.
	Assignments kube.Assignments
	// Metrics may be nil.
	Metrics *metrics.Recorder

	writes   expectations.Tracker
	budgets  pdb.Reconciler
	failing  status.FailingWrites
	digests  observe.Digests
	versions expectations.Versions
	limits   writeLimits
	resyncs  resyncTracker
	turns    rolloutTurns
	// spacer merges the events of Backups and Restores. It is set by SetupWithManager.
	spacer *throttle.Spacer
	// headrooms has no entry while a group is being observed, because the old one may be too high.
	headrooms syncmap.Map[types.NamespacedName, headroom]
	// boostRefusals delays the next attempt to write a scheduled boost.
	boostRefusals syncmap.Map[types.UID, boosting.Refusals]
	// trials has the reported refusal of each Persistent group, or else its latest dry run.
	trials syncmap.Map[types.UID, stopcheck.Trial]
	// consolidation stores, for each group, the timers that delay a consolidation (retiring a
	// server with few players). They exist only in memory. A new leader restarts them, so a leader
	// change can delay a consolidation but never make it happen earlier.
	consolidation syncmap.Map[types.UID, scaling.ConsolidationTimers]
}

// +kubebuilder:rbac:groups=spawnery.cloud,resources=servergroups,verbs=get;list;watch
// +kubebuilder:rbac:groups=spawnery.cloud,resources=servergroups/status,verbs=get;patch
// +kubebuilder:rbac:groups=spawnery.cloud,resources=servers,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=spawnery.cloud,resources=joinrules;networks;proxygroups;scaleboosts,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups="",resources=nodes;persistentvolumeclaims,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=get
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete

// Reconcile reads the state of one ServerGroup, computes and applies the changes, and writes the
// status. The status is written even if an action fails.
func (r *Reconciler) Reconcile(ctx context.Context, group *v1alpha1.ServerGroup) (ctrl.Result, error) {
	if group.DeletionTimestamp != nil {
		r.forget(group)
		return ctrl.Result{}, nil
	}
	key := client.ObjectKeyFromObject(group)
	r.headrooms.Delete(key)
	servers, err := r.Members.GroupServers(ctx, r.Client, group.Namespace, group.Name)
	if err != nil {
		return ctrl.Result{}, err
	}
	adoption := r.adopt(ctx, group, servers)
	if adoption.Stops() {
		return adoption.Result(0), adoption.Err
	}
	observed, err := r.observe(ctx, group, servers)
	if err != nil {
		return ctrl.Result{}, err
	}
	group = observed.holds.group.ServerGroup
	if observed.boosts, err = r.reconcileBoosts(ctx, group, observed.now); err != nil {
		return ctrl.Result{}, err
	}
	observed.mode = modeOf(scope{r, group, &observed})
	in, err := observed.mode.observe(ctx)
	if err != nil {
		return ctrl.Result{}, err
	}
	decided := observed.mode.decide(in)
	if in.NextPodProblem, in.NextPodPassed = observed.mode.tryNextPod(ctx, decided); in.NextPodProblem != "" {
		decided = observed.mode.decide(in)
	}
	r.recordHeadroom(key, observed.seats, decided.Summary)
	r.Metrics.RecordPlan(key, metrics.Plan{Floor: decided.Floor, Limit: decided.Limit, Waiting: observed.seats.Waiting})
	r.Metrics.RecordWorlds(group, decided.Worlds.Status, observed.now)
	// The NetworkPolicy is written before any Server is created. Its outcome is merged after the
	// outcome of act, so that a problem with the Servers takes precedence in the status.
	exposer := exposure.Reconciler{Clients: r.clients(), Manager: r.Manager}
	policyOutcome := exposer.Policy(ctx, group, observed.Network, observed.pods)
	outcome := result.Join(observed.mode.act(ctx, &decided), policyOutcome, r.protect(ctx, group, observed), exposer.Service(ctx, group, observed.Network),
		exposer.Direct(ctx, exposure.Members{Now: observed.now, Group: observed.exposed(), Network: observed.Network, Pods: observed.pods}), adoption)
	due, err := r.report(ctx, group, observed, decided, outcome)
	if err != nil {
		return ctrl.Result{}, err
	}
	return outcome.Result(result.Soonest(due, recheck(observed, decided))), nil
}

// forget drops what the controller remembers about a deleted group.
func (r *Reconciler) forget(group client.Object) {
	r.writes.Forget(group.GetUID())
	r.budgets.Forget(group.GetUID())
	r.failing.Forget(group.GetUID())
	r.boostRefusals.Delete(group.GetUID())
	r.trials.Delete(group.GetUID())
	r.versions.Forget(group.GetUID())
	r.limits.forget(group.GetUID())
	r.turns.forget(group.GetUID())
	r.resyncs.last.Delete(client.ObjectKeyFromObject(group))
	r.headrooms.Delete(client.ObjectKeyFromObject(group))
	r.consolidation.Delete(group.GetUID())
}

// reconcileBoosts remembers the refused writes of boosts from one reconcile to the next.
func (r *Reconciler) reconcileBoosts(ctx context.Context, group *v1alpha1.ServerGroup, now time.Time) (boosting.State, error) {
	earlier, _ := r.boostRefusals.Get(group.UID)
	state, err := boosting.Reconciler{Client: r.Client, Live: r.Live, Events: r.Events}.Reconcile(ctx, group, earlier, now)
	if err == nil && len(state.Refusals)+len(earlier) > 0 {
		r.boostRefusals.Set(group.UID, state.Refusals)
	}
	return state, err
}

// recheck returns the delay until the next timed reconcile.
func recheck(observed observation, decided plan.Plan) time.Duration {
	next := model.Earliest(decided.Recheck, observed.pending.ExpiresAt, findStartProblems(observed).recheck)
	if observed.queued > 0 {
		// A queue can shrink without a trigger, such as when a proxy stops reporting.
		next = model.Earliest(next, observed.now.Add(sessions.MaxSampleAge))
	}
	return result.Soonest(result.Until(next, observed.now), observed.poll)
}

// resyncTracker records each group's last resync. A reconcile between two resyncs may scale up immediately,
// but does not scale down for lack of demand.
type resyncTracker struct {
	// interval replaces resyncInterval, unless it is zero.
	interval time.Duration
	last     syncmap.Map[types.NamespacedName, time.Time]
}

// startIfDue reports whether a resync is due. If so, it records that the resync has started.
func (t *resyncTracker) startIfDue(group types.NamespacedName, now time.Time) bool {
	interval := cmp.Or(t.interval, resyncInterval)
	if last, ok := t.last.Get(group); ok && now.Sub(last) < interval {
		return false
	}
	t.last.Set(group, waiting.Align(now, interval))
	return true
}

// untilNext returns the time until the next resync.
func (t *resyncTracker) untilNext(group types.NamespacedName, now time.Time) time.Duration {
	last, _ := t.last.Get(group)
	return max(time.Millisecond, cmp.Or(t.interval, resyncInterval)-now.Sub(last))
}
