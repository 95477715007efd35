// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

const (
	// restorePrefix begins the names of claims that only Restores create.
	restorePrefix = "restored-"
	// runTriggerInterval spaces the annotations on runs, because each makes a status write conflict.
	runTriggerInterval = 500 * time.Millisecond
)

// randomRepository returns one of two repositories, so that runs both queue and overlap.
func (t *trial) randomRepository() v1alpha1.BackupRepository {
	return v1alpha1.BackupRepository{SecretRef: v1alpha1.LocalReference{Name: "restic-" + strconv.Itoa(t.random.IntN(2))}}
}

func (t *trial) createBackup(spec v1alpha1.BackupSpec) {
	t.runs++
	spec.GroupRef.Name, spec.Repository = groupName, t.randomRepository()
	backup := &v1alpha1.Backup{ObjectMeta: t.user.objectMeta("backup-" + strconv.Itoa(t.runs)), Spec: spec}
	t.user.record(t.userClient.Create(t.ctx, backup), "create Backup %s of %s", backup.Name, backuprun.PlannedClaim(backup, &v1alpha1.ServerGroup{
		ObjectMeta: t.user.objectMeta(groupName),
	}))
}

// backUp backs up the first ordinal, and in half of the cases also a random claim.
func backUp(t *trial) {
	t.createBackup(v1alpha1.BackupSpec{Ordinal: new(int32(0))})
	claim, found := pick(t, t.user.listClaims())
	if t.random.IntN(2) == 0 {
		if !found {
			claim.Name = "missing"
		}
		t.createBackup(v1alpha1.BackupSpec{ClaimName: claim.Name})
	}
}

// backUpStoppedWorld stops the group, and then lets a backup race with the start of the first server.
func backUpStoppedWorld(t *trial) {
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = new(int32(0)) }, "scale %s to 0 replicas", groupName)
	t.waitForGroup(1500 * time.Millisecond)
	t.createBackup(v1alpha1.BackupSpec{Ordinal: new(int32(0))})
	sleep(t.ctx, time.Duration(t.random.IntN(60))*time.Millisecond)
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = new(int32(1)) }, "scale %s to 1 replica", groupName)
}

func (t *trial) createRestore(claim string) {
	t.runs++
	restore := &v1alpha1.Restore{ObjectMeta: t.user.objectMeta("restore-" + strconv.Itoa(t.runs)), Spec: v1alpha1.RestoreSpec{
		GroupRef: v1alpha1.GroupReference{Name: groupName}, Source: v1alpha1.RestoreSource{Ordinal: new(int32(0))},
		Repository: t.randomRepository(), ClaimName: claim, Size: new(resource.MustParse("1Gi")), StorageClassName: new(expandableClass),
	}}
	t.user.record(t.userClient.Create(t.ctx, restore), "create Restore %s to claim %s", restore.Name, claim)
}

// restoreWorld gives the first ordinal a new claim, and restores to that claim. In half of the cases,
// it deletes a Server, so that its replacement meets the unfinished claim.
func restoreWorld(t *trial) {
	name := restorePrefix + strconv.Itoa(t.runs+1)
	t.createRestore(name)
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { assignClaim(g, 0, name) }, "give ordinal 0 the claim %s", name)
	if t.random.IntN(2) == 0 {
		deleteServer(t)
	}
}

// restoreOverClaim tries to restore to a claim that exists.
func restoreOverClaim(t *trial) {
	existing := slices.DeleteFunc(t.user.listClaims(), func(claim corev1.PersistentVolumeClaim) bool { return strings.HasSuffix(claim.Name, "-data") })
	claim, found := pick(t, existing)
	if !found {
		t.imports++
		claim.Name = importPrefix + strconv.Itoa(t.imports)
		t.user.createImportedClaim(claim.Name)
	}
	t.createRestore(claim.Name)
}

// drill tests the snapshot of the first ordinal. The monitor takes a drill that mounts a claim for a writer.
func drill(t *trial) {
	t.runs++
	drill := &v1alpha1.Restore{ObjectMeta: t.user.objectMeta("drill-" + strconv.Itoa(t.runs)), Spec: v1alpha1.RestoreSpec{
		GroupRef: v1alpha1.GroupReference{Name: groupName}, Source: v1alpha1.RestoreSource{Ordinal: new(int32(0))},
		Repository: t.randomRepository(), Size: new(resource.MustParse("1Gi")), Drill: new(true),
	}}
	t.user.record(t.userClient.Create(t.ctx, drill), "create drill %s", drill.Name)
}

// unfinishedRuns returns the Backups and Restores that have not ended.
func (t *trial) unfinishedRuns() []*backuprun.Run {
	if t.runs == 0 {
		return nil
	}
	return t.unfinishedRunsIn(t.userClient)
}

func (t *trial) unfinishedRunsIn(reader client.Reader) []*backuprun.Run {
	var backups v1alpha1.BackupList
	var restores v1alpha1.RestoreList
	_ = reader.List(t.ctx, &backups, client.InNamespace(t.namespace))
	_ = reader.List(t.ctx, &restores, client.InNamespace(t.namespace))
	var all []*backuprun.Run
	for i := range backups.Items {
		all = append(all, backuprun.OfBackup(&backups.Items[i]))
	}
	for i := range restores.Items {
		all = append(all, backuprun.OfRestore(&restores.Items[i]))
	}
	return slices.DeleteFunc(all, func(run *backuprun.Run) bool { return run.Status.Phase.Ended() })
}

func deleteRun(t *trial) {
	run, found := pick(t, t.unfinishedRuns())
	policy := t.randomPropagation()
	if found {
		t.user.record(t.userClient.Delete(t.ctx, run.Object, client.PropagationPolicy(policy)), "delete %s %s, %s", run.Kind, run.GetName(), policy)
	}
}

func (t *trial) triggerRuns(patch client.Patch) {
	if time.Since(t.runsTriggered) < runTriggerInterval {
		return
	}
	for _, run := range t.unfinishedRuns() {
		_ = t.userClient.Patch(t.ctx, run.Object, patch)
	}
	t.runsTriggered = time.Now()
}

// abandonFailedRestores takes each claim from the group that no Restore will complete.
func (t *trial) abandonFailedRestores(group *v1alpha1.ServerGroup) {
	for _, entry := range group.Spec.Storage.ExistingClaims {
		if !strings.HasPrefix(entry.Name, restorePrefix) || slices.ContainsFunc(t.unfinishedRuns(), func(run *backuprun.Run) bool { return run.Kind == podspec.KindRestore }) {
			continue
		}
		var claim corev1.PersistentVolumeClaim
		if t.userClient.Get(t.ctx, t.user.key(entry.Name), &claim) != nil || claims.IsRestoring(&claim) {
			resetClaims(t)
			return
		}
	}
}

// checkRunsEnded returns an error unless each run has ended and has deleted its pod.
func (t *trial) checkRunsEnded() error {
	if unfinished := t.unfinishedRuns(); len(unfinished) > 0 {
		return fmt.Errorf("%s %s has not ended: %+v", unfinished[0].Kind, unfinished[0].GetName(), unfinished[0].Status.Conditions)
	}
	for _, pod := range t.user.listPods() {
		if naming.IsRunPod(&pod) && metav1.GetControllerOf(&pod) != nil && !t.user.ownerIsGone(&pod) {
			return fmt.Errorf("pod %s is left over", pod.Name)
		}
	}
	return nil
}

// fakeExit returns the end of a run after a while. One in eight fails, and one in eight is killed.
func (n *fakeNode) fakeExit(ctx context.Context, _ *corev1.Pod) corev1.ContainerStateTerminated {
	n.randomSleep(ctx, 400*time.Millisecond)
	exit := corev1.ContainerStateTerminated{ExitCode: 137}
	switch n.randomInt(8) {
	case 0:
	case 1:
		exit.ExitCode, exit.Message = 1, encodeResult(job.Result{Failure: job.RepositoryUnreachable})
	default:
		exit.ExitCode, exit.Message = 0, encodeResult(job.Result{SnapshotID: "0123456789abcdef"})
	}
	return exit
}

// finishRun ends the pod of a run.
func (n *fakeNode) finishRun(ctx context.Context, pod *corev1.Pod) {
	run := n.fakeExit
	if n.hasOwner() {
		run = n.execute
	}
	exit := run(ctx, pod)
	pods := n.kube.CoreV1().Pods(pod.Namespace)
	for ctx.Err() == nil {
		current, err := pods.Get(ctx, pod.Name, metav1.GetOptions{})
		if err != nil || current.DeletionTimestamp != nil || isFinished(current) {
			return
		}
		kubelet.SetEnded(current, exit)
		if _, err := pods.UpdateStatus(ctx, current, metav1.UpdateOptions{FieldManager: userFieldManager}); err == nil {
			return
		}
	}
}

func encodeResult(result job.Result) string {
	encoded, _ := json.Marshal(result)
	return string(encoded)
}
