// SPDX-License-Identifier: Apache-2.0

package losses

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	mib               = 1 << 20
	none, gone, small = "", v1alpha1.ReasonClaimLost, v1alpha1.ReasonWorldShrunk
)

type content = v1alpha1.WorldContent

// step changes the world and its files, and names the loss that must follow.
type step struct {
	change func(w *World, files *content, now time.Time)
	want   string
}

func world(change func(*World), want string) step {
	return step{func(w *World, _ *content, _ time.Time) { change(w) }, want}
}

// starts lets a Server report the files after some changes.
func starts(want string, changes ...func(*content)) step {
	return step{func(w *World, files *content, _ time.Time) {
		for _, change := range changes {
			change(files)
		}
		w.Running = *files
	}, want}
}

func backsUp(want string, change func(*content)) step {
	return step{func(w *World, files *content, now time.Time) {
		change(files)
		w.BackedUp, w.BackupAt = *files, now
	}, want}
}

func stops(want string) step { return world(func(w *World) { w.Running = content{} }, want) }

func vanishes(want string) step {
	return world(func(w *World) { w.State, w.Claim, w.Running = Gone, "", content{} }, want)
}

// gets gives the ordinal a new claim.
func gets(place string, state ClaimState, want string) step {
	return step{func(w *World, _ *content, now time.Time) {
		w.Place, w.Chosen, w.State, w.Claim, w.CreatedAt, w.Running = place, place == "chosen", state, place+now.UTC().Format("0405"), now, content{}
	}, want}
}

// returns gives the ordinal its first claim again.
func returns(want string) step {
	return world(func(w *World) {
		w.Place, w.Chosen, w.State, w.Claim, w.Running = "default", false, InUse, "default0100", content{}
	}, want)
}

func size(mebibytes int64) func(*content) {
	return func(c *content) { c.TerrainBytes = mebibytes * mib }
}

func edited(mebibytes int64) func(*content) {
	return func(c *content) { c.Edit, c.EditedBytes, c.TerrainBytes = c.Edit+"e", mebibytes*mib, mebibytes*mib }
}

func imported(c *content) { c.ID, c.Imported = c.ID+"i", new(true) }
func emptied(c *content)  { *c = content{ID: "new", Folder: "world"} }
func copied(c *content)   { *c = content{ID: "old", Folder: "level", TerrainBytes: 100 * mib} }

var acknowledges = world(func(w *World) { w.Acknowledged = true }, none)

func TestLossesBeginAndEnd(t *testing.T) {
	retitle := func(w *World) { w.Title = "other" }
	for name, steps := range map[string][]step{
		"a new world does not repair a vanished claim": {
			vanishes(gone), gets("default", Blank, gone), gets("default", InUse, gone), starts(gone, emptied), starts(gone, size(500)), stops(gone),
			backsUp(gone, size(600)), acknowledges, starts(none), starts(small, size(1)),
		},
		"a claim is replaced while no manager runs":       {gets("default", InUse, gone)},
		"a claim that stays gone is acknowledged once":    {vanishes(gone), acknowledges, gets("default", InUse, none), vanishes(gone)},
		"a volume comes back":                             {world(func(w *World) { w.State = Gone }, gone), world(func(w *World) { w.State = InUse }, none)},
		"a copy of the claim comes back":                  {vanishes(gone), gets("default", InUse, gone), starts(none, copied)},
		"a copy comes back without its terrain":           {vanishes(gone), gets("default", InUse, gone), starts(small, copied, size(1))},
		"a recovery ends the loss when it is complete":    {vanishes(gone), gets("default", Blank, gone), gets("default", Restored, none), starts(none, size(1))},
		"an older and smaller snapshot is restored":       {gets("chosen", Restored, none), starts(none, size(1))},
		"a restored claim shrinks":                        {gets("chosen", Restored, none), starts(none), starts(small, size(1)), starts(small)},
		"the owner chooses a claim with a smaller world":  {world(func(w *World) { w.Place = "" }, none), gets("chosen", InUse, none), starts(none, size(1))},
		"a mistyped claim is no loss":                     {gets("chosen", Gone, none)},
		"a mistyped claim is no repair":                   {vanishes(gone), gets("chosen", Gone, gone), gets("chosen", InUse, none)},
		"the empty default claim is no repair":            {gets("chosen", InUse, none), vanishes(gone), gets("default", InUse, gone)},
		"a claim without a volume has no world to lose":   {vanishes(gone), acknowledges, gets("default", Blank, none), vanishes(none)},
		"an ordinal goes to another private world":        {vanishes(gone), world(retitle, none)},
		"a world that becomes private stays lost":         {starts(small, size(1)), world(retitle, small)},
		"half of the terrain is no loss":                  {starts(none, size(50))},
		"the terrain shrinks in several steps":            {starts(none, size(70)), starts(small, size(49))},
		"a world that grows again stays lost":             {starts(small, size(1)), starts(small, size(60)), starts(small, size(200))},
		"the terrain is copied back by hand":              {starts(small, size(1)), starts(none, size(95))},
		"an emptied volume also forgets its level-name":   {starts(small, emptied)},
		"level-name changes":                              {starts(none, size(0), func(c *content) { c.Folder = "season2" })},
		"only the mark is removed":                        {starts(none, func(c *content) { c.ID = "" }), starts(none, func(c *content) { c.ID = "new" })},
		"commands reset the world twice":                  {starts(none, edited(0)), starts(none, size(80)), starts(none, edited(0)), starts(none, size(9)), starts(small, size(1))},
		"an upload is lost before the next start":         {starts(small, edited(900), size(100))},
		"a small import is no loss":                       {starts(none, edited(1), imported)},
		"an import ends a loss":                           {vanishes(gone), gets("default", InUse, gone), starts(gone, emptied), starts(none, edited(1), imported)},
		"only a large upload ends a loss":                 {starts(small, size(1)), starts(small, edited(2)), starts(none, edited(70))},
		"a backup finds the loss in a stopped world":      {stops(none), backsUp(small, size(1)), backsUp(small, size(1))},
		"a backup from before the last report is ignored": {backsUp(none, size(1)), stops(none), stops(none)},
		"a removed entry leads to a new claim, until it is put back": {
			gets("chosen", InUse, none), starts(none), gets("default", Blank, none), gets("default", InUse, none), starts(small, emptied),
			gets("chosen", InUse, none), starts(none, copied),
		},
		"a removed entry leads to the world that a restore had replaced": {
			starts(small, size(1)), gets("chosen", Restored, none), starts(none, copied), returns(none), starts(small, size(1)),
		},
		"a removed entry leads back to an intact and smaller world": {
			gets("chosen", Restored, none), starts(none, size(900)), gets("chosen", Restored, none), starts(none), returns(none), starts(none, copied),
		},
		"a removed entry leads to a recovered claim": {gets("chosen", InUse, none), starts(none), gets("default", Restored, none), starts(none, size(1))},
		"a removed entry leads to an import":         {gets("chosen", InUse, none), starts(none), gets("default", InUse, none), starts(none, edited(1), imported)},
		"an import ends a loss after a removed entry": {
			gets("chosen", InUse, none), vanishes(gone), gets("default", InUse, gone), starts(gone, emptied), starts(none, edited(1), imported),
		},
		"a pod on the earlier subPath is not measured": {
			world(func(w *World) { w.Place, w.Chosen, w.Outdated = "subPath", true, true }, none), world(func(w *World) { w.Outdated, w.Running = false, content{} }, none), starts(none, emptied),
		},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, append([]step{gets("default", InUse, none), starts(none, copied)}, steps...))
		})
	}
}

func TestFirstBackupOfANewGroupFindsALoss(t *testing.T) {
	// finds is a backup whose previous snapshot had 100 MiB of terrain on another claim.
	finds := func(want string) step {
		return step{func(w *World, files *content, now time.Time) {
			w.BackedUp, w.BackupAt, w.EarlierTerrain = *files, now, 100*mib
		}, want}
	}
	waits, claim, generates := vanishes(none), gets("default", InUse, none), starts(none, emptied)
	for name, steps := range map[string][]step{
		"it is reported once":           {waits, claim, generates, finds(small), starts(small, size(9)), acknowledges, starts(none)},
		"the world is private":          {world(func(w *World) { w.Title = "mine" }, none), claim, generates, stops(none), finds(small)},
		"a restore ends it":             {claim, generates, finds(small), gets("chosen", Restored, none)},
		"the terrain is copied back":    {claim, generates, finds(small), starts(none, copied), starts(none)},
		"an older snapshot is restored": {gets("default", Restored, none), generates, finds(none)},
		"the owner has chosen a claim":  {gets("chosen", InUse, none), generates, finds(none)},
		"the owner has imported":        {claim, generates, stops(none), backsUp(none, func(c *content) { edited(1)(c); imported(c) }), finds(none)},
		"the owner has reset the world": {claim, starts(none, emptied, edited(0)), finds(none)},
		"the loss is acknowledged":      {claim, vanishes(gone), acknowledges, claim, generates, finds(none)},
		"an earlier group has made the backup": {
			world(func(w *World) { w.GroupCreatedAt = time.Unix(1_900_000_000, 0) }, none), claim, generates, finds(none),
		},
	} {
		t.Run(name, func(t *testing.T) { play(t, steps) })
	}
}

func TestEmptyWorldWaitsWhileAnEarlierOneIsKnown(t *testing.T) {
	const waits = v1alpha1.ReasonEarlierWorldExists
	learns := func(earlier Earlier, want string) step {
		return world(func(w *World) { w.State, w.Earlier = Gone, earlier }, want)
	}
	claimed := func(state ClaimState) step {
		return world(func(w *World) { w.Earlier, w.State, w.Place, w.Claim = HasClaim, state, "default", "new" }, none)
	}
	for name, steps := range map[string][]step{
		"the repository's answer is kept":       {learns(Unlisted, none), learns(InRepository, waits), learns(Unlisted, waits), claimed(Restored)},
		"an empty repository holds nothing":     {learns(NotInRepository, none), learns(Unlisted, none), claimed(InUse)},
		"the repository leaves the spec":        {learns(InRepository, waits), learns(NoRepository, none), learns(Unlisted, none)},
		"the owner starts afresh":               {learns(InRepository, waits), learns(Unlisted, waits), acknowledges, learns(Unlisted, none), claimed(InUse)},
		"a fresh start survives a blank claim":  {learns(OnClaim, waits), acknowledges, claimed(Blank), learns(OnClaim, none)},
		"the earlier claim leaves the group":    {learns(OnClaim, waits), learns(NoRepository, none)},
		"a vanished claim keeps its own reason": {claimed(InUse), learns(Unlisted, gone), learns(InRepository, gone)},
	} {
		t.Run(name, func(t *testing.T) { play(t, steps) })
	}
}

func TestEndOfThePodWithTheOnlyCopyIsALoss(t *testing.T) {
	const ended = v1alpha1.ReasonWorldNotOnClaim
	runs := func(pod string, isOffClaim bool, want string) step {
		return world(func(w *World) { w.Pod, w.OffClaim = pod, isOffClaim }, want)
	}
	for name, steps := range map[string][]step{
		"until it is acknowledged":       {runs("a", true, none), runs("", false, ended), runs("b", false, ended), starts(ended, copied), acknowledges},
		"the game begins to use a claim": {runs("a", true, none), runs("a", false, none), runs("b", false, none)},
		"the group asks for resets":      {world(func(w *World) { w.Resets = true }, none), runs("a", true, none), runs("b", false, none)},
	} {
		t.Run(name, func(t *testing.T) { play(t, append([]step{gets("default", InUse, none)}, steps...)) })
	}
}

// play begins with a group that has no status.
func play(t *testing.T, steps []step) {
	t.Helper()
	var files content
	var status v1alpha1.WorldIntegrity
	w, now := World{}, time.Unix(1_800_000_000, 0)
	for i, step := range steps {
		now = now.Add(time.Minute)
		step.change(&w, &files, now)
		// Each step is decided twice from the status alone, as after a restart of the manager.
		for range 2 {
			next := Next(Load(status, "uid", 1)[0], w, now)
			if status, w.Acknowledged = Status([]Record{next}, "uid"), false; next.Loss != step.want {
				t.Fatalf("after step %d, the loss is %q, want %q", i, next.Loss, step.want)
			}
		}
	}
}

func TestStatusKeepsTheRecordsOfItsOwnGroup(t *testing.T) {
	at := time.Unix(1_800_000_000, 0)
	records := []Record{{}, {"t", "p", "c", "i", "f", "e", 1 << 40, at, small, at, true, true, "l", at.Unix(), at.Unix() + 1, "m", "o", true, true}, {}}
	status := Status(records, "uid")
	if diff := cmp.Diff(records, Load(status, "uid", 3)); diff != "" {
		t.Errorf("the records differ (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]Record{{Unchecked: true}, {Unchecked: true}}, Load(status, "copy", 2)); diff != "" {
		t.Errorf("a copy of the group has records:\n%s", diff)
	}
	records[0], records[2] = Record{Claim: "intact"}, Record{Claim: "intact"}
	if diff := cmp.Diff([]Record{{}, records[1]}, Load(Status(records, "uid"), "uid", 0)); diff != "" {
		t.Errorf("above replicas, only a lost world must keep its record (-want +got):\n%s", diff)
	}
}
