// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// inPlace puts a whole world back on its own claim.
type inPlace struct {
	*restoreOptions

	world cluster.World
	// spec selects the repository. It is not used without one.
	spec          v1alpha1.RestoreSpec
	hasRepository bool
}

// restoreInPlace takes the results of resolve. A group without a repository may still have a copy.
func (o *restoreOptions) restoreInPlace(ctx context.Context, spec v1alpha1.RestoreSpec, resolveErr error) error {
	wanted := o.wishFor(spec.Source)
	if resolveErr != nil && (!errors.Is(resolveErr, errNoRepository) || !wanted.allowsCopy()) {
		return resolveErr
	}
	r := inPlace{restoreOptions: o, spec: spec, hasRepository: resolveErr == nil}
	name, err := o.worldFor(ctx, spec)
	if err == nil {
		r.world, err = o.putBack.Open(ctx, o.Client, name)
	}
	if err != nil {
		return fmt.Errorf("%w\nTo restore to a new claim, omit --restart", err)
	}
	states, err := r.findStates(ctx, wanted)
	if err != nil {
		return err
	}
	state, err := states.choose(wanted)
	if err != nil {
		return fmt.Errorf("nothing was changed: %w.\nTo list what exists: %s", err, cluster.Hint(o.Cmd, "backups", name))
	}
	return r.run(ctx, state)
}

// undoWhole brings back a folder of the claim. The file server explains a folder that does not exist.
func (o *restoreOptions) undoWhole(ctx context.Context, name string) error {
	world, err := o.putBack.Open(ctx, o.Client, name)
	if err != nil {
		return err
	}
	folder, folderErr := o.putBack.UndoFolder()
	copies, err := o.putBack.Copies(ctx)
	if err := cmp.Or(folderErr, err); err != nil {
		return err
	}
	at := slices.IndexFunc(copies, func(state preflight.State) bool { return state.Folder == folder })
	if at < 0 {
		return fmt.Errorf("the claim has no folder %s, or it has already been brought back; to list the copies: %s", folder, cluster.Hint(o.Cmd, "backups", name))
	}
	return inPlace{restoreOptions: o, world: world}.run(ctx, copies[at])
}

func (r inPlace) findStates(ctx context.Context, wanted wish) (choice, error) {
	group := r.world.Group
	states := choice{
		version: protocol.FindVersion(podspec.SoftwareOfGroup(group).Version), installed: group.Status.Software.Version,
		fits: func(state preflight.State) bool { return r.neededEdit(state) == "" },
	}
	var err error
	if r.hasRepository {
		if states.listing, err = r.listWorld(ctx, r.spec); err != nil {
			return states, fmt.Errorf("%w\nA copy on the claim needs no repository. To list those for --undo: %s", err, cluster.Hint(r.Cmd, "backups", r.world.Name()))
		}
	}
	if isOwn := r.sourceGroup+r.sourceNamespace == ""; isOwn && wanted.allowsCopy() && (wanted != wish{} || states.listing.Chosen.Snapshot == "") {
		states.copies, err = r.putBack.Copies(ctx)
	}
	return states, err
}

// run stops the game only when the state is complete on the claim.
func (r inPlace) run(ctx context.Context, state preflight.State) error {
	origin := r.describeOrigin(state)
	r.Say("%s goes back to %s.", r.world.Name(), origin)
	r.Say("  Software: %s", describeRun(state.Run))
	r.Say("  Undone:   the last %s of play. The present files are kept.", duration.HumanDuration(max(0, time.Since(state.Time))))
	if edit := r.neededEdit(state); edit != "" && !r.allowOtherSoftware {
		return fmt.Errorf("nothing was changed, because the group's software would convert that world, or could not load it.\n\n%s"+
			"Then run: %s\nTo keep the group's software instead, add --allow-other-software", edit, r.commandFor(state))
	}
	if err := r.putBack.Approve(ctx); err != nil {
		return err
	}
	if state.Snapshot == "" {
		return r.putBack.GoBack(ctx, state, origin)
	}
	if err := r.stage(ctx, state); err != nil {
		return err
	}
	state.Folder = serverspec.StageDir(state.Snapshot)
	return r.putBack.GoBack(ctx, state, origin)
}

// stage lets a Restore write a snapshot to the world's claim.
func (r inPlace) stage(ctx context.Context, state preflight.State) error {
	restore := &v1alpha1.Restore{ObjectMeta: r.metadata(r.world.Group.Name, &r.world.Ordinal, "staged"), Spec: v1alpha1.RestoreSpec{
		GroupRef: r.spec.GroupRef, Repository: r.spec.Repository, TargetOrdinal: &r.world.Ordinal, Stage: new(true),
		Source: v1alpha1.RestoreSource{SnapshotID: state.Snapshot, Title: r.spec.Source.Title},
	}}
	if err := r.Client.Create(ctx, restore, strict); err != nil {
		return fmt.Errorf("creating the Restore: %w", explainRefusal(err))
	}
	defer r.discard(ctx, restore)
	r.Cmd.PrintErrln("Fetching the snapshot. The world does not change until all files are verified.")
	run := restoreRun(restore)
	switch err := r.follow(ctx, run); {
	case err != nil && run.shown != "":
		return fmt.Errorf("the restore was interrupted or timed out, and the world is unchanged. If %s remains, the next restore removes it",
			serverspec.StageDir(state.Snapshot))
	case err != nil, run.failure() == nil:
		return err
	case reasonOf(restore) == v1alpha1.ReasonClaimTooSmall:
		return fmt.Errorf("the world is unchanged. %w\nTo restore to a new claim instead: %s", run.failure(), r.hint(r.snapshotArguments(state)))
	}
	return fmt.Errorf("the world is unchanged. %w", run.failure())
}

// neededEdit returns the edit without which the group would convert a state, hold it, or lack one of its mods. It may be empty.
func (r inPlace) neededEdit(state preflight.State) string {
	verdict := starts.PredictReturn(r.world.Group, r.world.Ordinal, state)
	if verdict.Change == "" && verdict.Hold.Cause != preflight.HoldDowngrade {
		return ""
	}
	const mods = "Give the group's lists of mods, such as MODS or MODRINTH_PROJECTS, the entries that they had at that time.\n"
	way := findWayBack(r.world.Group, v1alpha1.WorldSoftware(state.Run.Software))
	switch {
	case verdict.Change == preflight.ModRemoval:
		return mods
	case way == nil:
		return ""
	}
	text := "First make this edit in the group's manifest:\n\n" + way.edit(nil, r.command)
	if state.Run.Mods != nil && state.Run.SpecMods != serverspec.ModsOf(podspec.EnvOf(&r.world.Group.Spec)).Digest() {
		text += mods
	}
	if way.hasOtherWorlds(r.world.Ordinal) {
		text += otherWorldsWarning + " Restore each of them.\n"
	}
	return text
}

// commandFor returns the command that selects the same state after an edit. The copy of an update may then have another name.
func (r inPlace) commandFor(state preflight.State) string {
	args := []string{"restore", r.world.Name(), "--undo", state.Folder}
	if state.Snapshot != "" {
		args = r.snapshotArguments(state)
	} else if state.BeforeUpdate {
		args = []string{"restore", r.world.Name(), "--before", model.FormatTime(state.Time)}
	}
	return r.hint(append(args, "--restart"))
}

func (r inPlace) snapshotArguments(state preflight.State) []string {
	return r.restoreArguments(r.world.Name(), state.Snapshot, r.spec.Repository)
}

func (r inPlace) describeOrigin(state preflight.State) string {
	origin := "the copy " + state.Folder
	if state.Snapshot != "" {
		origin = "snapshot " + shortID(state.Snapshot)
	}
	return origin + madeAt(r.Client, model.ToAPITime(state.Time))
}

func describeRun(run preflight.Run) string {
	switch {
	case run.Server().Name != "":
		return run.Server().String()
	case run.IsKnown():
		run.Version = cmp.Or(run.Game, run.Version)
		return describeSoftware(run.Software)
	}
	return "Minecraft " + cmp.Or(run.Game, "of unknown version")
}
