// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// user reads and changes the objects in a trial's namespace, and records its actions in the history.
// It draws no random numbers: the steps decide what it does.
type user struct {
	Gomega
	ctx       context.Context
	client    client.Client
	kube      kubernetes.Interface
	namespace string
	monitor   *monitor
	counters  *counters
}

// delete deletes an object with a propagation policy.
func (u *user) delete(kind string, object client.Object, policy metav1.DeletionPropagation) {
	u.record(u.client.Delete(u.ctx, object, client.PropagationPolicy(policy)), "delete %s %s, %s", kind, object.GetName(), policy)
}

// record adds a user's action and its error, if any, to the history.
func (u *user) record(err error, format string, args ...any) {
	line := "user: " + fmt.Sprintf(format, args...)
	if err != nil {
		line += ": " + err.Error()
	}
	u.monitor.record(time.Now(), "%s", line)
}

func (u *user) objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: u.namespace, Name: name}
}

func (u *user) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: u.namespace, Name: name}
}

// listServers returns the Servers of the Persistent group.
func (u *user) listServers() []v1alpha1.Server {
	var list v1alpha1.ServerList
	if err := u.client.List(u.ctx, &list, client.InNamespace(u.namespace)); err != nil {
		u.record(err, "list Servers")
	}
	var found []v1alpha1.Server
	for i := range list.Items {
		if list.Items[i].Spec.GroupRef.Name == groupName {
			found = append(found, list.Items[i])
		}
	}
	return found
}

func (u *user) listPods() []corev1.Pod {
	var list corev1.PodList
	if err := u.client.List(u.ctx, &list, client.InNamespace(u.namespace)); err != nil {
		u.record(err, "list pods")
	}
	return list.Items
}

func (u *user) listClaims() []corev1.PersistentVolumeClaim {
	var list corev1.PersistentVolumeClaimList
	u.Expect(u.client.List(u.ctx, &list, client.InNamespace(u.namespace))).To(Succeed())
	return list.Items
}

// editGroup patches the group. The patch cannot conflict with the manager's writes.
func (u *user) editGroup(change func(*v1alpha1.ServerGroup), format string, args ...any) {
	before := &v1alpha1.ServerGroup{}
	err := u.client.Get(u.ctx, u.key(groupName), before)
	if err == nil {
		after := before.DeepCopy()
		change(after)
		err = u.client.Patch(u.ctx, after, client.MergeFrom(before))
	}
	u.record(err, format, args...)
}

func (u *user) newClaim(name string, size resource.Quantity) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: u.objectMeta(name),
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: new(expandableClass),
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
		},
	}
}

// patchClaim simulates a user who patches a claim. The patch fails if the claim has changed since
// it was read.
func (u *user) patchClaim(claim *corev1.PersistentVolumeClaim, change map[string]any) error {
	if change["metadata"] == nil {
		change["metadata"] = map[string]any{}
	}
	change["metadata"].(map[string]any)["resourceVersion"] = claim.ResourceVersion
	patch, err := json.Marshal(change)
	if err != nil {
		return err
	}
	_, err = u.kube.CoreV1().PersistentVolumeClaims(u.namespace).Patch(
		u.ctx, claim.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: userFieldManager})
	return err
}

// setManagedBy sets the managed-by label of a claim. A nil value removes it.
func (u *user) setManagedBy(claim *corev1.PersistentVolumeClaim, value any) error {
	return u.patchClaim(claim, map[string]any{"metadata": map[string]any{"labels": map[string]any{naming.LabelManagedBy: value}}})
}

func (u *user) handOver(claim *corev1.PersistentVolumeClaim, group string) error {
	return u.patchClaim(claim, map[string]any{"metadata": map[string]any{"labels": map[string]any{v1alpha1.LabelWorldOf: group}}})
}

func (u *user) createImportedClaim(name string) {
	claim := u.newClaim(name, resource.MustParse("1Gi"))
	claim.Labels = map[string]string{naming.LabelManagedBy: naming.ManagedBy, v1alpha1.LabelWorldOf: groupName}
	u.record(u.client.Create(u.ctx, claim), "create claim %s", name)
}

func (u *user) createFormerPod(claim string) {
	pod := &corev1.Pod{ObjectMeta: u.objectMeta(formerPrefix + claim)}
	pod.Spec.Volumes = []corev1.Volume{{Name: "world"}}
	pod.Spec.Volumes[0].PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}
	pod.Spec.Containers = []corev1.Container{{
		Name: "game", Image: "example.test/former", VolumeMounts: []corev1.VolumeMount{{Name: "world", MountPath: "/data"}},
	}}
	err := u.client.Create(u.ctx, pod)
	u.record(err, "create pod %s on claim %s", pod.Name, claim)
	if err == nil {
		u.counters.increment(formerPods)
	}
}

// removeFinalizers removes the finalizers of the trial's Servers.
func (u *user) removeFinalizers() {
	var servers v1alpha1.ServerList
	if u.client.List(u.ctx, &servers, client.InNamespace(u.namespace)) != nil {
		return
	}
	for i := range servers.Items {
		_ = u.client.Patch(u.ctx, &servers.Items[i], client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
	}
}

// resolveConflicts deletes the Servers and pods that block the group, and adds the operator's label
// to the claims that lack it.
func (u *user) resolveConflicts(group *v1alpha1.ServerGroup) {
	for _, server := range u.listServers() {
		stray := !metav1.IsControlledBy(&server, group) || strings.Contains(server.Name, "copy")
		if stray && server.DeletionTimestamp == nil && group.DeletionTimestamp == nil {
			u.record(u.client.Delete(u.ctx, &server), "delete conflicting Server %s", server.Name)
		}
	}
	for _, pod := range u.listPods() {
		if strings.HasPrefix(pod.Name, groupName) && metav1.GetControllerOf(&pod) == nil && pod.DeletionTimestamp == nil {
			u.record(u.client.Delete(u.ctx, &pod), "delete conflicting pod %s", pod.Name)
		}
	}
	for _, claim := range u.listClaims() {
		if !isManaged(&claim) {
			u.record(u.setManagedBy(&claim, naming.ManagedBy), "add the operator's label to claim %s", claim.Name)
		}
	}
}

// finishImports removes the other users of the group's claims, creates the claims that the group
// names, and hands all claims to the group.
func (u *user) finishImports(group *v1alpha1.ServerGroup) {
	if err := u.client.Delete(u.ctx, &v1alpha1.ServerGroup{ObjectMeta: u.objectMeta(rivalName)}); err == nil {
		u.record(err, "delete ServerGroup %s", rivalName)
	}
	for _, pod := range u.listPods() {
		if pod.Labels[naming.LabelGroup] != groupName && !naming.IsRunPod(&pod) && len(mountedClaims(&pod)) > 0 && pod.DeletionTimestamp == nil {
			u.record(u.client.Delete(u.ctx, &pod), "delete pod %s of another workload", pod.Name)
		}
	}
	exists := map[string]bool{}
	for _, claim := range u.listClaims() {
		exists[claim.Name] = true
		if naming.GroupOfClaim(&claim) != groupName {
			u.record(u.handOver(&claim, groupName), "hand claim %s to %s", claim.Name, groupName)
		}
	}
	for _, entry := range group.Spec.Storage.ExistingClaims {
		if !exists[entry.Name] && !strings.HasPrefix(entry.Name, restorePrefix) {
			u.createImportedClaim(entry.Name)
		}
	}
}

// checkGroupRunning returns an error unless each ordinal of the group has a running pod that mounts
// the ordinal's claim, and the group has no other pod.
func (u *user) checkGroupRunning() error {
	var group v1alpha1.ServerGroup
	if err := u.client.Get(u.ctx, u.key(groupName), &group); err != nil {
		return err
	}
	if group.DeletionTimestamp != nil {
		return errors.New("the group is being deleted")
	}
	running := map[string][]string{}
	for _, pod := range u.listPods() {
		if pod.Labels[naming.LabelGroup] != groupName {
			continue
		}
		if pod.DeletionTimestamp != nil || pod.Status.Phase != corev1.PodRunning {
			return fmt.Errorf("pod %s is %s", pod.Name, podState(&pod))
		}
		running[pod.Name] = mountedClaims(&pod)
	}
	for ordinal := range *group.Spec.Replicas {
		name := naming.PersistentServerName(groupName, ordinal)
		if got, want := running[name], []string{claimOf(&group, ordinal)}; !slices.Equal(got, want) {
			return fmt.Errorf("pod %s is missing or mounts %v, want %v", name, got, want)
		}
		delete(running, name)
	}
	if len(running) > 0 {
		return fmt.Errorf("the group has extra pods: %v", running)
	}
	return nil
}

// ownerIsGone reports whether a run's pod is left to the garbage collector, which is slow to notice
// a kind whose CRD was created again.
func (u *user) ownerIsGone(pod *corev1.Pod) bool {
	var owner client.Object = &v1alpha1.Backup{}
	if !isBackup(pod) {
		owner = &v1alpha1.Restore{}
	}
	return u.client.Get(u.ctx, u.key(metav1.GetControllerOf(pod).Name), owner) != nil
}
