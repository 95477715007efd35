// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	networkName    = "production"
	groupName      = "survival"
	lobbyName      = "lobby"
	proxyGroupName = "front"
	maxReplicas    = 3
	// seats is the capacity of one server.
	seats = 10
	// imagePrefix is an image name without the last digit of its tag.
	imagePrefix = "ghcr.io/spawnery/purpur:26.3-0.34."
)

// step is one random action in a trial. A step with a higher weight is chosen more often.
type step struct {
	weight int
	do     func(*trial)
}

// steps returns all user actions and faults. If the order or a weight changes, an old seed no
// longer repeats the same trial.
func steps() []step {
	return []step{
		{5, deleteGroup},
		{8, createGroup},
		{8, recreateGroup},
		{7, changeReplicas},
		{6, letSleep},
		{6, wakeWorld},
		{5, stopWorld},
		{4, startWorlds},
		{4, changeImage},
		{8, changeSize},
		{7, deleteServer},
		{3, stripServer},
		{4, copyServer},
		{7, deletePod},
		{4, finishPod},
		{3, deleteNetwork},
		{5, createNetwork},
		{1, createProxies},
		{2, deleteProxies},
		{1, createLobby},
		{4, createClaim},
		{4, unlabelClaim},
		{2, growClaim},
		{8, importClaim},
		{8, swapClaims},
		{2, resetClaims},
		{3, createRival},
		{8, backUp},
		{3, backUpStoppedWorld},
		{7, restoreWorld},
		{3, restoreOverClaim},
		{2, drill},
		{5, deleteRun},
		{1, uninstall},
		{3, restartManager},
		{10, crashManager},
		{10, failRequests},
		{9, delayWatch},
		{4, setNodeFaults},
	}
}

// pick returns a random item, or false if the list is empty. It always draws exactly one random
// number, so that the length of the list does not change the numbers that later steps get.
func pick[T any](t *trial, items []T) (T, bool) {
	roll := t.random.IntN(1 << 16)
	if len(items) == 0 {
		var zero T
		return zero, false
	}
	return items[roll%len(items)], true
}

func (t *trial) randomPropagation() metav1.DeletionPropagation {
	picked, _ := pick(t, []metav1.DeletionPropagation{
		metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan,
	})
	return picked
}

// randomSize returns a storage size for a group or a claim.
func (t *trial) randomSize() resource.Quantity {
	picked, _ := pick(t, []string{"1Gi", "1536Mi", "2Gi", "3Gi"})
	return resource.MustParse(picked)
}

func createNetwork(t *trial) {
	err := t.userClient.Create(t.ctx, &v1alpha1.Network{ObjectMeta: t.user.objectMeta(networkName)})
	t.user.record(err, "create Network %s", networkName)
}

func deleteNetwork(t *trial) {
	t.user.delete("Network", &v1alpha1.Network{ObjectMeta: t.user.objectMeta(networkName)}, t.randomPropagation())
}

func createGroup(t *trial) {
	group := &v1alpha1.ServerGroup{ObjectMeta: t.user.objectMeta(groupName)}
	size := t.randomSize()
	if t.groupsCreated++; t.groupsCreated > 1 && t.random.IntN(2) == 0 {
		// Recreate the group with the smallest size, which may be less than its existing claims
		// request.
		size = resource.MustParse("1Gi")
	}
	class := expandableClass
	if t.random.IntN(4) == 0 {
		class = fixedClass
	}
	group.Spec = persistentSpec(1+t.random.Int32N(maxReplicas), size, class)
	err := t.userClient.Create(t.ctx, group)
	t.user.record(err, "create ServerGroup %s: %d replicas of %s of class %s", groupName, *group.Spec.Replicas, &size, class)
}

func persistentSpec(replicas int32, size resource.Quantity, class string) v1alpha1.ServerGroupSpec {
	return v1alpha1.ServerGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: networkName},
		Type:       v1alpha1.GroupPersistent, Image: imagePrefix + "0", MaxPlayers: seats,
		Replicas:                      &replicas,
		Storage:                       v1alpha1.Storage{Size: &size, StorageClassName: &class},
		Drain:                         v1alpha1.ServerDrain{TimeoutSeconds: clockSpeed},
		FailedRetentionSeconds:        new(int32(clockSpeed / 2)),
		TerminationGracePeriodSeconds: 1,
	}
}

func deleteGroup(t *trial) {
	t.user.delete("ServerGroup", &v1alpha1.ServerGroup{ObjectMeta: t.user.objectMeta(groupName)}, t.randomPropagation())
}

// recreateGroup deletes the group, waits up to a second for the deletion, and creates it with a new
// random spec. In half of the cases, it first increases the storage size.
func recreateGroup(t *trial) {
	if t.random.IntN(2) == 0 {
		largest := resource.MustParse("3Gi")
		t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = &largest }, "set the storage size of %s to %s", groupName, &largest)
		t.waitForGroup(300 * time.Millisecond)
	}
	deleteGroup(t)
	deleted := func() bool {
		return apierrors.IsNotFound(t.userClient.Get(t.ctx, t.user.key(groupName), &v1alpha1.ServerGroup{}))
	}
	for deadline := time.Now().Add(time.Second); time.Now().Before(deadline) && !deleted(); {
		t.triggerReconcile()
		sleep(t.ctx, 50*time.Millisecond)
	}
	createGroup(t)
}

func changeReplicas(t *trial) {
	replicas := t.random.Int32N(maxReplicas + 1)
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = &replicas }, "scale %s to %d replicas", groupName, replicas)
}

func changeImage(t *trial) {
	image := imagePrefix + string(rune('0'+t.random.IntN(3)))
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Image = image }, "set the image of %s to %s", groupName, image)
}

func changeSize(t *trial) {
	size := t.randomSize()
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = &size }, "set the storage size of %s to %s", groupName, &size)
}

func createLobby(t *trial) {
	group := &v1alpha1.ServerGroup{ObjectMeta: t.user.objectMeta(lobbyName)}
	group.Spec = v1alpha1.ServerGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: networkName},
		Type:       v1alpha1.GroupEphemeral, Image: imagePrefix + "0", MaxPlayers: seats,
		Scaling:                       v1alpha1.Scaling{MinReplicas: new(int32(1)), MaxReplicas: 2, SpareSlots: new(int32(1))},
		Drain:                         v1alpha1.ServerDrain{TimeoutSeconds: clockSpeed},
		TerminationGracePeriodSeconds: 1,
	}
	err := t.userClient.Create(t.ctx, group)
	t.user.record(err, "create ServerGroup %s", lobbyName)
	if err == nil {
		t.counters.increment(lobbiesCreated)
	}
}

func createProxies(t *trial) {
	group := &v1alpha1.ProxyGroup{ObjectMeta: t.user.objectMeta(proxyGroupName)}
	group.Spec = v1alpha1.ProxyGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: networkName},
		Replicas:   1,
		Expose:     v1alpha1.Expose{Type: v1alpha1.ExposeClusterIP, ClusterIP: v1alpha1.ExposeByClusterIP{Address: "play.example.org:25565"}},
		Routing:    v1alpha1.Routing{FallbackGroups: []string{groupName}},
		Drain:      v1alpha1.ProxyDrain{TimeoutSeconds: clockSpeed},
	}
	err := t.userClient.Create(t.ctx, group)
	t.user.record(err, "create ProxyGroup %s", proxyGroupName)
	if err == nil {
		t.counters.increment(proxyGroupsCreated)
	}
}

func deleteProxies(t *trial) {
	t.user.delete("ProxyGroup", &v1alpha1.ProxyGroup{ObjectMeta: t.user.objectMeta(proxyGroupName)}, t.randomPropagation())
}

func deleteServer(t *trial) {
	server, found := pick(t, t.user.listServers())
	policy := t.randomPropagation()
	if found {
		t.user.delete("Server", &server, policy)
	}
}

// stripServer removes either the owner references or the labels of a random Server.
func stripServer(t *trial) {
	server, found := pick(t, t.user.listServers())
	removeOwner := t.random.IntN(2) == 0
	if !found {
		return
	}
	before := server.DeepCopy()
	removed := "labels"
	if removeOwner {
		removed, server.OwnerReferences = "owner", nil
	} else {
		server.Labels = nil
	}
	t.user.record(t.userClient.Patch(t.ctx, &server, client.MergeFrom(before)), "remove the %s of Server %s", removed, server.Name)
}

// copyServer creates a second Server for an ordinal, like a user who applies the output of kubectl
// get under a new name. In one of four cases, it uses the ordinal's normal name, such as
// survival-0.
func copyServer(t *trial) {
	server, found := pick(t, t.user.listServers())
	useRegularName := t.random.IntN(4) == 0
	if !found || server.Spec.Ordinal == nil {
		return
	}
	t.serverCopies++
	duplicate := &v1alpha1.Server{ObjectMeta: t.user.objectMeta(fmt.Sprintf("%s-copy-%d", groupName, t.serverCopies)), Spec: server.Spec}
	if useRegularName {
		duplicate.Name = naming.PersistentServerName(groupName, *server.Spec.Ordinal)
	}
	duplicate.Labels, duplicate.OwnerReferences, duplicate.Finalizers = server.Labels, server.OwnerReferences, server.Finalizers
	t.user.record(t.userClient.Create(t.ctx, duplicate), "copy Server %s to %s, ordinal %d", server.Name, duplicate.Name, *duplicate.Spec.Ordinal)
}

func deletePod(t *trial) {
	pod, found := pick(t, t.user.listPods())
	force := t.random.IntN(2) == 0
	if !found {
		return
	}
	var options []client.DeleteOption
	if force {
		options = append(options, client.GracePeriodSeconds(0))
	}
	t.user.record(t.userClient.Delete(t.ctx, &pod, options...), "delete pod %s, force: %v", pod.Name, force)
}

// finishPod terminates a pod's containers, successfully or with an error.
func finishPod(t *trial) {
	pod, found := pick(t, t.user.listPods())
	succeeded := t.random.IntN(2) == 0
	if !found {
		return
	}
	t.node.stopAgent(pod.UID)
	terminated := corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", FinishedAt: metav1.Now()}
	pod.Status.Phase = corev1.PodFailed
	if succeeded {
		pod.Status.Phase, terminated.ExitCode, terminated.Reason = corev1.PodSucceeded, 0, "Completed"
	}
	pod.Status.Conditions = nil
	for i := range pod.Status.ContainerStatuses {
		pod.Status.ContainerStatuses[i].State = corev1.ContainerState{Terminated: &terminated}
		pod.Status.ContainerStatuses[i].Ready = false
	}
	t.user.record(t.userClient.Status().Update(t.ctx, &pod), "set pod %s to %s", pod.Name, pod.Status.Phase)
}

func restartManager(t *trial) {
	if t.manager != nil {
		t.stopManager()
		sleep(t.ctx, time.Duration(t.random.IntN(100))*time.Millisecond)
		t.startManager()
	}
}

func crashManager(t *trial) {
	if writes := 1 + t.random.IntN(12); t.manager != nil {
		t.manager.faults.crashAtWrite(writes)
	}
}

func failRequests(t *trial) {
	if requests := 10 + t.random.IntN(60); t.manager != nil {
		t.monitor.record(time.Now(), "API server: fails some of the next %d requests", requests)
		t.manager.faults.failRequests(requests)
	}
}

func delayWatch(t *trial) {
	resource, _ := pick(t, []string{"pods", "servers", "persistentvolumeclaims", "servergroups", "networks", "backups", "restores"})
	delay := time.Duration(100+t.random.IntN(900)) * time.Millisecond
	if t.manager != nil {
		t.counters.increment(staleCaches)
		t.monitor.record(time.Now(), "API server: delays the watch of %s for %s", resource, delay)
		t.manager.faults.delayWatch(resource, time.Now().Add(delay))
	}
}

func setNodeFaults(t *trial) {
	unreachable, volumesStuck := t.random.IntN(2) == 0, t.random.IntN(3) == 0
	t.monitor.record(time.Now(), "node: unreachable: %v, volumes stuck: %v", unreachable, volumesStuck)
	t.node.setFaults(unreachable, volumesStuck)
}
