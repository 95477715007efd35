// SPDX-License-Identifier: Apache-2.0

package crashes

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Describe returns a text such as "lobby-ab2c crashed with exit code 1 (OutOfMemory)".
func Describe(crash v1alpha1.Crash) string {
	if crash.Cause == v1alpha1.CrashStopTimeout {
		return crash.Server + " was killed before it had finished saving, because its stop took longer than terminationGracePeriodSeconds (StopTimeout)"
	}
	if crash.Cause == v1alpha1.CrashStopFailed {
		return crash.Server + " exited with an error during its stop, before it had finished saving (StopFailed)"
	}
	verb := "crashed"
	switch crash.Outcome {
	case v1alpha1.RunFailedStart:
		verb = "failed to start"
	case v1alpha1.RunFreeze:
		verb = "froze"
	case v1alpha1.RunCrash, v1alpha1.RunUnready, v1alpha1.RunStop:
	}
	text := crash.Server + " " + verb
	if crash.ExitCode != nil {
		text += fmt.Sprintf(" with exit code %d", *crash.ExitCode)
	} else if crash.Outcome != v1alpha1.RunFreeze {
		text += " and did not exit"
	}
	if crash.Cause != "" {
		text += " (" + string(crash.Cause) + ")"
	}
	return text
}

var remedies = map[v1alpha1.CrashCause]string{
	v1alpha1.CrashOutOfMemory: "The game has too little memory. Raise spec.resources.limits.memory. If you set Java's heap yourself, use about 75% of that limit.",
	v1alpha1.CrashWrongJava: "The image's Java version is incompatible with the game or a mod. Set spec.image to an image with the Java version " +
		"that the error names. Old versions of Forge need Java 8.",
	v1alpha1.CrashBrokenMod: "A mod is missing or broken. Add, update or remove the mod that the error names.",
	v1alpha1.CrashDownloadFailed: "A download or installation failed. After a timeout, a failed connection or a status of 429 or 5xx, " +
		"the group keeps retrying until the download service is back. " +
		"Otherwise, check the versions, plugins, URLs and API keys in spec.env, and that the pod can reach the internet.",
	v1alpha1.CrashDiskFull: "A disk is full. Expand the world's claim (spec.storage.size), or delete files from it with the kubectl-spawnery " +
		"plugin's files command.",
	v1alpha1.CrashEULANotAccepted: "The EULA was not accepted. Read https://aka.ms/MinecraftEULA, and set spec.server.acceptEula.",
	v1alpha1.CrashBrokenDataPack: "The game cannot load the world's data packs or settings. Update or remove the pack that the error names. " +
		"If you removed a mod or changed the version, undo that, or restore a backup.",
	v1alpha1.CrashUpgradeAborted: "The game could not move the world's files into the layout of its new version. A mount inside the world " +
		"causes that. Remove the mount, and copy its files with server.template instead.",
	v1alpha1.CrashPortUnavailable: "The game cannot open its port. Check that server-ip is empty, and that no sidecar uses the port.",
	v1alpha1.CrashWatchdog: "One tick took so long that the game's watchdog stopped the game. A mod or plugin named in the error may be the cause. " +
		"Otherwise, check the CPU and memory limits, and pregenerate the world.",
	v1alpha1.CrashTickingEntity: "The game crashed while it updated an entity or a block. A mod or plugin named in the error may be the cause, so " +
		"update that mod or plugin. If the crash repeats, remove the entity or block at the reported position, or restore a backup.",
	v1alpha1.CrashSuspectedMod: "The error names a mod or plugin whose code was running when the game crashed. That code may be the cause. " +
		"Update the mod or plugin, or try a copy of the world without it.",
	v1alpha1.CrashStopFailed: "The game failed while it stopped, so its latest changes may be lost. Its log on the claim has the error.",
	v1alpha1.CrashStopTimeout: "The game had too little time to stop, so its latest changes may be lost. Remove spec.terminationGracePeriodSeconds, " +
		"so that a save gets up to 15 minutes, or raise it above that. " +
		"If the game was upgrading its world and does not start again, restore a backup.",
}

// Remedy explains a cause and says what to do about it. It returns "" for an unknown cause.
func Remedy(cause v1alpha1.CrashCause, group *v1alpha1.ServerGroup) string {
	if cause == v1alpha1.CrashDiskFull && group.IsEphemeral() {
		return "A disk is full. Free up space on the node, or on the volume to which the game writes."
	}
	return remedies[cause]
}
