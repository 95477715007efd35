// SPDX-License-Identifier: Apache-2.0

package why

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
)

// kindWorld is the kind of a target that is a world without a Server.
const kindWorld = "World"

var awakeCauses = map[v1alpha1.AwakeReason]string{
	v1alpha1.AwakePlayers:         "players are online or connecting, or the player count is unknown",
	v1alpha1.AwakeWindow:          "a window of spec.sleep.awake is open",
	v1alpha1.AwakeRequested:       "a user asked for it",
	v1alpha1.AwakePlugin:          "a plugin asked for it",
	v1alpha1.AwakeFirstStart:      "a new world starts once",
	v1alpha1.AwakeInvalidSchedule: "a window of spec.sleep.awake is invalid",
	v1alpha1.AwakeIdle:            "a world must first be empty for spec.sleep.afterSeconds",
}

var delayCauses = map[v1alpha1.WakeDelay]string{
	v1alpha1.WakeAfterBackup:     "a backup must end first",
	v1alpha1.WakeAfterBackOff:    "a start has failed, and the group waits before the next attempt",
	v1alpha1.WakeAfterOtherWorld: "the number of running worlds has reached spec.privateWorlds.maxAwake",
	v1alpha1.WakeFailed:          "no server can start until the cause is fixed",
}

// describeWorld returns a world's state with its cause, to follow the word "is" or "are".
func describeWorld(world cluster.World) string {
	status := world.Status()
	switch {
	case status.State == v1alpha1.WorldStopped:
		return "stopped, because of spec.stoppedOrdinals"
	case status.State == v1alpha1.WorldAsleep:
		return "asleep, because no player, time window or wake request needs a server"
	case status.State == v1alpha1.WorldStopping && world.IsStopped():
		return "stopping, because of spec.stoppedOrdinals"
	case status.State == v1alpha1.WorldFailed, status.State == v1alpha1.WorldStopping && status.FailedAt != nil:
		return "not required to run now, but its failed Server object still exists"
	case status.State == v1alpha1.WorldStopping:
		return "going to sleep"
	case status.Delay != "":
		return "not starting yet, because " + cmp.Or(delayCauses[status.Delay], "of "+string(status.Delay))
	case status.Reason == "":
		return ""
	}
	cause := cmp.Or(awakeCauses[status.Reason], "of "+string(status.Reason))
	if status.State == v1alpha1.WorldWaking {
		return "waking, because " + cause
	}
	return "awake, because " + cause
}

// explainWorlds names the worlds of a group, with one sentence for each state and cause.
func (g groupExplainer) explainWorlds() {
	if after := g.object.SleepSeconds(); after > 0 {
		g.reason("A world sleeps after %d s without players (spec.sleep.afterSeconds), and then needs no server.", after)
	}
	var states []string
	alike := map[string][]cluster.World{}
	for _, world := range cluster.WorldsOf(g.object) {
		state := describeWorld(world)
		if alike[state] = append(alike[state], world); state != "" && len(alike[state]) == 1 {
			states = append(states, state)
		}
	}
	for _, state := range states {
		worlds := alike[state]
		g.reason("%s %s %s.", nameSome(worlds), english.PluralWord(len(worlds), "is", "are"), state)
		if until := worlds[0].Status().AwakeUntil; until != nil && until.After(g.now) && len(worlds) == 1 {
			g.reason("%s does not sleep before %s.", worlds[0].Name(), g.at(until.Time))
		}
	}
	g.explainWindow(g.object)
}

func nameSome(worlds []cluster.World) string {
	var names []string
	for _, world := range worlds[:min(len(worlds), maxKeptNames)] {
		names = append(names, world.Name())
	}
	if more := len(worlds) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return english.OxfordWordSeries(names, "and")
}

// explainWindow says when the next window of spec.sleep.awake opens. A condition reports an invalid one.
func (e *explainer) explainWindow(group *v1alpha1.ServerGroup) {
	var starts []time.Time
	for _, window := range group.Spec.Sleep.Awake {
		if schedule, err := cron.Parse(window.Schedule, window.TimeZone); err == nil {
			starts = append(starts, schedule.Next(e.now))
		}
	}
	if starts = slices.DeleteFunc(starts, time.Time.IsZero); len(starts) > 0 {
		e.reason("The next window of spec.sleep.awake opens at %s.", e.at(slices.MinFunc(starts, time.Time.Compare)))
	}
}

// suggestWorlds points to the first world that is asleep, stopped or delayed.
func (g groupExplainer) suggestWorlds() {
	worlds := cluster.WorldsOf(g.object)
	first := func(matches func(v1alpha1.WorldStatus) bool, text, command string) {
		if i := slices.IndexFunc(worlds, func(world cluster.World) bool { return matches(world.Status()) }); i >= 0 {
			g.suggest(text, "spawnery "+command+" "+worlds[i].Name())
		}
	}
	first(func(s v1alpha1.WorldStatus) bool { return s.Delay != "" }, "A world waits to start.", "why")
	first(func(s v1alpha1.WorldStatus) bool { return s.State == v1alpha1.WorldAsleep }, "A sleeping world wakes when a player joins. You can also wake the world now.", "wake")
	first(func(s v1alpha1.WorldStatus) bool { return s.State == v1alpha1.WorldStopped }, "A stopped world runs only after you start it.", "start")
}

// worldNamed returns the world with a name, from the objects.
func (e *explainer) worldNamed(name string) (cluster.World, bool) {
	for i := range e.objects.ServerGroups.Items {
		for _, world := range cluster.WorldsOf(&e.objects.ServerGroups.Items[i]) {
			if world.Name() == name {
				return world, true
			}
		}
	}
	return cluster.World{}, false
}

// explainAbsentWorld explains a world without a Server. What keeps it from starting is in its group.
func (e *explainer) explainAbsentWorld() {
	world, found := e.worldNamed(e.Name)
	if !found {
		e.Summary = "no server"
		e.reason("The world has no valid WorldAssignment. Its group's AssignmentsEnforced condition names the invalid assignments.")
		return
	}
	g := groupExplainer{e, world.Group, e.serverGroup(world.Group.Name)}
	status := world.Status()
	e.Summary = cmp.Or((&overview.World{WorldStatus: status}).Describe(), "no server")
	e.addProblemsOf(overview.KindNetwork, world.Group.Spec.NetworkRef.Name)
	e.addProblemsOf(overview.KindServerGroup, world.Group.Name)
	e.explainWorld(world)
	if status.LastStartSeconds > 0 {
		e.reason("Its last start took %d s.", status.LastStartSeconds)
	}
	if e.held(g.group.State, world.Group.Status.Conditions) || g.channelDegraded() {
		return
	}
	if status.FailedAt != nil {
		e.reason("Its last server failed at %s.", e.at(status.FailedAt.Time))
	}
	if status.FailedAt != nil || !world.IsAtRest() {
		g.suggestRetry()
	}
	e.suggestForWorld(world)
	if !world.IsAtRest() {
		e.suggest("The group has not created this world's Server yet. The group reports what it is waiting for.", "spawnery why servergroup/"+world.Group.Name)
	}
}

// explainWorld says why a world runs or rests, whether or not it has a Server.
func (e *explainer) explainWorld(world cluster.World) {
	if state := describeWorld(world); state != "" {
		e.reason("The world is %s.", state)
	}
	if until := world.Status().AwakeUntil; until != nil && until.After(e.now) {
		e.reason("It does not sleep before %s.", e.at(until.Time))
	} else if until != nil {
		e.reason("The world was due to sleep at %s. The group's last decision: %s", e.at(until.Time), sentence(world.Group.Status.LastDecision))
	}
	if world.Status().State == v1alpha1.WorldAsleep {
		e.explainWindow(world.Group)
	}
}

func (e *explainer) suggestForWorld(world cluster.World) {
	switch name, status := world.Name(), world.Status(); {
	case status.Claim == v1alpha1.WorldClaimUnusable:
		e.suggest("The world cannot use the claim that it needs for its next start. The group reports the cause.", "spawnery why servergroup/"+world.Group.Name)
	case status.Claim == v1alpha1.WorldClaimLost:
		e.suggest("The world's claim no longer exists, so the next start creates a new world. You can restore its last backup.", "spawnery recover "+world.Group.Name)
	case world.IsStopped():
		e.suggest("Its claim is kept, and no player can wake the world. You can start the world.", "spawnery start "+name)
	case world.IsAtRest():
		e.suggest("Its claim is kept. The world wakes when a player joins. You can also wake the world now.", "spawnery wake "+name)
	case status.Delay == v1alpha1.WakeAfterBackup:
		e.suggest("The world starts when its backup has ended.", "spawnery backups "+name)
	case status.Delay != "":
		// The group's problems and the retry say what helps.
	case status.Reason == v1alpha1.AwakeRequested:
		e.suggest("You can end the request that keeps the world awake.", "spawnery wake "+name+" --end")
	case status.Reason == v1alpha1.AwakeInvalidSchedule:
		e.suggest("Its group reports what must change before the world can sleep.", "spawnery why servergroup/"+world.Group.Name)
	case status.Reason != "":
		e.suggest(fmt.Sprintf("The world sleeps after %d s without players. You can keep it awake.", world.Group.SleepSeconds()), "spawnery wake "+name)
	}
}

// explainOwnWorld adds the state of a Server's world.
func (s serverExplainer) explainOwnWorld() {
	if s.group != nil && s.object.Spec.Ordinal != nil {
		world := cluster.World{Group: s.group, Ordinal: *s.object.Spec.Ordinal}
		s.explainWorld(world)
		if !s.isClaimDeleted() {
			s.suggestForWorld(world)
		}
	}
}

// withGroupAsOwner returns a placeholder whose events are those of its group that name it.
func withGroupAsOwner(world cluster.World) *v1alpha1.Server {
	server := world.Placeholder()
	server.OwnerReferences = []metav1.OwnerReference{{UID: world.Group.UID, Controller: new(true)}}
	return server
}
