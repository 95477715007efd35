// SPDX-License-Identifier: Apache-2.0

package exposure

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Addresses describes how the Services of a group are reached.
type Addresses struct {
	// direct is the address of spec.expose, or "".
	direct string
	// pending names the Services whose load balancer has no address.
	pending []string
}

// Observe reads the addresses of a group's Services.
func Observe(ctx context.Context, reader client.Reader, m Members) (Addresses, error) {
	var found Addresses
	for _, name := range servicesOf(m.Group.ServerGroup) {
		service, err := observe.Get[corev1.Service](ctx, reader, "service", client.ObjectKey{Namespace: m.Group.Namespace, Name: name}, client.UnsafeDisableDeepCopy)
		switch {
		case service == nil || !kube.OwnedBy(service, m.Group.UID):
		case service.Spec.Type == corev1.ServiceTypeLoadBalancer && observe.LoadBalancerAddress(service) == "":
			found.pending = append(found.pending, name)
		case name == naming.ExposedName(m.Group.Name):
			found.direct, err = m.gameAddress(ctx, reader, service)
		}
		if err != nil {
			return found, err
		}
	}
	return found, nil
}

func servicesOf(group *v1alpha1.ServerGroup) []string {
	var names []string
	if authentication.IsExposed(group) {
		names = append(names, naming.ExposedName(group.Name))
	}
	if group.Spec.Service.Type == v1alpha1.ServiceLoadBalancer {
		names = append(names, naming.ServerServiceName(group.Name))
	}
	return names
}

// gameAddress names the game's own node for a node port, because the policy Local closes it on the others.
func (m Members) gameAddress(ctx context.Context, reader client.Reader, service *corev1.Service) (string, error) {
	game := podspec.GamePortOf(service)
	if game.Port == 0 {
		return "", nil
	}
	if service.Spec.Type != corev1.ServiceTypeNodePort {
		host := cmp.Or(observe.LoadBalancerAddress(service), service.Name+"."+service.Namespace+".svc")
		return net.JoinHostPort(host, strconv.Itoa(int(game.Port))), nil
	}
	for _, pod := range m.Pods {
		if pod.Name == naming.PersistentServerName(m.Group.Name, 0) && pod.Spec.NodeName != "" {
			return observe.NodeEndpoint(ctx, reader, pod.Spec.NodeName, game.NodePort)
		}
	}
	return "", nil
}

// Report sets the condition AddressAssigned, and returns status.address.
func (a Addresses) Report(conditions *status.Conditions, namespace string) string {
	if len(a.pending) > 0 {
		conditions.False(v1alpha1.ConditionAddressAssigned, v1alpha1.ReasonLoadBalancerPending, fmt.Sprintf(
			"a load balancer has no address yet. If this persists, check loadBalancerClass, give UDP ports their own Service in spec.service, "+
				"or use the NodePort type. To see the cloud provider's response, run: kubectl describe service %s -n %s", strings.Join(a.pending, " "), namespace))
	}
	return a.direct
}
