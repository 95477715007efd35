// SPDX-License-Identifier: Apache-2.0

package v1alpha1

const (
	// AnnotationConfirmOnlineMode on a Network confirms a change of spec.onlineMode. Its value is
	// the new mode, "true" or "false". It is required once worlds exist, because the change gives
	// every player a different UUID.
	AnnotationConfirmOnlineMode = GroupName + "/confirm-online-mode"

	// AnnotationConfirmVersion on a ServerGroup confirms a change of the variable VERSION to a version
	// that no proxy admits. Its value is that version. The game converts the worlds for good.
	AnnotationConfirmVersion = GroupName + "/confirm-version"

	// AnnotationConfirmDowngrade on a ServerGroup lets an older Minecraft version open worlds that a newer
	// one has written to, which can damage them. The message of the held change has the value, such as
	// "26.1.2-to-1.21.4". It works once for each world.
	AnnotationConfirmDowngrade = GroupName + "/confirm-downgrade"

	// AnnotationConfirmAuthentication on a ServerGroup confirms a change of server.authentication or
	// server.forwarding that gives every player a different UUID. Its value is the new mode, "Game" or
	// "Proxy". If the mode stays, it is the new forwarding, "Velocity" or "None". A world whose group or
	// Network was recreated with another mode asks for "AccountUUIDs" or "NameUUIDs".
	AnnotationConfirmAuthentication = GroupName + "/confirm-authentication"

	// AnnotationConfirmNoCopy on a ServerGroup lets new software open worlds whose claims have no room for a
	// copy. The message of the held change has the value, which works once for each world.
	AnnotationConfirmNoCopy = GroupName + "/confirm-no-copy"

	// AnnotationWorldResets with the value "true" on a ServerGroup declares that a plugin or a script resets its
	// worlds. A world that shrinks is then not lost.
	AnnotationWorldResets = GroupName + "/world-resets"

	// AnnotationRetry on a ServerGroup resets the count of failed starts. Each new, non-empty value
	// resets the count once. The value can be any text, such as a timestamp.
	AnnotationRetry = GroupName + "/retry"

	// AnnotationRestartedAt on a ServerGroup or ProxyGroup restarts the group. Its value is part of
	// the pod digest, so changing it starts a rollout of all servers or proxies of the group.
	AnnotationRestartedAt = GroupName + "/restartedAt"

	// AnnotationUpdateRequestedAt on a ServerGroup asks for the newest software that the spec allows. Its value is
	// a time in RFC 3339 format, and counts only if it is later than the group's creation and than each earlier
	// request. It restarts nothing, so kubectl spawnery update sets AnnotationRestartedAt with it.
	AnnotationUpdateRequestedAt = GroupName + "/update-requested-at"

	// AnnotationRestartPrefix, followed by the name of a proxy's pod, makes a ProxyGroup replace that proxy.
	// The value is the pod's UID.
	AnnotationRestartPrefix = "restart." + GroupName + "/"

	// AnnotationAwakePrefix, followed by the name of a world's Server, keeps that world of a ServerGroup
	// with spec.sleep awake. The value is the end of the request, in RFC 3339 format.
	AnnotationAwakePrefix = "awake." + GroupName + "/"

	// AnnotationRetire on a Server requests its retirement with "true", and cancels a requested
	// retirement with "false". The operator removes the annotation when it has handled the request.
	AnnotationRetire = GroupName + "/retire"

	// AnnotationKeepRetired on a Server records that its retirement was requested while its group
	// had already retired it. The server stays retired when the group's reason ends. Only the
	// operator writes it.
	AnnotationKeepRetired = GroupName + "/keep-retired"

	// AnnotationRequestedBy on a JoinRule or a WorldAssignment names the player or the Kubernetes user whose
	// command created it.
	AnnotationRequestedBy = GroupName + "/requested-by"

	// FinalizerDrain keeps a Server until its players have left and its pod is deleted.
	FinalizerDrain = GroupName + "/drain"
)
