// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	byNetwork = "spec.networkRef.name"
	byGroup   = "spec.groupRef.name"
	byPodUID  = "status.podUID"
	// byRoleAndGroup and byRoleAndNetwork index pods by their labels. A label selector alone makes
	// the cache visit every pod of the namespace.
	byRoleAndGroup   = "roleAndGroup"
	byRoleAndNetwork = "roleAndNetwork"
	// byNetworkUnlessGame is the Network of every pod except those of games that have left the phase Pending.
	byNetworkUnlessGame = "networkUnlessGame"
	// byStartingWorld is "true" for a persistent Server that is Pending or Starting.
	byStartingWorld = "startingWorld"
)

// RegisterIndexes adds all indexes to the cache. It fails if an index already exists.
func RegisterIndexes(ctx context.Context, indexer client.FieldIndexer) error {
	return errors.Join(
		addIndex(ctx, indexer, byNetwork, func(o *v1alpha1.ServerGroup) string { return o.Spec.NetworkRef.Name }),
		addIndex(ctx, indexer, byNetwork, func(o *v1alpha1.ProxyGroup) string { return o.Spec.NetworkRef.Name }),
		addIndex(ctx, indexer, byNetwork, func(o *v1alpha1.Server) string { return o.Spec.NetworkRef.Name }),
		addIndex(ctx, indexer, byNetwork, func(o *v1alpha1.JoinRule) string { return o.Spec.NetworkRef.Name }),
		addIndex(ctx, indexer, byGroup, func(o *v1alpha1.Server) string { return o.Spec.GroupRef.Name }),
		addIndex(ctx, indexer, byGroup, func(o *v1alpha1.ScaleBoost) string { return o.Spec.GroupRef.Name }),
		registerRunIndexes(ctx, indexer),
		addIndex(ctx, indexer, byPodUID, func(o *v1alpha1.Server) string { return o.Status.PodUID }),
		addIndex(ctx, indexer, byStartingWorld, func(o *v1alpha1.Server) string { return strconv.FormatBool(isStartingWorld(o)) }),
		addIndex(ctx, indexer, byRoleAndGroup, roleAndGroup),
		addIndex(ctx, indexer, byRoleAndNetwork, func(o *corev1.Pod) string {
			return podKey(naming.Role(o.Labels[naming.LabelRole]), o.Labels[naming.LabelNetwork])
		}),
		addIndex(ctx, indexer, byNetworkUnlessGame, networkUnlessGame),
	)
}

func podKey(role naming.Role, owner string) string { return string(role) + "/" + owner }

func roleAndGroup(pod *corev1.Pod) string {
	return podKey(naming.Role(pod.Labels[naming.LabelRole]), pod.Labels[naming.LabelGroup])
}

func networkUnlessGame(pod *corev1.Pod) string {
	if pod.Labels[naming.LabelRole] == string(naming.RoleServer) && pod.Status.Phase != corev1.PodPending {
		return ""
	}
	return pod.Labels[naming.LabelNetwork]
}

func isStartingWorld(server *v1alpha1.Server) bool {
	return server.Spec.Ordinal != nil && (server.Status.Phase == v1alpha1.ServerPending || server.Status.Phase == v1alpha1.ServerStarting)
}

// object is a pointer to T that implements client.Object.
type object[T any] interface {
	*T
	client.Object
}

func addIndex[T any, P object[T]](ctx context.Context, indexer client.FieldIndexer, field string, value func(*T) string) error {
	extract := func(o client.Object) []string {
		typed, ok := o.(P)
		if !ok {
			return nil
		}
		return []string{value((*T)(typed))}
	}
	return Wrap(indexer.IndexField(ctx, P(new(T)), field, extract), "index %T by %s", new(T), field)
}

// ListGroupPods returns the pods with the labels of one group. They share memory with the cache and
// must not be modified.
func ListGroupPods(ctx context.Context, reader client.Reader, namespace string, role naming.Role, group string) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byRoleAndGroup: podKey(role, group)}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list %s pods of group %s", role, group)
}

// ListFilesPods is ListGroupPods for the files pods of a namespace, which have no naming.LabelGroup.
func ListFilesPods(ctx context.Context, reader client.Reader, namespace string) ([]corev1.Pod, error) {
	return ListGroupPods(ctx, reader, namespace, naming.RoleFiles, "")
}

// ListProxyPods returns the proxy pods of one Network. They share memory with the cache and must not
// be modified.
func ListProxyPods(ctx context.Context, reader client.Reader, namespace, network string) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := reader.List(ctx, &list, client.InNamespace(namespace),
		client.MatchingFields{byRoleAndNetwork: podKey(naming.RoleProxy, network)}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list proxy pods of network %s", network)
}

// ListPodsExceptGames returns the pods of one Network, but of its Servers' pods only those that are Pending.
// They share memory with the cache and must not be modified.
func ListPodsExceptGames(ctx context.Context, reader client.Reader, namespace, network string) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byNetworkUnlessGame: network}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list pods of network %s", network)
}

// ListStartingWorlds returns the persistent Servers of all namespaces that are Pending or Starting.
// They share memory with the cache and must not be modified.
func ListStartingWorlds(ctx context.Context, reader client.Reader) ([]v1alpha1.Server, error) {
	var list v1alpha1.ServerList
	err := reader.List(ctx, &list, client.MatchingFields{byStartingWorld: "true"}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list starting persistent servers")
}

// ListGroupServers returns the Servers of one group. They share memory with the cache and must not be
// modified.
func ListGroupServers(ctx context.Context, reader client.Reader, namespace, group string) ([]v1alpha1.Server, error) {
	var list v1alpha1.ServerList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byGroup: group}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list servers of group %s", group)
}

// ListNetworkServers returns the Servers of one Network. They share memory with the cache and must
// not be modified.
func ListNetworkServers(ctx context.Context, reader client.Reader, namespace, network string) ([]v1alpha1.Server, error) {
	var list v1alpha1.ServerList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byNetwork: network}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list servers of network %s", network)
}

// FindServerByPod returns the Server whose pod has the UID, or nil.
func FindServerByPod(ctx context.Context, reader client.Reader, namespace, podUID string) (*v1alpha1.Server, error) {
	var list v1alpha1.ServerList
	if err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byPodUID: podUID}); err != nil {
		return nil, fmt.Errorf("find the server of pod %s: %w", podUID, err)
	}
	if len(list.Items) != 1 {
		return nil, nil
	}
	return &list.Items[0], nil
}

// ListServerGroups returns the ServerGroups of one Network. They share memory with the cache and must
// not be modified.
func ListServerGroups(ctx context.Context, reader client.Reader, namespace, network string) ([]v1alpha1.ServerGroup, error) {
	var list v1alpha1.ServerGroupList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byNetwork: network}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list server groups of network %s", network)
}

// ListJoinRules returns the JoinRules of one Network. They share memory with the cache and must not
// be modified.
func ListJoinRules(ctx context.Context, reader client.Reader, namespace, network string) ([]v1alpha1.JoinRule, error) {
	var list v1alpha1.JoinRuleList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byNetwork: network}, client.UnsafeDisableDeepCopy)
	return list.Items, Wrap(err, "list join rules of network %s", network)
}

// ListProxyGroups returns the ProxyGroups of one Network.
func ListProxyGroups(ctx context.Context, reader client.Reader, namespace, network string) ([]v1alpha1.ProxyGroup, error) {
	var list v1alpha1.ProxyGroupList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byNetwork: network})
	return list.Items, Wrap(err, "list proxy groups of network %s", network)
}

// ListBoosts returns the ScaleBoosts of one group.
func ListBoosts(ctx context.Context, reader client.Reader, namespace, group string) ([]v1alpha1.ScaleBoost, error) {
	var list v1alpha1.ScaleBoostList
	err := reader.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{byGroup: group})
	return list.Items, Wrap(err, "list boosts of group %s", group)
}
