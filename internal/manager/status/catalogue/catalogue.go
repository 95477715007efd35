// SPDX-License-Identifier: Apache-2.0

// Package catalogue lists every condition and event that the controllers can report. The reference
// pages for conditions and events are generated from it.
package catalogue

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Entry describes a valid combination of kind, condition type, status and reason.
type Entry struct {
	// Kind is the kind of the object that has the condition.
	Kind string
	// Type is the condition's type.
	Type string
	// Status is the condition's status for this reason.
	Status metav1.ConditionStatus
	// Reason is the condition's reason.
	Reason string
	// Severity says how much attention the condition needs.
	Severity Severity
	// Temporary marks a problem that often ends without a user's action, for example when a Network is
	// applied together with its groups, an autoscaler adds a node, or storage is slow.
	Temporary bool
	// Waits marks an Error that is only a Warning at first, because it often ends by itself.
	Waits bool
	// Posted marks a Warning that the notifier posts, because the Error that follows it disconnects players.
	Posted bool
	// Explains ranks the Errors that can explain an outage. The greatest is the most specific, and 0 explains none.
	Explains int
	// Blocks says when the condition fails the health check of a GitOps tool.
	Blocks Gate
	// Headline says in one plain sentence what has happened. The notifier posts it.
	Headline string
	// Description explains the entry to users.
	Description string
}

// Conditions returns all entries, grouped by kind and type.
func Conditions() []Entry {
	var rows []Entry
	for _, part := range [][]Entry{
		networkConditions(), referencesResolved("Network"), health("Network"),
		proxyGroupConditions(), logins("ProxyGroup"), proxyProtocol("ProxyGroup"), startBlocked("ProxyGroup"), synced("ProxyGroup"), health("ProxyGroup"),
		serverGroupConditions(), joinable("ServerGroup"), serverStartBlocked("ServerGroup"), schedules("ServerGroup"), sleep("ServerGroup"),
		worldsIntact("ServerGroup"), assignments("ServerGroup"), synced("ServerGroup"), health("ServerGroup"),
		serverConditions(), synced("Server"),
		externalServerConditions(), joinable("ExternalServer"), synced("ExternalServer"), health("ExternalServer"),
		backupConditions(), health("Backup"), restoreConditions(), health("Restore"),
	} {
		rows = append(rows, part...)
	}
	return rows
}

func entries(kind, conditionType string, rows ...Entry) []Entry {
	for i := range rows {
		rows[i].Kind, rows[i].Type = kind, conditionType
		rows[i].inherit()
	}
	return rows
}

func (e Entry) temporary() Entry {
	e.Temporary = true
	return e
}

func (e Entry) waits() Entry {
	e.Waits = true
	return e.temporary()
}

// says gives the entry its own headline, instead of the one for its reason.
func (e Entry) says(headline string) Entry {
	e.Headline = headline
	return e
}

func isTrue(reason string, severity Severity, description string) Entry {
	return Entry{Status: metav1.ConditionTrue, Reason: reason, Severity: severity, Description: description}
}

func isFalse(reason string, severity Severity, description string) Entry {
	return Entry{Status: metav1.ConditionFalse, Reason: reason, Severity: severity, Description: description}
}

func networkConditions() []Entry {
	const kind = "Network"
	rows := entries(kind, v1alpha1.ConditionAccepted,
		isTrue(v1alpha1.ReasonAccepted, None, "This is the accepted Network of its namespace."),
		isFalse(v1alpha1.ReasonDuplicateNetwork, Error, "An older Network in the namespace is accepted instead. The message names that Network."),
	)
	rows = append(rows, entries(kind, v1alpha1.ConditionNamespacePrepared,
		isTrue(v1alpha1.ReasonNamespacePrepared, None, "The ServiceAccounts and the channel ConfigMap exist in the namespace."),
		isFalse(v1alpha1.ReasonNamespaceNotPrepared, Error, "The ServiceAccounts, the channel ConfigMap or the Secret with the ticket key could not be created. The message gives the cause.").temporary(),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionForwardingSecretReady,
		isTrue(v1alpha1.ReasonSecretPresent, None, "The forwarding secret was created or already existed."),
		isFalse(v1alpha1.ReasonSecretMissing, Error, "The forwarding secret could not be created. This reason is also used if pods have waited too long to "+
			"start, in which case the Secret in forwardingSecretRef may be missing.").temporary(),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionForwardingSecretRotating,
		isTrue(v1alpha1.ReasonWaitingForProxies, None, "The forwarding Secret has changed, and a proxy does not have the new value yet. The message names the proxy."),
		isTrue(v1alpha1.ReasonSecretMismatch, Error, "A proxy cannot log in to some servers, because the proxy does not have their forwarding secret. The message names the servers."),
		isTrue(v1alpha1.ReasonSecretOutdated, None, "The servers with an earlier value of the forwarding secret are being replaced. The message names the servers."),
		isFalse(v1alpha1.ReasonSecretInUse, None, "No server reports that it still uses an old value of the forwarding secret."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionTicketKeyEnforced,
		isTrue(v1alpha1.ReasonKeyRequired, None, "The proxies accept only transfer tickets that are signed with the ticket key. Game servers do not "+
			"have that key, so they cannot forge a ticket."),
		isFalse(v1alpha1.ReasonProxiesOutdated, Warning, "Some proxies lack the ticket key, so all proxies also accept transfer tickets that are "+
			"signed with the forwarding secret, which game servers know. "+
			"The message names the outdated proxies. Restart their ProxyGroup."),
		isUnknown(v1alpha1.ReasonTicketsExpiring, "All proxies now have the ticket key. For one more minute, they still accept the transfer tickets "+
			"that older proxies signed with the forwarding secret."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionOnlineModeSettled,
		isTrue(v1alpha1.ReasonOnlineModeInForce, None, "The online mode in the spec is in effect."),
		isFalse(v1alpha1.ReasonConfirmationRequired, Error, "Changing the online mode would give the players of existing worlds different UUIDs. The message "+
			"names the claims and the annotation that confirms the change.").says("A change of the online mode waits for your confirmation."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionJoinRulesEnforced,
		isTrue(v1alpha1.ReasonRulesSent, None, "All JoinRules are sent to the connected proxies. The condition is absent while the Network has no rules."),
		isTrue(v1alpha1.ReasonBypassConfirmed, None, "All JoinRules are sent to the proxies, but the rules do not apply to players who connect directly to a group with `expose.confirmBypass`. The message names the group."),
		isTrue(v1alpha1.ReasonUnsupportedTag, Warning, "All JoinRules are sent to the proxies, but the `motd` of a rule has a tag that they ignore or show as text. The message names the rule and the tag."),
		isFalse(v1alpha1.ReasonTooManyRules, Error, "The JoinRules exceed the size limit for a network. The message names the rules that are not enforced."),
		isFalse(v1alpha1.ReasonRulesNotSaved, Error, "The JoinRules are enforced, but their copy in the `spawnery-join-rules` ConfigMap cannot be updated. The message has the cause."),
		isFalse(v1alpha1.ReasonRulesNotRestored, Error, "The JoinRules of an earlier Network cannot be read or created. While they cannot be read, the proxies admit no player. The message has the cause."),
		isFalse(v1alpha1.ReasonInvalidRule, Error, "Some JoinRules have a field that is missing, is malformed or has no effect. The message names the rule and the field. Everything else is enforced."),
		isFalse(v1alpha1.ReasonGroupNotFound, Error, "Some JoinRules name a ServerGroup that is not in this Network. All other rules are enforced.").says("A JoinRule names a group that does not exist."),
		isFalse(v1alpha1.ReasonRuleBypassed, Error, "Some JoinRules cannot be enforced for a server that authenticates players itself. The message names the rules and the remedy."),
	)...)
	return append(rows, entries(kind, v1alpha1.ConditionChannelDegraded,
		isTrue(v1alpha1.ReasonAgentsSilent, Error, "Most agents in ready pods have stopped reporting. Meanwhile, no servers are created, deleted or retired.").temporary(),
		isFalse(v1alpha1.ReasonAgentsReporting, None, "The agents are reporting."),
	)...)
}

func proxyGroupConditions() []Entry {
	const kind = "ProxyGroup"
	rows := entries(kind, v1alpha1.ConditionAccepted,
		isTrue(v1alpha1.ReasonAccepted, None, "The group is being reconciled. The message lists any groups in spec.routing that do not exist."),
		isFalse(v1alpha1.ReasonNetworkNotFound, Error, "The Network does not exist in the namespace. Running proxies are kept.").temporary(),
		isFalse(v1alpha1.ReasonNetworkNotAccepted, Warning, "The Network is not accepted.").temporary(),
		isFalse(v1alpha1.ReasonPodRefused, Error, "The API server rejected a pod, or a value in the spec cannot be read. The message contains the error."),
		isFalse(v1alpha1.ReasonPodEvicted, Error, podEvicted).temporary(),
		isFalse(v1alpha1.ReasonQuotaExceeded, Error, "A pod or the Service would exceed a ResourceQuota of the namespace."),
		isFalse(v1alpha1.ReasonServiceRefused, Error, "The Service could not be written, for example because its name or port is in use. The message gives the cause."),
		isFalse(v1alpha1.ReasonBudgetRefused, Error, "The PodDisruptionBudget could not be written, so a node drain may disconnect players. The message gives the cause."),
		isFalse(v1alpha1.ReasonNamespaceNotPrepared, Warning, "The ServiceAccounts and the channel ConfigMap do not exist in the namespace yet.").temporary(),
		isFalse(v1alpha1.ReasonNamespaceTerminating, Error, "The namespace is being deleted, so no objects can be created in it."),
		isFalse(v1alpha1.ReasonPermissionDenied, Error, "The operator lacks a permission. The message contains the API server's error."),
	)
	rows = append(rows, entries(kind, v1alpha1.ConditionAvailable,
		isTrue(v1alpha1.ReasonMinimumReplicasReady, None, "The desired number of proxies is ready. With spec.scaling, only scaling.minReplicas proxies need to be ready."),
		isFalse(v1alpha1.ReasonMinimumReplicasUnready, None, "Fewer proxies are ready than desired. The message gives the numbers."),
	)...)
	rows = append(rows, progressing(kind)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionProgressing,
		isTrue(v1alpha1.ReasonRollingOut, None, "Proxies that are outdated or on draining nodes are being replaced. The message gives their number and the next step."),
		isFalse(v1alpha1.ReasonNoNodeToSurge, Warning, "No node has a free host port for a replacement proxy. The message names the old proxy that "+
			"is removed to free a port, or gives a remedy."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionDegraded,
		isTrue(v1alpha1.ReasonCrashLoopBackoff, Error, "A proxy has restarted at least three times, last ran for less than ten minutes, and is not ready. "+
			"The message shows how the proxy exited and what to do."),
		isTrue(v1alpha1.ReasonImagePullFailed, Error, "A node cannot pull the proxy image. The message names the image."),
		isFalse(v1alpha1.ReasonNoRecentFailures, None, "No proxy is failing to start."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionNodeDraining,
		isTrue(v1alpha1.ReasonNodeDraining, Warning, "Proxies run on nodes that are being drained. The message names the proxies and the nodes."),
		isFalse(v1alpha1.ReasonNoNodesDraining, None, "No proxy runs on a node that is being drained."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionConfigApplied,
		isTrue(v1alpha1.ReasonConfigApplied, None, "The proxies have loaded all ConfigMaps that spec.config refers to, if any."),
		isFalse(v1alpha1.ReasonConfigMapInvalid, Warning, "Part of a ConfigMap is missing or invalid, so the proxies ignore that part. The message gives the ConfigMap, the key, the cause and a remedy."),
		isFalse(v1alpha1.ReasonUnsupportedTag, Warning, "`config.motd` has a tag that the proxies ignore or show as text. The message names the tag."),
		isFalse(v1alpha1.ReasonUpstreamSecretShared, Outage, "The upstream secret equals the current or a previous value of the Network's forwarding secret, so the proxies refuse logins that are signed with the upstream secret."),
	)...)
	rows = append(rows, proxyLimits(kind)...)
	rows = append(rows, upstreamEntries(kind)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionLuckPermsConnected,
		isTrue(v1alpha1.ReasonLuckPermsConnected, None, "The proxies get permissions and events from LuckPerms. The condition is present only if the Network sets luckPerms."),
		isFalse(v1alpha1.ReasonLuckPermsSecretInvalid, Warning, "The Secret in the Network's luckPerms is missing or invalid. Join permissions and commands that depend on LuckPerms are refused."),
		isFalse(v1alpha1.ReasonLuckPermsUnreachable, Warning, "The LuckPerms REST API does not respond. Join permissions and commands that depend on LuckPerms are refused."),
		isFalse(v1alpha1.ReasonLuckPermsKeyRefused, Warning, "The LuckPerms REST API rejects the API key. Join permissions and commands that depend on LuckPerms are refused."),
		isFalse(v1alpha1.ReasonLuckPermsNoEvents, Warning, "The LuckPerms REST API responds, but its event stream does not work. Permission changes take up to ten seconds to apply."),
	)...)
	return append(rows, entries(kind, v1alpha1.ConditionClientAddressHidden,
		isTrue(v1alpha1.ReasonClusterAddresses, Warning, "Servers see the IP address of a node or a load balancer instead of the player's, so an IP ban affects all players."),
		isFalse(v1alpha1.ReasonPlayerAddresses, None, "Servers see the players' real IP addresses."),
	)...)
}

func proxyLimits(kind string) []Entry {
	rows := entries(kind, v1alpha1.ConditionScalingLimited,
		isTrue(v1alpha1.ReasonMaxReplicasReached, Warning, "The current player count requires more proxies than scaling.maxReplicas allows. This limit does not cause players to be refused."),
		isFalse(v1alpha1.ReasonWithinLimits, None, "The desired size is within scaling.maxReplicas. The condition is present only if the group sets scaling."),
	)
	return append(rows, entries(kind, v1alpha1.ConditionRoutesAllowed,
		isTrue(v1alpha1.ReasonRoutesAllowed, None, "The groups in routing.allowedGroups exist, and they include every fallback group and every group of a forced host. The condition is present only if the group sets routing.allowedGroups or routing.refuseUnknownHosts."),
		isFalse(v1alpha1.ReasonBehindUpstream, Warning, "routing.refuseUnknownHosts has no effect, because the group has an upstream proxy."),
		isFalse(v1alpha1.ReasonNoRoute, Outage, "No player can join, because routing.refuseUnknownHosts is set without a forced host.").says("The proxies refuse every host name."),
		isFalse(v1alpha1.ReasonRouteNotAllowed, Warning, "A fallback group or a group of a forced host is not in routing.allowedGroups, so the proxies skip that group. The message names the group."),
		isFalse(v1alpha1.ReasonAllowedGroupNotFound, Warning, "A group in routing.allowedGroups does not exist in the Network. The message names the group."),
	)...)
}

func progressing(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionProgressing,
		isTrue(v1alpha1.ReasonScalingUp, None, "The group is scaling up. The message gives the numbers of ready and desired replicas."),
		isFalse(v1alpha1.ReasonSettled, None, "The group has its desired size."),
		isFalse(v1alpha1.ReasonAgentOutdated, Warning, "Some pods run an agent or proxy that is more than one minor version older than the operator. "+
			"A proxy before 0.5.0 is also given no servers. The message names the pods and the command that replaces them."),
	)
}

const podEvicted = "Several pods in a row were evicted or rejected by their node, so the next pod is delayed. The message quotes the kubelet."

func serverGroupConditions() []Entry {
	const kind = "ServerGroup"
	rows := entries(kind, v1alpha1.ConditionAccepted,
		isTrue(v1alpha1.ReasonAccepted, None, "The group is being reconciled."),
		isTrue(v1alpha1.ReasonNearSizeLimit, Warning, "The group is being reconciled, but the backup records in its status may grow to 90% of etcd's size limit for "+
			"one object. The message gives the remedy."),
		isFalse(v1alpha1.ReasonNetworkNotFound, Error, "The Network does not exist in the namespace. Running servers are kept.").temporary(),
		isFalse(v1alpha1.ReasonNetworkNotAccepted, Warning, "The Network is not accepted.").temporary(),
		isFalse(v1alpha1.ReasonPodRefused, Error, "A value in the spec of the group or the Network cannot be read, an environment variable has two sources, or the API server refuses a world's next pod in a dry run. The message gives the cause. Running servers are kept."),
		isFalse(v1alpha1.ReasonTrialFailed, Error, "The next pod of a running world would not start, so the world keeps its old spec. "+
			"The message quotes the cause, such as an image that cannot be pulled, a missing object, a failed download, or too small a node."),
		isFalse(v1alpha1.ReasonInvalidMount, Error, "A mount is invalid, or the group uses the Secret with the ticket key. The message names the field."),
		isFalse(v1alpha1.ReasonTemplateUnsupported, Error, "A layer of server.template is an image, but this Kubernetes version cannot mount images. The "+
			"message names the layer and the alternatives."),
		isFalse(v1alpha1.ReasonVersionHeld, Error, "A change of `VERSION` is held for confirmation, and other pod settings have changed too. Running servers are kept, and no world starts."),
		isFalse(v1alpha1.ReasonServerNameTaken, Error, "A Server of another group already has the name that this group needs for one of its servers. The message names that Server."),
		isFalse(v1alpha1.ReasonBudgetRefused, Error, "The PodDisruptionBudget could not be written, so a node drain may disconnect players. The message gives the cause."),
		isFalse(v1alpha1.ReasonServiceRefused, Error, "The Service of spec.service or spec.expose could not be written. The servers keep running. The message gives the cause."),
		isFalse(v1alpha1.ReasonPolicyRefused, Error, "The NetworkPolicy could not be written, so clients other than the proxies may reach the servers. The message gives the cause."),
		isFalse(v1alpha1.ReasonQuotaExceeded, Error, "A Server, or the next pod of a running world, would exceed a ResourceQuota of the namespace."),
		isFalse(v1alpha1.ReasonNamespaceTerminating, Error, "The namespace is being deleted, so no objects can be created in it."),
		isFalse(v1alpha1.ReasonPermissionDenied, Error, "The operator lacks a permission. The message contains the API server's error."),
	)
	rows = append(rows, entries(kind, v1alpha1.ConditionAvailable,
		isTrue(v1alpha1.ReasonMinimumReplicasReady, None, "The group has at least its minimum number of ready servers."),
		isFalse(v1alpha1.ReasonMinimumReplicasUnready, None, "The group has fewer ready servers than its minimum. The message gives the numbers."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionProgressing,
		isTrue(v1alpha1.ReasonRollingOut, None, "Outdated servers are being replaced. The message gives the progress and the next step."),
		isTrue(v1alpha1.ReasonUpdateDeferred, None, "`deferUpdate` lets the remaining old servers keep running. The message names the servers, and gives the deadline for their update."),
		isTrue(v1alpha1.ReasonVersionHeld, Error, "`VERSION` was changed to a version that no proxy supports, or to a version that would downgrade "+
			"a world. The message names the annotation that confirms the change."),
		isTrue(v1alpha1.ReasonRolloutQueued, None, "The rollout waits for another group's rollout, because of the Network's `maxConcurrentRollouts`. The message names the groups that roll out first."),
	)...)
	rows = append(rows, progressing(kind)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionScalingLimited,
		isTrue(v1alpha1.ReasonMaxReplicasReached, Warning, "The desired size exceeds maxReplicas. The message gives the desired size and its cause."),
		isTrue(v1alpha1.ReasonPinned, Warning, "An Exact boost pins the group to fewer servers than its desired size. The message gives the boost and the desired size."),
		isFalse(v1alpha1.ReasonWithinLimits, None, "The desired size is within the group's limits."),
	)...)
	rows = append(rows, boostsScheduled(kind)...)
	rows = append(rows, fieldsIgnored(kind)...)
	rows = append(rows, addressAssigned(kind)...)
	rows = append(rows, gameAuthentication(kind)...)
	rows = append(rows, startsAndCrashes(kind)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionNodeDraining,
		isTrue(v1alpha1.ReasonNodeDraining, Warning, "Servers run on nodes that are being drained. The message names the servers and the nodes, and explains any delay."),
		isFalse(v1alpha1.ReasonNoNodesDraining, None, "No server runs on a node that is being drained."),
	)...)
	return append(rows, entries(kind, v1alpha1.ConditionStorageResize,
		isTrue(v1alpha1.ReasonStorageResized, None, "The claim of every Server requests at least the desired size. A sleeping or stopped world gets that size when it starts."),
		isFalse(v1alpha1.ReasonStorageResizeRefused, Warning, "A claim could not be expanded. The message gives the claim, the error from the API server or the storage driver, and a remedy."),
		isFalse(v1alpha1.ReasonDiskNearlyFull, Warning, "The disk of a running or sleeping world has reached 90% of its capacity. The message names the worlds and the remedy.").posted(),
	)...)
}

func serverAcceptance(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionAccepted,
		isTrue(v1alpha1.ReasonAccepted, None, "The server is being reconciled."),
		isFalse(v1alpha1.ReasonGroupNotFound, Error, "The server's group does not exist."),
		isFalse(v1alpha1.ReasonNetworkNotFound, Error, "The Network does not exist in the namespace.").temporary(),
		isFalse(v1alpha1.ReasonPodNameTerminating, Warning, "A pod with the same name is still terminating. The message names the pod."),
		isFalse(v1alpha1.ReasonPodNameConflict, Error, "A pod with the same name exists and does not belong to this server. The message names the pod."),
		isFalse(v1alpha1.ReasonClaimNotOurs, Error, "The claim is not managed by the operator, or belongs to another group. The message names the labels that assign the claim to this group."),
		isFalse(v1alpha1.ReasonClaimOfAnotherWorld, Error, "The claim's world title does not match the title in the WorldAssignment. This reason is "+
			"also used if the claim holds a private world, but the group has no `spec.privateWorlds`."),
		isFalse(v1alpha1.ReasonWorldNotAssigned, Error, "A private world has no WorldAssignment. The operator does not create a claim or a pod for it."),
		isFalse(v1alpha1.ReasonClaimTerminating, Error, "The claim and its world are being deleted, so no new pod mounts the claim. The message explains why the "+
			"deletion is waiting and what happens next."),
		isFalse(v1alpha1.ReasonClaimNotFound, Error, "The claim in `storage.existingClaims` does not exist. The operator waits for the claim and never creates it."),
		isFalse(v1alpha1.ReasonClaimNotRetained, Error, "The claim in `storage.existingClaims` would be deleted with its owner or its Helm release, "+
			"so no new pod mounts the claim. The message names the owner and the remedy."),
		isFalse(v1alpha1.ReasonClaimNotUsable, Error, "The claim in `storage.existingClaims` is Lost, has `volumeMode: Block`, or is not bound to the volume in its `spec.volumeName`."),
		isFalse(v1alpha1.ReasonClaimInUse, Error, "Another server uses the claim, or another pod can write to a claim in `storage.existingClaims`. The message names the pod.").waits(),
		isFalse(v1alpha1.ReasonClaimBeingBackedUp, Warning, "A Backup is copying the world. The server starts when the copy has ended or the Backup is deleted."),
		isFalse(v1alpha1.ReasonClaimNotRestored, Warning, "The claim was created by a Restore that has not succeeded yet. The server starts when the Restore succeeds."),
		isFalse(v1alpha1.ReasonVersionHeld, Error, "The group's new `VERSION` is not yet approved for existing worlds, or the pod holds a change of the software that could damage the world."),
		isFalse(v1alpha1.ReasonAuthenticationUnsupported, Error, "The group's `server.authentication` conflicts with another field, so the server does not start."),
		isFalse(v1alpha1.ReasonDiskFull, Error, "The world's disk has no room for a save. The game starts by itself when there is room."),
		isFalse(v1alpha1.ReasonAuthenticationHeld, Error, "The group or its Network was recreated with a mode that gives the world's players other UUIDs."),
		isFalse(v1alpha1.ReasonNewerWorldExists, Error, "The group was recreated, and one of its claims that no ordinal uses may hold a newer world. "+
			"The message gives both choices."),
		isFalse(v1alpha1.ReasonEarlierWorldExists, Error, earlierWorld),
		isFalse(v1alpha1.ReasonCheckingRepository, Warning,
			"The ordinal has no claim, and the operator is looking for its world in the group's repository.").temporary(),
		isFalse(v1alpha1.ReasonRepositoryUnreadable, Error, "The ordinal has no claim, and the repository that may have its world cannot be read. "+
			"The operator tries again every minute.").waits(),
		isFalse(v1alpha1.ReasonImageAwaitsBackup, Warning, "The group has a new image or game version, and `backup.beforeImageChange` requires a "+
			"backup of the world before the server starts."),
		isFalse(v1alpha1.ReasonDuplicateOrdinal, Error, "Another Server has the same ordinal."),
		isFalse(v1alpha1.ReasonNamespaceNotPrepared, Warning, "The ServiceAccounts and the channel ConfigMap do not exist in the namespace yet.").temporary(),
		isFalse(v1alpha1.ReasonPodRefused, Error, "The API server rejected the pod, or a value in the spec of the group or the Network cannot be read. The message contains the error."),
		isFalse(v1alpha1.ReasonPodEvicted, Error, podEvicted).temporary(),
		isFalse(v1alpha1.ReasonQuotaExceeded, Error, "The pod or the claim would exceed a ResourceQuota of the namespace."),
		isFalse(v1alpha1.ReasonNamespaceTerminating, Error, "The namespace is being deleted, so no objects can be created in it."),
		isFalse(v1alpha1.ReasonPermissionDenied, Error, "The operator lacks a permission. The message contains the API server's error."),
	)
}

func serverConditions() []Entry {
	const kind = "Server"
	rows := append(serverAcceptance(kind), serverReadiness(kind)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionForwardingActive,
		isTrue(v1alpha1.ReasonForwarding, None, "The server uses the player identities that the proxies forward."),
		isFalse(v1alpha1.ReasonNotForwarding, Error, "The server does not use player info forwarding, so no players are sent to it. The message names the file and key to change."),
		isFalse(v1alpha1.ReasonOnlineModeBackend, Error, "The server is in online mode and authenticates players itself, so no players are sent to it."),
		isFalse(v1alpha1.ReasonSecretMismatch, Error, "A proxy lacks the forwarding secret that the server started with. The server's seats are not counted as free."),
		isFalse(v1alpha1.ReasonSecretRejected, Error, "The game refused a login because the game and the proxy use different forwarding secrets. The server's seats are not counted as free."),
	)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionForwardingSecretCurrent,
		isTrue(v1alpha1.ReasonSecretInUse, None, "The server uses the value that the forwarding Secret holds."),
		isFalse(v1alpha1.ReasonWaitingForProxies, None, "The forwarding Secret has changed. The server is replaced when every proxy has the new value."),
		isFalse(v1alpha1.ReasonSecretOutdated, None, "The forwarding Secret has changed, so the group replaces the server in a rollout."),
		isFalse(v1alpha1.ReasonSecretMissing, Warning, "The `secret` key of the forwarding Secret is missing or empty. The server keeps running."),
	)...)
	rows = append(rows, configMapsCurrent(kind)...)
	rows = append(rows, templateCopied(kind)...)
	rows = append(rows, settingsRestored(kind)...)
	rows = append(rows, settingsIgnored(kind)...)
	rows = append(rows, foldersWritable(kind)...)
	rows = append(rows, entries(kind, v1alpha1.ConditionSidecarsRunning,
		isTrue(v1alpha1.ReasonSidecarsRunning, None, "All containers of spec.sidecars are running. A server without sidecars does not have this condition."),
		isFalse(v1alpha1.ReasonSidecarNotRunning, Error, "A sidecar has exited or cannot start. The message names the sidecar. If the game is running, its players stay connected."),
	)...)
	return append(rows, serverPlayers(kind)...)
}

// serverPlayers has the conditions that concern the players on a server.
func serverPlayers(kind string) []Entry {
	rows := entries(kind, v1alpha1.ConditionCountsAgree,
		isTrue(v1alpha1.ReasonCountsMatch, None, "The game and the proxies report the same player count."),
		isFalse(v1alpha1.ReasonRosterDisagrees, Warning, "The game and the proxies have reported different player counts for 30 seconds. The higher count is "+
			"used. The message gives both counts and what to check."),
	)
	rows = append(rows, entries(kind, v1alpha1.ConditionLagging,
		isTrue(v1alpha1.ReasonSustainedLag, Warning, "The game runs too few ticks per second, or has repeatedly logged that it cannot keep up. Servers without lag do not have this condition."),
	)...)
	return append(rows, entries(kind, v1alpha1.ConditionDrainProgressing,
		isTrue(v1alpha1.ReasonPlayersMoving, None, "Players are being moved to other servers."),
		isTrue(v1alpha1.ReasonPlayersWarned, None, "The server authenticates players itself, so the players cannot be moved. They are warned, and disconnected when the drain ends."),
		isFalse(v1alpha1.ReasonNoFallbackSeat, Warning, "The drain is waiting, because the fallback groups are full or closed. The message gives the limit of each group."),
	)...)
}

func configMapsCurrent(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionConfigMapsCurrent,
		isTrue(v1alpha1.ReasonConfigMapsUnchanged, None, "The ConfigMaps have not changed since the server started. Only a group with `rolloutOnConfigMapChange` has this condition."),
		isFalse(v1alpha1.ReasonConfigMapChanged, None, "A ConfigMap has changed, so the group replaces the server in a rollout. The message names the ConfigMap."),
		isFalse(v1alpha1.ReasonConfigMapIncomplete, Warning, "A ConfigMap or a key that a new pod needs is missing. The server keeps running. The message names the ConfigMap."),
	)
}

func serverReadiness(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionReady,
		isTrue(v1alpha1.ReasonGameReady, None, "The server accepts players."),
		isFalse(v1alpha1.ReasonGameNotReady, None, "The game is not accepting players."),
		isFalse(v1alpha1.ReasonPrepareFailed, Error, "The game's files could not be prepared. The message names the layer of server.template, the file and key, the envFrom variable, or the init container."),
		isFalse(v1alpha1.ReasonStartupTimeout, Error, "The server did not become ready before its startup deadline. The message gives the last known cause."),
		isFalse(v1alpha1.ReasonRecoveryTimeout, Error, "The server lost readiness and did not recover before its startup deadline."),
		isFalse(v1alpha1.ReasonNodeNotReady, Error, "A persistent server waits, because its pod or its volume is on a node that is not ready. This is not a failure."),
		isFalse(v1alpha1.ReasonFlapping, Error, "An ephemeral server lost readiness three times."),
		isFalse(v1alpha1.ReasonUnresponsive, Error, "The game is running but does not respond. If the server is Persistent, it is restarted."),
		isFalse(v1alpha1.ReasonGameExited, Error, "The game exited. The message contains the exit code."),
		isFalse(v1alpha1.ReasonGameCrashed, Error, "The game has crashed, but its process has not exited. If the server is Persistent and was Ready, it is restarted."),
		isFalse(v1alpha1.ReasonSavingWorld, None, "The game is saving its world and does not respond. The startup deadline is paused while the agent is connected."),
		isFalse(v1alpha1.ReasonUpgradingWorld, None, "The game is upgrading its world, so commands refuse to stop it. The startup deadline is paused while the upgrade makes progress."),
		isFalse(v1alpha1.ReasonRoundEnded, None, "The game exited after its round ended. This is not a failure."),
		isFalse(v1alpha1.ReasonOutOfMemory, Error, "The game was killed because it ran out of memory."),
		isFalse(v1alpha1.ReasonRetiring, None, "The server is retired and does not accept new players."),
		isFalse(v1alpha1.ReasonDraining, None, "The server is being drained. The message says what happens to its players."),
		isFalse(v1alpha1.ReasonSurplusOrdinal, None, "The group was scaled down and no longer needs this ordinal."),
	)
}

func (e Entry) posted() Entry {
	e.Posted = true
	return e
}
