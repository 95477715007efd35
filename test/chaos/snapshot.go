// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// The groups of test/chaos/network.
const (
	hub      = "hub"
	survival = "survival"
	creative = "creative"
	island   = "island"
	plots    = "plots"
	vanilla  = "vanilla"
	// modded is the ExternalServer. Players use its name like that of a group.
	modded = "modded"
)

// supportingObjects are objects that the manager must create again after a deletion.
var supportingObjects = []string{"service/edge-proxy", "configmap/spawnery-channel", "pdb/hub-server", "pdb/survival-server"}

// snapshot is the state of the cluster at one time. It is never changed.
type snapshot struct {
	takenAt     time.Time
	networks    []v1alpha1.Network
	proxyGroups []v1alpha1.ProxyGroup
	groups      []v1alpha1.ServerGroup
	servers     []v1alpha1.Server
	externals   []v1alpha1.ExternalServer
	backups     []v1alpha1.Backup
	pods        []corev1.Pod
	claims      []corev1.PersistentVolumeClaim
	// objects lists the Services, ConfigMaps and budgets in the form of supportingObjects.
	objects  []string
	managers []corev1.Pod
	// leader is the name of the manager pod that holds the lease.
	leader string
}

func takeSnapshot(ctx context.Context, cluster client.Reader) (*snapshot, error) {
	var (
		networks       v1alpha1.NetworkList
		proxyGroups    v1alpha1.ProxyGroupList
		groups         v1alpha1.ServerGroupList
		servers        v1alpha1.ServerList
		externals      v1alpha1.ExternalServerList
		backups        v1alpha1.BackupList
		pods, managers corev1.PodList
		claimList      corev1.PersistentVolumeClaimList
		services       corev1.ServiceList
		configMaps     corev1.ConfigMapList
		budgets        policyv1.PodDisruptionBudgetList
		lease          coordinationv1.Lease
	)
	takenAt := time.Now()
	for _, list := range []client.ObjectList{&networks, &proxyGroups, &groups, &servers, &externals, &backups, &pods, &claimList, &services, &configMaps, &budgets} {
		if err := cluster.List(ctx, list, client.InNamespace(framework.Namespace)); err != nil {
			return nil, err
		}
	}
	err := errors.Join(
		cluster.List(ctx, &managers, client.InNamespace(framework.SystemNamespace)),
		client.IgnoreNotFound(cluster.Get(ctx, client.ObjectKey{Namespace: framework.SystemNamespace, Name: framework.Manager}, &lease)))
	if err != nil {
		return nil, err
	}
	return &snapshot{
		takenAt: takenAt, networks: networks.Items, proxyGroups: proxyGroups.Items, groups: groups.Items, servers: servers.Items,
		externals: externals.Items, backups: backups.Items,
		pods: pods.Items, claims: claimList.Items, managers: managers.Items, leader: framework.HolderPod(&lease),
		objects: slices.Concat(namesOf("service/", services.Items), namesOf("configmap/", configMaps.Items), namesOf("pdb/", budgets.Items)),
	}, nil
}

func namesOf[T any, P interface {
	*T
	GetName() string
}](prefix string, items []T) []string {
	names := make([]string, len(items))
	for i := range items {
		names[i] = prefix + P(&items[i]).GetName()
	}
	return names
}

func (s *snapshot) podsWithRole(role naming.Role) []corev1.Pod {
	return slices.DeleteFunc(slices.Clone(s.pods), func(pod corev1.Pod) bool { return pod.Labels[naming.LabelRole] != string(role) })
}

// isAsleep reports whether a world is asleep, and has no Server.
func (s *snapshot) isAsleep(world *sleepingWorld) bool {
	i := slices.IndexFunc(s.groups, func(g v1alpha1.ServerGroup) bool { return g.Name == world.group })
	return i >= 0 && claims.WorldStatus(&s.groups[i], world.ordinal).State == v1alpha1.WorldAsleep &&
		!slices.ContainsFunc(s.servers, func(server v1alpha1.Server) bool { return server.Name == world.server() })
}

// nodeOf returns the node of a pod, or "" if there is no such pod.
func (s *snapshot) nodeOf(pod string) string {
	if i := slices.IndexFunc(s.pods, func(p corev1.Pod) bool { return p.Name == pod }); i >= 0 {
		return s.pods[i].Spec.NodeName
	}
	return ""
}

// observer takes a snapshot every second. While the API server is down, it keeps the last one.
type observer struct {
	cluster client.Reader

	mu   sync.Mutex
	last snapshot
	// deletions has the time at which each proxy pod was deleted, by name.
	deletions map[string]time.Time
}

func (o *observer) run(ctx context.Context) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		if s, err := takeSnapshot(ctx, o.cluster); err == nil {
			o.store(s)
		}
	}, time.Second)
}

func (o *observer) store(s *snapshot) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.last = *s
	if o.deletions == nil {
		o.deletions = map[string]time.Time{}
	}
	for _, pod := range s.podsWithRole(naming.RoleProxy) {
		if _, known := o.deletions[pod.Name]; !known && pod.DeletionTimestamp != nil {
			// The deletionTimestamp is the end of the grace period.
			o.deletions[pod.Name] = pod.DeletionTimestamp.Add(-time.Duration(ptr.Deref(pod.DeletionGracePeriodSeconds, 0)) * time.Second)
		}
	}
}

// latest returns the last snapshot. It is empty until the first one has been taken.
func (o *observer) latest() *snapshot {
	o.mu.Lock()
	defer o.mu.Unlock()
	return new(o.last)
}

func (o *observer) proxyDeletions() map[string]time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	return maps.Clone(o.deletions)
}
