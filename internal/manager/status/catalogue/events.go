// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// Event describes an event that records an action of a group.
type Event struct {
	// Kind is the kind of the object that the event is recorded on.
	Kind string
	// Reason is the event's reason.
	Reason string
	// Action is the event's action.
	Action string
	// Description explains the event to users.
	Description string
}

// Events returns all events except those for condition transitions.
func Events() []Event {
	const servers, proxies = "ServerGroup", "ProxyGroup"
	return []Event{
		{"Network", v1alpha1.EventJoinRuleAdded, v1alpha1.EventActionRule, "A `/cloud` command created a JoinRule, or the manager restored the rules of an earlier Network. The event message names the player who ran the command."},
		{"Network", v1alpha1.EventJoinRuleRemoved, v1alpha1.EventActionRule, "A `/cloud` command deleted a JoinRule. The event message names the player who ran the command."},
		{
			"Network", v1alpha1.EventPlayerKicked, v1alpha1.EventActionKick,
			"The kubectl plugin or `/cloud` kicked a player, or `/cloud` tried to. The event message names the author and the player, and gives the reason.",
		},
		{
			"Network", v1alpha1.EventAnnounced, v1alpha1.EventActionAnnounce,
			"The kubectl plugin or `/cloud` made an announcement. The event message names its author, counts the players who were reached, and quotes the text.",
		},
		{servers, v1alpha1.EventServerCreated, v1alpha1.EventActionCreate, "Servers were created. The event message names up to ten of them and gives the reason."},
		{servers, v1alpha1.EventServerRetired, v1alpha1.EventActionRetire, "A Server was retired. It does not accept new players, and its current players stay."},
		{servers, v1alpha1.EventServerTakenBack, v1alpha1.EventActionTakeBack, "A Server's retirement was canceled and the server may accept players again, because the reason for its retirement no longer applies."},
		{servers, v1alpha1.EventServerDeleted, v1alpha1.EventActionDelete, "A Server was deleted. The server is drained before its pod stops."},
		{servers, v1alpha1.EventServerCrashed, v1alpha1.EventActionRecord, "A crash, a freeze or a failed start was added to `status.recentCrashes`. This warning names the server, the exit code and the cause."},
		{servers, v1alpha1.EventWorldWaking, v1alpha1.EventActionCreate, "Sleeping or stopped worlds are being started. The event message names up to ten of them and gives the reason."},
		{servers, v1alpha1.EventWorldAsleep, v1alpha1.EventActionDelete, "Worlds have fallen asleep. They have no Server and no pod, and keep their claims."},
		{servers, v1alpha1.EventWorldStopped, v1alpha1.EventActionDelete, "Worlds in `stoppedOrdinals` have stopped. They keep their claims."},
		{
			servers, v1alpha1.EventWorldAssigned, v1alpha1.EventActionCreate,
			"A WorldAssignment was created for a plugin or a `/cloud` command, or restored after an uninstallation.",
		},
		{servers, v1alpha1.EventCopyRemoved, v1alpha1.EventActionDelete, "An expired copy from before an update was removed. The message gives its age and size."},
		{servers, v1alpha1.EventTrialCreated, v1alpha1.EventActionCreate, "A pod was created to try an edit before a running world is stopped for it."},
		{servers, v1alpha1.EventBackupCreated, v1alpha1.EventActionCreate, "A Backup was created, because `backup.schedule` was due or `backup.beforeImageChange` required one."},
		{servers, v1alpha1.EventDrillCreated, v1alpha1.EventActionCreate, "A Restore with `spec.drill` was created, because `backup.drillSchedule` " +
			"was due. A drill is also created to check the repository if the backup schedule has skipped at least one world."},
		{servers, v1alpha1.EventBoostAdded, v1alpha1.EventActionBoost, "A ScaleBoost was created at the request of a plugin or a `/cloud` command, or for a time window in `scaling.schedules`."},
		{servers, v1alpha1.EventBoostEnded, v1alpha1.EventActionBoost, "A ScaleBoost was ended by a plugin or a `/cloud` command, or because `scaling.schedules` no longer requires the boost."},
		{servers, v1alpha1.EventPlayerSent, v1alpha1.EventActionSend, "A plugin or a `/cloud` command sent players to another server or group, or a party was moved. If a command sends players to an ExternalServer, the event is recorded on the Network."},
		{servers, v1alpha1.EventAskRefused, v1alpha1.EventActionRefuse, "A request was refused because it exceeds a limit, or a party waited for seats and did not get them. The event message names the cause."},
		{proxies, v1alpha1.EventProxyCreated, v1alpha1.EventActionCreate, "A proxy was created."},
		{proxies, v1alpha1.EventProxyWithdrawn, v1alpha1.EventActionRetire, "A proxy was cordoned. It does not receive new players, and its current players stay."},
		{proxies, v1alpha1.EventProxyTakenBack, v1alpha1.EventActionTakeBack, "A cordoned proxy accepts new players again."},
		{proxies, v1alpha1.EventProxyDeleted, v1alpha1.EventActionDelete, "A proxy was deleted because it is empty or its drain timed out."},
	}
}
