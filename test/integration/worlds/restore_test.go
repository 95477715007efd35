// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"fmt"
	"time"

	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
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
		t.checkStops()
		t.repair()
		err := t.user.checkGroupRunning()
		if err == nil {
			err = t.checkRunsEnded()
		}
		if err == nil {
			return nil
		}
		t.triggerReconcile()
		var group v1alpha1.ServerGroup
		_ = t.userClient.Get(t.ctx, t.user.key(groupName), &group)
		return fmt.Errorf("%w\n%s", err, describeConditions(&group))
	}).WithPolling(100*time.Millisecond).Should(Succeed(), "the group did not recover after the faults ended")
}

// repair acts like a user who fixes the problems that the operator reports.
func (t *trial) repair() {
	var group v1alpha1.ServerGroup
	switch err := t.userClient.Get(t.ctx, t.user.key(groupName), &group); {
	case apierrors.IsNotFound(err):
		createGroup(t)
		return
	case err != nil:
		return
	}
	if err := t.userClient.Get(t.ctx, t.user.key(networkName), &v1alpha1.Network{}); apierrors.IsNotFound(err) {
		createNetwork(t)
	}
	if group.Annotations[v1alpha1.AnnotationRetry] == "" {
		t.user.editGroup(func(g *v1alpha1.ServerGroup) {
			metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationRetry, "1")
		}, "set the retry annotation")
	}
	t.requestAllWorlds(&group)
	t.user.resolveConflicts(&group)
	t.user.finishImports(&group)
	t.user.chooseNewerWorld(&group)
	t.abandonFailedRestores(&group)
}
