// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// restore ends all faults, repairs the users' mistakes, and waits until every ordinal of the group
// runs on its world again.
func (t *trial) restore() {
	t.monitor.record(time.Now(), "restore: all faults end")
	t.node.setFaults(false, false)
	if t.crdsDeleted {
		t.reinstallCRDs()
	}
	if t.uninstalled {
		t.install()
	}
	if t.manager != nil {
		t.manager.faults.failRequests(0)
		t.manager.faults.crashAtWrite(0)
	}
	t.eventually(func() error {
		t.restartCrashedManager()
		t.startManager()
		t.repair()
		err := t.checkGroupRunning()
		if err == nil {
			err = t.checkRunsEnded()
		}
		if err != nil {
			t.triggerReconcile()
		}
		return err
	}).WithPolling(100*time.Millisecond).Should(Succeed(), "the group did not recover after the faults ended")
}

// repair acts like a user who fixes the problems that the operator reports.
func (t *trial) repair() {
	var group v1alpha1.ServerGroup
	switch err := t.userClient.Get(t.ctx, t.key(groupName), &group); {
	case apierrors.IsNotFound(err):
		t.createGroup()
		return
	case err != nil:
		return
	}
	if err := t.userClient.Get(t.ctx, t.key(networkName), &v1alpha1.Network{}); apierrors.IsNotFound(err) {
		t.createNetwork()
	}
	if group.Annotations[v1alpha1.AnnotationRetry] == "" {
		t.editGroup(func(g *v1alpha1.ServerGroup) {
			metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationRetry, "1")
		}, "set the retry annotation")
	}
	t.resolveConflicts(&group)
	t.finishImports(&group)
	t.abandonFailedRestores(&group)
}

// resolveConflicts deletes the Servers and pods that block the group, and adds the operator's label
// to the claims that lack it.
func (t *trial) resolveConflicts(group *v1alpha1.ServerGroup) {
	for _, server := range t.listServers() {
		stray := !metav1.IsControlledBy(&server, group) || strings.Contains(server.Name, "copy")
		if stray && server.DeletionTimestamp == nil && group.DeletionTimestamp == nil {
			t.recordAction(t.userClient.Delete(t.ctx, &server), "delete conflicting Server %s", server.Name)
		}
	}
	for _, pod := range t.listPods() {
		if strings.HasPrefix(pod.Name, groupName) && metav1.GetControllerOf(&pod) == nil && pod.DeletionTimestamp == nil {
			t.recordAction(t.userClient.Delete(t.ctx, &pod), "delete conflicting pod %s", pod.Name)
		}
	}
	for _, claim := range t.listClaims() {
		if !isManaged(&claim) {
			t.recordAction(t.setManagedBy(&claim, podspec.ManagedBy), "add the operator's label to claim %s", claim.Name)
		}
	}
}

// checkGroupRunning returns an error unless each ordinal of the group has a running pod that mounts
// the ordinal's claim, and the group has no other pod.
func (t *trial) checkGroupRunning() error {
	var group v1alpha1.ServerGroup
	if err := t.userClient.Get(t.ctx, t.key(groupName), &group); err != nil {
		return err
	}
	if group.DeletionTimestamp != nil {
		return errors.New("the group is being deleted")
	}
	running := map[string][]string{}
	for _, pod := range t.listPods() {
		if pod.Labels[podspec.LabelGroup] != groupName {
			continue
		}
		if pod.DeletionTimestamp != nil || pod.Status.Phase != corev1.PodRunning {
			return fmt.Errorf("pod %s is %s", pod.Name, podState(&pod))
		}
		running[pod.Name] = mountedClaims(&pod)
	}
	for ordinal := range *group.Spec.Replicas {
		name := podspec.PersistentServerName(groupName, ordinal)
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
