// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/expectations"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// Reports provides the latest reports of agents and proxies.
type Reports interface {
	// Server returns the state of the agent in a pod.
	Server(pod types.UID) sessions.ServerState
	// Presence counts the players who are on a server or connecting to it, as reported by the
	// proxies.
	Presence(server types.NamespacedName) sessions.Presence
	// EmptySince returns the time since which all given proxies report the server as empty.
	EmptySince(server types.NamespacedName, proxies []types.UID) (time.Time, bool)
}

// UIDsOf returns the UIDs of pods.
func UIDsOf(pods []corev1.Pod) []types.UID {
	uids := make([]types.UID, 0, len(pods))
	for i := range pods {
		uids = append(uids, pods[i].UID)
	}
	return uids
}

// PresenceOf combines the agent's and the proxies' reports about a server's players. The caller
// must pass all proxy pods of the Network, because any of them can have players on the server.
func PresenceOf(server *v1alpha1.Server, reports Reports, proxies []types.UID) model.Presence {
	key := client.ObjectKeyFromObject(server)
	proxied := reports.Presence(key)
	agent := reports.Server(types.UID(server.Status.PodUID))
	presence := model.Presence{
		Registration: registration(server),
		Counts:       counts(agent, proxied),
		Admission:    agent.Admission,
	}
	// A reserved seat means that a player is connecting, even if no proxy has reported it yet.
	if proxied.Online+proxied.Incoming > 0 || agent.Report.GetSeatsPending() > 0 {
		presence.Roster = model.OccupiedRoster()
	} else if since, ok := reports.EmptySince(key, proxies); ok && !server.GameAuthenticates() {
		// A game that logs its players in can have players of whom no proxy knows.
		presence.Roster = model.EmptyRosterSince(since)
	}
	return presence
}

// StoredPresence returns what a Server's status says about its players, for a caller without reports.
func StoredPresence(server *v1alpha1.Server, now time.Time) model.Presence {
	presence := model.Presence{Registration: registration(server)}
	if players := server.Status.Players; players != nil {
		presence.Counts = model.Fresh(int(*players), now)
	}
	return presence
}

// Players returns the higher of the game's player count and the proxies' count.
func Players(report *agentv1alpha1.ServerReport, proxied sessions.Presence) int {
	return max(int(report.GetOnline()), proxied.Online)
}

func counts(agent sessions.ServerState, proxied sessions.Presence) model.Counts {
	switch agent.Freshness {
	case sessions.Fresh:
		return model.Fresh(Players(agent.Report, proxied), agent.SampledAt)
	case sessions.Stale:
		return model.Stale(Players(agent.Report, proxied), agent.SampledAt)
	case sessions.Unknown:
	}
	return model.Counts{}
}

func registration(server *v1alpha1.Server) model.Registration {
	switch {
	case ptr.Deref(server.Status.Registered, false):
		return model.Registered
	case ptr.Deref(server.Status.WasRegistered, false):
		return model.Deregistered
	}
	return model.NeverRegistered
}

// ClocksOf returns the timestamps in a server's status.
func ClocksOf(status *v1alpha1.ServerStatus) model.Clocks {
	return model.Clocks{
		StartedAt:      model.FromAPITime(status.StartedAt),
		ReadySince:     model.FromAPITime(status.ReadySince),
		RetiringSince:  model.FromAPITime(status.RetiringSince),
		DrainStartedAt: model.FromAPITime(status.DrainStartedAt),
		FailedAt:       model.FromAPITime(status.FailedAt),
	}
}

// Group holds the settings of a ServerGroup that are needed to describe its servers.
type Group struct {
	// PodHash is the digest of the group's current spec.
	PodHash       string
	PlayableSlots int32
	MaxPlayers    int32
}

// ServerOf converts a Server to the model that the group's decisions use.
func ServerOf(server *v1alpha1.Server, group Group, pod model.PodState, presence model.Presence) model.Server {
	observed := model.Server{
		Name:     server.Name,
		Ordinal:  model.NoOrdinal,
		Phase:    cmp.Or(server.Status.Phase, v1alpha1.ServerPending),
		Retire:   server.Spec.RetireReason,
		Pod:      pod,
		Seats:    seatsOf(server, group),
		Presence: presence,
		Clocks:   ClocksOf(&server.Status),
		LastRun:  lastRunOf(&server.Status),
		Claim:    ClaimStateOf(server),
		Disk:     model.Disk{UsedPercent: server.Status.Disk.UsedPercent, Shared: ptr.Deref(server.Status.Disk.Shared, false)},

		CreatedAt:  server.CreationTimestamp.Time,
		EmptySince: model.FromAPITime(server.Status.EmptySince),
		ServedAt:   model.FromAPITime(server.Status.ServedAt),
		Losses:     int(ptr.Deref(server.Status.ReadinessLosses, 0)),

		Dead:          GameIsDead(&server.Status),
		Writing:       gameWrites(&server.Status),
		Upgrading:     IsUpgrading(&server.Status),
		MissedStartup: server.Status.Phase == v1alpha1.ServerFailed && hasReadyReason(&server.Status, v1alpha1.ReasonStartupTimeout),
	}
	observed.RoundEndedAt = model.FromAPITime(server.Status.RoundEndedAt)
	if server.Spec.Ordinal != nil {
		observed.Ordinal = int(*server.Spec.Ordinal)
	}
	if server.DeletionTimestamp != nil {
		observed.Deletion = model.DeletionRequested
	}
	if outdated(server, group.PodHash) {
		observed.Spec = model.SpecOld
	}
	if changed := changedConfigMaps(server); changed != nil {
		observed.ConfigChange = model.ConfigChange{Note: changed.Message, NoticedAt: changed.LastTransitionTime.Time}
	}
	// The seats of a server that the proxies cannot log in to are no capacity, as behind a closed door.
	if !ptr.Deref(server.Status.JoinsOpen, true) || apimeta.IsStatusConditionFalse(server.Status.Conditions, v1alpha1.ConditionForwardingActive) {
		observed.Door = model.DoorClosed
	}
	if ptr.Deref(server.Status.StorageResizePending, false) {
		observed.Resize = model.ResizePending
	}
	if hasReadyReason(&server.Status, v1alpha1.ReasonNodeNotReady) {
		observed.Outage = model.OutageWaiting
	}
	return observed
}

// ClaimStateOf reports whether the last reconcile of the Server found that its claim is being deleted.
func ClaimStateOf(server *v1alpha1.Server) model.ClaimState {
	if acceptedReason(server) == v1alpha1.ReasonClaimTerminating {
		return model.ClaimTerminating
	}
	return model.ClaimRetained
}

// outdated reports whether a server must be replaced, because its group's spec, the forwarding
// secret or a ConfigMap has changed.
func outdated(server *v1alpha1.Server, podHash string) bool {
	secret := apimeta.FindStatusCondition(server.Status.Conditions, v1alpha1.ConditionForwardingSecretCurrent)
	return server.Spec.PodHash != podHash || (secret != nil && secret.Reason == v1alpha1.ReasonSecretOutdated) || changedConfigMaps(server) != nil
}

// changedConfigMaps returns the condition that says which ConfigMaps of a server have changed, or nil.
func changedConfigMaps(server *v1alpha1.Server) *metav1.Condition {
	condition := apimeta.FindStatusCondition(server.Status.Conditions, v1alpha1.ConditionConfigMapsCurrent)
	if condition == nil || condition.Reason != v1alpha1.ReasonConfigMapChanged {
		return nil
	}
	return condition
}

// HoldOf returns what the last reconcile of the Server has found in the way of its pod.
func HoldOf(server *v1alpha1.Server) catalogue.Blocker {
	return catalogue.WaitOf(acceptedReason(server)).Hold
}

// StartIsHeld reports whether the Server's pod does not start its game, because that could damage its world.
func StartIsHeld(server *v1alpha1.Server) bool {
	return server.Status.PodUID != "" && server.DeletionTimestamp == nil && catalogue.WaitOf(acceptedReason(server)).HoldsStart
}

func acceptedReason(server *v1alpha1.Server) string {
	if accepted := apimeta.FindStatusCondition(server.Status.Conditions, v1alpha1.ConditionAccepted); accepted != nil {
		return accepted.Reason
	}
	return ""
}

// hasReadyReason reports whether the Ready condition has one of the given reasons.
func hasReadyReason(status *v1alpha1.ServerStatus, reasons ...string) bool {
	ready := apimeta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && slices.Contains(reasons, ready.Reason)
}

// seatsOf returns a server's seats. It uses the group's values until the server has reported its
// seats.
func seatsOf(server *v1alpha1.Server, group Group) model.Seats {
	return model.NewSeats(model.SeatLimits{
		Plugin: int(ptr.Deref(server.Status.PlayableSlots, 0)),
		Group:  int(group.PlayableSlots),
		Slots:  int(ptr.Deref(server.Status.Slots, group.MaxPlayers)),
	})
}

// DoorOf derives the door state that the proxies receive from a Server's status. That state tells
// them which players may join. It is MOVING, which moves players off the server, only if a drain
// has started and the phase is Draining, Failed or Terminating.
func DoorOf(status *v1alpha1.ServerStatus) agentv1alpha1.AdmissionState {
	if ptr.Deref(status.Registered, false) {
		if ptr.Deref(status.JoinsOpen, true) {
			return agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN
		}
		return agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME
	}
	moving := []v1alpha1.ServerPhase{v1alpha1.ServerDraining, v1alpha1.ServerFailed, v1alpha1.ServerTerminating}
	if status.DrainStartedAt != nil && slices.Contains(moving, status.Phase) {
		return agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING
	}
	return agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED
}

// DrainDeadline returns the deadline of a server whose players are being moved, or nil.
func DrainDeadline(status *v1alpha1.ServerStatus) *timestamppb.Timestamp {
	if DoorOf(status) != agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING || status.DrainTimeoutSeconds == 0 {
		return nil
	}
	return timestamppb.New(status.DrainStartedAt.Add(time.Duration(status.DrainTimeoutSeconds) * time.Second))
}

// ApplyPending updates observed with the deletion or retire reason that the manager has written to
// the Server but that the cache does not show yet.
func ApplyPending(observed *model.Server, server *v1alpha1.Server, pending expectations.Pending) {
	if _, sent := pending.Deletes[server.UID]; sent {
		observed.Deletion = model.DeletionRequested
	}
	if reason, sent := pending.Retires[server.UID]; sent {
		observed.Retire = reason
	}
}
