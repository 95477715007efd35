// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// sleepAfterSeconds is a tenth of a real second.
const sleepAfterSeconds = clockSpeed / 10

// letSleep makes the group's worlds sleep, ends the requests that keep them awake, and waits for the
// first one to fall asleep.
func letSleep(t *trial) {
	t.user.editGroup(func(g *v1alpha1.ServerGroup) {
		g.Spec.Sleep.AfterSeconds = sleepAfterSeconds
		maps.DeleteFunc(g.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.AnnotationAwakePrefix) })
	}, "let %s sleep", groupName)
	if t.waitForState(v1alpha1.WorldAsleep) {
		t.counters.increment(worldsAsleep)
	}
}

// wakeWorld requests a world for up to one real second, so that some requests end during the start.
// In half of the cases, a backup races with that start.
func wakeWorld(t *trial) {
	ordinal, length, withBackup := t.random.Int32N(maxReplicas), time.Duration(1+t.random.IntN(clockSpeed))*time.Second, t.random.IntN(2) == 0
	if asleep := t.worldsIn(v1alpha1.WorldAsleep); len(asleep) > 0 {
		ordinal = asleep[int(ordinal)%len(asleep)]
		t.counters.increment(worldsWoken)
	}
	if withBackup {
		t.createBackup(v1alpha1.BackupSpec{Ordinal: &ordinal})
	}
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { keepAwake(g, ordinal, t.clock.Now().Add(length)) }, "wake ordinal %d for %s", ordinal, length)
}

// sleepAndWake first adds worlds, because one that has a player never falls asleep.
func sleepAndWake(t *trial) {
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = new(int32(maxReplicas)) }, "scale %s to %d replicas", groupName, maxReplicas)
	letSleep(t)
	wakeWorld(t)
}

func keepAwake(group *v1alpha1.ServerGroup, ordinal int32, until time.Time) {
	metav1.SetMetaDataAnnotation(&group.ObjectMeta, awakeAnnotation(ordinal), until.UTC().Format(time.RFC3339))
}

func awakeAnnotation(ordinal int32) string {
	return v1alpha1.AnnotationAwakePrefix + naming.PersistentServerName(groupName, ordinal)
}

// stopWorld stops a world. In half of the cases, it waits for the stop.
func stopWorld(t *trial) {
	t.requestStop(t.random.Int32N(maxReplicas - 1))
	if t.random.IntN(2) == 0 {
		t.waitForStop()
	}
}

// stopAndStart takes ordinal 0, because every new group has it.
func stopAndStart(t *trial) {
	t.requestStop(0)
	t.waitForStop()
	startWorlds(t)
}

func (t *trial) requestStop(ordinal int32) {
	t.user.editGroup(func(g *v1alpha1.ServerGroup) {
		if !slices.Contains(g.Spec.StoppedOrdinals, ordinal) {
			g.Spec.StoppedOrdinals = append(g.Spec.StoppedOrdinals, ordinal)
		}
	}, "stop ordinal %d", ordinal)
}

func (t *trial) waitForStop() {
	if t.waitForState(v1alpha1.WorldStopped) {
		t.counters.increment(worldsStopped)
	}
}

func startWorlds(t *trial) {
	t.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.StoppedOrdinals = nil }, "start the stopped ordinals")
}

// requestAllWorlds starts and wakes every world until the end of the trial. The group keeps spec.sleep.
func (t *trial) requestAllWorlds(group *v1alpha1.ServerGroup) {
	if len(group.Spec.StoppedOrdinals) > 0 {
		startWorlds(t)
	}
	until := t.start.Add(2 * clockSpeed * timeout)
	if group.Spec.Sleep.AfterSeconds > 0 && group.Annotations[awakeAnnotation(0)] != until.UTC().Format(time.RFC3339) {
		t.user.editGroup(func(g *v1alpha1.ServerGroup) {
			for ordinal := range int32(maxReplicas) {
				keepAwake(g, ordinal, until)
			}
		}, "wake all ordinals")
	}
}

// waitForState reports whether a world reaches a state within five seconds.
func (t *trial) waitForState(state v1alpha1.WorldState) bool {
	for deadline := time.Now().Add(5 * time.Second); time.Now().Before(deadline) && t.ctx.Err() == nil; {
		if len(t.worldsIn(state)) > 0 {
			return true
		}
		t.triggerReconcile()
		sleep(t.ctx, 200*time.Millisecond)
	}
	return false
}

func (t *trial) worldsIn(state v1alpha1.WorldState) []int32 {
	var ordinals []int32
	for _, world := range t.checkStops() {
		if world.State == state {
			ordinals = append(ordinals, *world.Ordinal)
		}
	}
	return ordinals
}

// checkStops returns the group's status.worlds, and lets the monitor check it. The group is read last,
// so its status is newer than each run that it is compared with.
func (t *trial) checkStops() []v1alpha1.WorldStatus {
	now := t.clock.Now()
	for _, pod := range t.user.listPods() {
		if pod.Status.Phase == corev1.PodRunning {
			t.monitor.observeRunning(pod.Name, now)
		}
	}
	ranAt := t.monitor.lastRuns()
	var group v1alpha1.ServerGroup
	if t.userClient.Get(t.ctx, t.user.key(groupName), &group) != nil {
		return nil
	}
	t.monitor.checkStops(time.Now(), ranAt, group.Status.Worlds)
	return group.Status.Worlds
}
