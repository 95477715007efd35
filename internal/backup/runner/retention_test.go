// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// history builds a catalog from copies in the order of their age, oldest first. A copy is
// "ID[:option...]" with the options bad, unconfirmed, large, nether, overworld, unmeasured, image, named,
// old-claim, other-world and foreign. Its receipt has the ID in lower case. A' is a second snapshot of the copy A.
func history(copies string) catalog {
	var all catalog
	for i, description := range strings.Fields(copies) {
		id, options, _ := strings.Cut(description, ":")
		choose := func(option, with, without string) string {
			if strings.Contains(options, option) {
				return with
			}
			return without
		}
		host, at := choose("other-world", "games/smp/1", "games/smp/0"), time.Unix(int64(i), 0)
		copyID := strings.TrimSuffix(id, "'")
		all = append(all, snapshot{ID: id, Time: at, Hostname: host, Tags: []string{
			choose("bad", "incomplete="+copyID, ""), choose("foreign", "mine", ownTag), "copy=" + copyID, "claim-uid=" + choose("old-claim", "1", "2"), choose("image", imageChangeTag, ""),
			choose("named", keptAsKey+"=name", ""),
		}})
		if !strings.Contains(options, "bad") && !strings.Contains(options, "unconfirmed") {
			all = append(all, snapshot{ID: strings.ToLower(id), Time: at, Hostname: receiptPrefix + host, Tags: []string{
				receiptTag, "copy=" + copyID, "bytes=" + choose("large", "201", "100"),
				choose("unmeasured", "", "terrain="+choose("nether", "41", "20")),
				choose("unmeasured", "", "main-terrain="+choose("overworld", "11", "5")),
			}})
		}
	}
	return all.linked()
}

func TestRetention(t *testing.T) {
	// Each history has the new backup N.
	for name, test := range map[string]struct {
		copies string
		keep   int
		want   string
	}{
		"removes the oldest with their receipts":     {"A B C N", 2, "BbAa"},
		"keeps all good copies with 0":               {"A B:bad N", 0, "B"},
		"does not count bad copies":                  {"A B:bad C:bad N", 2, "CB"},
		"leaves other worlds and tools alone":        {"A:other-world B:other-world,bad C:foreign,bad N", 1, ""},
		"leaves a running backup alone":              {"N B:unconfirmed", 1, ""},
		"keeps a copy without a receipt":             {"A:unconfirmed B N", 1, "Bb"},
		"gives that copy no slot":                    {"A B:unconfirmed N", 2, ""},
		"gives a duplicate no slot":                  {"A B B' N", 3, ""},
		"removes a copy with its duplicates":         {"A A' N", 1, "A'a'Aa"},
		"counts an image change once":                {"A:image B:image C:image C':image N", 1, ""},
		"keeps itself if a clock was ahead":          {"A N B", 1, "Aa"},
		"keeps the last copy of an old claim":        {"A:old-claim B:old-claim C N", 1, "CcAa"},
		"keeps three from before an image change":    {"A:image B:image C:image,bad D:image E:image F N", 1, "FfCAa"},
		"keeps a named copy, and gives it no slot":   {"A:named B C D:named N", 2, "Bb"},
		"keeps the last much larger copy":            {"A:large B:large C N", 1, "CcAa"},
		"keeps the last copy with much more terrain": {"A:nether B:nether C N", 1, "CcAa"},
		"keeps the last copy of a lost main world":   {"A:overworld B:overworld C N", 1, "CcAa"},
		"compares older receipts by their total":     {"A:unmeasured,large B:unmeasured N", 1, "Bb"},
		"sees no loss in an older receipt":           {"A N:unmeasured", 1, "Aa"},
	} {
		t.Run(name, func(t *testing.T) {
			all := history(test.copies)
			var ids []string
			for _, s := range all.surplus(all.filter(func(s snapshot) bool { return s.ID == "N" })[0], policy{last: test.keep}) {
				ids = append(ids, s.ID)
			}
			if got := strings.Join(ids, ""); got != test.want {
				t.Errorf("removed %q, want %q", got, test.want)
			}
		})
	}
}

func TestEarlierTerrainIsThatOfAReplacedClaim(t *testing.T) {
	for copies, want := range map[string]int64{
		"A:old-claim,overworld N":                     11,
		"A:old-claim,overworld B:bad C:other-world N": 11,
		"A:old-claim,overworld B N":                   0,
		"A:old-claim,overworld B:old-claim N":         0,
		"A:overworld N":                               0,
		"A:old-claim,large,nether N":                  0,
		"A:old-claim,large,unmeasured N":              0,
		"N":                                           0,
	} {
		if all := history(copies); all.earlierTerrain(all[0]) != want {
			t.Errorf("%s: the earlier terrain is %d, want %d", copies, all.earlierTerrain(all[0]), want)
		}
	}
}

func TestFirstBackupOfANewClaimReportsTheEarlierTerrain(t *testing.T) {
	f := newFixture(t)
	f.Spec.ClaimUID = "lost"
	tree{"server.properties": "level-name=smp", "smp/region/r.0.0.mca": "chunks"}.write(t, f.WorldDir)
	f.backUp()
	f.Spec.ClaimUID = "new"
	tree{"smp/region/r.0.0.mca": "c"}.write(t, f.WorldDir)
	if got := Backup(t.Context(), f.Config); got.EarlierTerrain != 6 {
		t.Errorf("result = %+v, want 6 bytes of earlier terrain", got)
	}
}

func TestOneBackupRemovesOnlyTheOldestOfManyCopies(t *testing.T) {
	var ids []string
	for _, s := range history("A B:bad C D E").oldest(2) {
		ids = append(ids, s.ID)
	}
	if strings.Join(ids, "") != "CcBAa" {
		t.Errorf("removed %q, want the two oldest good copies and the bad one", ids)
	}
}

func TestReceiptStaysWhileADuplicateIsLeft(t *testing.T) {
	if removed := history("A A'").oldest(1); len(removed) != 1 || removed[0].ID != "A" {
		t.Errorf("removed %v, want only the older snapshot", removed)
	}
}

func TestLostWorldIsKeptAlthoughModsAndOtherWorldsRemain(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep = 1
	large := strings.Repeat("x", 100)
	tree{"server.properties": "level-name=smp", "smp/region/r.0.0.mca": "chunks", "mods/a.jar": large, "smp_nether/DIM-1/region/r.0.0.mca": large}.write(t, f.WorldDir)
	played := f.backUp()
	tree{"smp/region/r.0.0.mca": "c"}.write(t, f.WorldDir)
	f.expect(Backup(t.Context(), f.Config), "", "main world's terrain has 1 B, but had 6 B in snapshot "+played.SnapshotID[:8])
	if ids := f.ids("snapshots"); !slices.Contains(ids, played.SnapshotID) {
		t.Errorf("snapshots = %v, want that of the lost world", ids)
	}
}

func TestBackupWithAnOlderReceiptIsRestoredAndRemoved(t *testing.T) {
	f := newFixture(t)
	f.addEarlierBackup("bytes=18")
	earlier, _ := f.restore()
	f.expect(earlier, "", "")
	f.Spec.Keep = 1
	if removed := f.backUp().Removed; !slices.Equal(removed, []string{earlier.SnapshotID[:8]}) {
		t.Errorf("removed = %v, want %.8s", removed, earlier.SnapshotID)
	}
}

func TestNewlyGeneratedWorldIsReported(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep = 1
	played := f.backUp()
	f.WorldDir = t.TempDir()
	tree{"world/level.dat": "new"}.write(t, f.WorldDir)
	f.expect(Backup(t.Context(), f.Config), "", "had 18 B in snapshot "+played.SnapshotID[:8])
	result, _ := f.restore()
	f.expect(result, "", "had 18 B in snapshot "+played.SnapshotID[:8])

	// The second of these backups no longer finds the receipt that first kept the snapshot.
	smallWorld.write(t, f.WorldDir)
	f.backUp()
	f.backUp()
	if ids := f.ids("snapshots"); len(ids) != 4 || !slices.Contains(ids, played.SnapshotID) {
		t.Errorf("snapshots = %v, want the announced one and the newest after the world has grown", ids)
	}
}

func TestBackupBeforeAnImageChangeRemovesNothingAndStays(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep = 1
	f.backUp()
	f.Spec.BeforeImageChange = true
	tagged := f.backUp()
	if ids := f.ids("snapshots"); len(ids) != 4 {
		t.Errorf("snapshots = %v, want both backups", ids)
	}
	f.Spec.BeforeImageChange = false
	f.backUp()
	if ids := f.ids("snapshots"); len(ids) != 4 || !slices.Contains(ids, tagged.SnapshotID) {
		t.Errorf("snapshots = %v, want the tagged one and the newest", ids)
	}
}

func TestResultFitsIntoTerminationMessage(t *testing.T) {
	message := fitMessage("line\n\x1b[2K" + strings.Repeat("<ä", 5000))
	document, err := json.Marshal(job.Result{
		Message: message, SnapshotID: strings.Repeat("a", 64), SnapshotTime: time.Now(), SizeBytes: 1 << 50, AddedBytes: 1 << 50, Files: 1 << 30,
		Removed: slices.Repeat([]string{"01234567"}, maxRemovedCopies),
	})
	if err != nil || len(document) > 3000 || !strings.HasPrefix(message, "line  [2K<ä") {
		t.Errorf("the result has %d bytes (%v): %.40q", len(document), err, message)
	}
}

func TestProgressShowsPercentAndBytes(t *testing.T) {
	log := &lines{}
	p := &progress{output: log}
	p.step("Copying")
	p.observe([]byte(`{"message_type":"status","total_bytes":4096,"bytes_done":1024}`), 0)
	p.observe([]byte(`not JSON`), 0)
	p.print()
	if want := "Copying\nCopying: 25% (1.0 KiB of 4.0 KiB)\n"; log.String() != want {
		t.Errorf("log = %q, want %q", log, want)
	}
}
