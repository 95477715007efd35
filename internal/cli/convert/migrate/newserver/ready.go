// SPDX-License-Identifier: Apache-2.0

package newserver

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/why"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
)

// explainInterval is how often a wait says why the server is not ready. It also gives the manager time to
// replace a failed server of an earlier attempt.
const explainInterval = 30 * time.Second

// Waiter waits for the groups of a manifest.
type Waiter struct {
	Cluster *objects.Cluster
	// Say receives the output of why.
	Say func(string)
}

// Await returns when the servers of some groups and the ProxyGroups are ready.
func (w Waiter) Await(ctx context.Context, groups []string, proxies []*unstructured.Unstructured) error {
	since := w.Cluster.Client.Clock.Now()
	return sequence.Run(ctx, sequence.For(func(ctx context.Context, name string) error {
		return w.await(ctx, "servergroup/"+name, func(ctx context.Context) (bool, bool, error) {
			now, err := Read(ctx, w.Cluster, name)
			return now.IsReady(), now.hasFailed(since), err
		})
	}, groups...), sequence.For(func(ctx context.Context, object *unstructured.Unstructured) error {
		return w.await(ctx, "proxygroup/"+object.GetName(), func(ctx context.Context) (bool, bool, error) {
			proxy, err := objects.Get[v1alpha1.ProxyGroup](ctx, w.Cluster, "ProxyGroup", object.GetName())
			return proxy != nil && proxy.Status.Phase == v1alpha1.GroupReady, proxy == nil, err
		})
	}, proxies...))
}

// await polls a group, and shows the output of why from time to time and after a failure.
func (w Waiter) await(ctx context.Context, group string, poll func(context.Context) (ready, failed bool, err error)) error {
	var shown string
	explain := func() {
		var text strings.Builder
		cmd := why.NewCommand(cluster.Through(w.Cluster.Client)) //nolint:contextcheck // The command gets ctx from cobra.
		cmd.SetArgs([]string{group})
		cmd.SetOut(&text)
		cmd.SetErr(io.Discard)
		if err := cmd.ExecuteContext(ctx); err == nil && text.String() != shown {
			shown = text.String()
			w.Say(shown)
		}
	}
	explained := time.Now()
	err := w.Cluster.Until(ctx, group+", which keeps trying to start", func(ctx context.Context) (bool, error) {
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

// Addresses prefers the old Services, which players already use. The first group must be a ServerGroup.
func Addresses(ctx context.Context, c *objects.Cluster, services []*corev1.Service, groups []*unstructured.Unstructured) []string {
	var addresses []string
	for _, old := range services {
		if service, _ := objects.Get[corev1.Service](ctx, c, "Service", old.Name); service != nil && len(service.Spec.Ports) > 0 {
			first, _ := Read(ctx, c, groups[0].GetName())
			addresses = append(addresses, addressOf(service, cmp.Or(first.Pod, &corev1.Pod{}).Status.HostIP)+" (service/"+old.Name+")")
		}
	}
	for _, object := range groups {
		group, _ := c.Reread(ctx, object)
		if address, _, _ := unstructured.NestedString(group.Object, "status", "address"); address != "" && len(services) == 0 {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

func addressOf(service *corev1.Service, node string) string {
	port, host := service.Spec.Ports[0], observe.LoadBalancerAddress(service)
	if host == "" && port.NodePort != 0 {
		return net.JoinHostPort(cmp.Or(node, "NODE"), strconv.Itoa(int(port.NodePort)))
	}
	return net.JoinHostPort(cmp.Or(host, service.Name+"."+service.Namespace+".svc"), strconv.Itoa(int(port.Port)))
}
