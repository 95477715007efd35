// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// UpdateRequest returns the time of a group's latest request for an update in Unix seconds, or 0. An annotation
// from before the group's creation has come with a manifest, and is no request.
func UpdateRequest(group *v1alpha1.ServerGroup) int64 {
	var request int64
	if at, err := time.Parse(time.RFC3339, group.Annotations[v1alpha1.AnnotationUpdateRequestedAt]); err == nil && at.Unix() > group.CreationTimestamp.Unix() {
		request = at.Unix()
	}
	if due := group.Status.ScheduledRestart.LastScheduleTime; due != nil {
		request = max(request, ScheduledUpdate(group, due.Time))
	}
	return request
}

// ScheduledUpdate returns the request that a due time of a group's scheduled restart makes, or 0.
func ScheduledUpdate(group *v1alpha1.ServerGroup, due time.Time) int64 {
	if !ptr.Deref(group.Spec.ScheduledRestart.UpdateSoftware, false) || !due.After(group.CreationTimestamp.Time) {
		return 0
	}
	return due.Unix()
}

// UpdateOf returns the UpdateRequest with which a pod was created.
func UpdateOf(pod *corev1.Pod) int64 {
	// A missing annotation gives 0.
	request, _ := strconv.ParseInt(pod.Annotations[naming.AnnotationUpdate], 10, 64)
	return request
}

// SoftwareHash returns the value of status.software.specHash for a group's spec.
func SoftwareHash(group *v1alpha1.ServerGroup) string {
	return serverspec.Digest(fmt.Sprint(softwareOf(group.Spec.Image, resolveEnv(group.Spec.Env))))
}

// HandledUpdate returns the last UpdateRequest with which a server of a group has been Ready.
func HandledUpdate(group *v1alpha1.ServerGroup) int64 {
	if handled := group.Status.Software.UpdatedFor; handled != nil {
		return handled.Unix()
	}
	return 0
}

// KeptSoftware returns what the next server of a group gets of status.software. A request for an update ends all
// of it, and an edit of the software all but the image.
func KeptSoftware(group *v1alpha1.ServerGroup) v1alpha1.InstalledSoftware {
	switch kept := group.Status.Software; {
	case HandledUpdate(group) < UpdateRequest(group):
		return v1alpha1.InstalledSoftware{}
	case kept.SpecHash != SoftwareHash(group):
		return v1alpha1.InstalledSoftware{Image: kept.Image}
	default:
		return kept
	}
}
