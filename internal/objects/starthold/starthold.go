// SPDX-License-Identifier: Apache-2.0

// Package starthold finds and explains a start that the prepare container holds, because it could damage the world.
package starthold

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/objects/versionhold"
)

// maxQuoteBytes limits each text that comes from a pod.
const maxQuoteBytes = 200

// Hold is a held start. The zero value means that there is none.
type Hold struct {
	// Reason is a reason of a Server's Accepted condition, and Message has the cause and the ways out.
	Reason, Message string
	// Change is set if the version of the world holds the start, and Cause otherwise.
	Change serverspec.VersionChange
	Cause  serverspec.HoldCause
	// Confirmation is the value with which the owner can end the hold, or empty.
	Confirmation string
}

// Found reports whether there is a hold.
func (h Hold) Found() bool { return h.Reason != "" }

// IsHeld reports whether a pod's prepare container keeps the game from starting. The pod may be nil.
func IsHeld(pod *corev1.Pod) bool { return Of(&v1alpha1.Server{}, pod).Found() }

// Of returns the hold of a Server's pod, which may be nil.
func Of(server *v1alpha1.Server, pod *corev1.Pod) Hold {
	if pod == nil {
		return Hold{}
	}
	exit, found := podstatus.LastExit(pod, podstatus.Container(pod.Status.InitContainerStatuses, naming.ContainerPrepare))
	if !found {
		return Hold{}
	}
	if change, held := versionhold.OfPod(pod); held {
		return Hold{Reason: v1alpha1.ReasonVersionHeld, Message: versionhold.Describe(server, change), Change: change}
	}
	if hold, parsed := serverspec.ParseHold(exit.Message); parsed && exit.ExitCode == serverspec.ExitHeld {
		return Describe(server, hold)
	}
	return Hold{}
}

// Describe explains a hold. It returns the zero value for an unknown cause.
func Describe(server *v1alpha1.Server, hold serverspec.Hold) Hold {
	described := Hold{Reason: v1alpha1.ReasonVersionHeld, Cause: hold.Cause, Confirmation: shorten.Bytes(hold.Confirmation, maxQuoteBytes)}
	subject := shorten.Bytes(hold.Subject, maxQuoteBytes)
	annotate := func(name string) string {
		return fmt.Sprintf("kubectl annotate servergroup %s -n %s --overwrite %s=%s", server.Spec.GroupRef.Name, server.Namespace, name, described.Confirmation)
	}
	makeRoom := fmt.Sprintf("Raise spec.storage.size, or delete files with kubectl spawnery files rm. To list them: kubectl spawnery files ls %s -n %s",
		server.Name, server.Namespace)
	if hold.Missing != "" {
		makeRoom = "It needs " + shorten.Bytes(hold.Missing, maxQuoteBytes) + " more. " + makeRoom
	}
	switch hold.Cause {
	case serverspec.HoldDiskFull:
		described.Reason = v1alpha1.ReasonDiskFull
		described.Message = fmt.Sprintf("%s is stopped, because its disk has no room for a save. It starts by itself when there is room. %s", server.Name, makeRoom)
	case serverspec.HoldNoRoomForCopy:
		described.Message = fmt.Sprintf("%s is held for %s, because it cannot be undone, and the claim has no room for a copy of the world. "+
			"If the last update was less than a week ago, the earlier copy stays too. %s. You can also undo the change. To continue without a copy, run: %s",
			subject, server.Name, makeRoom, annotate(v1alpha1.AnnotationConfirmNoCopy))
	case serverspec.HoldMountInWorld:
		described.Message = fmt.Sprintf("the upgrade of %s is held, because the new version moves the world into a new folder, and the mount at %s "+
			"would make that fail. Remove the mount, and copy its files with a layer of server.template instead. Or set VERSION back", server.Name, subject)
	case serverspec.HoldOtherUUIDs:
		described.Reason = v1alpha1.ReasonAuthenticationHeld
		described.Message = fmt.Sprintf("%s does not start, because its world last ran in a mode with other UUIDs, so its players would lose their "+
			"inventories and land claims. Give the Network's onlineMode and the group's server.authentication and server.forwarding their "+
			"earlier values, or confirm the change with: %s", server.Name, annotate(v1alpha1.AnnotationConfirmAuthentication))
	default:
		return Hold{}
	}
	return described
}
