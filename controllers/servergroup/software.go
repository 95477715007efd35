// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// nextSoftware returns status.software. It follows the newest Ready server that has the current spec and the last
// request for an update. That server has got the previous value, unless the owner has changed it or it cannot be had.
func nextSoftware(group *v1alpha1.ServerGroup, observed *observation) v1alpha1.InstalledSoftware {
	previous, request := group.Status.Software, podspec.UpdateRequest(group)
	server := newestReady(observed, request)
	if server == nil {
		return previous
	}
	next := server.Status.Software
	next.Version, next.UsedConfirmations, next.SpecHash = cmp.Or(next.Version, server.Status.Game.Version), nil, podspec.SoftwareHash(group)
	if kept := podspec.KeptSoftware(group); next.Name == "" && group.IsEphemeral() && (next.Version == "" || next.Version == kept.Version) {
		// The agent's reports arrive one by one, and that of 0.8.0 names no build.
		next.Name, next.Version, next.Build, next.Selection = kept.Name, kept.Version, kept.Build, kept.Selection
	}
	if next.Name == previous.Name && next.Version == previous.Version && next.Build == previous.Build {
		next.InstalledAt = cmp.Or(previous.InstalledAt, next.InstalledAt)
	}
	next.Image, next.UpdatedFor = podspec.PinnedImageOf(observed.pods[types.UID(server.Status.PodUID)], group.Spec.Image), previous.UpdatedFor
	if request > podspec.HandledUpdate(group) {
		next.UpdatedFor = &metav1.Time{Time: time.Unix(request, 0)}
	}
	return next
}

func newestReady(observed *observation, request int64) *v1alpha1.Server {
	var newest *v1alpha1.Server
	for i, object := range observed.objects {
		server := &observed.servers[i]
		if server.Phase != v1alpha1.ServerReady || server.Spec != model.SpecCurrent || observed.podHash == "" ||
			newest != nil && !newest.CreationTimestamp.Before(&object.CreationTimestamp) {
			continue
		}
		if pod := observed.pods[types.UID(object.Status.PodUID)]; pod != nil && podspec.UpdateOf(pod) >= request {
			newest = object
		}
	}
	return newest
}
