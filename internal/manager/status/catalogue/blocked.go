// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// startBlocked returns the entries of the StartBlocked condition that ServerGroups and ProxyGroups
// share.
func startBlocked(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionStartBlocked,
		isFalse(v1alpha1.ReasonNotBlocked, None, "The operator has not detected any problem that prevents a pod from starting. If a pod has been waiting for its volumes for less than a minute, the message names that pod."),
		isTrue(v1alpha1.ReasonQuotaExceeded, Error, "An object would exceed a ResourceQuota. The message quotes the error."),
		isTrue(v1alpha1.ReasonPodRefused, Error, "An admission rule, such as Pod Security, rejects an object, or a value in the spec cannot be read. The message quotes the error."),
		isTrue(v1alpha1.ReasonUnschedulable, Error, "A pod cannot be scheduled on any node. The message quotes the scheduler.").waits(),
		isTrue(v1alpha1.ReasonVolumesNotMounted, Error, "A node has not set up a pod's volumes or network within a minute. The message lists the objects that the pod mounts.").waits(),
		isTrue(v1alpha1.ReasonImagePullFailed, Error, "A node cannot pull an image. The message quotes the kubelet."),
		isTrue(v1alpha1.ReasonContainerNotStarted, Error, "A container cannot be created or started, for example because an environment variable references a missing Secret. The message quotes the kubelet."),
		isTrue(v1alpha1.ReasonOutOfMemory, Error, "A container was killed because it ran out of memory."),
		isTrue(v1alpha1.ReasonCrashLoopBackoff, Error, "A proxy or an agent exited and has not become ready again, or a sidecar exited before the "+
			"game started. The message gives the exit code."),
	)
}

func serverStartBlocked(kind string) []Entry {
	return append(startBlocked(kind), entries(kind, v1alpha1.ConditionStartBlocked,
		isTrue(v1alpha1.ReasonClaimNotBound, Error, "A pod has waited one minute for a PersistentVolumeClaim. The message names the claim.").waits(),
		isTrue(v1alpha1.ReasonClaimNotUsable, Error, "A running, sleeping or stopped world cannot use the claim that it needs for its next start. The message gives the cause and the remedy."),
		isTrue(v1alpha1.ReasonNodeNotReady, Error, "A persistent server's pod or volume is on a node that is not ready. The message repeats the Server's Ready condition.").temporary(),
		isTrue(v1alpha1.ReasonPrepareFailed, Error, "The game's files could not be prepared. The message names the layer, the file and key, the envFrom variable, or the init container."),
		isTrue(v1alpha1.ReasonVersionHeld, Error, "The game would downgrade its world, or convert the world to a version that no proxy supports. "+
			"Or new software needs a copy of the world that does not fit, or a mount would make the upgrade fail. The message gives the remedies."),
		isTrue(v1alpha1.ReasonDiskFull, Error, "A world is stopped, because its disk has no room for a save. It starts by itself when there is room."),
		isTrue(v1alpha1.ReasonAuthenticationHeld, Error, "The group or its Network was recreated with a mode that gives the players of a world other UUIDs."),
		isTrue(v1alpha1.ReasonGameExited, Error, "The game crashed, or exited before it was ready. The message gives the exit code."),
		isTrue(v1alpha1.ReasonNotForwarding, Error, "A server does not use player info forwarding. The message names the setting to change."),
		isTrue(v1alpha1.ReasonServerNotAccepted, Error, "A Server's pod cannot be created for another reason. The message repeats the Server's Accepted condition.").temporary(),
		isTrue(v1alpha1.ReasonOutdatedStart, Warning, "The group's spec has changed, but a world's server is still in its first start with the old "+
			"spec. The message gives the command that restarts the server with the new spec.").temporary(),
		isTrue(v1alpha1.ReasonServerFailed, Error, "A Server failed for another reason, such as a missed startup deadline. The message repeats the Server's Ready condition."),
	)...)
}
