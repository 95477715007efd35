// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// The failures of an owner's trial begin with one of these.
const (
	falselySafe = "a world is falsely called safe"
	mixedUp     = "worlds are mixed up"
	badAdvice   = "a suggested command destroys a world"
	notNamed    = "no condition names a world that cannot start"
)

func (o *owner) fail(kind, format string, args ...any) {
	o.abort(kind + ": " + fmt.Sprintf(format, args...))
}

// check runs after each step. A status may lag, so it fails a trial only if it stays wrong.
func (o *owner) check() {
	if o.mistake == nil {
		o.checkClaims()
	}
	if o.edited {
		// A run that has found another repository may cause more backups.
		o.reconcile()
	}
	o.settle()
	o.checkStops()
	if o.mistake != nil {
		o.checkNamed(o.mistake.blocked)
	}
	if o.mistake == nil || !o.mistake.hidesWorlds {
		o.checkPromises(o.compareWorld)
	}
}

// checkClaims requires that the group gives each world a claim with its content.
func (o *owner) checkClaims() {
	group := o.group()
	for _, w := range o.visited() {
		w.claim = claimOf(group, w.ordinal)
		if got := o.contentOf(w.claim); got.Seed != w.seed {
			o.fail(mixedUp, "%s now has claim %s, which holds %+v", w, w.claim, got)
		}
	}
}

// checkAdmissions compares the content of each game with the players whom its agent admits. The
// agent takes them from the manager, unless its pod was started for another title.
func (o *owner) checkAdmissions() {
	for _, g := range o.storage.takeGames(o.user.listPods()) {
		title, sent := cmp.Or(o.titles[g.loaded.Seed], g.loaded.MadeFor), g.agent.Settings().GetPrivateWorld()
		strangers := slices.ContainsFunc(sent.GetPlayers(), func(player string) bool { return player != title })
		if g.title != title || sent.GetTitle() == g.title && strangers {
			o.fail(mixedUp, "%s runs with the title %q for the players %v, on the world of %q", g.pod, g.title, sent.GetPlayers(), title)
		}
	}
}

// checkNamed requires that each of the worlds still runs on its own claim, or is named in a condition.
func (o *owner) checkNamed(blocked []*world) {
	for _, w := range blocked {
		name := regexp.MustCompile(fmt.Sprintf(`(%s|ordinal %d)\b`, w.name(), w.ordinal))
		o.awaitGroup(notNamed, func(group *v1alpha1.ServerGroup, reader client.Reader) error {
			for _, c := range group.Status.Conditions {
				if reportsProblem(c) && name.MatchString(c.Message) {
					return nil
				}
			}
			var pod corev1.Pod
			if w.awake && reader.Get(o.ctx, o.user.key(w.name()), &pod) == nil && podspec.WorldClaim(&pod) == w.claim {
				return nil
			}
			return fmt.Errorf("%s cannot start", w)
		})
		o.counters.increment(worldsBlocked)
	}
}

// reportsProblem reports whether a condition says that something is wrong with the worlds themselves.
func reportsProblem(c metav1.Condition) bool {
	switch c.Type {
	case v1alpha1.ConditionBackedUp, v1alpha1.ConditionRestorable, v1alpha1.ConditionProgressing, v1alpha1.ConditionAvailable:
		return false
	case v1alpha1.ConditionStartBlocked, v1alpha1.ConditionStalled:
		return c.Status == metav1.ConditionTrue
	}
	return c.Status == metav1.ConditionFalse
}

// promiseFor returns the part of a status that calls a world safe, or "".
func promiseFor(group *v1alpha1.ServerGroup, w *world) string {
	for _, condition := range []string{v1alpha1.ConditionBackedUp, v1alpha1.ConditionRestorable} {
		if apimeta.IsStatusConditionTrue(group.Status.Conditions, condition) {
			return condition + " is True"
		}
	}
	for _, record := range group.Status.Backup.Worlds {
		switch {
		case *record.Ordinal != w.ordinal || record.ClaimName != w.claim:
		case record.Drill.Result == v1alpha1.DrillPassed:
			return "its record has a passed drill"
		case record.LastSuccessfulTime != nil:
			return "its record has a backup"
		}
	}
	return ""
}

// checkPromises restores each world that the status calls safe. After an edit of the Secret, the
// status may be wrong until the next backup or drill.
func (o *owner) checkPromises(compare func(*world) error) {
	if o.edited && o.storage.lastOpened() != o.bucket {
		return
	}
	for _, w := range o.visited() {
		check := func(group *v1alpha1.ServerGroup, _ client.Reader) error {
			if promise := promiseFor(group, w); promise != "" {
				if err := cmp.Or(compare(w), o.compareLastBackup(group, w)); err != nil {
					return fmt.Errorf("%s, but %w", promise, err)
				}
			}
			return nil
		}
		if check(o.group(), nil) != nil {
			o.awaitGroup(falselySafe, check)
		}
	}
}

// compareLastBackup requires, while BackedUp is True, that a restore gives the world as it was at its last backup.
func (o *owner) compareLastBackup(group *v1alpha1.ServerGroup, w *world) error {
	if !apimeta.IsStatusConditionTrue(group.Status.Conditions, v1alpha1.ConditionBackedUp) {
		return nil
	}
	claim := o.uidOf(w.claim)
	made := o.storage.findSnapshots(func(s snapshot) bool { return s.claim == claim && s.title == w.title && s.bucket == o.bucket })
	if len(made) == 0 {
		return fmt.Errorf("claim %s of %s has had no backup", w.claim, w)
	}
	if got, last := o.testRestore(w).content, made[len(made)-1]; got != last.content {
		return fmt.Errorf("the restore of %s gives %+v, and it had %+v at Backup %s", w, got, last.content, last.backup)
	}
	return nil
}

// compareWorld requires that a restore gives some state of the world.
func (o *owner) compareWorld(w *world) error {
	switch got := o.testRestore(w); {
	case got.err != nil:
		return fmt.Errorf("the restore of %s fails: %w", w, got.err)
	case got.Seed != w.seed:
		return fmt.Errorf("the restore of %s gives %+v", w, got.content)
	}
	return nil
}

// compareState requires that a restore gives the world as it is now.
func (o *owner) compareState(w *world) error {
	if got, want := o.testRestore(w).content, o.contentOf(w.claim); got != want {
		return cmp.Or(o.compareWorld(w), fmt.Errorf("the restore of %s gives %+v, and the world has %+v", w, got, want))
	}
	return nil
}

// restoreTest holds all that the result of a restore depends on. A backup of any world counts,
// because it may remove snapshots.
type restoreTest struct {
	world, bucket string
	backups       int
}

type restoreResult struct {
	content
	err error
}

// testRestore runs the manual's restore, reads the new claim, and deletes it.
func (o *owner) testRestore(w *world) restoreResult {
	test := restoreTest{w.String(), o.bucket, len(o.storage.findSnapshots(func(s snapshot) bool { return s.bucket == o.bucket }))}
	if _, done := o.tested[test]; !done {
		claim := o.newName("test-")
		_, err := o.plugin("restore", groupName, w.selector(), "--new-claim", claim)
		o.tested[test] = restoreResult{o.contentOf(claim), err}
		o.deleteClaim(claim)
		o.counters.increment(restoresCompared)
	}
	return o.tested[test]
}

// checkDeletion fails if a wanted world lives on a claim that the product suggests to delete. A
// snapshot is no excuse, because it may be older, and the world's next start would not use it.
func (o *owner) checkDeletion(claim string) {
	for _, w := range o.visited() {
		if w.claim == claim {
			o.fail(badAdvice, "%s lives on claim %s", w, claim)
		}
	}
}
