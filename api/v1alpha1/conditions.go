// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// Condition types. docs/reference/conditions.md lists the reasons of each type.
const (
	// ConditionAccepted indicates whether the operator can act on the object.
	ConditionAccepted = "Accepted"
	// ConditionAvailable indicates whether a group has its minimum number of ready servers or
	// proxies.
	ConditionAvailable = "Available"
	// ConditionJoinable is False while players cannot join a server or a proxy although it is ready, and is
	// absent otherwise.
	ConditionJoinable = "Joinable"
	// ConditionProgressing indicates whether a group is scaling up or rolling out.
	ConditionProgressing = "Progressing"
	// ConditionScalingLimited indicates whether maxReplicas or a ScaleBoost of mode Exact keeps a
	// group below its desired size.
	ConditionScalingLimited = "ScalingLimited"
	// ConditionBoostsScheduled indicates whether the windows of spec.scaling.schedules get their boosts.
	ConditionBoostsScheduled = "BoostsScheduled"
	// ConditionFieldsIgnored is True while the spec of a ServerGroup has a field that has no effect, or a
	// key of server.properties is not in effect on a Server. It is absent otherwise.
	ConditionFieldsIgnored = "FieldsIgnored"
	// ConditionBackingOff indicates whether failed starts or repeated crashes delay the next start.
	ConditionBackingOff = "BackingOff"
	// ConditionCrashing is True while the servers of a group keep crashing, freezing or stopping after they were
	// Ready, and is absent otherwise.
	ConditionCrashing = "Crashing"
	// ConditionDegraded indicates whether the servers or proxies of a group keep failing to start.
	ConditionDegraded = "Degraded"
	// ConditionStartBlocked indicates whether something keeps a server or a proxy of a group from
	// starting. Its message names the object, the cause and the remedy.
	ConditionStartBlocked = "StartBlocked"
	// ConditionReconciling is True while a Network or a group waits for something that may resolve
	// without a user's action, and is absent otherwise. Tools that use kstatus read it.
	ConditionReconciling = "Reconciling"
	// ConditionStalled is True while a Network or a group needs a user's action, and is absent
	// otherwise. Tools that use kstatus read it.
	ConditionStalled = "Stalled"
	// ConditionNodeDraining indicates whether servers or proxies of a group, or the pod of an
	// ExternalServer, run on nodes that are being drained.
	ConditionNodeDraining = "NodeDraining"
	// ConditionStorageResize indicates whether a group's PersistentVolumeClaims have the desired
	// size, and free space.
	ConditionStorageResize = "StorageResize"
	// ConditionBackedUp indicates whether the last backup of each world of a group has succeeded.
	ConditionBackedUp = "BackedUp"
	// ConditionRestorable indicates whether the last drill of each world of a group has passed.
	ConditionRestorable = "Restorable"
	// ConditionRestartScheduled indicates whether the scheduled restarts of a group take place.
	ConditionRestartScheduled = "RestartScheduled"
	// ConditionSleepReady indicates whether the worlds of a group can sleep and wake as spec.sleep says.
	ConditionSleepReady = "SleepReady"
	// ConditionWorldsIntact is False while a world of a group is lost, and is absent otherwise.
	ConditionWorldsIntact = "WorldsIntact"
	// ConditionAssignmentsEnforced indicates whether each WorldAssignment of a group gives its players a world.
	ConditionAssignmentsEnforced = "AssignmentsEnforced"
	// ConditionNamespacePrepared indicates whether the namespace has the ServiceAccounts and the
	// ConfigMap that pods need to connect to the manager, and the Secret with the ticket key.
	ConditionNamespacePrepared = "NamespacePrepared"
	// ConditionForwardingSecretReady indicates whether the forwarding secret exists.
	ConditionForwardingSecretReady = "ForwardingSecretReady"
	// ConditionForwardingSecretRotating indicates whether servers and proxies are changing to a new
	// value of the forwarding secret.
	ConditionForwardingSecretRotating = "ForwardingSecretRotating"
	// ConditionTicketKeyEnforced indicates whether the proxies accept only transfer tickets that are
	// signed with the ticket key, and none that are signed with the forwarding secret.
	ConditionTicketKeyEnforced = "TicketKeyEnforced"
	// ConditionOnlineModeSettled indicates whether the value of spec.onlineMode is in effect.
	ConditionOnlineModeSettled = "OnlineModeSettled"
	// ConditionJoinRulesEnforced indicates whether the proxies enforce all JoinRules of a Network.
	ConditionJoinRulesEnforced = "JoinRulesEnforced"
	// ConditionReferencesResolved is False while a Network or one of its members names a group that does
	// not exist, and is absent otherwise. Its reason is ReasonGroupNotFound.
	ConditionReferencesResolved = "ReferencesResolved"
	// ConditionSynced is False while the operator's writes for an object keep failing, and is absent otherwise.
	ConditionSynced = "Synced"
	// ConditionChannelDegraded indicates whether most agents have stopped reporting to the manager.
	ConditionChannelDegraded = "ChannelDegraded"
	// ConditionClientAddressHidden indicates whether servers see the IP address of a node instead
	// of the player's.
	ConditionClientAddressHidden = "ClientAddressHidden"
	// ConditionProxyProtocolAccepted is False while the proxies refuse PROXY headers, and is absent otherwise.
	ConditionProxyProtocolAccepted = "ProxyProtocolAccepted"
	// ConditionConfigApplied indicates whether the proxies of a group have loaded all ConfigMaps
	// that spec.config refers to, and support all tags of its MOTD.
	ConditionConfigApplied = "ConfigApplied"
	// ConditionRoutesAllowed indicates whether the groups in a ProxyGroup's routing.allowedGroups
	// exist and include all of its routes, and whether routing.refuseUnknownHosts works. It is present
	// only if one of these fields is set.
	ConditionRoutesAllowed = "RoutesAllowed"
	// ConditionEntriesReady indicates whether Velocity can use all entries in a ProxyGroup's
	// spec.upstream.entries.
	ConditionEntriesReady = "EntriesReady"
	// ConditionLuckPermsConnected indicates whether the proxies of a group get permissions from
	// LuckPerms. It is present only if the Network sets luckPerms.
	ConditionLuckPermsConnected = "LuckPermsConnected"
	// ConditionReady indicates whether a server accepts players.
	ConditionReady = "Ready"
	// ConditionReachable shows whether the server of an ExternalServer answers pings.
	ConditionReachable = "Reachable"
	// ConditionForwardingActive indicates whether a server uses the player identities that the
	// proxies forward.
	ConditionForwardingActive = "ForwardingActive"
	// ConditionForwardingSecretCurrent indicates whether a server uses the value that the forwarding
	// Secret holds now.
	ConditionForwardingSecretCurrent = "ForwardingSecretCurrent"
	// ConditionConfigMapsCurrent indicates whether a server's ConfigMaps still have the content with
	// which it started. It is present only if the group sets rolloutOnConfigMapChange.
	ConditionConfigMapsCurrent = "ConfigMapsCurrent"
	// ConditionCountsAgree indicates whether the game and the proxies report the same player count
	// for a server.
	ConditionCountsAgree = "CountsAgree"
	// ConditionLagging indicates that a server's game keeps losing time. It is absent otherwise.
	ConditionLagging = "Lagging"
	// ConditionDrainProgressing indicates whether players are being moved off a draining server.
	ConditionDrainProgressing = "DrainProgressing"
	// ConditionSidecarsRunning indicates whether all containers of spec.sidecars run in a server's pod.
	ConditionSidecarsRunning = "SidecarsRunning"
	// ConditionTemplateCopied is False if a world or a jar of server.template was left out of a server's
	// data directory, and is absent otherwise.
	ConditionTemplateCopied = "TemplateCopied"
	// ConditionSettingsRestored is False if a world could not restore a setting that was removed from
	// the spec, and is absent otherwise.
	ConditionSettingsRestored = "SettingsRestored"
	// ConditionFoldersWritable is False if the game cannot write to a folder that contains a mount, and
	// is absent otherwise.
	ConditionFoldersWritable = "FoldersWritable"
	// ConditionAddressAssigned is False while a load balancer of a ServerGroup has no address, and is
	// absent otherwise.
	ConditionAddressAssigned = "AddressAssigned"
	// ConditionSucceeded indicates whether a Backup or a Restore has succeeded. It is Unknown until
	// the run has ended.
	ConditionSucceeded = "Succeeded"
)

// Reasons of the Accepted condition.
const (
	ReasonAccepted             = "Accepted"
	ReasonNearSizeLimit        = "NearSizeLimit"
	ReasonDuplicateNetwork     = "DuplicateNetwork"
	ReasonNetworkNotFound      = "NetworkNotFound"
	ReasonNetworkNotAccepted   = "NetworkNotAccepted"
	ReasonGroupNotFound        = "GroupNotFound"
	ReasonTrialFailed          = "TrialFailed"
	ReasonInvalidMount         = "InvalidMount"
	ReasonTemplateUnsupported  = "TemplateUnsupported"
	ReasonPodRefused           = "PodRefused"
	ReasonPodEvicted           = "PodEvicted"
	ReasonQuotaExceeded        = "QuotaExceeded"
	ReasonPermissionDenied     = "PermissionDenied"
	ReasonNamespaceNotPrepared = "NamespaceNotPrepared"
	ReasonNamespaceTerminating = "NamespaceTerminating"
	ReasonPodNameTerminating   = "PodNameTerminating"
	ReasonPodNameConflict      = "PodNameConflict"
	ReasonClaimNotOurs         = "ClaimNotOurs"
	ReasonClaimOfAnotherWorld  = "ClaimOfAnotherWorld"
	ReasonEarlierWorldExists   = "EarlierWorldExists"
	ReasonCheckingRepository   = "CheckingRepository"
	ReasonRepositoryUnreadable = "RepositoryUnreadable"
	ReasonNewerWorldExists     = "NewerWorldExists"
	ReasonDiskFull             = "DiskFull"
	ReasonWorldNotAssigned     = "WorldNotAssigned"
	ReasonClaimTerminating     = "ClaimTerminating"
	ReasonClaimNotFound        = "ClaimNotFound"
	ReasonClaimNotRetained     = "ClaimNotRetained"
	ReasonClaimNotUsable       = "ClaimNotUsable"
	ReasonClaimInUse           = "ClaimInUse"
	ReasonClaimBeingBackedUp   = "ClaimBeingBackedUp"
	ReasonClaimNotRestored     = "ClaimNotRestored"
	ReasonDuplicateOrdinal     = "DuplicateOrdinal"
)

// Reasons of the Reconciling and Stalled conditions.
const (
	ReasonInProgress     = "InProgress"
	ReasonActionRequired = "ActionRequired"
)

// Reasons that only the Succeeded condition has.
const (
	ReasonQueued                  = "Queued"
	ReasonWaitingForServer        = "WaitingForServer"
	ReasonPodStarting             = "PodStarting"
	ReasonRunning                 = "Running"
	ReasonCompleted               = "Completed"
	ReasonSnapshotRemoved         = "SnapshotRemoved"
	ReasonStartTimeout            = "StartTimeout"
	ReasonDeadlineExceeded        = "DeadlineExceeded"
	ReasonCopiedObject            = "CopiedObject"
	ReasonClaimExists             = "ClaimExists"
	ReasonRepositoryNotConfigured = "RepositoryNotConfigured"
	ReasonWrongPassword           = "WrongPassword"
	ReasonRepositoryUnreachable   = "RepositoryUnreachable"
	ReasonRepositoryAccessDenied  = "RepositoryAccessDenied"
	ReasonRepositoryNotFound      = "RepositoryNotFound"
	ReasonRepositoryFull          = "RepositoryFull"
	ReasonRepositoryLocked        = "RepositoryLocked"
	ReasonRepositoryDamaged       = "RepositoryDamaged"
	ReasonSnapshotNotFound        = "SnapshotNotFound"
	ReasonClaimTooSmall           = "ClaimTooSmall"
	ReasonClaimNotEmpty           = "ClaimNotEmpty"
	ReasonVerificationFailed      = "VerificationFailed"
	ReasonWorldEmpty              = "WorldEmpty"
	ReasonWorldUnreadable         = "WorldUnreadable"
	ReasonAutosaveNotPaused       = "AutosaveNotPaused"
	ReasonInterrupted             = "Interrupted"
	ReasonResticFailed            = "ResticFailed"
)

// Reasons that only the StartBlocked condition has.
const (
	ReasonNotBlocked          = "NotBlocked"
	ReasonUnschedulable       = "Unschedulable"
	ReasonClaimNotBound       = "ClaimNotBound"
	ReasonVolumesNotMounted   = "VolumesNotMounted"
	ReasonContainerNotStarted = "ContainerNotStarted"
	ReasonServerNotAccepted   = "ServerNotAccepted"
	ReasonServerFailed        = "ServerFailed"
	ReasonOutdatedStart       = "OutdatedStart"
)

// Reasons of the condition ConfigMapsCurrent.
const (
	ReasonConfigMapsUnchanged = "ConfigMapsUnchanged"
	ReasonConfigMapChanged    = "ConfigMapChanged"
	ReasonConfigMapIncomplete = "ConfigMapIncomplete"
)

// Reasons of the RoutesAllowed condition. It also uses ReasonNoRoute.
const (
	ReasonRoutesAllowed        = "RoutesAllowed"
	ReasonRouteNotAllowed      = "RouteNotAllowed"
	ReasonBehindUpstream       = "BehindUpstream"
	ReasonAllowedGroupNotFound = "AllowedGroupNotFound"
)

// Reasons of the other conditions of ServerGroups and ProxyGroups.
const (
	ReasonMinimumReplicasReady   = "MinimumReplicasReady"
	ReasonMinimumReplicasUnready = "MinimumReplicasUnready"
	ReasonRollingOut             = "RollingOut"
	ReasonUpdateDeferred         = "UpdateDeferred"
	ReasonRolloutQueued          = "RolloutQueued"
	ReasonScalingUp              = "ScalingUp"
	ReasonSettled                = "Settled"
	ReasonNoNodeToSurge          = "NoNodeToSurge"
	ReasonAgentOutdated          = "AgentOutdated"
	ReasonImagePullFailed        = "ImagePullFailed"
	ReasonMaxReplicasReached     = "MaxReplicasReached"
	ReasonPinned                 = "Pinned"
	ReasonWithinLimits           = "WithinLimits"
	ReasonCrashLoopBackoff       = "CrashLoopBackoff"
	ReasonDownloadOutage         = "DownloadOutage"
	ReasonNoRecentFailures       = "NoRecentFailures"
	ReasonGaveUp                 = "GaveUp"
	ReasonRepeatedCrashes        = "RepeatedCrashes"
	ReasonRepeatedStops          = "RepeatedStops"
	ReasonNodeDraining           = "NodeDraining"
	ReasonNoNodesDraining        = "NoNodesDraining"
	ReasonStorageResized         = "StorageResized"
	ReasonStorageResizeRefused   = "StorageResizeRefused"
	ReasonDiskNearlyFull         = "DiskNearlyFull"
	ReasonServerNameTaken        = "ServerNameTaken"
	ReasonServiceRefused         = "ServiceRefused"
	ReasonBudgetRefused          = "BudgetRefused"
	ReasonPolicyRefused          = "PolicyRefused"
	ReasonClusterAddresses       = "ClusterAddresses"
	ReasonPlayerAddresses        = "PlayerAddresses"
	ReasonConfigApplied          = "ConfigApplied"
	ReasonConfigMapInvalid       = "ConfigMapInvalid"
	ReasonUpstreamSecretShared   = "UpstreamSecretShared"
)

// ReasonUnsupportedTag is a reason of the ConfigApplied and JoinRulesEnforced conditions.
const ReasonUnsupportedTag = "UnsupportedTag"

// ReasonWriteFailing is the reason of the Synced condition.
const ReasonWriteFailing = "WriteFailing"

// ReasonBoostRefused is a reason of the BoostsScheduled condition, which also uses ReasonScheduled and
// ReasonInvalidSchedule.
const ReasonBoostRefused = "BoostRefused"

// Reasons of the FieldsIgnored condition.
const (
	ReasonPersistentOnly    = "PersistentOnly"
	ReasonOrdinalOutOfRange = "OrdinalOutOfRange"
	ReasonWorldsArePrivate  = "WorldsArePrivate"
	ReasonSettingIgnored    = "SettingIgnored"
)

// Reasons of the EntriesReady condition. It also uses ReasonGroupNotFound and ReasonRouteNotAllowed.
const (
	ReasonPortsOpen   = "PortsOpen"
	ReasonPortNotOpen = "PortNotOpen"
)

// Reasons of the LuckPermsConnected condition.
const (
	ReasonLuckPermsConnected     = "LuckPermsConnected"
	ReasonLuckPermsSecretInvalid = "LuckPermsSecretInvalid"
	ReasonLuckPermsUnreachable   = "LuckPermsUnreachable"
	ReasonLuckPermsKeyRefused    = "LuckPermsKeyRefused"
	ReasonLuckPermsNoEvents      = "LuckPermsNoEvents"
)

// Reasons of the BackedUp and RestartScheduled conditions, and of a Server that waits for a backup.
const (
	ReasonInvalidSchedule   = "InvalidSchedule"
	ReasonBackedUp          = "BackedUp"
	ReasonNoBackupYet       = "NoBackupYet"
	ReasonBackupFailed      = "BackupFailed"
	ReasonBackupOverdue     = "BackupOverdue"
	ReasonSnapshotLost      = "SnapshotLost"
	ReasonImageAwaitsBackup = "ImageAwaitsBackup"
	ReasonScheduled         = "Scheduled"
	ReasonRestarting        = "Restarting"
	ReasonRestartMissed     = "RestartMissed"
)

// Reasons of the condition AssignmentsEnforced. It also uses ReasonClaimOfAnotherWorld and
// ReasonOrdinalOutOfRange.
const (
	ReasonAssignmentsValid = "AssignmentsValid"
	ReasonDuplicateTitle   = "DuplicateTitle"
	ReasonNoPrivateWorlds  = "NoPrivateWorlds"
)

// Reasons of the condition WorldsIntact. It also uses ReasonClaimLost and ReasonEarlierWorldExists.
const (
	ReasonWorldShrunk     = "WorldShrunk"
	ReasonWorldNotOnClaim = "WorldNotOnClaim"
)

// Reasons of the SleepReady condition. It also uses ReasonInvalidSchedule.
const (
	ReasonWorldsMaySleep    = "WorldsMaySleep"
	ReasonInvalidAnnotation = "InvalidAnnotation"
	ReasonClaimLost         = "ClaimLost"
	ReasonWakeFailed        = "WakeFailed"
	ReasonStartOutlastsHold = "StartOutlastsHold"
)

// Reasons of an ExternalServer's conditions.
const (
	ReasonNameTaken          = "NameTaken"
	ReasonAnswering          = "Answering"
	ReasonAddressNotResolved = "AddressNotResolved"
	ReasonAddressForbidden   = "AddressForbidden"
	ReasonUnreachable        = "Unreachable"
	ReasonVersionTooOld      = "VersionTooOld"
	ReasonNotChecked         = "NotChecked"
	ReasonAgentNotRunning    = "AgentNotRunning"
)

// Reasons of the Restorable condition. A drill that has passed has the first one too.
const (
	ReasonDrillPassed  = "DrillPassed"
	ReasonNoDrillYet   = "NoDrillYet"
	ReasonDrillFailed  = "DrillFailed"
	ReasonDrillOverdue = "DrillOverdue"
)

// Reasons of the other conditions of Networks.
const (
	ReasonNamespacePrepared    = "NamespacePrepared"
	ReasonSecretPresent        = "SecretPresent"
	ReasonSecretInUse          = "SecretInUse"
	ReasonSecretOutdated       = "SecretOutdated"
	ReasonSecretMismatch       = "SecretMismatch"
	ReasonWaitingForProxies    = "WaitingForProxies"
	ReasonSecretMissing        = "SecretMissing"
	ReasonOnlineModeInForce    = "OnlineModeInForce"
	ReasonConfirmationRequired = "ConfirmationRequired"
	ReasonAgentsSilent         = "AgentsSilent"
	ReasonAgentsReporting      = "AgentsReporting"
)

// Reasons of the condition TicketKeyEnforced.
const (
	ReasonProxiesOutdated = "ProxiesOutdated"
	ReasonKeyRequired     = "KeyRequired"
	ReasonTicketsExpiring = "TicketsExpiring"
)

// Reasons of the condition JoinRulesEnforced. It also uses ReasonGroupNotFound.
const (
	ReasonRulesSent        = "RulesSent"
	ReasonTooManyRules     = "TooManyRules"
	ReasonRulesNotSaved    = "RulesNotSaved"
	ReasonRulesNotRestored = "RulesNotRestored"
	ReasonInvalidRule      = "InvalidRule"
	ReasonBypassConfirmed  = "BypassConfirmed"
)

// Reasons of the other conditions of Servers.
const (
	ReasonGameReady         = "GameReady"
	ReasonGameNotReady      = "GameNotReady"
	ReasonPrepareFailed     = "PrepareFailed"
	ReasonStartupTimeout    = "StartupTimeout"
	ReasonRecoveryTimeout   = "RecoveryTimeout"
	ReasonNodeNotReady      = "NodeNotReady"
	ReasonFlapping          = "Flapping"
	ReasonUnresponsive      = "Unresponsive"
	ReasonGameExited        = "GameExited"
	ReasonGameCrashed       = "GameCrashed"
	ReasonSavingWorld       = "SavingWorld"
	ReasonUpgradingWorld    = "UpgradingWorld"
	ReasonSustainedLag      = "SustainedLag"
	ReasonRoundEnded        = "RoundEnded"
	ReasonOutOfMemory       = "OutOfMemory"
	ReasonRetiring          = "Retiring"
	ReasonDraining          = "Draining"
	ReasonSurplusOrdinal    = "SurplusOrdinal"
	ReasonForwarding        = "Forwarding"
	ReasonNotForwarding     = "NotForwarding"
	ReasonSecretRejected    = "SecretRejected"
	ReasonOnlineModeBackend = "OnlineModeBackend"
	ReasonPlayersMoving     = "PlayersMoving"
	ReasonNoFallbackSeat    = "NoFallbackSeat"
	ReasonCountsMatch       = "CountsMatch"
	ReasonRosterDisagrees   = "RosterDisagrees"
	ReasonSidecarsRunning   = "SidecarsRunning"
	ReasonSidecarNotRunning = "SidecarNotRunning"
)

// Reasons that concern the game's version.
const (
	ReasonVersionUnsupported = "VersionUnsupported"
	ReasonVersionHeld        = "VersionHeld"
)

// Reasons that concern a game that logs its players in. Such a group also uses ReasonConfirmationRequired.
const (
	ReasonAuthenticationUnsupported = "AuthenticationUnsupported"
	ReasonAuthenticationHeld        = "AuthenticationHeld"
	ReasonNoRoute                   = "NoRoute"
	ReasonRuleBypassed              = "RuleBypassed"
	ReasonPlayersWarned             = "PlayersWarned"
)

// Reasons of the conditions TemplateCopied, SettingsRestored, FoldersWritable and AddressAssigned.
const (
	ReasonWorldLeftOut        = "WorldLeftOut"
	ReasonJarKept             = "JarKept"
	ReasonSettingKept         = "SettingKept"
	ReasonFolderOwnedByRoot   = "FolderOwnedByRoot"
	ReasonLoadBalancerPending = "LoadBalancerPending"
)

// ReasonLoginsRefused means that a ProxyGroup is not Joinable, because players log in and get no server.
const ReasonLoginsRefused = "LoginsRefused"

// ReasonUntrustedPeer means that a PROXY header came from an address outside config.proxyProtocol.trustedCIDRs.
const ReasonUntrustedPeer = "UntrustedPeer"

// ReasonSessionServerFailing means that a ProxyGroup is not Joinable, because its proxies cannot authenticate players.
const ReasonSessionServerFailing = "SessionServerFailing"
