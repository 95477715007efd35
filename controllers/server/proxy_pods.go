// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// proxyPods remembers the proxy pods of each Network until one of them changes. Every reconcile needs
// them, and listing them from the cache copies each pod. It remembers nothing before watch is called.
type proxyPods struct {
	// mu is held while listing. An event follows its change of the cache, so it then always drops a
	// list that lacks the change.
	mu        sync.Mutex
	byNetwork map[client.ObjectKey][]corev1.Pod
}

// watch returns the handler that must get all events of pods. It enqueues nothing.
func (p *proxyPods) watch() handler.EventHandler {
	p.byNetwork = map[client.ObjectKey][]corev1.Pod{}
	return handler.EnqueueRequestsFromMapFunc(func(_ context.Context, pod client.Object) []reconcile.Request {
		if naming.Role(pod.GetLabels()[naming.LabelRole]) == naming.RoleProxy {
			p.mu.Lock()
			defer p.mu.Unlock()
			clear(p.byNetwork)
		}
		return nil
	})
}

// list returns the proxy pods of a Network. The slice is shared and must not be modified.
func (p *proxyPods) list(ctx context.Context, cache client.Reader, network client.ObjectKey) ([]corev1.Pod, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if pods, ok := p.byNetwork[network]; ok {
		return pods, nil
	}
	pods, err := kube.ListProxyPods(ctx, cache, network.Namespace, network.Name)
	// An empty list is not kept, because no event would drop it after its Network is deleted.
	if p.byNetwork != nil && len(pods) > 0 {
		p.byNetwork[network] = pods
	}
	return pods, err
}
