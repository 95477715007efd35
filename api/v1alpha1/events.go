// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// Reasons of the events that record an action of a group. The affected server or proxy is the
// event's related object. An event for a condition change uses the reason of the condition instead.
const (
	// EventServerCreated records that a Server was created.
	EventServerCreated = "ServerCreated"
	// EventServerRetired records that a Server no longer accepts new players.
	EventServerRetired = "ServerRetired"
	// EventServerTakenBack records that the retirement of a Server was canceled.
	EventServerTakenBack = "ServerTakenBack"
	// EventServerDeleted records that a Server was deleted.
	EventServerDeleted = "ServerDeleted"
	// EventServerCrashed records that a game crashed, froze or failed to start.
	EventServerCrashed = "ServerCrashed"
	// EventWorldWaking records that a world that was asleep or stopped must run again.
	EventWorldWaking = "WorldWaking"
	// EventWorldAsleep records that a world has fallen asleep.
	EventWorldAsleep = "WorldAsleep"
	// EventWorldStopped records that a world in spec.stoppedOrdinals has stopped.
	EventWorldStopped = "WorldStopped"
	// EventWorldAssigned records that a WorldAssignment was created for a plugin or a /cloud command.
	EventWorldAssigned = "WorldAssigned"
	// EventCopyRemoved records that an expired copy of a world was removed.
	EventCopyRemoved = "CopyRemoved"
	// EventTrialCreated records that a pod was created to try an edit.
	EventTrialCreated = "TrialCreated"
	// EventBackupCreated records that a Backup was created for spec.backup.
	EventBackupCreated = "BackupCreated"
	// EventDrillCreated records that a drill was created for spec.backup.drillSchedule.
	EventDrillCreated = "DrillCreated"
	// EventBoostAdded records that a boost was created on request or on a schedule.
	EventBoostAdded = "BoostAdded"
	// EventBoostEnded records that a boost was ended on request, or because its schedule no longer asks for it.
	EventBoostEnded = "BoostEnded"
	// EventJoinRuleAdded records that a JoinRule was created in the game, or restored.
	EventJoinRuleAdded = "JoinRuleAdded"
	// EventJoinRuleRemoved records that a JoinRule was deleted in the game.
	EventJoinRuleRemoved = "JoinRuleRemoved"
	// EventPlayerSent records that a player was sent to another server on request.
	EventPlayerSent = "PlayerSent"
	// EventPlayerKicked records that staff kicked a player in the game.
	EventPlayerKicked = "PlayerKicked"
	// EventAnnounced records that staff made an announcement in the game.
	EventAnnounced = "Announced"
	// EventAskRefused records that a request, such as a plugin's request for a boost, was refused
	// because it exceeds a limit.
	EventAskRefused = "AskRefused"
	// EventProxyCreated records that a proxy was created.
	EventProxyCreated = "ProxyCreated"
	// EventProxyWithdrawn records that a proxy was marked not ready (cordoned) and gets no new
	// players.
	EventProxyWithdrawn = "ProxyWithdrawn"
	// EventProxyTakenBack records that a cordoned proxy accepts new players again.
	EventProxyTakenBack = "ProxyTakenBack"
	// EventProxyDeleted records that a proxy was deleted.
	EventProxyDeleted = "ProxyDeleted"
)

// Actions of the events above.
const (
	EventActionCreate   = "Create"
	EventActionRetire   = "Retire"
	EventActionTakeBack = "TakeBack"
	EventActionDelete   = "Delete"
	EventActionBoost    = "Boost"
	EventActionRule     = "Rule"
	EventActionRefuse   = "Refuse"
	EventActionSend     = "Send"
	EventActionKick     = "Kick"
	EventActionAnnounce = "Announce"
	EventActionRecord   = "Record"
)
