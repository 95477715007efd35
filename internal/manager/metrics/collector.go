// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc/certs"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// scrapeTimeout limits the time to read the cache. Reading is slow only until the cache has synced.
const scrapeTimeout = 5 * time.Second

// Sessions is the part of the session store that a Collector uses.
type Sessions interface {
	// Server returns the state of the agent in a pod.
	Server(pod types.UID) sessions.ServerState
	// Proxy returns the state of the proxy in a pod.
	Proxy(pod types.UID) sessions.ProxyState
	// QueueLength returns the number of players in the queue of a ServerGroup.
	QueueLength(group types.NamespacedName) int
}

// Collector computes the metrics on each scrape, so a series disappears with its object. A standby
// exports only that it is not the leader, because a sum over all managers would otherwise count each
// object twice. If the cache cannot be read, the scrape fails instead of reporting zeros.
type Collector struct {
	// Context is canceled when the manager stops.
	Context context.Context
	// Reader reads from the cache. Its objects are not copied and must not be modified.
	Reader   client.Reader
	Sessions Sessions
	Recorder *Recorder
	// Externals says whether that kind can be read.
	Externals kube.ExternalServers
	// Expiry returns when the channel's certificates expire, or false until they are loaded.
	Expiry func() (certs.Expiry, bool)
	// Elected is closed when this manager becomes the leader.
	Elected <-chan struct{}
	Clock   clock.PassiveClock
	// Version is the version of the manager.
	Version string
}

// Describe implements prometheus.Collector.
func (*Collector) Describe(ch chan<- *prometheus.Desc) {
	for _, metric := range All() {
		ch <- metric.desc
	}
}

// Collect implements prometheus.Collector.
func (c *Collector) Collect(ch chan<- prometheus.Metric) {
	out := output{to: ch}
	select {
	case <-c.Elected:
	default:
		out.set(leaderMetric, 0, c.Version)
		return
	}
	ctx, cancel := context.WithTimeout(c.Context, scrapeTimeout)
	defer cancel()
	for _, collect := range []func(context.Context, output) error{c.collectServerGroups, c.collectProxyGroups, c.collectExternals, c.collectNetworks, c.collectHealth} {
		if err := collect(ctx, out); err != nil {
			ch <- prometheus.NewInvalidMetric(leaderMetric.desc, err)
			return
		}
	}
	out.set(leaderMetric, 1, c.Version)
	if expiry, loaded := c.Expiry(); loaded {
		out.set(certificateMetric, expiry.CA.Unix(), certificateCA)
		out.set(certificateMetric, expiry.Serving.Unix(), certificateServing)
	}
}

func (c *Collector) collectServerGroups(ctx context.Context, out output) error {
	in, err := live.List(ctx, c.Reader, "", client.UnsafeDisableDeepCopy)
	if err != nil {
		return err
	}
	collectClaims(out, in)
	groups, now := make(map[types.NamespacedName]*serverTotals, len(in.Groups)), c.Clock.Now()
	for i := range in.Groups {
		groups[client.ObjectKeyFromObject(&in.Groups[i])] = newServerTotals(&in.Groups[i])
	}
	for i := range in.Servers {
		server := &in.Servers[i]
		if totals := groups[types.NamespacedName{Namespace: server.Namespace, Name: server.Spec.GroupRef.Name}]; totals != nil {
			totals.add(server, c.Sessions, now)
		}
	}
	for name, totals := range groups {
		past := c.Recorder.snapshot(groupKey{naming.RoleServer, name})
		totals.collect(out.forObject(name), past)
		collectWorlds(out.forObject(name), totals.group.Status.Worlds, past.wakes, now)
		out.forObject(name).set(queueLengthMetric, int64(c.Sessions.QueueLength(name)))
	}
	return nil
}

func (c *Collector) collectProxyGroups(ctx context.Context, out output) error {
	var groups v1alpha1.ProxyGroupList
	if err := c.Reader.List(ctx, &groups, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing proxy groups: %w", err)
	}
	for i := range groups.Items {
		group := &groups.Items[i]
		pods, err := kube.ListGroupPods(ctx, c.Reader, group.Namespace, naming.RoleProxy, group.Name)
		if err != nil {
			return err
		}
		peers := map[string]int{}
		for i := range pods {
			if pod := &pods[i]; pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil {
				proxy := c.Sessions.Proxy(pod.UID)
				peers[peerState(proxy.Connected, proxy.Freshness)]++
			}
		}
		name := client.ObjectKeyFromObject(group)
		out := out.forObject(name)
		out.set(proxyPlayersMetric, valueOf(group.Status.ConnectedPlayers))
		out.set(proxiesMetric, int64(group.DesiredReplicas()))
		out.set(readyProxiesMetric, valueOf(group.Status.ReadyReplicas))
		out.setEach(peersMetric, peers, string(naming.RoleProxy))
		out.setEach(drainsMetric, c.Recorder.snapshot(groupKey{naming.RoleProxy, name}).drains, string(naming.RoleProxy))
	}
	return nil
}

func (c *Collector) collectExternals(ctx context.Context, out output) error {
	if !c.Externals.Available() {
		return nil
	}
	var externals v1alpha1.ExternalServerList
	if err := c.Reader.List(ctx, &externals, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing external servers: %w", err)
	}
	for i := range externals.Items {
		external := &externals.Items[i]
		conditions := external.Status.Conditions
		if accepted := apimeta.FindStatusCondition(conditions, v1alpha1.ConditionAccepted); accepted != nil && accepted.Reason == v1alpha1.ReasonNameTaken {
			continue
		}
		out := out.forObject(client.ObjectKeyFromObject(external))
		out.set(externalJoinableMetric, oneIf(observe.TakesPlayers(external)))
		out.set(externalPlayersMetric, valueOf(external.Status.Players))
		out.set(externalSeatsMetric, int64(external.Spec.MaxPlayers))
		out.set(agentPanicsMetric, int64(c.Sessions.Server(types.UID(external.Status.PodUID)).Report.GetPanics()), string(naming.RoleExternal))
	}
	return nil
}

func (c *Collector) collectNetworks(ctx context.Context, out output) error {
	var networks v1alpha1.NetworkList
	if err := c.Reader.List(ctx, &networks, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing networks: %w", err)
	}
	for i := range networks.Items {
		network := &networks.Items[i]
		out := out.forObject(client.ObjectKeyFromObject(network))
		out.set(networkPlayersMetric, valueOf(network.Status.OnlinePlayers))
		out.set(channelDegradedMetric, oneIf(apimeta.IsStatusConditionTrue(network.Status.Conditions, v1alpha1.ConditionChannelDegraded)))
		out.set(rulesEnforcedMetric, oneIf(!apimeta.IsStatusConditionFalse(network.Status.Conditions, v1alpha1.ConditionJoinRulesEnforced)))
	}
	return nil
}

// peerState returns the state of an agent's or a proxy's session.
func peerState(connected bool, freshness sessions.Freshness) string {
	switch {
	case !connected:
		return stateDisconnected
	case freshness != sessions.Fresh:
		return stateSilent
	}
	return stateReporting
}

func valueOf(count *int32) int64 { return int64(ptr.Deref(count, 0)) }

func oneIf(condition bool) int64 {
	if condition {
		return 1
	}
	return 0
}
