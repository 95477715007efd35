// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/worldbackups"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// holds is the result of the two guards of a world, for its players' UUIDs and for its version.
type holds struct {
	// group has the authentication and the VERSION that are in effect.
	group   authentication.Group
	allowed v1alpha1.AllowedVersion
	// versionHold explains a held change of VERSION, or is empty.
	versionHold string
	// server is the world that versionHold is about, or nil.
	server *v1alpha1.Server
}

// decideHolds updates the record first, because an edit can arrive together with the news of a start.
func decideHolds(wanted *v1alpha1.ServerGroup, observed observation) holds {
	group := nextRecord(wanted, observed).InEffect(wanted)
	allowed := joinable.Allow(group, observed.proxies)
	group = joinable.InEffect(group, allowed)
	return holds{group: group, allowed: allowed, versionHold: joinable.DescribeHold(group, allowed, observed.proxies)}
}

// observeHolds reports the worlds whose start is held, and returns those that must keep running because
// their next start would be.
func (o *observation) observeHolds() map[string]string {
	predicted := map[string]string{}
	for i := range o.objects {
		object, server := o.objects[i], &o.servers[i]
		pod := o.pods[types.UID(object.Status.PodUID)]
		var message string
		if !server.Current() || object.Status.Disk.LostMods != "" {
			message = starts.Obstacle(o.holds.group.ServerGroup, object, pod, o.now)
		}
		switch hold := starts.Held(pod); {
		case message != "":
			predicted[object.Name] = message
		case !hold.Found(), !server.Current():
		case o.needsNewPod(hold, server, pod):
			server.Spec = model.SpecOld
		default:
			if server.StartHeld = true; starts.Reason(hold) == v1alpha1.ReasonVersionHeld {
				message = starts.Describe(object, hold, o.now)
			}
		}
		if o.holds.versionHold == "" && message != "" {
			o.holds.versionHold, o.holds.server = message, object
		}
	}
	return predicted
}

// nameWayBack completes the explanation of a held downgrade.
func (o *observation) nameWayBack(backups *worldbackups.State) {
	server := o.holds.server
	if server == nil {
		return
	}
	pod := o.pods[types.UID(server.Status.PodUID)]
	for _, hold := range []preflight.Hold{starts.Predict(o.holds.group.ServerGroup, server, pod).Hold, starts.Held(pod)} {
		if hold.Cause == preflight.HoldDowngrade {
			hold.Subject = backups.DescribeWayBack(server, hold.To)
			o.holds.versionHold = starts.Describe(server, hold, o.now)
			return
		}
	}
}

// needsNewPod reports whether a hold would end in a new pod. A pod has the confirmations of its creation.
func (o *observation) needsNewPod(hold preflight.Hold, server *model.Server, pod *corev1.Pod) bool {
	if hold.Cause == preflight.HoldUnadmitted {
		return !joinable.IsUnadmitted(o.holds.group, o.proxies)
	}
	confirmed := slices.Contains(starts.Confirmations(o.holds.group.ServerGroup), hold.Confirmation)
	return server.Resize == model.ResizePending || confirmed && !slices.Contains(podspec.SpecOf(pod).Safeguard.Confirmed, hold.Confirmation)
}

// exposed returns the group that spec.expose follows. An invalid spec replaces no game, so it closes no Service.
func (o observation) exposed() authentication.Group {
	if o.invalidSpec.Found() && !o.holds.group.GameAuthenticates() {
		return o.holds.group.AsLastStarted()
	}
	return o.holds.group
}

// nextRecord reads the pods, because the spec may have changed since they were built.
func nextRecord(group *v1alpha1.ServerGroup, observed observation) authentication.Record {
	record := authentication.RecordOf(group)
	if group.IsEphemeral() {
		return record
	}
	started, ready := observed.newestPods()
	if group.Status.AllowedVersion.SpecHash == "" {
		started = cmp.Or(started, observed.newestRestoredPod())
	}
	if started != nil {
		record.LastStart = podspec.StartOf(started)
	}
	if ready != nil {
		record.Identity = cmp.Or(podspec.IdentityOf(ready), record.Identity)
	}
	switch network := observed.Network; {
	case network != nil && !authentication.IsOnline(network):
		record.Identity = v1alpha1.IdentityFromOfflineNetwork
	case network != nil && record.Identity == v1alpha1.IdentityFromOfflineNetwork:
		// The owner has confirmed the Network's new mode, and with it the UUIDs of this spec.
		record.Identity = record.InEffect(group).OnlineSource()
	case record.Identity == "" && slices.ContainsFunc(observed.objects, wasReady):
		// The first pod is gone already. An empty record would look like that of a release without the mode Game.
		record.Identity = record.InEffect(group).OnlineSource()
	}
	return record
}

// newestPods returns the newest pod whose game has started, and the newest that was Ready. Each may be nil.
func (o observation) newestPods() (*corev1.Pod, *corev1.Pod) {
	var started, ready *corev1.Pod
	for i := range o.objects {
		switch pod := o.pods[types.UID(o.objects[i].Status.PodUID)]; {
		case pod == nil:
		case wasReady(o.objects[i]):
			started, ready = newer(started, pod), newer(ready, pod)
		case gameHasStarted(pod):
			started = newer(started, pod)
		}
	}
	return started, ready
}

// newestRestoredPod ignores the Servers, which a restore of the namespace may leave out.
func (o observation) newestRestoredPod() *corev1.Pod {
	var newest *corev1.Pod
	for _, pod := range o.pods {
		if gameHasStarted(pod) {
			newest = newer(newest, pod)
		}
	}
	return newest
}

func newer(known, pod *corev1.Pod) *corev1.Pod {
	if known == nil || known.CreationTimestamp.Before(&pod.CreationTimestamp) {
		return pod
	}
	return known
}

func wasReady(server *v1alpha1.Server) bool { return ptr.Deref(server.Status.WasRegistered, false) }

func gameHasStarted(pod *corev1.Pod) bool {
	return podstatus.HasStarted(podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer))
}
