// SPDX-License-Identifier: Apache-2.0

package filespod

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	// startTimeout ends a pod that cannot start, and therefore cannot end by itself.
	startTimeout = 5 * time.Minute
	// recordTimeout keeps a group whose status cannot be written from locking its owner out.
	recordTimeout = time.Minute
	// minAge lets the plugin read why its pod has failed at the start.
	minAge = time.Minute
	// pollInterval is the time between two checks of a claim that has files pods.
	pollInterval = time.Second
)

// observation is a claim with its servers, backups and files pods.
type observation struct {
	mount claims.Mount
	// groups are those of the namespace. They share memory with the cache.
	groups []v1alpha1.ServerGroup
	pods   []corev1.Pod
	now    time.Time
}

type decision struct {
	admit, remove []*corev1.Pod
	recheck       time.Duration
}

func decide(o observation) decision {
	var d decision
	isFree := o.mount.FindServer(o.pods) == nil && !o.mount.CheckBackups(o.pods).Found()
	for i := range o.pods {
		pod := &o.pods[i]
		if !naming.IsFilesPod(pod) || pod.DeletionTimestamp != nil {
			continue
		}
		d.recheck = pollInterval
		if o.mustEnd(pod) {
			d.remove = append(d.remove, pod)
		} else if isFree && o.mount.IsHeldBy(pod) && pod.Annotations[naming.AnnotationAdmitted] == "" && !o.awaitsRecord(pod) {
			d.admit = append(d.admit, pod)
		}
	}
	return d
}

// awaitsRecord reports whether a group's status still says that the world has not changed since its stop.
// A writer waits until the group has noticed it, so that the next backup is not skipped.
func (o observation) awaitsRecord(pod *corev1.Pod) bool {
	rests := func(world v1alpha1.WorldBackupStatus) bool {
		return world.ClaimName == o.mount.Claim && world.StoppedAt != nil
	}
	return podspec.WritesFiles(pod) && o.now.Sub(pod.CreationTimestamp.Time) < recordTimeout &&
		slices.ContainsFunc(o.groups, func(group v1alpha1.ServerGroup) bool { return slices.ContainsFunc(group.Status.Backup.Worlds, rests) })
}

// mustEnd reports whether a pod has finished, cannot start, or may keep the volume from a server's new node.
func (o observation) mustEnd(pod *corev1.Pod) bool {
	switch age := o.now.Sub(pod.CreationTimestamp.Time); {
	case podstatus.Finished(pod):
		return age >= minAge
	case pod.Status.Phase == corev1.PodPending && age >= startTimeout:
		return true
	}
	server := o.mount.FindServer(o.pods)
	return server != nil && server.Spec.NodeName != "" && pod.Spec.NodeName != "" && server.Spec.NodeName != pod.Spec.NodeName
}
