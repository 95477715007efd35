// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/boosting"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/exposure"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/expectations"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// observation is the state that one reconcile of a ServerGroup reads. Its objects share memory with
// the cache and must not be modified.
type observation struct {
	now time.Time
	// memory is the only field that the stages change. decide does not use it.
	memory *groupMemory
	observe.GroupNetwork
	podHash string
	// proxies may send players to the group.
	proxies joinable.Proxies
	holds   holds
	// proxyGroups is set only if the game logs its players in.
	proxyGroups []v1alpha1.ProxyGroup
	// channel shows whether the agents can reach the manager. While it is ChannelDegraded, a
	// missing report does not mean that the server has a problem.
	channel model.ChannelHealth
	// invalidSpec explains why the spec cannot produce a pod. It is zero for a valid spec.
	invalidSpec stopcheck.Problem
	// objects and servers describe the same Servers in the same order, as API objects and as input
	// for the plan.
	objects []*v1alpha1.Server
	servers []model.Server
	// pods are all pods with the group's labels, regardless of their owner.
	pods map[types.UID]*corev1.Pod
	// addresses are those of the group's Services.
	addresses exposure.Addresses
	// leavingServers are the servers on leaving nodes.
	leavingServers []leavingServer
	// stranded names the servers on leaving nodes whose replacement pod would stay Pending.
	stranded []string
	// mode sets the next four fields when it observes.
	mode  mode
	input plan.Input
	// awaited names the servers that players wait for.
	awaited []string
	// blocked is why a server that does not exist yet could not start.
	blocked causes.Cause
	// poll is the longest delay until the next reconcile, or 0.
	poll time.Duration
	// outdated is a message that names the agents that are too old for the manager, or is empty.
	outdated string
	pending  expectations.Pending
	boosts   boosting.State
	seats    seatCount
	queued   int
	// isResync is true if this reconcile is a periodic resync.
	isResync bool
}

// observe takes over the prepared list of members.
func (r *Reconciler) observe(ctx context.Context, wanted *v1alpha1.ServerGroup, prepared preparation) (*observation, error) {
	observed := &observation{
		now: prepared.now, memory: prepared.memory, boosts: prepared.boosts, isResync: prepared.memory.resync.startIfDue(r.ResyncInterval, prepared.now),
		objects: ownedServers(wanted, prepared.members), proxies: r.Sessions.ProxiesOf(client.ObjectKeyFromObject(wanted)),
	}
	if err := r.observeNetwork(ctx, wanted, observed); err != nil {
		return nil, err
	}
	if err := r.observePods(ctx, wanted, observed); err != nil {
		return nil, err
	}
	observed.holds = decideHolds(wanted, *observed)
	err := r.observeInEffect(ctx, observed.holds.group, observed)
	if err == nil {
		observed.mode = modeOf(scope{r, observed.holds.group.ServerGroup, observed})
		observed.input, err = observed.mode.observe(ctx)
	}
	return observed, err
}

// observeInEffect reads what depends on the settings that a hold can change.
func (r *Reconciler) observeInEffect(ctx context.Context, group authentication.Group, observed *observation) error {
	observed.invalidSpec = stopcheck.Spec{
		Group: group, Allowed: observed.holds.allowed, VersionHold: observed.holds.versionHold, KubernetesVersion: r.versionFor(ctx, group.ServerGroup),
	}.Problem()
	if observed.Network != nil {
		observed.podHash = r.digests.Of(observed.Network, group.ServerGroup)
	}
	err := r.observeServers(ctx, group.ServerGroup, observed)
	if err == nil && observed.Network != nil && group.GameAuthenticates() {
		observed.proxyGroups, err = kube.ListProxyGroups(ctx, r.Client, group.Namespace, observed.Network.Name)
	}
	if err == nil {
		observed.addresses, err = exposure.Observe(ctx, r.Client, exposure.Members{Group: group, Pods: observed.pods})
	}
	return err
}

// versionFor returns the version of Kubernetes if the group's spec depends on it, or else "".
func (r *Reconciler) versionFor(ctx context.Context, group *v1alpha1.ServerGroup) string {
	if !podspec.HasImageLayer(group) {
		return ""
	}
	version, err := r.KubernetesVersion(ctx)
	if err != nil {
		// Skip the check. An API server without image volumes rejects the pod anyway.
		ctrl.LoggerFrom(ctx).Error(err, "Could not read the Kubernetes version")
		return ""
	}
	return version
}

func (r *Reconciler) observeNetwork(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	var err error
	key := client.ObjectKey{Namespace: group.Namespace, Name: group.Spec.NetworkRef.Name}
	observed.GroupNetwork, err = observe.NetworkOf(ctx, r.Client, group, key, client.UnsafeDisableDeepCopy)
	if observed.Network == nil {
		return err
	}
	if apimeta.IsStatusConditionTrue(observed.Network.Status.Conditions, v1alpha1.ConditionChannelDegraded) {
		observed.channel = model.ChannelDegraded
	}
	return err
}

// ownedServers removes the Servers that the group does not own. It sorts the others so that messages
// are stable, because the cache returns them in random order.
func ownedServers(group *v1alpha1.ServerGroup, servers []*v1alpha1.Server) []*v1alpha1.Server {
	owned := slices.DeleteFunc(servers, func(server *v1alpha1.Server) bool { return !kube.OwnedBy(server, group.UID) })
	slices.SortFunc(owned, func(a, b *v1alpha1.Server) int { return strings.Compare(a.Name, b.Name) })
	return owned
}

func (r *Reconciler) observeServers(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	servers := observed.objects
	cached := make([]expectations.CachedObject, 0, len(servers))
	observed.servers = make([]model.Server, 0, len(servers))
	for i := range servers {
		cached = append(cached, expectations.CachedObject{
			Name: servers[i].Name, UID: servers[i].UID, Deleting: servers[i].DeletionTimestamp != nil,
			Retire: servers[i].Spec.RetireReason,
		})
	}
	observed.pending = observed.memory.writes.Observe(cached, observed.now)
	proxies := sync.OnceValues(func() ([]types.UID, error) {
		pods, err := kube.ListProxyPods(ctx, r.Client, group.Namespace, group.Spec.NetworkRef.Name)
		return observe.UIDsOf(pods), err
	})
	groupInfo := observe.Group{PlayableSlots: group.Spec.PlayableSlots, MaxPlayers: group.Spec.MaxPlayers}
	for _, object := range observed.objects {
		groupInfo.PodHash = podspec.ServerDigest(observed.podHash, group, object)
		presence, err := r.presenceOf(object, proxies)
		if err != nil {
			return err
		}
		server := observe.ServerOf(object, groupInfo, observed.podView(object), presence)
		server.Readiness, server.Game = observed.readinessOf(object), gameStateOf(object, observed.pods[types.UID(object.Status.PodUID)], observed.now)
		if observed.podHash == "" {
			server.Spec = model.SpecCurrent
		}
		observe.ApplyPending(&server, object, observed.pending)
		observed.servers = append(observed.servers, server)
	}
	observed.outdated = observe.OutdatedPeers(r.Version, r.agentVersions(observed.objects))
	r.countPlayers(client.ObjectKeyFromObject(group), observed)
	return r.observeNodes(ctx, group, observed)
}

// presenceOf asks for the Network's proxies only if they can change a decision, because listing
// them is a large part of a reconcile. Without them, no roster counts as empty.
func (r *Reconciler) presenceOf(server *v1alpha1.Server, proxies func() ([]types.UID, error)) (model.Presence, error) {
	presence := observe.PresenceOf(server, r.Sessions, nil)
	if !presence.DependsOnEmptyRoster() {
		return presence, nil
	}
	all, err := proxies()
	return observe.PresenceOf(server, r.Sessions, all), err
}

// agentVersions returns the agent versions of the Servers that are not being deleted.
func (r *Reconciler) agentVersions(servers []*v1alpha1.Server) []observe.Peer {
	peers := make([]observe.Peer, 0, len(servers))
	for _, server := range servers {
		if server.DeletionTimestamp == nil {
			peers = append(peers, observe.Peer{Pod: server.Name, Version: r.Sessions.Server(types.UID(server.Status.PodUID)).Version})
		}
	}
	return peers
}

// countPlayers counts the players who have a seat and the players who wait for one. It uses one
// snapshot of the reports, so that no player is counted twice.
func (r *Reconciler) countPlayers(group client.ObjectKey, observed *observation) {
	pods := make(map[string]types.UID, len(observed.objects))
	for i := range observed.objects {
		pods[observed.objects[i].Name] = types.UID(observed.objects[i].Status.PodUID)
	}
	count := r.Sessions.CountPlayers(group, pods)
	observed.seats, observed.queued = seatCount{pods, count}, r.Sessions.QueueLength(group)
	for i := range observed.servers {
		observed.servers[i].Counts = observed.servers[i].Counts.WithSeated(count.Seated[observed.servers[i].Name])
	}
}
