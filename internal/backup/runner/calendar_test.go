// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/crypto/poly1305" //nolint:staticcheck // restic's file format uses it.

	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
)

// masterKey is the output of restic cat masterkey.
type masterKey struct {
	MAC     map[string][]byte `json:"mac"`
	Encrypt []byte            `json:"encrypt"`
}

func (f *fixture) decodeRestic(into any, args ...string) {
	f.t.Helper()
	output, err := f.plainRestic(append(args, "--no-lock", "--json")...).Output()
	must(f.t, err)
	must(f.t, json.Unmarshal(output, into))
}

// plant writes a snapshot without files, because 700 runs of restic backup take minutes. The format is
// IV, AES-256-CTR and Poly1305-AES (restic/restic v0.18.1, doc/design.rst).
func (f *fixture) plant(key masterKey, s snapshot) {
	f.t.Helper()
	content, err := json.Marshal(map[string]any{"time": s.Time, "hostname": s.Hostname, "tags": s.Tags})
	must(f.t, err)
	dataCipher, err := aes.NewCipher(key.Encrypt)
	must(f.t, err)
	macCipher, err := aes.NewCipher(key.MAC["k"])
	must(f.t, err)
	var pad, mac [aes.BlockSize]byte
	iv := [aes.BlockSize]byte{1}
	cipher.NewCTR(dataCipher, iv[:]).XORKeyStream(content, content)
	macCipher.Encrypt(pad[:], iv[:])
	poly1305.Sum(&mac, content, (*[32]byte)(slices.Concat(key.MAC["r"], pad[:])))
	file := slices.Concat(iv[:], content, mac[:])
	tree{fmt.Sprintf("snapshots/%x", sha256.Sum256(file)): string(file)}.write(f.t, f.RepositoryDir)
}

// years simulates the backups of one world. Its catalog loses what each backup removes, while the
// fixture's repository gets every good copy and loses none.
type years struct {
	*fixture

	key    masterKey
	policy policy
	zone   *time.Location
	stored catalog
	claim  string
	size   int64
	// last names the newest good copy, and protected and updates those that must outlast the policy.
	last               string
	protected, updates []string
}

func (y *years) writeCopy(at time.Time, tags ...string) snapshot {
	id := at.Format(time.RFC3339)
	s := snapshot{ID: id, Time: at, Hostname: hostOf(y.Spec.World), Tags: append(tags, ownTag, "copy="+id, "claim-uid="+y.claim)}
	y.stored = append(y.stored, s).linked()
	return s
}

func (y *years) fail(at time.Time) { y.writeCopy(at, incompleteKey+"="+at.Format(time.RFC3339)) }

func (y *years) succeed(at time.Time, tags ...string) {
	made, measured := y.writeCopy(at, tags...), sizes{bytesKey: y.size}
	// restic uses the zone in which a snapshot's time is written.
	y.plant(y.key, snapshot{Time: at.In(y.zone), Hostname: made.Hostname, Tags: made.Tags})
	y.last, y.stored = made.ID, append(y.stored, snapshot{
		ID: "receipt of " + made.ID, Time: at, Hostname: receiptPrefix + made.Hostname,
		Tags: slices.Concat([]string{receiptTag, "copy=" + made.ID}, measured.tags(), y.stored.keepsTags(made.Hostname, measured)),
	}).linked()
	if slices.Contains(tags, imageChangeTag) {
		y.updates = append(y.updates, made.ID)
		return
	}
	for _, gone := range y.stored.surplus(y.stored.good(made.Hostname)[0], y.policy).oldest(maxRemovedCopies) {
		y.stored = y.stored.filter(func(s snapshot) bool { return s.ID != gone.ID })
	}
}

// passNight has two outages, a restore to a new claim, a lost world, and random smaller events.
func (y *years) passNight(night int, at time.Time, random *rand.Rand) {
	switch lot := random.IntN(30); {
	case night == 200:
		y.claim, y.protected = "restored", append(y.protected, y.last)
	case night == 320:
		y.size, y.protected = y.size/3, append(y.protected, y.last)
	case lot < 2, night > 440 && night < 510, night > 700 && night < 716:
	case lot < 6:
		y.fail(at)
	case lot == 6:
		y.succeed(at, imageChangeTag)
	case lot < 10:
		y.succeed(at)
		y.succeed(at.Add(9 * time.Hour))
	case lot < 14:
		y.succeed(at)
		y.fail(at.Add(9 * time.Hour))
	default:
		y.succeed(at)
	}
}

func (y *years) compareWithRestic() {
	y.t.Helper()
	var groups []struct {
		Keep catalog `json:"keep"`
	}
	rules := y.Spec.Calendar
	y.decodeRestic(&groups, strings.Fields(fmt.Sprintf("forget --dry-run --keep-last %d --keep-daily %d --keep-weekly %d --keep-monthly %d",
		y.Spec.Keep, rules.Daily, rules.Weekly, rules.Monthly))...)
	copies := slices.Concat(y.protected, y.updates[max(0, len(y.updates)-3):])
	for _, s := range groups[0].Keep {
		copies = append(copies, s.tag(copyKey))
	}
	want, got := map[string]bool{}, map[string]bool{}
	for _, id := range copies {
		want[id], want["receipt of "+id] = true, true
	}
	for _, s := range y.stored {
		got[s.ID] = true
	}
	if diff := cmp.Diff(want, got); diff != "" {
		y.t.Fatalf("the snapshots after %s differ (-restic and protected +ours):\n%s", y.last, diff)
	}
}

func TestTwoYearsKeepWhatResticForgetKeeps(t *testing.T) {
	for seed, rules := range []calendar.Retention{
		{},
		{Daily: 14, Weekly: 8, Monthly: 12, TimeZone: "Europe/Berlin"},
		{Daily: 60, Weekly: 60, Monthly: 36, TimeZone: "Pacific/Auckland"},
		{Weekly: 5},
	} {
		t.Run(fmt.Sprint(rules), func(t *testing.T) {
			y := &years{fixture: newFixture(t), claim: "first", size: 900}
			if version, _ := y.plainRestic("version").Output(); regexp.MustCompile(`^restic 0\.1[45]\.`).Match(version) {
				t.Skip("restic gives a spare slot to the oldest snapshot only since 0.16")
			}
			var err error
			y.Spec.Keep, y.Spec.Calendar = int32(7-2*seed), rules
			y.policy = (&backup{run: &run{Config: y.Config}}).policy()
			y.zone, err = calendar.LoadZone(rules.TimeZone)
			must(t, err)
			y.decodeRestic(&y.key, "cat", "masterkey")
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			for night := range 731 {
				// In Berlin, this is before midnight in winter and after it in summer.
				at := time.Date(2019, 1, 10+night, 22, 30, 0, 0, time.UTC)
				if night%73 != 0 {
					y.passNight(night, at, random)
					continue
				}
				y.succeed(at)
				y.compareWithRestic()
			}
		})
	}
}

func TestMonthlySnapshotStaysAndIsRestored(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep, f.Spec.Calendar, f.Spec.World.Title = 1, calendar.Retention{Monthly: 2}, "island"
	early := f.backUpAt("2020-01-10")
	tree{"world/level.dat": "built"}.write(t, f.WorldDir)
	monthly := f.backUpAt("2020-01-20")
	tree{"world/level.dat": "griefed"}.write(t, f.WorldDir)
	if removed := f.backUp().Removed; !slices.Equal(removed, []string{early.SnapshotID[:8]}) {
		t.Errorf("removed = %v, want %.8s", removed, early.SnapshotID)
	}
	f.Spec.Calendar = calendar.Retention{Daily: 1, TimeZone: "Nether"}
	f.expect(Backup(t.Context(), f.Config), "", `No good snapshot is removed, because backup.timeZone "Nether" is unknown`)
	f.Spec.Before = monthly.SnapshotTime.AddDate(0, 1, 0)
	if result, restored := f.restore(); result.SnapshotID != monthly.SnapshotID || restored["world/level.dat"] != "built" {
		t.Errorf("restored %+v with %v, want snapshot %.8s", result, restored, monthly.SnapshotID)
	}
}
