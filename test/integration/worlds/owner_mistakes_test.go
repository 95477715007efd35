// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// mistake describes a wrong state of the owner's manifests.
type mistake struct {
	// blocked has the worlds that cannot start.
	blocked []*world
	// hidesWorlds is true if the manifests no longer say which worlds the group has. Its status then
	// promises nothing about the owner's worlds.
	hidesWorlds bool
}

// overlook runs the checks and one more step while a mistake lasts. The caller then undoes the mistake.
func (o *owner) overlook(m mistake) {
	o.mistake = &m
	o.settle()
	o.takeOneOf([]ownerStep{
		{"meanwhile, delete the orphans", 4, anyGroup, onGroup((*owner).deleteOrphans)},
		{"meanwhile, restart the manager", 1, anyGroup, onGroup((*owner).restartManager)},
		{"meanwhile, try to join", 2, anyGroup, (*owner).tryToJoin},
	})
	o.mistake = nil
}

func (o *owner) tryToJoin(w *world) {
	o.request(w)
	o.reconcile()
}

// revert applies the group's last good manifest, and waits until the servers of the bad one are gone.
func (o *owner) revert(good v1alpha1.ServerGroupSpec) {
	o.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec = good }, "revert the manifest")
	o.leave()
}

// mistypeClaim gives a world a claim that does not exist, or a spare claim of another title.
func (o *owner) mistypeClaim(w *world) {
	o.leaveSometimes()
	good, names := o.group().Spec, []string{"mistyped"}
	for _, claim := range o.user.listClaims() {
		used := strings.HasSuffix(claim.Name, "-data") || slices.ContainsFunc(o.worlds, func(other *world) bool { return other.claim == claim.Name })
		if !used && claim.Annotations[v1alpha1.AnnotationWorldTitle] != w.title {
			names = append(names, claim.Name)
		}
	}
	name, _ := pick(o.trial, names)
	o.giveClaim(w, name)
	o.overlook(mistake{blocked: []*world{w}})
	o.revert(good)
}

// takeAway deletes an assignment, and writes it again. The first attempt may have a wrong ordinal,
// where the player would get an empty world, or a wrong title.
func (o *owner) takeAway(w *world) {
	wrong, _ := pick(o.trial, []*world{nil, {ordinal: o.freeOrdinal(), title: w.title}, {ordinal: w.ordinal, title: "stranger"}})
	o.unassign(w)
	o.worlds = append(o.worlds, w)
	if wrong == nil {
		o.overlook(mistake{hidesWorlds: true})
	} else {
		o.writeAssignment(wrong)
		o.request(wrong)
		o.overlook(mistake{blocked: []*world{wrong}, hidesWorlds: true})
		o.release(w)
		o.release(wrong)
		o.deleteAssignment(wrong)
	}
	o.writeAssignment(w)
	o.settle()
	o.checkFreeOrdinals()
}

// dropField removes a field from the group, as a bad merge would, and puts it back.
func (o *owner) dropField() {
	good, fields := o.group().Spec, []string{"backup", "sleep"}
	if o.private {
		fields = append(fields, "privateWorlds", "privateWorlds")
	}
	if len(good.Storage.ExistingClaims) > 0 {
		fields = append(fields, "existingClaims", "existingClaims", "existingClaims")
	}
	field, _ := pick(o.trial, fields)
	var m mistake
	o.user.editGroup(func(g *v1alpha1.ServerGroup) {
		switch field {
		case "backup":
			g.Spec.Backup = v1alpha1.BackupPolicy{}
		case "sleep":
			g.Spec.Sleep = v1alpha1.Sleep{}
		case "privateWorlds":
			g.Spec.PrivateWorlds, m = v1alpha1.PrivateWorlds{}, mistake{blocked: o.worlds, hidesWorlds: true}
		case "existingClaims":
			g.Spec.Storage.ExistingClaims, m = nil, mistake{hidesWorlds: true}
		}
	}, "drop %s", field)
	o.overlook(m)
	o.revert(good)
	o.checkFreeOrdinals()
}

// checkFreeOrdinals requires that a mistake has generated no world at an ordinal that has none.
func (o *owner) checkFreeOrdinals() {
	for _, claim := range o.user.listClaims() {
		if _, ordinal, isDefault := naming.OrdinalOfDataClaim(claim.Name); isDefault && o.worldAt(ordinal) == nil {
			o.fail(mixedUp, "the free ordinal %d has got claim %s with the title %q", ordinal, claim.Name, claim.Annotations[v1alpha1.AnnotationWorldTitle])
		}
	}
}
