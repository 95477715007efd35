// SPDX-License-Identifier: Apache-2.0

package why

import (
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// overdueAfter is the time after a deadline by which a running manager has acted on it.
const overdueAfter = time.Minute

var retireCauses = map[v1alpha1.RetireReason]string{
	v1alpha1.RetireChangeover:    "a rollout replaces it",
	v1alpha1.RetirePin:           "a pin has made its group smaller",
	v1alpha1.RetireConsolidation: "the other servers have room for its players (spec.scaling.consolidation)",
	v1alpha1.RetireRequested:     "a user or a plugin asked for it",
	v1alpha1.RetireNodeDraining:  "its node is being drained",
	v1alpha1.RetireSleep:         "its world is falling asleep (spec.sleep)",
}

// serverExplainer explains a Server.
type serverExplainer struct {
	*explainer
	object *v1alpha1.Server
	// group is nil if the server's group does not exist.
	group *v1alpha1.ServerGroup
	// in holds the phase, the clocks and the limits, as the manager reads them.
	in phase.Input
}

func (e *explainer) explainServer(object *v1alpha1.Server) {
	members := e.serverGroup(object.Spec.GroupRef.Name).Servers
	server := members[slices.IndexFunc(members, func(server overview.Server) bool { return server.Name == object.Name })]
	e.Summary = server.Describe()
	e.addProblemsOf(overview.KindServer, object.Name)
	if group := e.serverGroup(object.Spec.GroupRef.Name); group.Unjoinable {
		e.addProblemsOf(overview.KindServerGroup, group.Name)
	}

	s := serverExplainer{explainer: e, object: object, group: named(e.objects.ServerGroups.Items, object.Spec.GroupRef.Name)}
	s.in = (&observe.Lifecycle{Now: e.now, Group: s.group}).Input(object)
	// A group unretires a server that has the current spec again, so a retired one has an old spec.
	s.in.Spec = model.SpecOld
	if object.Status.Phase == "" {
		e.reason("The manager has not written a status yet.")
		e.suggest("If this persists, check the manager.", "spawnery doctor")
		return
	}
	if server.Problem == overview.ReasonDeletionPending {
		e.reason("The Server's status is out of date, because it was written before the deletion was requested.")
		e.suggest("The deletion cannot be undone. If the status stays out of date, check that the manager is running.", "spawnery doctor")
		return
	}
	s.explainOutdated(server)
	s.explainState(server)
	s.explainSoftware()
	s.explainPhase()
	s.explainOwnWorld()
	if e.Deadline != nil && e.now.After(e.Deadline.Add(overdueAfter)) {
		e.suggest("The deadline has passed, but the phase has not changed. Check the manager.", "spawnery doctor")
	}
}

func (s serverExplainer) explainPhase() {
	switch s.in.Phase {
	case v1alpha1.ServerPending, v1alpha1.ServerStarting:
		s.explainStart()
		s.explainKept()
	case v1alpha1.ServerReady:
		s.explainReady()
	case v1alpha1.ServerRetiring:
		s.explainRetiring()
	case v1alpha1.ServerDraining:
		s.explainDraining()
	case v1alpha1.ServerFailed:
		s.explainFailed()
	case v1alpha1.ServerTerminating:
		s.change("The Server is deleted when its pod has stopped. This cannot be undone.")
	}
}

func (s serverExplainer) explainOutdated(server overview.Server) {
	if server.Outdated {
		s.reason("It is outdated, because it started before the last change of its group's spec, ConfigMaps or forwarding secret.")
		s.suggest("Its group says when a rollout replaces it.", "spawnery why servergroup/"+s.object.Spec.GroupRef.Name)
	}
}

// explainState adds what applies in every phase.
func (s serverExplainer) explainState(server overview.Server) {
	ready := conditionOf(s.object.Status.Conditions, v1alpha1.ConditionReady)
	if !slices.ContainsFunc(s.Problems, func(problem overview.Problem) bool { return problem.Message == s.hints.Complete(ready.Message) }) && ready.Message != "" {
		s.reason("%s", sentence(ready.Message))
	}
	if cause, retired := retireCauses[s.in.Retire]; retired {
		s.reason("It was retired because %s.", cause)
	}
	if configMaps := conditionOf(s.object.Status.Conditions, v1alpha1.ConditionConfigMapsCurrent); configMaps.Reason == v1alpha1.ReasonConfigMapChanged {
		s.reason("%s since the server started, so the group replaces the server.", configMaps.Message)
	}
	if ready.Reason == v1alpha1.ReasonSurplusOrdinal {
		s.reason("The group no longer needs this server, because its ordinal is equal to or higher than spec.replicas. The server's claim is kept.")
	}
	if s.group == nil {
		s.reason("Its group %s does not exist.", s.object.Spec.GroupRef.Name)
	}
	if server.Uncounted {
		s.reason("The player count is unknown. The server may have players, and none of its seats count as free.")
	}
	if s.in.Losses > 0 {
		s.reason("It has lost readiness %s recently.", english.Plural(s.in.Losses, "time", ""))
	}
}

// deadline records the deadline of the phase, and formats it. It returns "" if there is none.
func (s serverExplainer) deadline() string {
	if s.Deadline = model.ToAPITime(phase.Deadline(s.in)); s.Deadline == nil {
		return ""
	}
	return s.at(s.Deadline.Time)
}

func (s serverExplainer) explainStart() {
	if observe.IsUpgrading(&s.object.Status) {
		s.reason("Do not stop or restart it, because that can leave the world half converted.")
	}
	switch progressAt := s.object.Status.UpgradeProgressAt; {
	case progressAt != nil && s.in.StartedAt.IsZero():
		s.change("The server becomes Ready when the upgrade has finished. The upgrade last made progress at %s.", s.at(progressAt.Time))
	case s.in.StartedAt.IsZero():
		s.change("The server becomes Ready when its pod runs and the game accepts players. The current wait does not count towards its startup deadline.")
	case s.in.Limits.Startup == 0:
		s.change("The server becomes Ready when the game accepts players. It fails if that takes longer than the manager's --startup-deadline, "+
			"counted from %s. The group's spec.startupDeadlineSeconds overrides that flag.", s.at(s.in.StartedAt))
	default:
		s.change("The server becomes Ready when the game accepts players. Otherwise it fails at %s. "+
			"Raise the group's spec.startupDeadlineSeconds to wait longer.", s.deadline())
	}
	s.suggestCause()
}

// suggestCause says where to find out why a server is not Ready, or has failed.
func (s serverExplainer) suggestCause() {
	blocked := s.startBlocked()
	if blocked != "" {
		s.suggest("Its group reports why servers cannot start.", "spawnery why servergroup/"+s.group.Name)
	}
	if blocked == v1alpha1.ReasonClaimNotBound {
		s.suggest("Check whether the claim's StorageClass exists.", "spawnery doctor")
	}
	switch {
	case s.object.Status.PodUID == "":
	case s.awaitsPod():
		s.suggest("The pod's events show what the pod is waiting for.", "describe pod/"+s.object.Status.PodName)
	default:
		s.suggest("The game's log may show the cause.", "spawnery logs server/"+s.Name)
	}
}

// startBlocked returns the reason why the group's servers cannot start, or "".
func (s serverExplainer) startBlocked() string {
	if s.group == nil || !apimeta.IsStatusConditionTrue(s.group.Status.Conditions, v1alpha1.ConditionStartBlocked) {
		return ""
	}
	return conditionOf(s.group.Status.Conditions, v1alpha1.ConditionStartBlocked).Reason
}

// awaitsPod reports whether the game has not started, and so has no log. A pod gets its address before it
// pulls images and creates containers, so only the group knows of those waits.
func (s serverExplainer) awaitsPod() bool {
	if conditionOf(s.object.Status.Conditions, v1alpha1.ConditionReady).Reason != v1alpha1.ReasonStartupTimeout {
		return s.in.Phase == v1alpha1.ServerPending
	}
	blocked := s.startBlocked()
	return s.object.Status.Address == "" || blocked == v1alpha1.ReasonImagePullFailed || blocked == v1alpha1.ReasonContainerNotStarted
}

func (s serverExplainer) explainReady() {
	status := &s.object.Status
	if !s.in.ReadySince.IsZero() {
		s.reason("It has been Ready since %s.", s.at(s.in.ReadySince))
	}
	if !ptr.Deref(status.JoinsOpen, true) {
		s.reason("A plugin or a private match has closed the server to new players (its door is closed). " +
			"The proxies do not select the server, and none of its seats count as free.")
	}
	if status.EmptySince != nil {
		s.reason("It has been empty since %s.", s.at(status.EmptySince.Time))
	}
	s.explainKept()
	if s.object.Spec.Ordinal == nil {
		s.suggest("If you retire the server, it accepts no new players, and its current players can stay.", "spawnery retire "+s.Name)
	}
	s.suggestDrain()
	s.suggestWhitelist(s.group)
}

func (s serverExplainer) suggestDrain() {
	s.suggestStop("A drain stops the server now. Its players are "+s.drainEffect()+".", "spawnery drain "+s.Name)
}

func (s serverExplainer) drainEffect() string {
	return authentication.DrainEffect(s.object.Status.Authentication)
}

// suggestStop suggests a command that ends the pod, unless that would delete or strand the world.
func (s serverExplainer) suggestStop(text, arguments string) {
	if s.group != nil && conditionOf(s.group.Status.Conditions, v1alpha1.ConditionAccepted).Reason == v1alpha1.ReasonTrialFailed {
		text, arguments = "The server is kept, because it would not start with its group's new spec.", "spawnery status "+s.group.Name
	}
	if s.isClaimDeleted() {
		text, arguments = "The server's claim is being deleted, so the world will be lost when the pod stops. Save the world now.", "spawnery files export "+s.Name
	}
	s.suggest(text, arguments)
}

func (s serverExplainer) isClaimDeleted() bool {
	return observe.ClaimStateOf(s.object) == model.ClaimTerminating
}

func (s serverExplainer) explainRetiring() {
	if !s.in.RetiringSince.IsZero() {
		s.reason("It has been retiring since %s.", s.at(s.in.RetiringSince))
	}
	switch deadline := s.deadline(); {
	case s.in.Retire == v1alpha1.RetireSleep:
		s.change("The server stops when its agent has confirmed that no player is connecting. If a player is connecting, the server stays awake.")
		return
	case deadline != "":
		s.change("The server stops when its last player leaves. At %s, any remaining players are %s (the group's spec.update.maxStaleSeconds).", deadline, s.drainEffect())
	case s.in.Retire == v1alpha1.RetireNodeDraining:
		s.change("The server stops when its last player leaves. If servers on other nodes have room before then, the players are moved there.")
	default:
		s.change("The server stops when its last player leaves. There is no deadline.")
	}
	if s.awaitsDroppedPlayers() {
		s.change("While its round runs, it also waits up to %d s for each player who has dropped out (the group's spec.drain.returnSeconds).",
			s.group.Spec.Drain.ReturnSeconds)
	}
	if s.in.Retire == v1alpha1.RetirePin {
		s.change("If the pin ends first, the server accepts players again.")
	}
	if s.in.Retire == v1alpha1.RetireRequested {
		s.suggest("You can cancel the retirement.", "spawnery unretire "+s.Name)
	}
	s.suggestDrain()
}

func (s serverExplainer) awaitsDroppedPlayers() bool {
	status := &s.object.Status
	roundRuns := s.object.Spec.Ordinal == nil && !ptr.Deref(status.JoinsOpen, true) && status.RoundEndedAt == nil
	return roundRuns && s.group != nil && s.group.Spec.Drain.ReturnSeconds > 0
}

func (s serverExplainer) explainDraining() {
	if moving := conditionOf(s.object.Status.Conditions, v1alpha1.ConditionDrainProgressing); moving.Status == metav1.ConditionTrue {
		s.reason("Progress: %s", sentence(moving.Message))
	}
	s.change("The server stops when its last player has left.")
	if deadline := s.deadline(); deadline != "" {
		s.change("At %s, the server stops anyway, and the remaining players are disconnected.", deadline)
	}
	if s.group != nil {
		s.change("Raise the group's spec.drain.timeoutSeconds to wait longer.")
	}
}

func (s serverExplainer) explainFailed() {
	if !s.in.FailedAt.IsZero() {
		s.reason("It failed at %s.", s.at(s.in.FailedAt))
	}
	if s.in.Deletion == model.DeletionRequested {
		s.change("The Server is being deleted. Any players are %s first.", s.drainEffect())
		return
	}
	if s.isClaimDeleted() {
		s.change("The Server is kept for as long as its claim is being deleted, because deleting the pod would also delete the world.")
	} else if deadline := s.deadline(); deadline != "" {
		s.change("The Server is kept for diagnosis until %s (the group's spec.failedRetentionSeconds).", deadline)
	}
	if s.in.Kind == phase.World {
		s.change("The server can still become Ready, as soon as its game accepts players.")
	} else if s.in.Failure == phase.FailureDeadline && s.in.Retire == v1alpha1.RetireNone {
		s.change("The server failed only because it missed a deadline, so it can still become Ready if the game accepts players.")
	}
	s.suggestCause()
	if s.object.Spec.Ordinal == nil {
		s.change("The server does not count towards its group's size. This failed Server is deleted early if another server of the group fails.")
	} else {
		s.suggestStop("The world is not restarted while this failed Server exists. You can delete the Server now. The world's claim is kept.", "delete server/"+s.Name)
	}
}
