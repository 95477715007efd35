// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// startBlocked returns the entries of the StartBlocked condition that ServerGroups and ProxyGroups
// share.
func startBlocked(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionStartBlocked,
		isFalse(v1alpha1.ReasonNotBlocked, None, "Nothing is known to keep a pod from starting. The message names a pod that has waited for its volumes for less than a minute."),
		isTrue(v1alpha1.ReasonQuotaExceeded, Error, "A ResourceQuota refuses an object, or a value in the spec cannot be read. The message quotes the error."),
		isTrue(v1alpha1.ReasonPodRefused, Error, "An admission rule, such as Pod Security, refuses an object. The message quotes the API server."),
		isTrue(v1alpha1.ReasonUnschedulable, Error, "No node can run a pod. The message quotes the scheduler.").temporary(),
		isTrue(v1alpha1.ReasonVolumesNotMounted, Error, "A node has not set up a pod's volumes or network within a minute. The message lists the objects that the pod mounts.").temporary(),
		isTrue(v1alpha1.ReasonImagePullFailed, Error, "A node cannot pull an image. The message quotes the kubelet."),
		isTrue(v1alpha1.ReasonContainerNotStarted, Error, "A container cannot be created or started, for example because a variable needs a missing Secret. The message quotes the kubelet."),
		isTrue(v1alpha1.ReasonOutOfMemory, Error, "A container was killed because it ran out of memory."),
		isTrue(v1alpha1.ReasonCrashLoopBackoff, Error, "A proxy or an agent exited and is not ready again, or a sidecar exited before the game started. The message gives the exit code."),
	)
}

func serverStartBlocked(kind string) []Entry {
	return append(startBlocked(kind), entries(kind, v1alpha1.ConditionStartBlocked,
		isTrue(v1alpha1.ReasonClaimNotBound, Error, "A pod has waited for a claim for a minute. The message names the claim.").temporary(),
		isTrue(v1alpha1.ReasonClaimNotUsable, Error, "A world that runs, sleeps or is stopped could not start on its next claim. The message gives the cause and the remedy."),
		isTrue(v1alpha1.ReasonNodeNotReady, Error, "A persistent server's pod or volume is on a node that is not ready. The message repeats the Server's Ready condition.").temporary(),
		isTrue(v1alpha1.ReasonPrepareFailed, Error, "The game's files could not be prepared. The message names the layer, the file and key, the variable of envFrom, or the init container."),
		isTrue(v1alpha1.ReasonVersionHeld, Error, "The game would downgrade its world, or convert it to a version that no proxy admits. The message gives the remedies."),
		isTrue(v1alpha1.ReasonGameExited, Error, "The game crashed, or exited before it was ready. The message gives the exit code."),
		isTrue(v1alpha1.ReasonNotForwarding, Error, "A server does not use forwarding. The message names the setting to change."),
		isTrue(v1alpha1.ReasonServerNotAccepted, Error, "A Server gets no pod for another reason. The message repeats its Accepted condition.").temporary(),
		isTrue(v1alpha1.ReasonOutdatedStart, Warning, "The first start of a world still runs with an old spec. The message names the command that ends it.").temporary(),
		isTrue(v1alpha1.ReasonServerFailed, Error, "A Server failed for another reason, such as its startup deadline. The message repeats its Ready condition."),
	)...)
}
