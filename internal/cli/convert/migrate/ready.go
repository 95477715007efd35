// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/why"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
)

// explainInterval is how often a wait says why the server is not ready. It also gives the manager time to
// replace a failed server of an earlier attempt.
const explainInterval = 30 * time.Second

// isReady accepts a sleeping world, which has started once. The group's phase is also Ready for a stopped one.
func (n newServer) isReady() bool {
	return n.group != nil && worlds.IsObserved(n.group) && n.group.Status.Phase == v1alpha1.GroupReady &&
		(n.server != nil && n.server.Status.Phase == v1alpha1.ServerReady || cluster.World{Group: n.group}.Status().State == v1alpha1.WorldAsleep)
}

// hasFailed takes the cluster's time at which the wait has begun.
func (n newServer) hasFailed(since time.Time) bool {
	if n.group == nil || n.server != nil && n.server.Status.Phase == v1alpha1.ServerFailed {
		return true
	}
	crashes := n.group.Status.RecentCrashes
	return len(crashes) > 0 && crashes[0].Time.After(since) || cluster.World{Group: n.group}.Status().State == v1alpha1.WorldFailed
}

// await polls a group, and shows the output of why from time to time and after a failure.
func (m *move) await(ctx context.Context, group string, poll func(context.Context) (ready, failed bool, err error)) error {
	var shown string
	explain := func() {
		var text strings.Builder
		//nolint:contextcheck // The command gets ctx from cobra.
		if err := m.call(ctx, why.NewCommand(cluster.Through(m.client)), &text, group); err == nil && text.String() != shown {
			shown = text.String()
			m.say("%s", shown)
		}
	}
	explained := time.Now()
	err := m.until(ctx, group+", which keeps trying to start", func(ctx context.Context) (bool, error) {
		ready, failed, err := poll(ctx)
		if ready || err != nil || time.Since(explained) < explainInterval {
			return ready, err
		}
		if explained = time.Now(); failed {
			return false, fmt.Errorf("%s has failed to start, for the cause that is shown above; to see its log: kubectl spawnery logs %[1]s", group)
		}
		explain()
		return false, nil
	})
	if err != nil {
		explain()
	}
	return err
}

// awaitNew ends the move with the addresses and the downtime.
func (m *move) awaitNew(ctx context.Context) error {
	since := m.client.Clock.Now()
	err := inOrder(ctx, bind(func(ctx context.Context, w *world) error {
		return m.await(ctx, "servergroup/"+w.name, func(ctx context.Context) (bool, bool, error) {
			var err error
			w.newServer, err = m.readNew(ctx, w)
			return w.isReady(), w.hasFailed(since), err
		})
	}, m.worlds...), bind(func(ctx context.Context, object *unstructured.Unstructured) error {
		return m.await(ctx, "proxygroup/"+object.GetName(), func(ctx context.Context) (bool, bool, error) {
			proxy, err := get[v1alpha1.ProxyGroup](ctx, m, "ProxyGroup", object.GetName())
			return proxy != nil && proxy.Status.Phase == v1alpha1.GroupReady, proxy == nil, err
		})
	}, m.objectsOf("ProxyGroup")...))
	if err != nil {
		return err
	}
	downtime := time.Since(m.downSince).Round(time.Second)
	m.say("\nThe new server is ready.")
	m.showAddresses(ctx)
	switch {
	case m.downSince.IsZero():
		return nil
	case m.isMeasured:
		m.say("Downtime: %s", downtime)
	default:
		m.say("Downtime: at most %s, including the interruption", downtime)
	}
	return m.markClaim(ctx, m.worlds[0], nil, fields{downSince: nil})
}

// showAddresses prefers the old Services, which players already use.
func (m *move) showAddresses(ctx context.Context) {
	var addresses []string
	for _, old := range m.Services {
		if service, _ := get[corev1.Service](ctx, m, "Service", old.Name); service != nil && len(service.Spec.Ports) > 0 {
			addresses = append(addresses, m.addressOf(service)+" (service/"+old.Name+")")
		}
	}
	for _, object := range m.objectsOf("ServerGroup", "ProxyGroup") {
		group, _ := m.reread(ctx, object)
		if address, _, _ := unstructured.NestedString(group.Object, "status", "address"); address != "" && len(m.Services) == 0 {
			addresses = append(addresses, address)
		}
	}
	m.say("Address: %s", cmp.Or(strings.Join(addresses, ", "), "none yet; a load balancer can take minutes. To see it: "+m.Kubectl("spawnery", "status")))
}

func (m *move) addressOf(service *corev1.Service) string {
	port, host := service.Spec.Ports[0], observe.LoadBalancerAddress(service)
	if host == "" && port.NodePort != 0 {
		node := cmp.Or(m.worlds[0].pod, &corev1.Pod{}).Status.HostIP
		return net.JoinHostPort(cmp.Or(node, "NODE"), strconv.Itoa(int(port.NodePort)))
	}
	return net.JoinHostPort(cmp.Or(host, service.Name+"."+m.Namespace+".svc"), strconv.Itoa(int(port.Port)))
}
