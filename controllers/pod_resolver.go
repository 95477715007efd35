// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc/auth"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// podResolver maps an authenticated pod to its Server or ProxyGroup. It does not trust names or
// labels. The UID of a server pod must be in the status of a Server or an ExternalServer, and a proxy
// pod must be owned by a ProxyGroup.
type podResolver struct {
	cache     client.Reader
	externals kube.ExternalServers
}

// ResolveServer returns the Server whose status names the pod.
func (p podResolver) ResolveServer(ctx context.Context, pod auth.Identity) (sessions.ServerPod, error) {
	server, err := kube.FindServerByPod(ctx, p.cache, pod.Namespace, string(pod.UID))
	if err != nil {
		return sessions.ServerPod{}, err
	}
	if server == nil {
		return p.resolveExternal(ctx, pod)
	}
	return sessions.ServerPod{
		UID:     pod.UID,
		Server:  client.ObjectKeyFromObject(server),
		Group:   server.Spec.GroupRef.Name,
		Network: server.Spec.NetworkRef.Name,
	}, nil
}

// resolveExternal returns the ExternalServer whose status names the pod.
func (p podResolver) resolveExternal(ctx context.Context, pod auth.Identity) (sessions.ServerPod, error) {
	var externals v1alpha1.ExternalServerList
	if p.externals.Available() {
		if err := p.cache.List(ctx, &externals, client.InNamespace(pod.Namespace), client.UnsafeDisableDeepCopy); err != nil {
			return sessions.ServerPod{}, fmt.Errorf("list external servers: %w", err)
		}
	}
	for i := range externals.Items {
		if external := &externals.Items[i]; external.Status.PodUID == string(pod.UID) {
			server := types.NamespacedName{Namespace: pod.Namespace, Name: naming.ExternalName(external.Name)}
			return sessions.ServerPod{UID: pod.UID, Server: server, Group: external.Name, Network: external.Spec.NetworkRef.Name, External: true}, nil
		}
	}
	return sessions.ServerPod{}, fmt.Errorf("no Server in namespace %s has pod %s yet", pod.Namespace, pod.UID)
}

// ResolveProxy returns the ProxyGroup that owns the pod.
func (p podResolver) ResolveProxy(ctx context.Context, identity auth.Identity) (sessions.ProxyPod, error) {
	key := types.NamespacedName{Namespace: identity.Namespace, Name: identity.Pod}
	var pod corev1.Pod
	if err := p.cache.Get(ctx, key, &pod); err != nil {
		return sessions.ProxyPod{}, fmt.Errorf("read proxy pod %s: %w", key, err)
	}
	owner := metav1.GetControllerOf(&pod)
	if pod.UID != identity.UID || owner == nil {
		return sessions.ProxyPod{}, fmt.Errorf("pod %s with UID %s is not known yet", key, identity.UID)
	}
	var group v1alpha1.ProxyGroup
	if err := p.cache.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: owner.Name}, &group); err != nil {
		return sessions.ProxyPod{}, fmt.Errorf("read proxy group %s: %w", owner.Name, err)
	}
	if group.UID != owner.UID {
		return sessions.ProxyPod{}, fmt.Errorf("pod %s belongs to no proxy group", key)
	}
	// A new manager may send the directory before it has reconciled the group, so the limit is needed here.
	return sessions.ProxyPod{
		UID: pod.UID, Pod: key, Group: group.Name, Network: group.Spec.NetworkRef.Name, AllowedGroups: group.Spec.Routing.AllowedGroups,
	}, nil
}
