// SPDX-License-Identifier: Apache-2.0

package backups_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

const (
	server = "survival-0"
	claim  = "survival-0-data"
	day    = 24 * time.Hour
)

// group applies each plan to a group with one world, as the controller does.
type group struct {
	t *testing.T
	backups.Input
	world *backups.World
	plan  backups.Plan
}

func newGroup(t *testing.T) *group {
	t.Helper()
	g := &group{
		t:   t,
		Now: time.Date(2027, 1, 1, 4, 0, 0, 0, time.UTC), Replicas: 1, Keep: 2, Revision: "00000a",
		Worlds: []backups.World{{Server: server, Claim: claim, Pod: backups.PodCurrent}},
	}
	g.world = &g.Worlds[0]
	g.expect()
	return g
}

// expect reconciles until nothing changes, and compares the names of the new Backups.
func (g *group) expect(want ...string) {
	g.t.Helper()
	var created []string
	for range 3 {
		g.plan = backups.Decide(g.Input)
		g.plan.Request(server)
		for _, c := range g.plan.Create {
			created = append(created, strings.TrimPrefix(c.Name, server+"-"))
			g.world.Backups = append(g.world.Backups, backups.Backup{Name: c.Name, Trigger: backups.TriggerOf(c.Name, server, string(c.Trigger))})
		}
		g.world.Backups = slices.DeleteFunc(g.world.Backups, func(b backups.Backup) bool { return slices.Contains(g.plan.Delete, b.Name) })
		g.world.Record, g.PreviousDue = g.plan.Records[0], g.Due
	}
	if diff := cmp.Diff(want, created); diff != "" {
		g.t.Fatalf("new Backups at %s (-want +got):\n%s", g.Now, diff)
	}
}

func (g *group) wait(d time.Duration) { g.Now = g.Now.Add(d) }

// nextDay makes the schedule due at 04:00 on the next day, and returns the name of that time.
func (g *group) nextDay() string {
	g.Now = g.Now.Truncate(day).Add(day + 4*time.Hour)
	g.Due = g.Now
	return g.Due.Format("20060102-1504")
}

// end ends the newest Backup after a minute.
func (g *group) end(phase v1alpha1.RunPhase) {
	g.wait(time.Minute)
	last := &g.world.Backups[len(g.world.Backups)-1]
	last.Phase, last.Claim, last.CompletedAt, last.Message = phase, g.world.Claim, g.Now, "WrongPassword: check it"
}

func (g *group) expectSummary(reason, text string) {
	g.t.Helper()
	if got := g.plan.Summary; got.Reason != reason || !strings.Contains(got.Message, text) {
		g.t.Fatalf("got %s: %s, want %s with %q", got.Reason, got.Message, reason, text)
	}
}

func (g *group) expectImage(want string) {
	g.t.Helper()
	if got := g.world.Record.Image; got != want {
		g.t.Fatalf("image %q may start, want %q", got, want)
	}
}

func TestEachDueTimeGetsOneBackup(t *testing.T) {
	g := newGroup(t)
	g.expectSummary(v1alpha1.ReasonNoBackupYet, "survival-0 has no backup yet")
	g.nextDay()
	g.expect("20270102-0400")
	g.end(v1alpha1.RunSucceeded)
	g.expect()
	g.world.Backups = nil
	g.wait(3 * time.Hour)
	g.expect()
	g.expectSummary(v1alpha1.ReasonBackedUp, "2027-01-02T04:01:00Z")
}

func TestCreationIsRepeatedUntilTheBackupIsObserved(t *testing.T) {
	g := newGroup(t)
	name := g.nextDay()
	g.world.Record, g.PreviousDue = backups.Decide(g.Input).Records[0], g.Due
	g.expect(name)
}

func TestBackupsDoNotPileUp(t *testing.T) {
	g := newGroup(t)
	g.expect(g.nextDay())
	if want := g.Now.Add(2 * time.Hour); !g.plan.Recheck.Equal(want) {
		t.Errorf("recheck at %s, want %s", g.plan.Recheck, want)
	}
	g.nextDay()
	g.expect()
	last := g.nextDay()
	g.expect()
	g.expectSummary(v1alpha1.ReasonBackupOverdue, "due since 2027-01-02T04:00:00Z. Backup survival-0-20270102-0400 has not started")
	g.end(v1alpha1.RunFailed)
	g.expect(last)
	g.expectSummary(v1alpha1.ReasonBackupFailed, "reports WrongPassword: check it")
	g.end(v1alpha1.RunSucceeded)
	g.expect()
	g.expectSummary(v1alpha1.ReasonBackedUp, "")
}

func TestOnlyOldBackupsOfTheOperatorAreDeleted(t *testing.T) {
	g := newGroup(t)
	copied := backups.TriggerOf("survival-0-copy", server, string(v1alpha1.TriggerSchedule))
	unlabelled := backups.TriggerOf("survival-0-20200101-0400", server, "")
	g.world.Backups = []backups.Backup{
		{Name: "survival-0-copy", Trigger: copied, Phase: v1alpha1.RunSucceeded},
		{Name: "survival-0-20200101-0400", Trigger: unlabelled, Phase: v1alpha1.RunFailed},
	}
	want := []string{"survival-0-copy", "survival-0-20200101-0400"}
	for i := range 9 {
		name := g.nextDay()
		g.expect(name)
		g.end(map[bool]v1alpha1.RunPhase{true: v1alpha1.RunSucceeded, false: v1alpha1.RunFailed}[i < 4])
		if i == 2 || i == 3 || i > 5 {
			want = append(want, server+"-"+name)
		}
	}
	g.expect()
	var got []string
	for _, backup := range g.world.Backups {
		got = append(got, backup.Name)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestSurplusWorldGetsOneLastBackup(t *testing.T) {
	g := newGroup(t)
	g.Replicas, g.world.Pod = 0, backups.PodNone
	g.expect()
	for _, phase := range []v1alpha1.RunPhase{v1alpha1.RunFailed, v1alpha1.RunSucceeded} {
		g.expect(g.nextDay())
		g.end(phase)
	}
	g.nextDay()
	g.expect()
	g.Replicas = 1
	g.expect()
	g.expect(g.nextDay())
}

func TestNewWorldWaitsForTheNextDueTime(t *testing.T) {
	g := newGroup(t)
	g.world.Content, g.world.Pod = backups.ContentEmpty, backups.PodNone
	g.nextDay()
	g.expect()
	g.world.Content, g.world.Claim = backups.ContentWorld, "restored"
	g.wait(3 * time.Hour)
	g.expect()
	g.expectSummary(v1alpha1.ReasonNoBackupYet, "")
}

// changeImage starts with a server that runs image a, and gives the group image b.
func changeImage(t *testing.T, pod backups.Pod) *group {
	t.Helper()
	g := newGroup(t)
	g.Image = "a"
	g.expect()
	g.expectImage("a")
	g.Image, g.Revision, g.world.Pod = "b", "00000b", pod
	return g
}

func TestRunningWorldIsBackedUpOnRequest(t *testing.T) {
	g := changeImage(t, backups.PodOther)
	if plan := backups.Decide(g.Input); len(plan.Create) > 0 || !strings.Contains(plan.Holds[server], backups.HowToSkip) {
		t.Fatalf("before the request: %+v", plan)
	}
	g.expect("image-00000b-1")
	g.end(v1alpha1.RunSucceeded)
	g.expect()
	g.expectImage("a")
	if hold := g.plan.Holds[server]; hold != "" {
		t.Fatalf("the server is still held: %s", hold)
	}
	g.wait(time.Hour)
	g.expect("image-00000b-2")
	g.end(v1alpha1.RunSucceeded)
	g.world.Pod = backups.PodStopping
	g.expect()
	g.expectImage("b")

	// The way back is a change too, and the earlier backups do not count for it.
	g.Image, g.Revision, g.world.Pod = "a", "00000c", backups.PodNone
	g.expect("image-00000c-1")
	g.expectImage("b")
}

func TestFailedBackupBeforeImageChangeBacksOff(t *testing.T) {
	for pod, minutes := range map[backups.Pod][]int{backups.PodOther: {1, 2, 4, 8, 16, 32, 32}, backups.PodNone: {1, 2, 4, 4}} {
		g := changeImage(t, pod)
		for i, delay := range minutes {
			g.expect(fmt.Sprint("image-00000b-", i+1))
			g.end(v1alpha1.RunFailed)
			g.wait(time.Duration(delay)*time.Minute - time.Second)
			g.expect()
			g.wait(time.Second)
			if !g.plan.Recheck.Equal(g.Now) {
				t.Errorf("recheck at %s, want %s", g.plan.Recheck, g.Now)
			}
		}
		g.expectImage("a")
	}
}

func TestImageOfAStoppedWorld(t *testing.T) {
	for name, tt := range map[string]struct {
		change    func(*group)
		want      []string
		wantImage string
	}{
		"another image":                {func(*group) {}, []string{"image-00000b-1"}, "a"},
		"the same image":               {func(g *group) { g.Image = "a" }, nil, "a"},
		"an unknown image":             {func(g *group) { g.world.Record = backups.Record{} }, []string{"image-00000b-1"}, ""},
		"another claim":                {func(g *group) { g.Image, g.world.Claim = "a", "imported" }, nil, "a"},
		"another claim and image":      {func(g *group) { g.world.Claim = "imported" }, []string{"image-00000b-1"}, "a"},
		"another repository and image": {func(g *group) { g.world.Repository, g.world.RestoredAt = "other", g.Now }, []string{"image-00000b-1"}, "a"},
		"a restored claim":             {func(g *group) { g.world.Claim, g.world.RestoredAt = "restored", g.Now }, nil, "b"},
		"an old restored claim":        {func(g *group) { g.world.Claim, g.world.RestoredAt = "restored", g.Now.Add(-day) }, []string{"image-00000b-1"}, "a"},
		"an empty claim":               {func(g *group) { g.world.Content = backups.ContentEmpty }, nil, "b"},
		"scaled to zero":               {func(g *group) { g.Replicas = 0 }, nil, "a"},
		"turned off":                   {func(g *group) { g.Image = "" }, nil, ""},
		"a backup of another claim": {func(g *group) {
			g.world.Backups = []backups.Backup{{Name: "survival-0-image-00000b-1", Phase: v1alpha1.RunSucceeded, Claim: "other", CompletedAt: g.Now}}
		}, []string{"image-00000b-2"}, "a"},
	} {
		t.Run(name, func(t *testing.T) {
			g := changeImage(t, backups.PodNone)
			tt.change(g)
			g.expect(tt.want...)
			g.expectImage(tt.wantImage)
		})
	}
}

func (g *group) last() *backups.Backup { return &g.world.Backups[len(g.world.Backups)-1] }

func (g *group) fail(reason string) {
	g.end(v1alpha1.RunFailed)
	g.last().Reason = reason
}

func TestServerThatPreventsItsBackupIsNotHeld(t *testing.T) {
	for _, reason := range []string{v1alpha1.ReasonAutosaveNotPaused, v1alpha1.ReasonClaimNotUsable} {
		g := changeImage(t, backups.PodOther)
		g.expect("image-00000b-1")
		g.fail(reason)
		g.expect()
		if hold := g.plan.Holds[server]; hold != "" {
			t.Errorf("after %s, the server is still held: %s", reason, hold)
		}
		g.world.Pod = backups.PodNone
		g.expect("image-00000b-2")
		g.fail(reason)
		g.expect()
		g.expectImage("a")
	}
}

func TestClaimWithoutFilesAllowsANewImage(t *testing.T) {
	g := changeImage(t, backups.PodNone)
	g.expect("image-00000b-1")
	g.fail(v1alpha1.ReasonWorldEmpty)
	g.expect()
	g.expectImage("b")
	g.expectSummary(v1alpha1.ReasonNoBackupYet, "")
}

func TestFailedScheduledBackupIsRepeated(t *testing.T) {
	g := newGroup(t)
	name := g.nextDay()
	g.expect(name)
	for i, minutes := range []int{1, 2, 4, 8} {
		g.end(v1alpha1.RunFailed)
		g.expect()
		g.wait(time.Duration(minutes) * time.Minute)
		if !g.plan.Recheck.Equal(g.Now) {
			t.Errorf("recheck at %s, want %s", g.plan.Recheck, g.Now)
		}
		g.expect(fmt.Sprint(name, "-", i+2))
	}
	g.end(v1alpha1.RunFailed)
	g.wait(time.Hour)
	g.expect()

	g.expect(g.nextDay())
	g.end(v1alpha1.RunFailed)
	g.world.Backups = append(g.world.Backups, backups.Backup{Name: "by-hand"})
	g.end(v1alpha1.RunSucceeded)
	g.expect()
}

func TestAnotherRepositoryOrClaimNeedsNewBackups(t *testing.T) {
	for _, change := range []func(*backups.World){
		func(w *backups.World) { w.Repository = "other" },
		func(w *backups.World) { w.ClaimUID = "other" },
	} {
		g := newGroup(t)
		g.Replicas, g.world.Pod = 0, backups.PodNone
		g.expect(g.nextDay())
		g.end(v1alpha1.RunSucceeded)
		g.expect()
		change(g.world)
		g.last().Obsolete = true
		g.expect()
		if at := g.world.Record.LastSuccess; !at.IsZero() {
			t.Errorf("the backup from %s still counts", at)
		}
		g.expect(g.nextDay())
	}
}

func TestWarningOfTheLastBackupIsQuoted(t *testing.T) {
	g := newGroup(t)
	g.expect(g.nextDay())
	g.end(v1alpha1.RunSucceeded)
	g.last().Warning = "It shrank."
	g.expect(g.nextDay())
	g.expectSummary(v1alpha1.ReasonBackedUp, "or later. Backup survival-0-20270102-0400 warns: It shrank.")
	g.end(v1alpha1.RunSucceeded)
	g.expect()
	if strings.Contains(g.plan.Summary.Message, "warns") {
		t.Errorf("an old warning remains: %s", g.plan.Summary.Message)
	}
}

func TestNewGameVersionNeedsABackupLikeANewImage(t *testing.T) {
	g := newGroup(t)
	g.Software = backups.Software{Image: "a", VersionDigest: "1"}
	g.expect()
	g.VersionDigest, g.world.Pod = "2", backups.PodNone
	g.expect("image-00000a-1")
	if got := g.world.Record.VersionDigest; got != "1" {
		t.Fatalf("version %q may start before its backup", got)
	}
	g.end(v1alpha1.RunSucceeded)
	if g.expect(); g.world.Record.Software != g.Software {
		t.Errorf("%+v may start, want %+v", g.world.Record.Software, g.Software)
	}
}

func TestRecordOfAnEarlierManagerNeedsNoBackup(t *testing.T) {
	for _, pod := range []backups.Pod{backups.PodNone, backups.PodCurrent, backups.PodOther} {
		g := newGroup(t)
		g.Software, g.world.Record.Image, g.world.Pod = backups.Software{Image: "a", VersionDigest: "1"}, "a", pod
		if g.expect(); g.world.Record.Software != g.Software || len(g.plan.Holds) > 0 {
			t.Errorf("pod %d: the record is %+v and the holds are %v, want the group's software and none", pod, g.world.Record, g.plan.Holds)
		}
	}
}

func TestOnlyVariablesThatSelectTheVersionCount(t *testing.T) {
	set := func(name, value string) v1alpha1.EnvVar { return v1alpha1.EnvVar{Name: name, Value: &value} }
	from := func(key string) v1alpha1.EnvVar {
		return v1alpha1.EnvVar{Name: "FORGE_VERSION", ValueFrom: &v1alpha1.EnvVarSource{ConfigMapKeyRef: v1alpha1.KeyReference{Name: "versions", Key: key}}}
	}
	digest := func(env ...v1alpha1.EnvVar) string {
		return backups.SoftwareOf(&v1alpha1.ServerGroupSpec{Env: env}, 0).VersionDigest
	}
	version, paper, loader := set("VERSION", "26.1"), set("TYPE", "PAPER"), from("old")
	// Groups store this value, so another one would make their stopped worlds wait for a backup.
	const stored = "c584c2d49d90481d"
	for name, tt := range map[string]struct {
		got      string
		wantSame bool
	}{
		"another order":     {digest(loader, paper, version), true},
		"other settings":    {digest(version, paper, loader, set("MEMORY", "4G"), set("LEVEL_TYPE", "flat")), true},
		"another version":   {digest(set("VERSION", "26.2"), paper, loader), false},
		"no version":        {digest(paper, loader), false},
		"another type":      {digest(version, set("TYPE", "FABRIC"), loader), false},
		"another reference": {digest(version, paper, from("new")), false},
		"a modpack":         {digest(version, paper, loader, set("CF_FILE_ID", "1")), false},
	} {
		if (tt.got == stored) != tt.wantSame {
			t.Errorf("%s: the digest is %s, want it to equal %s: %t", name, tt.got, stored, tt.wantSame)
		}
	}
}
