// SPDX-License-Identifier: Apache-2.0

// Package externalserver reconciles ExternalServers. It runs one pod for each, whose agent grants the
// seats and relays the players, and reports what that agent finds. It never connects to a server.
//
// The deletion of the pod is its drain: the Network controller tells the proxies to move the players,
// and the agent relays them until they are gone. An ExternalServer therefore needs no finalizer.
package externalserver

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/evictions"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/memory"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/pdb"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/syncmap"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

// fieldOwner is the field manager of this controller's writes.
const fieldOwner = client.FieldOwner("spawnery-externalserver")

// Sessions is the part of the session store that this controller uses.
type Sessions interface {
	// Server returns the latest state that the agent in a pod reported.
	Server(pod types.UID) sessions.ServerState
	// ProxiesOf returns the proxies that may send players to a group.
	ProxiesOf(group types.NamespacedName) []sessions.ProxyAccess
	// SetServerSettings sets the settings that are sent to an agent.
	SetServerSettings(pod types.UID, settings *agentv1alpha1.ServerSettings)
	// Forget removes the state of a deleted pod.
	Forget(pod types.UID)
}

// Reconciler reconciles ExternalServers.
type Reconciler struct {
	Client client.Client
	// Live is an uncached reader for objects that the cache may not contain.
	Live      client.Reader
	Externals kube.ExternalServers
	Sessions  Sessions
	Events    recorder.EventRecorder
	Clock     clock.PassiveClock
	// Image is the operator's image, which contains the agent.
	Image string
	// CountInterval replaces throttle.CountInterval, unless it is zero.
	CountInterval time.Duration
	// CountPace is shared with the other controllers. It may be nil.
	CountPace *throttle.CountPace
	// DrainTaints are additional taint keys that mark a node as about to be removed.
	DrainTaints []string

	memories memory.Store[externalMemory]
	// pacers limits the writes of each pod's count.
	pacers    memory.Store[throttle.Pacer]
	evictions evictions.Backoff
	// pods holds the last pod of each ExternalServer, so that its reports can be removed when it is gone.
	pods syncmap.Map[types.NamespacedName, types.UID]
}

// externalMemory is what the controller remembers about one ExternalServer.
type externalMemory struct {
	budget  pdb.Reconciler
	failing status.FailingWrites
}

// +kubebuilder:rbac:groups=spawnery.cloud,resources=externalservers,verbs=get;list;watch
// +kubebuilder:rbac:groups=spawnery.cloud,resources=externalservers/status,verbs=get;patch
// +kubebuilder:rbac:groups=spawnery.cloud,resources=networks;servergroups;servers,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete

// Reconcile reads the state of one ExternalServer, applies the changes, and writes the status. It also
// runs for a deleted ExternalServer, whose pod it deletes.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	if !r.Externals.Available() {
		return ctrl.Result{}, nil
	}
	observed, err := r.observe(ctx, request.NamespacedName)
	if err != nil {
		return ctrl.Result{}, err
	}
	decided, trial := r.tryNextPod(ctx, observed, decide(observed))
	outcome := result.Join(trial, r.act(ctx, observed, decided), r.protect(ctx, observed))
	recheck := result.Until(decided.recheck, observed.now)
	if observed.external != nil {
		due, err := r.report(ctx, observed, decided, outcome)
		if err != nil {
			return ctrl.Result{}, err
		}
		recheck = result.Soonest(recheck, due)
	}
	return outcome.Result(recheck), outcome.Err
}
