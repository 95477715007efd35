// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// backUp backs up the group or one world. A command that succeeds must have copied all that it was given.
func (o *owner) backUp(w *world) {
	args, worlds := []string{"backup", groupName}, o.visited()
	switch o.random.IntN(4) {
	case 0:
		args, worlds = append(args, w.selector()), []*world{w}
	case 1:
		args, worlds = []string{"backup", "--claim", w.claim}, []*world{w}
	}
	_, err := o.plugin(args...)
	o.Expect(err).NotTo(HaveOccurred(), "healthy worlds cannot be backed up")
	for _, w := range worlds {
		if err := o.compareState(w); err != nil {
			o.fail(falselySafe, "the backup command has succeeded, but %v", err)
		}
	}
}

func (o *owner) drill() {
	if output, err := o.plugin("drill", groupName); err != nil {
		o.follow(output)
		return
	}
	for _, w := range o.visited() {
		if err := o.compareWorld(w); err != nil {
			o.fail(falselySafe, "the drill command has succeeded, but %v", err)
		}
	}
}

// skipToSchedule lets the worlds sleep first, because the skipped time would look like an outage of their agents.
func (o *owner) skipToSchedule() {
	o.leave()
	due := o.group().Status.Backup.NextScheduleTime
	o.Expect(due).NotTo(BeNil(), "the schedule has no next time")
	o.user.record(nil, "skip to the schedule's time, %s", due.UTC())
	o.skipper.skip(due.Sub(o.clock.Now()))
	o.reconcile()
}

// passNight skips to the schedule's next time. The repository must then get each world as it is.
func (o *owner) passNight() {
	o.skipToSchedule()
	for _, w := range o.visited() {
		o.awaitSnapshot(w)
	}
	o.awaitGroup("the schedule does not back up the worlds", func(group *v1alpha1.ServerGroup, reader client.Reader) error {
		for _, record := range group.Status.Backup.Worlds {
			if record.DueSince != nil || record.Drill.DueSince != nil {
				return fmt.Errorf("a run of ordinal %d is due", *record.Ordinal)
			}
		}
		if !apimeta.IsStatusConditionTrue(group.Status.Conditions, v1alpha1.ConditionBackedUp) {
			return errors.New("the group is not backed up")
		}
		return o.findActiveRun(reader)
	})
	o.edited = false
	o.checkPromises(o.compareState)
}

// awaitSnapshot waits until a pod has copied a world, as it is now and with the present exclude, to the present repository.
func (o *owner) awaitSnapshot(w *world) {
	want := o.contentOf(w.claim)
	o.awaitGroup("the schedule skips a world", func(group *v1alpha1.ServerGroup, _ client.Reader) error {
		if len(o.storage.findSnapshots(func(s snapshot) bool {
			return s.content == want && s.title == w.title && s.bucket == o.bucket && !s.vanished && slices.Equal(s.exclude, group.Spec.Backup.Exclude)
		})) == 0 {
			return fmt.Errorf("%s has no snapshot of %s with %+v", o.bucket, w, want)
		}
		return nil
	})
}

// loseSnapshots removes a sleeping world's newest snapshots, all of its snapshots, or those of all worlds.
// Sometimes another world has run, so that the next night has a backup. That night must repair the loss.
func (o *owner) loseSnapshots(w *world) {
	o.passNight()
	if other, _ := pick(o.trial, o.visited()); other != w {
		o.visit(other)
	}
	latest, extent := o.contentOf(w.claim), o.random.IntN(3)
	o.user.record(nil, "lose snapshots of %s, to extent %d", w, extent)
	o.Expect(o.storage.removeSnapshots(func(s snapshot) bool {
		return s.bucket == o.bucket && []bool{s.content == latest, s.Seed == w.seed, true}[extent]
	})).To(Succeed())
	clear(o.tested)
	o.passNight()
}

// changeRepository moves to a new repository or back to the first, in the same Secret or in a new one.
func (o *owner) changeRepository() {
	bucket := o.newName("bucket-")
	if o.sometimes() && o.bucket != firstBucket {
		bucket = firstBucket
	}
	if o.random.IntN(3) == 0 {
		o.createSecret(bucket)
		o.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Backup.Repository.SecretRef.Name = o.secret }, "use Secret %s", o.secret)
	} else {
		o.bucket, o.edited = bucket, true
		o.user.record(o.userClient.Update(o.ctx, o.buildSecret()), "put %s into Secret %s", bucket, o.secret)
	}
	switch o.random.IntN(4) {
	case 0, 1:
		o.passNight()
	case 2:
		o.drill()
	}
}

// rollBack restores a world in one of the documented ways. That may fail, because the snapshot may be
// gone. The world must keep its own content in either case.
func (o *owner) rollBack(w *world) {
	ordinal := fmt.Sprintf("--ordinal=%d", w.ordinal)
	ways := [][]string{{groupName, w.selector()}, {groupName, ordinal}, nil}
	if s, found := pick(o.trial, o.storage.findSnapshots(func(s snapshot) bool { return s.Seed == w.seed })); found {
		ways = append(ways, []string{s.backup}, []string{groupName, "--snapshot", s.id}, []string{groupName, "--snapshot", s.id, ordinal},
			[]string{groupName, w.selector(), "--before", s.time.Format(time.RFC3339)})
	}
	if way, _ := pick(o.trial, ways); way != nil {
		_ = o.restoreFor(w, way...)
	} else {
		o.restoreByManifest(w)
	}
	if o.sometimes() {
		o.check()
		o.deleteOrphans()
	}
}

// printedEntry matches the entry of existingClaims in the condition of a Restore.
var printedEntry = regexp.MustCompile(`\{ordinal: (\d+), name: "?([a-z0-9-]+)`)

// restoreByManifest creates a Restore without the plugin, and sometimes without the title.
func (o *owner) restoreByManifest(w *world) {
	restore := &v1alpha1.Restore{ObjectMeta: o.user.objectMeta(o.newName("by-hand-"))}
	restore.Spec.GroupRef.Name, restore.Spec.Source.Ordinal = groupName, new(w.ordinal)
	if o.sometimes() {
		restore.Spec.Source.Title = w.title
	}
	o.create(restore, fmt.Sprintf("Restore %s of ordinal %d with the title %q", restore.Name, w.ordinal, restore.Spec.Source.Title))
	o.settle()
	o.Expect(o.userClient.Get(o.ctx, o.user.key(restore.Name), restore)).To(Succeed())
	message := apimeta.FindStatusCondition(restore.Status.Conditions, v1alpha1.ConditionSucceeded).Message
	o.user.record(nil, "read: %s", message)
	o.follow(message)
	if match := printedEntry.FindStringSubmatch(message); match != nil {
		ordinal, _ := strconv.Atoi(match[1])
		o.giveClaim(&world{ordinal: int32(ordinal)}, match[2])
	}
}

// restoreAny restores a private world whose ordinal may have another player by now.
func (o *owner) restoreAny() {
	if s, found := pick(o.trial, o.storage.findSnapshots(func(s snapshot) bool { return s.title != "" })); found {
		way, _ := pick(o.trial, [][]string{{s.backup}, {groupName, "--snapshot", s.id}, {groupName, "--title", s.title}})
		output, _ := o.plugin(append([]string{"restore"}, way...)...)
		o.follow(output)
	}
}

// bringBack deletes a world that has a backup, and restores it by its title. Meanwhile another player
// may have got its ordinal.
func (o *owner) bringBack(w *world) {
	if o.compareWorld(w) != nil {
		o.backUp(w)
	}
	o.free(w)
	if o.random.IntN(3) > 0 && len(o.worlds) < maxWorlds-1 {
		next := o.addWorld(w.ordinal)
		o.visit(next)
		if o.sometimes() {
			o.backUp(next)
		}
	}
	w.ordinal = o.freeOrdinal()
	o.reassign(w)
	o.settle()
	if err := o.restoreFor(w, groupName, w.selector()); err != nil {
		o.fail(falselySafe, "%s had a backup, but cannot be brought back: %v", w, err)
	}
}
