// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"slices"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	filescli "github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const fromUpdate = "From before an update."

// storedTimeout limits the look at a repository or a claim. A listing waits for a running backup.
const storedTimeout = 45 * time.Second

// rowsOf compares the Backups with what is stored. name is a group or a world, and may be empty.
func (o *listOptions) rowsOf(ctx context.Context, backups []v1alpha1.Backup, name string) []row {
	rows := make([]row, len(backups))
	for i := range backups {
		rows[i] = rowOf(&backups[i])
	}
	if !o.Wait || o.allNamespaces || o.format != "" {
		return rows
	}
	groups, worlds := o.findWorlds(ctx, name)
	if len(groups) == 0 {
		return rows
	}
	if !o.mayExec(ctx) {
		o.Cmd.PrintErrln("Only the Backup objects are listed. Reading the repository and the claim needs the spawnery-admin role.")
		return rows
	}
	for _, group := range groups {
		rows = o.addSnapshots(ctx, rows, backups, selection{group, name})
	}
	if len(worlds) == 1 {
		rows = append(rows, o.copiesOf(ctx, worlds[0])...)
	}
	slices.SortStableFunc(rows, func(a, b row) int { return a.Time.Compare(b.Time) })
	return rows
}

// findWorlds returns the Persistent groups and the worlds that a name selects.
func (o *listOptions) findWorlds(ctx context.Context, name string) ([]*v1alpha1.ServerGroup, []string) {
	var list v1alpha1.ServerGroupList
	o.warn(o.Client.List(ctx, &list, client.InNamespace(o.Client.Namespace)))
	var groups []*v1alpha1.ServerGroup
	var worlds []string
	for i := range list.Items {
		group := &list.Items[i]
		isSelected := name == "" || name == group.Name
		for _, world := range cluster.WorldsOf(group) {
			if name == "" || name == group.Name || name == world.Name() {
				isSelected, worlds = true, append(worlds, world.Name())
			}
		}
		if isSelected && !group.IsEphemeral() {
			groups = append(groups, group)
		}
	}
	return groups, worlds
}

// selection is a group, and the argument that may narrow it to one world.
type selection struct {
	group *v1alpha1.ServerGroup
	name  string
}

// addSnapshots expects that rows begins with the backups. It marks those whose snapshots the repository lacks.
func (o *listOptions) addSnapshots(ctx context.Context, rows []row, backups []v1alpha1.Backup, of selection) []row {
	stored, listed := o.readRepository(ctx, of.group), map[string]bool{}
	for i := range backups {
		if listed[backups[i].Status.SnapshotID] = true; rows[i].Snapshot != "" && stored.lacks(&backups[i].Status) {
			rows[i].Phase, rows[i].Size, rows[i].Snapshot, rows[i].Cause = "Lost", "", "", "The repository no longer has its snapshot."
		}
	}
	for _, state := range slices.Backward(stored.states) {
		world := state.Claim
		if state.Ordinal != nil {
			world = naming.PersistentServerName(state.Group, *state.Ordinal)
		}
		if !listed[state.Snapshot] && state.Group == of.group.Name && slices.Contains([]string{"", state.Group, world}, of.name) {
			rows = append(rows, rowOfState(state, withTitle(world, state.Title)))
		}
	}
	return rows
}

// storedSnapshots is the content of a repository. It is zero if that could not be read.
type storedSnapshots struct {
	id     string
	states []preflight.State
}

// lacks is false for a backup to another repository.
func (s storedSnapshots) lacks(backup *v1alpha1.BackupStatus) bool {
	return s.id != "" && backup.RepositoryID == s.id &&
		!slices.ContainsFunc(s.states, func(state preflight.State) bool { return state.Snapshot == backup.SnapshotID })
}

// readRepository reads each repository once.
func (o *listOptions) readRepository(ctx context.Context, group *v1alpha1.ServerGroup) storedSnapshots {
	repository := group.Spec.Backup.Repository
	if stored, found := o.repositories[repository.Key()]; found || repository.SecretRef.Name == "" {
		return stored
	}
	ctx, cancel := context.WithTimeout(ctx, storedTimeout)
	defer cancel()
	spec := v1alpha1.RestoreSpec{GroupRef: v1alpha1.GroupReference{Name: group.Name}, Source: v1alpha1.RestoreSource{Ordinal: new(int32(0))}}
	listing, id, err := o.listSnapshots(ctx, spec)
	o.warn(err)
	o.repositories[repository.Key()] = storedSnapshots{id, listing.States}
	return o.repositories[repository.Key()]
}

func (o *listOptions) copiesOf(ctx context.Context, world string) []row {
	ctx, cancel := context.WithTimeout(ctx, storedTimeout)
	defer cancel()
	copies, err := filescli.ListCopies(ctx, o.Cmd, o.Client, world)
	o.warn(err)
	rows := make([]row, len(copies))
	for i, state := range copies {
		rows[i] = rowOfState(state, world)
	}
	return rows
}

func rowOfState(state preflight.State, world string) row {
	summary := Summary{
		Name: cmp.Or(state.Folder, "<none>"), Time: state.Time, Phase: "OnClaim", Size: describeSize(&state.Bytes),
		Snapshot: shortID(state.Snapshot), Cause: describeKept(state.KeptAs),
	}
	if state.Snapshot != "" {
		summary.Phase = string(v1alpha1.RunSucceeded)
	} else {
		summary.Cause = "Restore it with --undo."
	}
	if state.BeforeUpdate {
		summary.Cause = fromUpdate
	}
	return row{Summary: summary, world: world, version: state.Run.Game}
}

// mayExec is true if the API server does not say.
func (o *listOptions) mayExec(ctx context.Context) bool {
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: o.Client.Namespace, Verb: "create", Resource: "pods", Subresource: "exec"},
	}}
	review, err := o.Client.Kube.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, review, metav1.CreateOptions{})
	return err != nil || review.Status.Allowed
}

func (o *listOptions) warn(err error) {
	if err != nil {
		o.Cmd.PrintErrln("Warning: the list may be incomplete: " + terminal.Clean(err.Error()))
	}
}
