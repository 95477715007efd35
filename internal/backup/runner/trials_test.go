// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

var (
	trialCount = flag.Uint64("trials", 2, "the number of retention trials")
	firstSeed  = flag.Uint64("seed", 0, "the seed of the first retention trial")
)

const worldHost, recordHost = "games/smp/0", "receipt:games/smp/0"

// stored is an entry of restic's list. The trials judge without the runner's catalog and calendar.
type stored struct {
	ID, Hostname string
	Tags         []string
}

func (s stored) copyTag() string {
	return s.Tags[slices.IndexFunc(s.Tags, func(tag string) bool { return strings.HasPrefix(tag, "copy=") })]
}

// success is what a trial knows about a successful backup.
type success struct {
	copyTag, claim string
	at             time.Time
	imageChange    bool
}

// trial lets an owner use restic between the backups of one world.
type trial struct {
	*fixture

	random *rand.Rand
	now    time.Time
	steps  []string
	// successes has the newest first.
	successes []success
	// These sets hold copy tags. A warning has promised to keep those in promised. The owner may have
	// removed the evidence that those in excused are incomplete. Those in reported had no receipt at the
	// last good backup.
	promised, excused, reported map[string]bool
	// mayWarn is true if the owner may have removed receipts since the last good backup.
	mayWarn bool
}

func (r *trial) note(format string, args ...any) {
	r.steps = append(r.steps, fmt.Sprintf(format, args...))
}

func (r *trial) abort(format string, args ...any) {
	r.t.Helper()
	r.t.Fatalf("%s\nafter these steps:\n%s", fmt.Sprintf(format, args...), strings.Join(r.steps, "\n"))
}

func (r *trial) list() []stored {
	var all []stored
	r.decodeRestic(&all, "snapshots")
	return all
}

func (r *trial) pick(host string) string {
	candidates := slices.DeleteFunc(r.list(), func(s stored) bool { return s.Hostname != host })
	return candidates[r.random.IntN(len(candidates))].ID
}

func (r *trial) owner(args ...string) {
	r.note("restic %s", args)
	r.asOwner(args...)
}

// loseEvidence follows a step that may have removed receipts and failure records.
func (r *trial) loseEvidence() {
	r.mayWarn = true
	for _, s := range r.list() {
		r.excused[s.copyTag()] = true
	}
}

// ownersSteps returns each thing that the owner does once in a trial.
func (r *trial) ownersSteps() []func() {
	return []func(){
		func() {
			r.note("copy all snapshots to a new repository")
			r.moveRepository()
		},
		func() {
			r.note("copy the world's host to a new repository")
			old := r.moveRepository("--host", worldHost)
			r.loseEvidence()
			if r.random.IntN(2) == 0 {
				r.succeed()
				r.owner("copy", "--from-repo", old)
			}
		},
		func() {
			r.owner(append([]string{"rewrite", "--exclude", "tiles"}, [][]string{nil, {"--forget"}, {r.pick(worldHost)}}[r.random.IntN(3)]...)...)
		},
		func() {
			r.owner(append([]string{"tag", "--add", "mine"}, [][]string{nil, {"--host", worldHost}, {"--host", recordHost}}[r.random.IntN(3)]...)...)
		},
		func() {
			r.owner([][]string{{"forget", r.pick(recordHost)}, {"forget", "--host", recordHost, "--keep-last", "1"}}[r.random.IntN(2)]...)
			r.loseEvidence()
		},
		func() {
			r.note("the storage loses a receipt's directory")
			r.loseRootOf(r.pick(recordHost))
			r.owner("repair", "index")
			r.owner("repair", "snapshots", "--forget")
			r.loseEvidence()
		},
	}
}

// attempt makes a backup some time later. As the group does, it names only the last three failed Backups.
func (r *trial) attempt(command string, variables ...string) job.Result {
	r.now = r.now.Add([]time.Duration{time.Hour, 24 * time.Hour, 24 * time.Hour, 500 * time.Hour}[r.random.IntN(4)])
	r.Spec.UID = r.now.Format("0601021504")
	setTime := fmt.Sprintf(`if [ "$1" = backup ]; then set -- "$@" --time "%s"; fi`, r.now.Format(time.DateTime))
	result := r.backUpWith(append(variables, "TZ=UTC", "BEFORE_COMMAND="+setTime+"\n"+command)...)
	r.note("backup at %s: %s %.8s, removed %v and %d. %.120s", r.now, result.Failure, result.SnapshotID, result.Removed, result.RemovedIncomplete, result.Message)
	if result.Failure != "" {
		r.Spec.FailedUIDs = append([]string{r.Spec.UID}, r.Spec.FailedUIDs[:min(2, len(r.Spec.FailedUIDs))]...)
	}
	return result
}

func (r *trial) writeWorld(terrainBytes int) {
	tree{"world/level.dat": r.now.Format(time.DateTime), "world/region/r.0.0.mca": strings.Repeat("x", terrainBytes), "tiles/0.png": "x"}.write(r.t, r.WorldDir)
}

// fail makes a backup that loses its pause, or one that is killed.
func (r *trial) fail() {
	r.writeWorld(100)
	before, command := r.ids("snapshots"), killAtCheck
	if r.Spec.Agent = nil; r.random.IntN(2) == 0 {
		command = ""
		r.startAgent(refuse(http.MethodDelete, http.StatusGone))
	}
	result := r.attempt(command)
	after := r.ids("snapshots")
	if result.Failure == "" || slices.ContainsFunc(before, func(id string) bool { return !slices.Contains(after, id) }) {
		r.abort("the backup must fail, and remove nothing")
	}
}

var promise = regexp.MustCompile(`in snapshot ([0-9a-f]{8}) .*That older snapshot is kept`)

// succeed makes a backup, sometimes with several passes, of a lost world, of a new claim, or before an update.
func (r *trial) succeed() {
	lot := r.random.IntN(8)
	r.writeWorld(100)
	r.Spec.Agent, r.Spec.BeforeImageChange = nil, lot == 0
	var variables []string
	switch lot {
	case 1:
		r.writeWorld(10)
	case 2:
		r.Spec.ClaimUID += "+"
	case 3, 4:
		r.startAgent(grantAll)
		variables = []string{`BEFORE_COPY=[ -e "$TMPDIR/twice" ] || date +%N >player.dat; [ ! -e "$TMPDIR/once" ] || touch "$TMPDIR/twice"; touch "$TMPDIR/once"`}
	}
	before := r.list()
	result := r.attempt("", variables...)
	after := r.list()
	made := slices.IndexFunc(after, func(s stored) bool { return s.ID == result.SnapshotID })
	if made < 0 {
		r.abort("the backup has no snapshot: %s", result.Message)
	}
	r.successes = slices.Insert(r.successes, 0, success{after[made].copyTag(), r.Spec.ClaimUID, r.now, r.Spec.BeforeImageChange})
	for _, s := range before {
		if match := promise.FindStringSubmatch(result.Message); match != nil && strings.HasPrefix(s.ID, match[1]) {
			r.promised[s.copyTag()] = true
		}
	}
	r.Spec.BeforeImageChange = false
	r.judgeRemoved(before, after, result)
	r.judgeLeft(after)
	r.judgeReport(after, result)
}

// keptOf applies the manual's rules of retention to some of the successful backups.
func (r *trial) keptOf(backups []success) map[string]bool {
	kept := maps.Clone(r.promised)
	keepLastOfEach := func(count int, group func(success) string) int {
		seen := map[string]bool{"": true}
		for _, b := range backups {
			if count > 0 && !seen[group(b)] {
				kept[b.copyTag], seen[group(b)], count = true, true, count-1
			}
		}
		return count
	}
	keepLastOfEach(int(r.Spec.Keep), func(b success) string { return b.copyTag })
	keepLastOfEach(len(backups), func(b success) string { return b.claim })
	keepLastOfEach(3, func(b success) string { return map[bool]string{true: b.copyTag}[b.imageChange] })
	for layout, count := range map[string]int32{time.DateOnly: r.Spec.Calendar.Daily, "2006-01": r.Spec.Calendar.Monthly} {
		if spare := keepLastOfEach(int(count), func(b success) string { return b.at.Format(layout) }); spare > 0 {
			kept[backups[len(backups)-1].copyTag] = true
		}
	}
	return kept
}

// confirmed returns the newest backup, and the earlier ones that have a snapshot and a receipt in a list.
func (r *trial) confirmed(list []stored) []success {
	return slices.DeleteFunc(slices.Clone(r.successes), func(b success) bool {
		return b != r.successes[0] && (!has(list, worldHost, b.copyTag) || !has(list, recordHost, b.copyTag))
	})
}

func has(list []stored, host, copyTag string) bool {
	return slices.ContainsFunc(list, func(s stored) bool { return s.Hostname == host && s.copyTag() == copyTag })
}

func (r *trial) hasSucceeded(s stored) bool {
	return slices.ContainsFunc(r.successes, func(b success) bool { return b.copyTag == s.copyTag() })
}

// judgeRemoved requires a reason for each snapshot of a successful backup that is gone.
func (r *trial) judgeRemoved(before, after []stored, result job.Result) {
	keptOfAll, keptOfConfirmed := r.keptOf(r.successes), r.keptOf(r.confirmed(before))
	var removed []string
	for _, s := range before {
		switch {
		case s.Hostname != worldHost || !r.hasSucceeded(s) || slices.ContainsFunc(after, func(left stored) bool { return left.ID == s.ID }):
		case keptOfAll[s.copyTag()] || keptOfConfirmed[s.copyTag()]:
			r.abort("snapshot %.8s is gone, although the policy keeps it", s.ID)
		case !has(before, recordHost, s.copyTag()):
			r.abort("snapshot %.8s is gone, and had no receipt", s.ID)
		default:
			removed = append(removed, s.ID[:job.ShortID])
		}
	}
	if !slices.Equal(slices.Sorted(slices.Values(removed)), slices.Sorted(slices.Values(result.Removed))) {
		r.abort("the backup has removed %v, and reports %v", removed, result.Removed)
	}
}

// judgeLeft requires a reason for each snapshot that stays.
func (r *trial) judgeLeft(after []stored) {
	if r.successes[0].imageChange {
		return
	}
	kept := r.keptOf(r.confirmed(after))
	for _, s := range after {
		switch succeeded := r.hasSucceeded(s); {
		case !succeeded && !r.excused[s.copyTag()]:
			r.abort("snapshot %.8s of a failed backup or a repeated pass is left", s.ID)
		case succeeded && has(after, recordHost, s.copyTag()) && !kept[s.copyTag()]:
			r.abort("snapshot %.8s is left, although the policy does not keep it", s.ID)
		}
	}
}

// judgeReport requires one warning after receipts were lost, and none later.
func (r *trial) judgeReport(after []stored, result job.Result) {
	warned, without := strings.Contains(result.Message, "have no receipt"), map[string]bool{}
	if warned && !r.mayWarn {
		r.abort("the backup warns, although no receipt was lost since the last one")
	}
	for _, s := range after {
		if !r.hasSucceeded(s) || has(after, recordHost, s.copyTag()) {
			continue
		}
		if without[s.copyTag()] = true; !warned && !r.reported[s.copyTag()] {
			r.abort("no backup has warned that snapshot %.8s has no receipt", s.ID)
		}
	}
	r.reported, r.mayWarn = without, false
}

func TestRetentionTrials(t *testing.T) {
	if testing.Short() {
		t.Skip("a trial makes more than ten backups")
	}
	for seed := *firstSeed; seed < *firstSeed+*trialCount; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			r := &trial{fixture: newFixture(t), random: random, now: time.Date(2020, 1, 1, 4, 0, 0, 0, time.UTC), promised: map[string]bool{}, excused: map[string]bool{}}
			r.needRepair()
			r.Limits.WarmUpBytes, r.Spec.ClaimUID = 1, "claim"
			r.Spec.Keep, r.Spec.Calendar = 1+random.Int32N(3), calendar.Retention{Daily: random.Int32N(4), Monthly: random.Int32N(3)}
			r.note("keep %d and %+v; repeat this with: make test-retention SEED=%d REPOSITORIES=1", r.Spec.Keep, r.Spec.Calendar, seed)
			r.succeed()
			steps := r.ownersSteps()
			for _, i := range random.Perm(len(steps)) {
				r.play()
				steps[i]()
				r.play()
				r.succeed()
			}
		})
	}
}

// play sometimes makes a good backup, or failed ones.
func (r *trial) play() {
	switch r.random.IntN(4) {
	case 0:
		r.succeed()
	case 1:
		for range 1 + r.random.IntN(2) {
			r.fail()
		}
	}
}
