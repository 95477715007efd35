// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// ownerStep is one random step of an owner. It gets a world that has content.
type ownerStep struct {
	name   string
	weight int
	scope  scope
	do     func(*owner, *world)
}

// scope says in which groups a step is possible.
type scope int

const (
	anyGroup scope = iota
	poolOnly
	publicOnly
)

// onGroup adapts a step that needs no world.
func onGroup(do func(*owner)) func(*owner, *world) { return func(o *owner, _ *world) { do(o) } }

// ownersSteps returns all steps. If the order or a weight changes, an old seed gives another trial.
func ownersSteps() []ownerStep {
	return []ownerStep{
		{"add a world", 6, anyGroup, onGroup((*owner).grow)},
		{"play", 4, anyGroup, (*owner).visit},
		{"let the worlds sleep", 3, anyGroup, onGroup((*owner).leave)},
		{"give an ordinal to another player", 8, poolOnly, (*owner).replaceWorld},
		{"retitle", 5, poolOnly, (*owner).retitle},
		{"make the worlds private", 20, publicOnly, onGroup((*owner).makePrivate)},
		{"back up", 7, anyGroup, (*owner).backUp},
		{"drill", 5, anyGroup, onGroup((*owner).drill)},
		{"let the schedule come due", 6, anyGroup, onGroup((*owner).passNight)},
		{"restore", 9, anyGroup, (*owner).rollBack},
		{"restore any snapshot", 4, poolOnly, onGroup((*owner).restoreAny)},
		{"delete a world and bring it back", 4, poolOnly, (*owner).bringBack},
		{"lose the cluster", 4, anyGroup, (*owner).loseCluster},
		{"lose the claims of a world", 2, anyGroup, (*owner).loseClaims},
		{"change the repository", 6, anyGroup, onGroup((*owner).changeRepository)},
		{"lose snapshots", 8, anyGroup, (*owner).loseSnapshots},
		{"mistype a claim", 6, anyGroup, (*owner).mistypeClaim},
		{"take a world away", 5, poolOnly, (*owner).takeAway},
		{"drop a field", 6, anyGroup, onGroup((*owner).dropField)},
		{"re-create the group", 3, anyGroup, onGroup((*owner).recreateGroup)},
		{"restart the manager", 3, anyGroup, onGroup((*owner).restartManager)},
		{"delete the orphans", 3, anyGroup, onGroup((*owner).deleteOrphans)},
		{"follow the status", 3, anyGroup, onGroup((*owner).followStatus)},
		{"edit exclude", 12, anyGroup, (*owner).editExclude},
		{"edit level-name", 6, anyGroup, (*owner).editLevelName},
	}
}

func (o *owner) takeOneOf(all []ownerStep) {
	var lots []ownerStep
	for _, s := range all {
		if s.scope == anyGroup || (s.scope == poolOnly) == o.private {
			lots = append(lots, slices.Repeat([]ownerStep{s}, s.weight)...)
		}
	}
	chosen, found := pick(o.trial, lots)
	o.Expect(found).To(BeTrue(), "-steps names a step that is unknown, or impossible in this group")
	w, _ := pick(o.trial, o.visited())
	o.monitor.record(time.Now(), "STEP: %s", chosen.name)
	chosen.do(o, w)
	o.check()
}

func (o *owner) sometimes() bool { return o.random.IntN(2) == 0 }

func (o *owner) freeOrdinal() int32 {
	var ordinal int32
	for o.worldAt(ordinal) != nil {
		ordinal++
	}
	return ordinal
}

func (o *owner) addWorld(ordinal int32) *world {
	w := &world{ordinal: ordinal}
	o.worlds = append(o.worlds, w)
	if o.private {
		w.title = o.newName("player")
		o.writeAssignment(w)
	} else {
		o.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = new(ordinal + 1) }, "scale to %d replicas", ordinal+1)
	}
	return w
}

func (o *owner) writeAssignment(w *world) {
	o.create(&v1alpha1.WorldAssignment{ObjectMeta: o.user.objectMeta(w.name()), Spec: v1alpha1.WorldAssignmentSpec{
		GroupRef: v1alpha1.GroupReference{Name: groupName}, Ordinal: new(w.ordinal), Title: w.title, Players: []string{w.title},
	}}, "the assignment of "+w.String())
}

func (o *owner) deleteAssignment(w *world) {
	o.user.delete("WorldAssignment", &v1alpha1.WorldAssignment{ObjectMeta: o.user.objectMeta(w.name())}, metav1.DeletePropagationBackground)
}

// grow adds a world. Some private worlds get no visit.
func (o *owner) grow() {
	if len(o.worlds) >= maxWorlds {
		return
	}
	if w := o.addWorld(o.freeOrdinal()); !o.private || o.random.IntN(4) > 0 {
		o.visit(w)
	}
}

// request keeps a world awake, in place of a player.
func (o *owner) request(w *world) {
	w.awake = true
	o.user.editGroup(func(g *v1alpha1.ServerGroup) { keepAwake(g, w.ordinal, o.clock.Now().Add(time.Hour)) }, "wake %s", w)
}

func (o *owner) release(w *world) {
	if w.awake {
		w.awake = false
		o.user.editGroup(func(g *v1alpha1.ServerGroup) { delete(g.Annotations, awakeAnnotation(w.ordinal)) }, "leave %s", w)
	}
}

// visit wakes a world, and changes its content.
func (o *owner) visit(w *world) {
	o.request(w)
	o.settle()
	var claim corev1.PersistentVolumeClaim
	o.Expect(o.userClient.Get(o.ctx, o.user.key(claimOf(o.group(), w.ordinal)), &claim)).To(Succeed())
	saved, err := o.storage.play(claim.UID, w.title)
	o.Expect(err).NotTo(HaveOccurred())
	if w.seed == 0 {
		w.seed, w.claim, o.titles[saved.Seed] = saved.Seed, claim.Name, w.title
	}
}

func (o *owner) leave() {
	for _, w := range o.worlds {
		o.release(w)
	}
	o.settle()
}

func (o *owner) leaveSometimes() {
	if o.random.IntN(3) > 0 {
		o.leave()
	}
}

// unassign takes a world from its player, and waits until it has stopped.
func (o *owner) unassign(w *world) {
	o.deleteAssignment(w)
	o.release(w)
	o.worlds = slices.DeleteFunc(o.worlds, func(other *world) bool { return other == w })
	o.settle()
}

func (o *owner) reassign(w *world) {
	o.worlds = append(o.worlds, w)
	o.writeAssignment(w)
}

// free destroys a world as the manual says. Claims from before a change of its title are deleted too.
func (o *owner) free(w *world) {
	o.unassign(w)
	o.user.editGroup(func(g *v1alpha1.ServerGroup) { removeEntry(g, w.ordinal) }, "remove the entry of %s", w)
	for _, claim := range o.user.listClaims() {
		if claim.Annotations[v1alpha1.AnnotationWorldTitle] == w.title || claim.Name == naming.DataClaimName(w.name()) || o.storage.read(claim.UID).Seed == w.seed {
			o.deleteClaim(claim.Name)
		}
	}
	w.claim = ""
}

func (o *owner) replaceWorld(w *world) {
	o.free(w)
	next := o.addWorld(w.ordinal)
	o.visit(next)
	switch o.random.IntN(3) {
	case 0:
		o.drill()
	case 1:
		o.backUp(next)
		o.followStatus()
	}
}

// putTitle hands a stopped world to a new player.
func (o *owner) putTitle(w *world) {
	w.title = o.newName("player")
	o.titles[w.seed] = w.title
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationWorldTitle, w.title))
	o.user.record(o.userClient.Patch(o.ctx, &corev1.PersistentVolumeClaim{ObjectMeta: o.user.objectMeta(w.claim)}, patch), "put the title %s on claim %s", w.title, w.claim)
}

func (o *owner) retitle(w *world) {
	o.unassign(w)
	o.putTitle(w)
	o.reassign(w)
}

func (o *owner) makePrivate() {
	o.leave()
	o.private = true
	o.user.editGroup(func(g *v1alpha1.ServerGroup) { makePool(&g.Spec) }, "set privateWorlds")
	for _, w := range o.worlds {
		o.putTitle(w)
		o.writeAssignment(w)
	}
}

// deleteGroup returns the group's spec when its servers are gone.
func (o *owner) deleteGroup() v1alpha1.ServerGroupSpec {
	group := o.group()
	o.user.delete("ServerGroup", group, metav1.DeletePropagationBackground)
	for _, w := range o.worlds {
		w.awake = false
	}
	o.await("the servers outlive their group", func(reader client.Reader) error {
		var servers v1alpha1.ServerList
		if err := reader.List(o.ctx, &servers, client.InNamespace(o.namespace)); err != nil || len(servers.Items) > 0 {
			return cmp.Or(err, errors.New("a Server is left"))
		}
		return o.comparePods(group, reader)
	})
	return group.Spec
}

func (o *owner) recreateGroup() { o.createGroup(o.deleteGroup()) }

// restartManager waits until the new manager has reconciled the group.
func (o *owner) restartManager() {
	restartManager(o.trial)
	o.reconcile()
}

// reconcile makes the manager look at the group, and waits for the status of that reconcile.
func (o *owner) reconcile() {
	mark := o.newName("")
	o.user.editGroup(func(g *v1alpha1.ServerGroup) {
		metav1.SetMetaDataAnnotation(&g.ObjectMeta, v1alpha1.AnnotationRetry, mark)
	}, "annotate the group")
	o.awaitGroup("the group is not reconciled", func(group *v1alpha1.ServerGroup, _ client.Reader) error {
		if group.Status.ObservedRetry != mark {
			return errors.New("the status lacks the retry annotation")
		}
		return nil
	})
}
