// SPDX-License-Identifier: Apache-2.0

// Package starts is the manager's side of package preflight. It predicts the check for a running world, and
// finds and explains a start that the agent holds.
package starts

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// maxQuoteBytes limits each text that comes from a pod.
const maxQuoteBytes = 200

// Held returns the hold with which a container of a world's pod has kept the game from starting. The pod may be nil.
func Held(pod *corev1.Pod) preflight.Hold {
	if pod == nil {
		return preflight.Hold{}
	}
	for _, status := range []*corev1.ContainerStatus{
		podstatus.Container(pod.Status.InitContainerStatuses, naming.ContainerPrepare),
		podstatus.Container(pod.Status.InitContainerStatuses, naming.ContainerImage),
		podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer),
	} {
		if exit, found := podstatus.LastExit(pod, status); found && IsHold(exit) {
			return preflight.ParseHold(exit.ExitCode, exit.Message)
		}
	}
	return preflight.Hold{}
}

// IsHold is false for an unknown cause, and for the exit of a game that only looks like a hold of 0.8.0.
func IsHold(exit podstatus.Exit) bool {
	hold := preflight.ParseHold(exit.ExitCode, exit.Message)
	isKnown := slices.ContainsFunc(preflight.Rules, func(rule preflight.Rule) bool { return rule.Cause == hold.Cause })
	return hold.Found() && isKnown && (exit.ExitCode == preflight.ExitHeld || exit.Container == naming.ContainerPrepare)
}

// Confirmations returns the values with which the owner of a group ends holds.
func Confirmations(group *v1alpha1.ServerGroup) []string {
	var given []string
	for _, name := range []string{v1alpha1.AnnotationConfirmNoCopy, v1alpha1.AnnotationConfirmAuthentication, v1alpha1.AnnotationConfirmDowngrade} {
		if value := group.Annotations[name]; value != "" {
			given = append(given, shorten.Bytes(value, maxQuoteBytes))
		}
	}
	return given
}

// Reason returns the reason of a held Server's Accepted condition.
func Reason(hold preflight.Hold) string {
	if hold.Cause == preflight.HoldDiskFull {
		return v1alpha1.ReasonDiskFull
	}
	if hold.Cause == preflight.HoldOtherUUIDs {
		return v1alpha1.ReasonAuthenticationHeld
	}
	return v1alpha1.ReasonVersionHeld
}

// Describe explains a hold with its remedies. It returns "" for none.
func Describe(server *v1alpha1.Server, hold preflight.Hold, now time.Time) string {
	for _, text := range []*string{&hold.Subject, &hold.Missing, &hold.Confirmation, &hold.From, &hold.To} {
		*text = shorten.Bytes(*text, maxQuoteBytes)
	}
	annotate := func(name, value string) string {
		return fmt.Sprintf("kubectl annotate servergroup %s -n %s --overwrite %s=%s", server.Spec.GroupRef.Name, server.Namespace, name, value)
	}
	makeRoom := fmt.Sprintf("Raise spec.storage.size, or delete files with kubectl spawnery files rm. To list them: kubectl spawnery files ls %s -n %s",
		server.Name, server.Namespace)
	makeRoom += DescribeCopies(server, CopiesToAPI(hold.Copies), now)
	if ptr.Deref(server.Status.Disk.Shared, false) {
		makeRoom = "The disk is shared, so a copy must leave a sixth of it free, and a larger claim may not help. " + makeRoom
	}
	if hold.Missing != "" {
		makeRoom = "It needs " + hold.Missing + " more. " + makeRoom
	}
	switch hold.Cause {
	case preflight.HoldDowngrade:
		wayBack := "the world from before the update"
		if hold.Subject != "" {
			wayBack += " (" + hold.Subject + ")"
		}
		return fmt.Sprintf("the downgrade of %s to %s is held, because version %s has already saved the world, and an older version can corrupt the world. Set "+
			"VERSION to %[3]s, or go back to %[6]s: kubectl spawnery restore %[1]s --before update --restart -n %[4]s. "+
			"To downgrade anyway, run: %[5]s",
			server.Name, hold.To, hold.From, server.Namespace, annotate(v1alpha1.AnnotationConfirmDowngrade, hold.Confirmation), wayBack)
	case preflight.HoldUnadmitted:
		return fmt.Sprintf("the upgrade of %s from %s to %s is held, because no proxy supports version %[3]s and the game would convert the world "+
			"permanently. Set VERSION to %[2]s, or upgrade Spawnery and restart the proxies, or use kubectl spawnery add-version. "+
			"To upgrade anyway, run: %[4]s", server.Name, hold.From, hold.To, annotate(v1alpha1.AnnotationConfirmVersion, hold.To))
	case preflight.HoldUnknownVersion:
		return fmt.Sprintf("%s does not start, because its world does not say which version of Minecraft has saved it, and the newest version "+
			"would convert it permanently. Set VERSION in spec.env to the world's version, or to LATEST", server.Name)
	case preflight.HoldMountInWorld:
		return fmt.Sprintf("the upgrade of %s is held, because the new version moves the world into a new folder, and the mount at %s "+
			"would make that fail. Remove the mount, and copy its files with a layer of server.template instead. Or set VERSION back", server.Name, hold.Subject)
	case preflight.HoldOtherUUIDs:
		return fmt.Sprintf("%s does not start, because its world last ran in a mode with other UUIDs, so its players would lose their "+
			"inventories and land claims. Give the Network's onlineMode and the group's server.authentication and server.forwarding their "+
			"earlier values, or confirm the change with: %s", server.Name, annotate(v1alpha1.AnnotationConfirmAuthentication, hold.Confirmation))
	case preflight.HoldDiskFull:
		return fmt.Sprintf("%s is stopped, because its disk has no room for a save. It starts by itself when there is room. %s", server.Name, makeRoom)
	case preflight.HoldNoRoomForCopy:
		return fmt.Sprintf("%s is held for %s, because it cannot be undone, and the claim has no room for a copy of the world. "+
			"You can undo the change, or make room. %s. To continue without a copy, for example after a backup, run: %s",
			hold.Subject, server.Name, makeRoom, annotate(v1alpha1.AnnotationConfirmNoCopy, hold.Confirmation))
	}
	return ""
}
