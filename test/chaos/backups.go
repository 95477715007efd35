// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const backupManifest = `
apiVersion: spawnery.cloud/v1alpha1
kind: Backup
metadata: {name: %s}
spec: {groupRef: {name: %s}, ordinal: 0}
`

// createBackup creates a Backup of a group's first world, and returns its name.
func (b *testbed) createBackup(ctx context.Context, group string) (string, error) {
	name := fmt.Sprintf("%s-backup-%d", group, b.backups.Add(1))
	return name, b.apply(ctx, fmt.Sprintf(backupManifest, name, group))
}

// startBackup leaves a backup to the other faults of the round.
func startBackup(ctx context.Context, bed *testbed, t target) error {
	_, err := bed.createBackup(ctx, t.name)
	return err
}

// killBackup starts a backup, and kills its pod's first process while restic copies and autosave is off.
// It spares restic's other commands, because a killed prune blocks all backups for six minutes.
func killBackup(ctx context.Context, bed *testbed, t target) error {
	name, err := bed.createBackup(ctx, t.name)
	if err != nil {
		return err
	}
	var pod target
	err = bed.cluster.WaitFor(ctx, "the copy of Backup "+name, time.Minute, func(ctx context.Context) (string, bool) {
		if pod.uid == "" {
			pod.uid = bed.backupPodUID(ctx, name)
			return "no pod", false
		}
		pid, err := framework.FindProcess(pod.uid, "restic")
		return "restic does not copy", err == nil && framework.ResticCopies(pid)
	})
	if err != nil {
		return err
	}
	return kill("agent")(ctx, bed, pod)
}

// backupPodUID returns "" if the Backup has no pod, or if the API server does not answer.
func (b *testbed) backupPodUID(ctx context.Context, backup string) string {
	pods, _ := b.cluster.Pods(ctx, naming.RunRoleBackup)
	for i := range pods {
		if pods[i].Labels[naming.LabelBackup] == backup {
			return string(pods[i].UID)
		}
	}
	return ""
}

// backUp checks that a new backup succeeds at the first attempt.
func (p *prober) backUp(ctx context.Context, _ *framework.Players) error {
	name, err := p.bed.createBackup(ctx, survival)
	if err != nil {
		return err
	}
	var status v1alpha1.BackupStatus
	err = p.bed.cluster.WaitFor(ctx, "the end of Backup "+name, probeLimit, func(context.Context) (string, bool) {
		backups := p.observer.latest().backups
		if i := slices.IndexFunc(backups, func(backup v1alpha1.Backup) bool { return backup.Name == name }); i >= 0 {
			status = backups[i].Status
		}
		return fmt.Sprintf("%+v", status.Conditions), status.Phase.Ended()
	})
	if err == nil && status.Phase != v1alpha1.RunSucceeded {
		return fmt.Errorf("the Backup %s has failed: %+v", name, status.Conditions)
	}
	return err
}
