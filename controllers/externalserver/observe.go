// SPDX-License-Identifier: Apache-2.0

package externalserver

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// observation is the state that one reconcile reads.
type observation struct {
	observe.GroupNetwork

	now time.Time
	// external is nil if the ExternalServer is deleted or being deleted.
	external *v1alpha1.ExternalServer
	rival    observe.NameRival
	// pod and policy are nil unless they were built for an ExternalServer of this name.
	pod     *corev1.Pod
	policy  *networkingv1.NetworkPolicy
	node    nodeState
	agent   sessions.ServerState
	proxies []sessions.ProxyAccess
}

func (r *Reconciler) observe(ctx context.Context, key types.NamespacedName) (observation, error) {
	observed := observation{now: r.Clock.Now()}
	if err := r.observeChildren(ctx, key, &observed); err != nil {
		return observed, err
	}
	external, err := observe.Get[v1alpha1.ExternalServer](ctx, r.Client, "external server", key)
	if err != nil {
		return observed, err
	}
	if external == nil || external.DeletionTimestamp != nil {
		r.memories.Forget(key)
		return observed, nil
	}
	observed.external, observed.proxies = external, r.Sessions.ProxiesOf(key)
	if observed.node, err = r.observeNode(ctx, observed.pod); err != nil {
		return observed, err
	}
	network := client.ObjectKey{Namespace: key.Namespace, Name: external.Spec.NetworkRef.Name}
	if observed.GroupNetwork, err = observe.NetworkOf(ctx, r.Client, external, network); err != nil {
		return observed, err
	}
	groups, groupsErr := kube.ListServerGroups(ctx, r.Client, network.Namespace, network.Name)
	externals, externalsErr := r.Externals.List(ctx, r.Client, network.Namespace, network.Name)
	server, serverErr := observe.Get[v1alpha1.Server](ctx, r.Client, "server", key)
	if server != nil && server.Spec.NetworkRef.Name != network.Name {
		server = nil
	}
	observed.rival = observe.Neighbours{Groups: groups, Externals: externals, Server: server}.RivalOf(external)
	return observed, errors.Join(groupsErr, externalsErr, serverErr)
}

func (r *Reconciler) observeChildren(ctx context.Context, key types.NamespacedName, observed *observation) error {
	child := client.ObjectKey{Namespace: key.Namespace, Name: naming.ExternalName(key.Name)}
	pod, podErr := observe.Get[corev1.Pod](ctx, r.Client, "pod", child)
	policy, policyErr := observe.Get[networkingv1.NetworkPolicy](ctx, r.Client, "network policy", child)
	if err := errors.Join(podErr, policyErr); err != nil {
		return err
	}
	if policy != nil && naming.ExternalOf(policy) != "" {
		observed.policy = policy
	}
	if last, known := r.pods.Get(key); known && (pod == nil || pod.UID != last) {
		r.Sessions.Forget(last)
		r.pods.Delete(key)
		r.pacers.Forget(child)
	}
	if pod != nil && naming.ExternalOf(pod) != "" {
		r.pods.Set(key, pod.UID)
		observed.pod, observed.agent = pod, r.Sessions.Server(pod.UID)
	}
	return nil
}

// owns reports whether a child belongs to this ExternalServer, and not to an earlier one of its name.
func (o observation) owns(child client.Object) bool {
	return o.external != nil && kube.OwnedBy(child, o.external.UID)
}

// players returns the server's count, or nil if it is unknown.
func (o observation) players() *int32 {
	if o.agent.Freshness != sessions.Fresh {
		return nil
	}
	return new(o.agent.Report.GetOnline())
}
