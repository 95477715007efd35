// SPDX-License-Identifier: Apache-2.0

package crashes

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Describe returns a text such as "lobby-ab2c crashed with exit code 1 (OutOfMemory)".
func Describe(crash v1alpha1.Crash) string {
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

// Remedy explains a cause and says what to do about it. It returns "" for an unknown cause.
func Remedy(cause v1alpha1.CrashCause, group *v1alpha1.ServerGroup) string {
	switch cause {
	case v1alpha1.CrashOutOfMemory:
		return "The game has too little memory. Raise spec.resources.limits.memory. If you set Java's heap yourself, use about 75% of that limit."
	case v1alpha1.CrashWrongJava:
		return "The image's Java does not fit the game or a mod. Set spec.image to one with the Java that the error names. " +
			"Old versions of Forge need Java 8."
	case v1alpha1.CrashBrokenMod:
		return "A mod is missing or broken. Add, update or remove the mod that the error names."
	case v1alpha1.CrashDownloadFailed:
		return "A download or installation failed. Check the versions and URLs in spec.env, and that the pod can reach the internet."
	case v1alpha1.CrashDiskFull:
		if group.IsEphemeral() {
			return "A disk is full. Free space on the node, or on the volume to which the game writes."
		}
		return "A disk is full. Expand the world's claim (spec.storage.size), or delete files from it with the plugin's files command."
	case v1alpha1.CrashEULANotAccepted:
		return "The EULA was not accepted. Read https://aka.ms/MinecraftEULA, and set spec.server.acceptEula."
	}
	return ""
}
