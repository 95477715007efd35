// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// softwareView is a group with its servers, the worlds in the order of their ordinals.
type softwareView struct {
	group   *v1alpha1.ServerGroup
	servers []v1alpha1.Server
}

func (o *operation) readSoftware(ctx context.Context, name string) (softwareView, error) {
	group, err := o.readGroup(ctx, name)
	if err != nil {
		return softwareView{}, err
	}
	servers, err := o.listServers(ctx, name)
	slices.SortFunc(servers, func(a, b v1alpha1.Server) int {
		return cmp.Compare(ptr.Deref(a.Spec.Ordinal, 0), ptr.Deref(b.Spec.Ordinal, 0))
	})
	return softwareView{group, servers}, err
}

// softwareOf returns zero if there is no such server.
func (v softwareView) softwareOf(name string) v1alpha1.InstalledSoftware {
	if i := slices.IndexFunc(v.servers, func(server v1alpha1.Server) bool { return server.Name == name }); i >= 0 {
		return v.servers[i].Status.Software
	}
	return v1alpha1.InstalledSoftware{}
}

// updateResult compares a group's software before and after an update.
type updateResult struct {
	request       time.Time
	before, after softwareView
	// isFinal is true once the command has stopped waiting for the servers' reports.
	isFinal bool
}

// installation is the software of a running world, or that of a whole group.
type installation struct {
	name          string
	before, after v1alpha1.InstalledSoftware
}

func (r *updateResult) ofGroup() installation {
	return installation{r.after.group.Name, r.before.group.Status.Software, r.after.group.Status.Software}
}

// installations is empty if no server runs.
func (r *updateResult) installations() []installation {
	var all []installation
	for i := range r.after.servers {
		switch server := &r.after.servers[i]; {
		case !isReady(server):
		case r.after.group.IsEphemeral():
			return []installation{r.ofGroup()}
		default:
			all = append(all, installation{server.Name, r.before.softwareOf(server.Name), server.Status.Software})
		}
	}
	return all
}

func (i *installation) hasHandled(request time.Time) bool {
	return i.after.UpdatedFor != nil && !i.after.UpdatedFor.Time.Before(request)
}

// isReported also waits for the group's status, which has the image. An Ephemeral group may get the name of its
// software later than the time of the request.
func (r *updateResult) isReported() bool {
	all := r.installations()
	if len(all) == 0 {
		return true
	}
	if group := r.ofGroup(); r.after.group.IsEphemeral() && group.before.Name != "" && group.after.Name == "" {
		return false
	}
	return !slices.ContainsFunc(append(all, r.ofGroup()), func(i installation) bool { return !i.hasHandled(r.request) })
}

// change describes what the update has changed, or returns "".
func (r *updateResult) change(i *installation) string {
	old := overview.Release(&i.before)
	switch changedAt := i.after.ChangedAt; {
	case r.after.group.IsEphemeral():
		if next := overview.Release(&i.after); old != "" && next != "" && old != next {
			return old + " to " + next
		}
	case changedAt.Equal(i.before.ChangedAt):
	case old == "" && i.before.ChangedAt == nil && model.FromAPITime(changedAt).Before(r.request):
		// The world had no report before the request, for example because it was asleep.
	default:
		return i.after.Change
	}
	return ""
}

// reportUpdate prints the result. It fails if a world has kept software that it should have replaced.
func (o *operation) reportUpdate(result *updateResult) error {
	group, all := result.ofGroup(), result.installations()
	if len(all) == 0 {
		o.Say("No server of %s is running. The update applies when one starts.", group.name)
		return nil
	}
	var failed []string
	for i := range all {
		if !o.reportInstallation(result, &all[i]) {
			failed = append(failed, all[i].name)
		}
	}
	if old, next := group.before.Image, group.after.Image; old != "" && next != "" && old != next {
		o.Say("The image of %s has changed from %s to %s.", group.name, old, next)
	}
	if len(failed) > 0 {
		return fmt.Errorf("the update of %s is incomplete; for details, run: %s", shorten.Join(failed, manyWorlds), cluster.Hint(o.Cmd, "why", failed[0]))
	}
	return nil
}

// reportInstallation prints the result for one installation, and reports whether its update is complete.
func (o *operation) reportInstallation(result *updateResult, i *installation) bool {
	if !i.hasHandled(result.request) {
		o.Say("%s has restarted, but has not reported the result of the update.", i.name)
		return false
	}
	change, release, problem := result.change(i), overview.Release(&i.after), i.after.UpdateProblem
	switch {
	case change != "":
		o.Say("Updated %s: %s.", i.name, change)
	case problem != "":
	case release == "":
		o.Say("%s has restarted. Its image does not report which software it runs.", i.name)
	case result.after.group.IsEphemeral() && overview.Release(&i.before) == "":
		o.Say("%s is up to date: %s.", i.name, release)
	default:
		o.Say("%s is already up to date: %s.", i.name, release)
	}
	if problem != "" {
		o.Say("%s was not fully updated, because %s. It runs %s.", i.name, problem, cmp.Or(release, "its earlier software"))
	}
	if change != "" {
		o.sayRollback(result.after.group, i)
	}
	return problem == ""
}

// describeFailure returns "" unless a world has failed with the software of this update. More attempts would fail too.
func (o *operation) describeFailure(result *updateResult) string {
	for i := range result.after.servers {
		server := &result.after.servers[i]
		software, group := &server.Status.Software, result.after.group
		changedAt := model.FromAPITime(software.ChangedAt)
		if group.IsEphemeral() || server.Status.Phase != v1alpha1.ServerFailed || model.FromAPITime(software.UpdatedFor).Before(result.request) ||
			!changedAt.After(model.FromAPITime(result.before.softwareOf(server.Name).ChangedAt)) {
			continue
		}
		return fmt.Sprintf("%s has failed after this change: %s.\nFor the cause, run: %s\nTo roll it back: %s", server.Name, software.Change,
			cluster.Hint(o.Cmd, "why", server.Name), cluster.HintsOf(o.Cmd.Flags()).Command("", overview.Rollback(server.Name, changedAt)))
	}
	return ""
}

func (o *operation) sayRollback(group *v1alpha1.ServerGroup, i *installation) {
	// The only confirmation that an update uses is the one that waives its copy.
	hasNoCopy := overview.Release(&i.before) != "" && !slices.Equal(i.before.UsedConfirmations, i.after.UsedConfirmations)
	switch {
	case group.IsEphemeral():
	case hasNoCopy && !group.Spec.Backup.GuardsChanges():
		o.Say("As confirmed, %s was not copied, so it cannot be rolled back.", i.name)
	default:
		command := overview.Rollback(i.name, model.FromAPITime(i.after.ChangedAt))
		o.Say("To roll back %s, and lose what players have built since: %s", i.name, cluster.HintsOf(o.Cmd.Flags()).Command("", command))
	}
}
