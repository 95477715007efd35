// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// These are the limits of v1alpha1.InstalledSoftware.
const (
	maxWordLength     = 64
	maxNameLength     = 128
	maxSentenceLength = 1024
)

// install returns the release and the image that the Server's pod keeps, and how far an update may go.
func (rs *reconcileState) install(proxies joinable.Proxies) (serverspec.Install, string) {
	group := rs.observed.group
	install := serverspec.Install{Update: podspec.UpdateRequest(group), Admitted: joinable.Newest(rs.observed.inEffect, proxies)}
	kept := podspec.KeptSoftware(group)
	if rs.server.Spec.Ordinal == nil {
		// A world has its own record.
		install.Version, install.Build, install.Selection = kept.Version, kept.Build, kept.Selection
	}
	return install, kept.Image
}

// unpinImage lets a pod run the spec's image if the registry no longer serves the pinned one.
func (r *Reconciler) unpinImage(ctx context.Context, rs *reconcileState) result.Outcome {
	if rs.observed.pod == nil || !podspec.CannotPullPinned(rs.observed.pod) {
		return result.Continue()
	}
	pod, err := r.readPod(ctx, r.Live, rs.server)
	if pod == nil || pod.UID != rs.observed.pod.UID {
		return result.FromError(err)
	}
	unpinned, base := pod.DeepCopy(), pod.DeepCopy()
	podspec.Unpin(unpinned)
	// Clearing the UID in the base puts it into the patch.
	base.UID = ""
	err = r.Client.Patch(ctx, unpinned, client.StrategicMergeFrom(base), fieldOwner)
	return result.FromError(kube.Wrap(client.IgnoreNotFound(err), "give pod %s the spec's image", pod.Name))
}

// nextSoftware returns status.software. It keeps the last report while the agent is not connected.
func nextSoftware(previous v1alpha1.InstalledSoftware, report *agentv1alpha1.InstalledSoftware) v1alpha1.InstalledSoftware {
	if report == nil {
		return previous
	}
	next := v1alpha1.InstalledSoftware{
		Name: clean(report.GetName(), maxNameLength), Version: clean(report.GetVersion(), maxWordLength), Build: clean(report.GetBuild(), maxWordLength),
		Selection: clean(report.GetSelection(), maxWordLength), InstalledAt: timeOf(report.GetInstalledAt()),
		Change: clean(report.GetChange(), maxSentenceLength), ChangedAt: timeOf(report.GetChangedAt()),
		UpdatedFor: timeOf(report.GetUpdatedFor()), UpdateProblem: clean(report.GetUpdateProblem(), maxSentenceLength),
	}
	used := report.GetUsedConfirmations()
	for _, confirmation := range used[max(0, len(used)-preflight.MaxUsed):] {
		next.UsedConfirmations = append(next.UsedConfirmations, clean(confirmation, maxNameLength))
	}
	return next
}

// clean makes a text that the game can write safe for a status and a terminal.
func clean(text string, limit int) string {
	return shorten.Runes(strings.Map(func(r rune) rune {
		if !strconv.IsPrint(r) {
			return ' '
		}
		return r
	}, text), limit)
}

// timeOf returns nil for 0, and for a time that the API could not store.
func timeOf(seconds int64) *metav1.Time {
	if at := time.Unix(seconds, 0); seconds > 0 && seconds < 1<<37 {
		return &metav1.Time{Time: at}
	}
	return nil
}
