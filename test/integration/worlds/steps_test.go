// SPDX-License-Identifier: Apache-2.0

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
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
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
		{5, (*trial).deleteGroup},
		{8, (*trial).createGroup},
		{8, (*trial).recreateGroup},
		{7, (*trial).changeReplicas},
		{4, (*trial).changeImage},
		{8, (*trial).changeSize},
		{7, (*trial).deleteServer},
		{3, (*trial).stripServer},
		{4, (*trial).copyServer},
		{7, (*trial).deletePod},
		{4, (*trial).finishPod},
		{3, (*trial).deleteNetwork},
		{5, (*trial).createNetwork},
		{1, (*trial).createProxies},
		{2, (*trial).deleteProxies},
		{1, (*trial).createLobby},
		{4, (*trial).createClaim},
		{4, (*trial).unlabelClaim},
		{2, (*trial).growClaim},
		{8, (*trial).importClaim},
		{8, (*trial).swapClaims},
		{2, (*trial).resetClaims},
		{3, (*trial).createRival},
		{8, (*trial).backUp},
		{3, (*trial).backUpStoppedWorld},
		{7, (*trial).restoreWorld},
		{3, (*trial).restoreOverClaim},
		{2, (*trial).drill},
		{5, (*trial).deleteRun},
		{1, (*trial).uninstall},
		{3, (*trial).restartManager},
		{10, (*trial).crashManager},
		{10, (*trial).failRequests},
		{9, (*trial).delayWatch},
		{4, (*trial).setNodeFaults},
	}
}

// recordAction adds a user's action and its error, if any, to the history.
func (t *trial) recordAction(err error, format string, args ...any) {
	line := "user: " + fmt.Sprintf(format, args...)
	if err != nil {
		line += ": " + err.Error()
	}
	t.monitor.record(time.Now(), "%s", line)
}

func (t *trial) objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: t.namespace, Name: name}
}

func (t *trial) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: t.namespace, Name: name}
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

func (t *trial) createNetwork() {
	err := t.userClient.Create(t.ctx, &v1alpha1.Network{ObjectMeta: t.objectMeta(networkName)})
	t.recordAction(err, "create Network %s", networkName)
}

func (t *trial) deleteNetwork() {
	policy := t.randomPropagation()
	err := t.userClient.Delete(t.ctx, &v1alpha1.Network{ObjectMeta: t.objectMeta(networkName)}, client.PropagationPolicy(policy))
	t.recordAction(err, "delete Network %s, %s", networkName, policy)
}

func (t *trial) createGroup() {
	group := &v1alpha1.ServerGroup{ObjectMeta: t.objectMeta(groupName)}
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
	t.recordAction(err, "create ServerGroup %s: %d replicas of %s of class %s", groupName, *group.Spec.Replicas, &size, class)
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

func (t *trial) deleteGroup() {
	policy := t.randomPropagation()
	err := t.userClient.Delete(t.ctx, &v1alpha1.ServerGroup{ObjectMeta: t.objectMeta(groupName)}, client.PropagationPolicy(policy))
	t.recordAction(err, "delete ServerGroup %s, %s", groupName, policy)
}

// recreateGroup deletes the group, waits up to a second for the deletion, and creates it with a new
// random spec. In half of the cases, it first increases the storage size.
func (t *trial) recreateGroup() {
	if t.random.IntN(2) == 0 {
		largest := resource.MustParse("3Gi")
		t.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = &largest }, "set the storage size of %s to %s", groupName, &largest)
		t.waitForGroup(300 * time.Millisecond)
	}
	t.deleteGroup()
	deleted := func() bool {
		return apierrors.IsNotFound(t.userClient.Get(t.ctx, t.key(groupName), &v1alpha1.ServerGroup{}))
	}
	for deadline := time.Now().Add(time.Second); time.Now().Before(deadline) && !deleted(); {
		t.triggerReconcile()
		sleep(t.ctx, 50*time.Millisecond)
	}
	t.createGroup()
}

// editGroup patches the group. The patch cannot conflict with the manager's writes.
func (t *trial) editGroup(change func(*v1alpha1.ServerGroup), format string, args ...any) {
	before := &v1alpha1.ServerGroup{}
	err := t.userClient.Get(t.ctx, t.key(groupName), before)
	if err == nil {
		after := before.DeepCopy()
		change(after)
		err = t.userClient.Patch(t.ctx, after, client.MergeFrom(before))
	}
	t.recordAction(err, format, args...)
}

func (t *trial) changeReplicas() {
	replicas := t.random.Int32N(maxReplicas + 1)
	t.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = &replicas }, "scale %s to %d replicas", groupName, replicas)
}

func (t *trial) changeImage() {
	image := imagePrefix + string(rune('0'+t.random.IntN(3)))
	t.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Image = image }, "set the image of %s to %s", groupName, image)
}

func (t *trial) changeSize() {
	size := t.randomSize()
	t.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = &size }, "set the storage size of %s to %s", groupName, &size)
}

func (t *trial) createLobby() {
	group := &v1alpha1.ServerGroup{ObjectMeta: t.objectMeta(lobbyName)}
	group.Spec = v1alpha1.ServerGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: networkName},
		Type:       v1alpha1.GroupEphemeral, Image: imagePrefix + "0", MaxPlayers: seats,
		Scaling:                       v1alpha1.Scaling{MinReplicas: new(int32(1)), MaxReplicas: 2, SpareSlots: new(int32(1))},
		Drain:                         v1alpha1.ServerDrain{TimeoutSeconds: clockSpeed},
		TerminationGracePeriodSeconds: 1,
	}
	err := t.userClient.Create(t.ctx, group)
	t.recordAction(err, "create ServerGroup %s", lobbyName)
	if err == nil {
		t.counters.increment(lobbiesCreated)
	}
}

func (t *trial) createProxies() {
	group := &v1alpha1.ProxyGroup{ObjectMeta: t.objectMeta(proxyGroupName)}
	group.Spec = v1alpha1.ProxyGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: networkName},
		Replicas:   1,
		Expose:     v1alpha1.Expose{Type: v1alpha1.ExposeClusterIP, ClusterIP: v1alpha1.ExposeByClusterIP{Address: "play.example.org:25565"}},
		Routing:    v1alpha1.Routing{FallbackGroups: []string{groupName}},
		Drain:      v1alpha1.ProxyDrain{TimeoutSeconds: clockSpeed},
	}
	err := t.userClient.Create(t.ctx, group)
	t.recordAction(err, "create ProxyGroup %s", proxyGroupName)
	if err == nil {
		t.counters.increment(proxyGroupsCreated)
	}
}

func (t *trial) deleteProxies() {
	policy := t.randomPropagation()
	err := t.userClient.Delete(t.ctx, &v1alpha1.ProxyGroup{ObjectMeta: t.objectMeta(proxyGroupName)}, client.PropagationPolicy(policy))
	t.recordAction(err, "delete ProxyGroup %s, %s", proxyGroupName, policy)
}

// listServers returns the Servers of the Persistent group.
func (t *trial) listServers() []v1alpha1.Server {
	var list v1alpha1.ServerList
	if err := t.userClient.List(t.ctx, &list, client.InNamespace(t.namespace)); err != nil {
		t.recordAction(err, "list Servers")
	}
	var found []v1alpha1.Server
	for i := range list.Items {
		if list.Items[i].Spec.GroupRef.Name == groupName {
			found = append(found, list.Items[i])
		}
	}
	return found
}

func (t *trial) deleteServer() {
	server, found := pick(t, t.listServers())
	policy := t.randomPropagation()
	if found {
		err := t.userClient.Delete(t.ctx, &server, client.PropagationPolicy(policy))
		t.recordAction(err, "delete Server %s, %s", server.Name, policy)
	}
}

// stripServer removes either the owner references or the labels of a random Server.
func (t *trial) stripServer() {
	server, found := pick(t, t.listServers())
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
	t.recordAction(t.userClient.Patch(t.ctx, &server, client.MergeFrom(before)), "remove the %s of Server %s", removed, server.Name)
}

// copyServer creates a second Server for an ordinal, like a user who applies the output of kubectl
// get under a new name. In one of four cases, it uses the ordinal's normal name, such as
// survival-0.
func (t *trial) copyServer() {
	server, found := pick(t, t.listServers())
	useRegularName := t.random.IntN(4) == 0
	if !found || server.Spec.Ordinal == nil {
		return
	}
	t.serverCopies++
	duplicate := &v1alpha1.Server{ObjectMeta: t.objectMeta(fmt.Sprintf("%s-copy-%d", groupName, t.serverCopies)), Spec: server.Spec}
	if useRegularName {
		duplicate.Name = podspec.PersistentServerName(groupName, *server.Spec.Ordinal)
	}
	duplicate.Labels, duplicate.OwnerReferences, duplicate.Finalizers = server.Labels, server.OwnerReferences, server.Finalizers
	t.recordAction(t.userClient.Create(t.ctx, duplicate), "copy Server %s to %s, ordinal %d", server.Name, duplicate.Name, *duplicate.Spec.Ordinal)
}

func (t *trial) listPods() []corev1.Pod {
	var list corev1.PodList
	if err := t.userClient.List(t.ctx, &list, client.InNamespace(t.namespace)); err != nil {
		t.recordAction(err, "list pods")
	}
	return list.Items
}

func (t *trial) deletePod() {
	pod, found := pick(t, t.listPods())
	force := t.random.IntN(2) == 0
	if !found {
		return
	}
	var options []client.DeleteOption
	if force {
		options = append(options, client.GracePeriodSeconds(0))
	}
	t.recordAction(t.userClient.Delete(t.ctx, &pod, options...), "delete pod %s, force: %v", pod.Name, force)
}

// finishPod terminates a pod's containers, successfully or with an error.
func (t *trial) finishPod() {
	pod, found := pick(t, t.listPods())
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
	t.recordAction(t.userClient.Status().Update(t.ctx, &pod), "set pod %s to %s", pod.Name, pod.Status.Phase)
}

func (t *trial) restartManager() {
	if t.manager != nil {
		t.stopManager()
		sleep(t.ctx, time.Duration(t.random.IntN(100))*time.Millisecond)
		t.startManager()
	}
}

func (t *trial) crashManager() {
	if writes := 1 + t.random.IntN(12); t.manager != nil {
		t.manager.faults.crashAtWrite(writes)
	}
}

func (t *trial) failRequests() {
	if requests := 10 + t.random.IntN(60); t.manager != nil {
		t.monitor.record(time.Now(), "API server: fails some of the next %d requests", requests)
		t.manager.faults.failRequests(requests)
	}
}

func (t *trial) delayWatch() {
	resource, _ := pick(t, []string{"pods", "servers", "persistentvolumeclaims", "servergroups", "networks", "backups", "restores"})
	delay := time.Duration(100+t.random.IntN(900)) * time.Millisecond
	if t.manager != nil {
		t.counters.increment(staleCaches)
		t.monitor.record(time.Now(), "API server: delays the watch of %s for %s", resource, delay)
		t.manager.faults.delayWatch(resource, time.Now().Add(delay))
	}
}

func (t *trial) setNodeFaults() {
	unreachable, volumesStuck := t.random.IntN(2) == 0, t.random.IntN(3) == 0
	t.monitor.record(time.Now(), "node: unreachable: %v, volumes stuck: %v", unreachable, volumesStuck)
	t.node.setFaults(unreachable, volumesStuck)
}
