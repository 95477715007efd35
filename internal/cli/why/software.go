// SPDX-License-Identifier: Apache-2.0

package why

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

const (
	// recently is the longest time from a request to its update, from a change to a crash that it may have caused,
	// and from that crash to the advice to roll back.
	recently = 24 * time.Hour
	// maxSoftwareNotes limits the worlds of a group whose change or failed update is described.
	maxSoftwareNotes = 3
)

// explainInstalled names the software of a group or a server.
func (e *explainer) explainInstalled(software *v1alpha1.InstalledSoftware) {
	switch release := overview.Release(software); {
	case release == "":
	case software.InstalledAt == nil:
		e.reason("Its software is %s.", release)
	default:
		e.reason("Its software is %s, installed at %s.", release, e.at(software.InstalledAt.Time))
	}
}

func (e *explainer) explainUpdateProblem(group, name string, software *v1alpha1.InstalledSoftware) {
	if software.UpdateProblem == "" {
		return
	}
	e.reason("The last update of %s is incomplete, because %s", name, sentence(software.UpdateProblem))
	retry := change{"Fix the cause of the incomplete update, and then update again.", e.hints.Command(e.Namespace, "spawnery update "+group)}
	if !slices.Contains(e.Changes, retry) {
		e.Changes = append(e.Changes, retry)
	}
}

func (s serverExplainer) explainSoftware() {
	s.explainInstalled(&s.object.Status.Software)
	if s.group == nil {
		return
	}
	s.explainUpdateProblem(s.group.Name, s.Name, &s.object.Status.Software)
	if s.failsAfterChange(s.group, s.object) {
		s.explainChange(s.object)
	}
}

func (g groupExplainer) explainSoftware() {
	g.explainInstalled(&g.object.Status.Software)
	if g.object.IsEphemeral() {
		g.explainUpdateProblem(g.object.Name, g.object.Name, &g.object.Status.Software)
		return
	}
	for _, world := range g.someServers(func(server *v1alpha1.Server) bool { return server.Status.Software.UpdateProblem != "" }) {
		g.explainUpdateProblem(g.object.Name, world.Name, &world.Status.Software)
	}
	for _, world := range g.worldsFailingAfterChange() {
		g.explainChange(world)
	}
}

// someServers returns the first maxSoftwareNotes servers of the group that match.
func (g groupExplainer) someServers(matches func(*v1alpha1.Server) bool) []*v1alpha1.Server {
	var found []*v1alpha1.Server
	for i := range g.objects.Servers.Items {
		if server := &g.objects.Servers.Items[i]; len(found) < maxSoftwareNotes && server.Spec.GroupRef.Name == g.object.Name && matches(server) {
			found = append(found, server)
		}
	}
	return found
}

func (g groupExplainer) worldsFailingAfterChange() []*v1alpha1.Server {
	return g.someServers(func(server *v1alpha1.Server) bool { return g.failsAfterChange(g.object, server) })
}

// failsAfterChange reports whether a world has crashed or failed soon after a change of its software, and has not
// left that behind. A rollback loses what players have built, so it is no advice for a world that has recovered.
func (e *explainer) failsAfterChange(group *v1alpha1.ServerGroup, server *v1alpha1.Server) bool {
	software := &server.Status.Software
	if server.Spec.Ordinal == nil || software.Change == "" || software.ChangedAt == nil {
		return false
	}
	isFailed := server.Status.Phase == v1alpha1.ServerFailed
	if isFailed && isSoonAfter(model.FromAPITime(server.Status.FailedAt), software.ChangedAt.Time) {
		return true
	}
	return slices.ContainsFunc(group.Status.RecentCrashes, func(crash v1alpha1.Crash) bool {
		return crash.Server == server.Name && !crashes.IsUnsavedStop(crash) && isSoonAfter(crash.Time.Time, software.ChangedAt.Time) &&
			(isFailed || e.now.Sub(crash.Time.Time) <= recently)
	})
}

func isSoonAfter(event, earlier time.Time) bool {
	return !event.Before(earlier) && event.Sub(earlier) <= recently
}

// explainChange names the change that has preceded a crash. An edit or a file may have made it without a copy.
func (e *explainer) explainChange(server *v1alpha1.Server) {
	software := &server.Status.Software
	e.reason("The software of %s changed at %s, before it crashed or failed: %s", server.Name, e.at(software.ChangedAt.Time), sentence(software.Change))
	advice := "The change of software may be the cause. Revert the edit or the file that made it. " +
		"If it has changed the version, the modpack or a mod, also roll back " + server.Name + "."
	if isSoonAfter(software.ChangedAt.Time, model.FromAPITime(software.UpdatedFor)) {
		advice = "The update may be the cause. You can roll back " + server.Name + " with its software."
	}
	e.suggest(advice+" That loses what players have built since.", overview.Rollback(server.Name, software.ChangedAt.Time))
}

// suggestUndo says how to undo what may make a game crash during startup, unless explainChange has done so.
func (g groupExplainer) suggestUndo() {
	const crashing = "Its game crashes or exits during startup."
	switch {
	case len(g.worldsFailingAfterChange()) > 0:
	case g.canWithdrawUpdate():
		g.suggest(crashing+" No server has been Ready since the last update. Withdraw that update, so that new servers run "+
			overview.Release(&g.object.Status.Software)+" again.", "annotate servergroup/"+g.object.Name+" "+v1alpha1.AnnotationUpdateRequestedAt+"-")
	default:
		g.change("%s If an edit caused this, apply the previous spec again.", crashing)
	}
}

// canWithdrawUpdate reports whether only the annotation keeps new servers of an Ephemeral group from the earlier build.
func (g groupExplainer) canWithdrawUpdate() bool {
	withdrawn := g.object.DeepCopy()
	delete(withdrawn.Annotations, v1alpha1.AnnotationUpdateRequestedAt)
	return g.object.IsEphemeral() && podspec.KeptSoftware(g.object).Version == "" && podspec.KeptSoftware(withdrawn).Version != ""
}
