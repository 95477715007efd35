// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"cmp"
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

// refusal returns why no plan can deliver a whole world. It is pure.
func refusal(p planner, w *world) error {
	if err := refuseSource(p, w); err != nil {
		return err
	}
	switch {
	case p.rollback:
		return refuseRollback(p, w)
	case p.finalize && (!p.isMoved || !w.now.IsReady()):
		return fmt.Errorf("the group %s is not ready on the newest world, so the old server is still needed; finish the move first: %s", w.name, p.Migrate())
	case p.finalize:
		return nil
	}
	return refuseMove(p, w)
}

func refuseSource(p planner, w *world) error {
	const choose = "Choose the world to continue with. The other one is kept."
	r, keepOld, keepNew := p.records[w.name], p.choosing(w.name, oldSide), p.choosing(w.name, newSide)
	switch p.sources[w.name] {
	case fromOld, fromClaim:
	case fromOriginal:
		if !w.hasOriginal {
			return fmt.Errorf("the world that %s had before the migration is only in its archive, which this directory lacks. Nothing was changed. "+
				"Run migrate in the directory that has %s, or continue with the claim's world: %s", w.Old.Name, cmp.Or(r.Original.Name, "that archive"), keepNew)
		}
	case twoWorlds:
		var caveat string
		if r.OldHolds == record.Partial {
			caveat = " A rollback has not finished, so the old server's world is the one from before it, in " + cmp.Or(r.Original.Name, "its archive") + "."
		}
		return fmt.Errorf("there are two different worlds, because both the old server %s and the new server may have run since the copy. Nothing was changed.%s "+
			"%s\nThe old server's world: %s\nThe new server's world: %s", w.Old.Name, caveat, choose, keepOld, keepNew)
	case restartedPod:
		return fmt.Errorf("%s has no claim, and its pod has restarted since its world was archived, so it may have an empty world. Nothing was changed. "+
			"%s\nThe running pod's world: %s\nThe world in %s: %s", w.Old.Name, choose, keepOld, r.Original.Name, keepNew)
	case stoppedPod:
		if !w.hasOriginal {
			return fmt.Errorf("%s does not run, and this directory has no archive of its world; start it, or run migrate in the directory of the first attempt",
				w.Old.Name)
		}
		return fmt.Errorf("%s does not run, and its world may be newer than %s; start it, or use --keep %s=new to continue with the world of the earlier attempt",
			w.Old.Name, r.Original.Name, w.name)
	case onlyArchived:
		name := map[side]string{oldSide: r.Original.Name, newSide: r.Replaced}[p.choiceFor(w.name)]
		return fmt.Errorf("the %s world of %s is only in %s, which migrate cannot put back. Nothing was changed. Continue without --keep, and add --no-start "+
			"to a rollback. Then unpack that archive into the server's empty data directory", p.choiceFor(w.name), w.name, cmp.Or(name, "your own backup"))
	}
	return nil
}

func refuseMove(p planner, w *world) error {
	r := p.records[w.name]
	if named := claims.MountOf(w.edited, 0); named.Claim != r.Claim || w.edited.Spec.Storage.Size == nil {
		return fmt.Errorf("the ServerGroup %s in %s needs storage.size, and the claim that has its world in storage.existingClaims: "+
			"{ordinal: 0, name: %s, subPath: %q}", w.name, p.manifest, r.Claim, r.SubPath)
	}
	if exit := p.uncleanExit(w); exit != "" && p.choiceFor(w.name) != oldSide {
		return uncleanError(p.command, w, exit)
	}
	return nil
}

func uncleanError(c command, w *world, exit string) error {
	return fmt.Errorf("%s %s, so its last save may be incomplete. The new server has not started.\n"+
		"Start the old server and check its world. Give it more time to stop, with STOP_DURATION and its grace period, and run migrate again.\n"+
		"To move the world as it is: %s", w.Old.Name, exit, c.choosing(w.name, oldSide))
}

// podLacksWorld is false for a lasting volume that has the newest world, or that the owner has been asked to fill.
func podLacksWorld(w *world, r *record.World) bool {
	isOutdated := r.Phase.WasUsed() && r.OldHolds != record.ReturnedFiles
	return w.place() == podFiles && r.Original.Name != "" && (w.old.IsEphemeral || isOutdated)
}

func refuseRollback(p planner, w *world) error {
	r, prepare := p.records[w.name], p.Migrate("--rollback", "--no-start")
	switch {
	case w.place() == hostFiles && w.claim == nil && !w.old.Runs && r.Original.Name == "":
		return fmt.Errorf("the namespace %s has no claim %s, so there is nothing to roll back; check -n and --context. To start the old server anyway, use Docker",
			p.Namespace, r.Claim)
	case p.noStart || w.old.Runs:
		return nil
	case podLacksWorld(w, r):
		return fmt.Errorf("%s did not keep its world on a claim, so it would start with an empty or outdated world. Nothing was changed.\nFirst run: %s\n"+
			"Then give the old server a lasting volume that has the world, and roll back again. The world is in the newest archive in this directory, "+
			"and after a complete move also in the directory %s of the claim %s", w.Old.Name, prepare, r.SubPath, r.Claim)
	case p.factsOf(w).isRestored && p.sources[w.name] == fromClaim && r.Phase != record.New:
		return fmt.Errorf("the group %s has its world on the claim %s, but %s mounts the claim %s. Nothing was changed.\n"+
			"To keep the newest world, make the old server mount the directory %q of the claim %[2]s, and roll back again.\nTo go back to the world on %[4]s: %[6]s",
			w.name, r.Claim, w.Old.Ref(), w.old.Claim, "/"+r.SubPath, p.choosing(w.name, oldSide))
	}
	return nil
}
