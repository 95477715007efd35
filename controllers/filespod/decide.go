// SPDX-License-Identifier: Apache-2.0

package filespod

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	// startTimeout ends a pod that cannot start, and therefore cannot end by itself.
	startTimeout = 5 * time.Minute
	// minAge lets the plugin read why its pod has failed at the start.
	minAge = time.Minute
	// pollInterval is the time between two checks of a claim that has files pods.
	pollInterval = 2 * time.Second
)

// observation is a claim with its servers, backups and files pods.
type observation struct {
	mount claims.Mount
	// claim is nil if it does not exist, or was not handed to the operator.
	claim *corev1.PersistentVolumeClaim
	pods  []corev1.Pod
	now   time.Time
}

type decision struct {
	// mark is the claim's new naming.AnnotationFilesChanged, or "" to keep it.
	mark          string
	admit, remove []*corev1.Pod
	recheck       time.Duration
}

func decide(o observation) decision {
	d := decision{mark: o.mark()}
	isFree := o.mount.FindServer(o.pods) == nil && !o.mount.CheckBackups(o.pods).Found()
	for i := range o.pods {
		pod := &o.pods[i]
		if !naming.IsFilesPod(pod) || pod.DeletionTimestamp != nil {
			continue
		}
		d.recheck = pollInterval
		if o.mustEnd(pod) {
			d.remove = append(d.remove, pod)
		} else if isFree && o.mount.IsHeldBy(pod) && pod.Annotations[naming.AnnotationAdmitted] == "" {
			d.admit = append(d.admit, pod)
		}
	}
	return d
}

// mark records on the claim that it is open, so that a manager that misses the pod's end still notices it.
func (o observation) mark() string {
	isOpen := slices.ContainsFunc(o.pods, func(pod corev1.Pod) bool { return podspec.WritesFiles(&pod) && !podstatus.Finished(&pod) })
	switch {
	case o.claim == nil, isOpen == (o.claim.Annotations[naming.AnnotationFilesChanged] == naming.FilesOpen):
		return ""
	case isOpen:
		return naming.FilesOpen
	}
	return o.now.UTC().Format(time.RFC3339)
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
