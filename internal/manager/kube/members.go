// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Members lists the Servers and pods that are read most often. It returns the cache's own objects, which
// must not be modified. A client's List copies about a kilobyte for each, even without a deep copy.
//
// The zero value lists through the reader. So does a cache that is restricted to some namespaces, because
// it does not expose its stores.
type Members struct {
	servers, pods toolscache.Indexer
}

// NewMembers adds its own indexes to the cache. Its users must watch Servers and pods, so that they start
// after those are synced.
func NewMembers(ctx context.Context, informers cache.Informers) (Members, error) {
	servers, serversErr := indexerOf(ctx, informers, map[string]func(*v1alpha1.Server) string{
		byGroup:   func(o *v1alpha1.Server) string { return o.Spec.GroupRef.Name },
		byNetwork: func(o *v1alpha1.Server) string { return o.Spec.NetworkRef.Name },
	})
	pods, podsErr := indexerOf(ctx, informers, map[string]func(*corev1.Pod) string{byRoleAndGroup: roleAndGroup})
	return Members{servers, pods}, Wrap(errors.Join(serversErr, podsErr), "index servers and pods")
}

func indexerOf[T any, P object[T]](ctx context.Context, informers cache.Informers, values map[string]func(*T) string) (toolscache.Indexer, error) {
	informer, err := informers.GetInformer(ctx, P(new(T)), cache.BlockUntilSynced(false))
	single, ok := informer.(toolscache.SharedIndexInformer)
	if !ok {
		return nil, err
	}
	indexers := toolscache.Indexers{}
	for name, value := range values {
		indexers[name] = func(item any) ([]string, error) {
			if typed, ok := item.(P); ok {
				return []string{typed.GetNamespace() + "/" + value(typed)}, nil
			}
			return nil, nil
		}
	}
	return single.GetIndexer(), single.AddIndexers(indexers)
}

// GroupServers is like ListGroupServers.
func (m Members) GroupServers(ctx context.Context, reader client.Reader, namespace, group string) ([]*v1alpha1.Server, error) {
	if m.servers == nil {
		return pointersTo(ListGroupServers(ctx, reader, namespace, group))
	}
	return byIndex[v1alpha1.Server](m.servers, byGroup, namespace+"/"+group)
}

// NetworkServers is like ListNetworkServers.
func (m Members) NetworkServers(ctx context.Context, reader client.Reader, namespace, network string) ([]*v1alpha1.Server, error) {
	if m.servers == nil {
		return pointersTo(ListNetworkServers(ctx, reader, namespace, network))
	}
	return byIndex[v1alpha1.Server](m.servers, byNetwork, namespace+"/"+network)
}

// GroupPods is like ListGroupPods for the pods of a ServerGroup.
func (m Members) GroupPods(ctx context.Context, reader client.Reader, namespace, group string) ([]*corev1.Pod, error) {
	if m.pods == nil {
		return pointersTo(ListGroupPods(ctx, reader, namespace, naming.RoleServer, group))
	}
	return byIndex[corev1.Pod](m.pods, byRoleAndGroup, namespace+"/"+podKey(naming.RoleServer, group))
}

func byIndex[T any](store toolscache.Indexer, index, key string) ([]*T, error) {
	items, err := store.ByIndex(index, key)
	found := make([]*T, 0, len(items))
	for _, item := range items {
		if typed, ok := item.(*T); ok {
			found = append(found, typed)
		}
	}
	return found, Wrap(err, "list the cached objects of %s", key)
}

func pointersTo[T any](items []T, err error) ([]*T, error) {
	pointers := make([]*T, len(items))
	for i := range items {
		pointers[i] = &items[i]
	}
	return pointers, err
}
