// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
)

// boostCalendar carries out the plans for a group whose entry "evening" adds 2 servers from 18:00 to
// 21:00 in Berlin. Its times are those of Berlin, from Friday, 9 October 2026.
type boostCalendar struct {
	*testing.T
	group  *v1alpha1.ServerGroup
	entry  *v1alpha1.BoostSchedule
	boosts []boosts.Boost
}

func newBoostCalendar(t *testing.T) *boostCalendar {
	t.Helper()
	group := &v1alpha1.ServerGroup{}
	group.Name = "hub"
	group.Spec.Scaling.Schedules = []v1alpha1.BoostSchedule{
		{Name: "evening", Window: v1alpha1.Window{Schedule: "0 18 * * *", TimeZone: "Europe/Berlin", DurationSeconds: 3 * 3600}, Replicas: 2},
	}
	return &boostCalendar{T: t, group: group, entry: &group.Spec.Scaling.Schedules[0]}
}

func berlinHour(hour float64) time.Time {
	return time.Date(2026, 10, 9, 0, 0, 0, 0, time.FixedZone("CEST", 2*3600)).Add(time.Duration(hour * float64(time.Hour)))
}

// expect reconciles twice at an hour. The active boosts must be those in want, such as "+2 until 21".
func (c *boostCalendar) expect(hour float64, want ...string) {
	c.Helper()
	now := berlinHour(hour)
	c.reconcile(now)
	if writes := c.reconcile(now); writes > 0 {
		c.Errorf("hour %v: the second reconcile has %d writes", hour, writes)
	}
	var got []string
	for _, boost := range c.boosts {
		if boost.Live(now) {
			got = append(got, fmt.Sprintf("+%d until %v", boost.Replicas, boost.ExpiresAt.Sub(berlinHour(0)).Hours()))
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		c.Errorf("hour %v: boosts (-want +got):\n%s", hour, diff)
	}
}

func (c *boostCalendar) reconcile(now time.Time) int {
	decided := plan.DecideBoosts(now, c.group, c.boosts)
	obsolete, created := decided.Delete, 0
	c.group.Status.BoostSchedules = nil
	for _, entry := range decided.Entries {
		if entry.Create != nil {
			c.boosts, obsolete, entry.Status = append(c.boosts, entry.Create.Boost), append(obsolete, entry.Create.Replaces...), entry.Create.Status
			created++
		}
		c.group.Status.BoostSchedules = append(c.group.Status.BoostSchedules, entry.Status)
	}
	c.boosts = slices.DeleteFunc(c.boosts, func(b boosts.Boost) bool { return slices.Contains(obsolete, b) })
	return created + len(obsolete)
}

func TestEachWindowGetsOneBoost(t *testing.T) {
	c := newBoostCalendar(t)
	c.expect(17.99)
	c.expect(18, "+2 until 21")
	c.expect(20.99, "+2 until 21")
	c.expect(21)
	status := c.group.Status.BoostSchedules[0]
	if !status.LastScheduleTime.Time.Equal(berlinHour(18)) || !status.NextScheduleTime.Time.Equal(berlinHour(42)) || status.OpenUntil != nil || status.BoostName != "" {
		t.Errorf("status after the window = %+v", status)
	}
	c.expect(42, "+2 until 45")
}

func TestWindowFollowsDaylightSaving(t *testing.T) {
	const sunday = 16 * 24 // The clocks go back on 25 October.
	c := newBoostCalendar(t)
	c.expect(sunday + 18.5)
	c.expect(sunday+19, fmt.Sprint("+2 until ", sunday+22))
}

func TestLostStatusCreatesNoSecondBoost(t *testing.T) {
	c := newBoostCalendar(t)
	c.expect(18, "+2 until 21")
	c.group.Status.BoostSchedules = nil
	if writes := c.reconcile(berlinHour(19)); writes > 0 {
		t.Errorf("writes = %d, want none", writes)
	}
	c.boosts = nil
	c.expect(20)
}

func TestEndedBoostIsNotCreatedAgainInItsWindow(t *testing.T) {
	c := newBoostCalendar(t)
	c.expect(18, "+2 until 21")
	c.boosts = nil
	c.expect(19)
	c.entry.TimeZone = "Berlin"
	c.expect(19.5)
	c.entry.TimeZone, c.entry.Replicas, c.entry.DurationSeconds = "Europe/Berlin", 3, 5*3600
	c.expect(20)
	c.expect(22)
	c.expect(42, "+3 until 47")
}

func TestOutageOrNewEntryBoostsForTheRestOfTheWindow(t *testing.T) {
	newBoostCalendar(t).expect(20, "+2 until 21")
	c := newBoostCalendar(t)
	c.expect(17)
	c.expect(3*24+19, "+2 until 93")
	c.expect(5*24 + 22)
}

func TestEditCorrectsOrEndsTheBoost(t *testing.T) {
	c := newBoostCalendar(t)
	c.expect(18, "+2 until 21")
	c.entry.Replicas = 3
	c.expect(19, "+3 until 21")
	c.entry.DurationSeconds = 1800
	c.expect(19.1)
	c.entry.DurationSeconds = 2 * 3600
	c.expect(19.2, "+3 until 20")
	c.entry.DurationSeconds = 4 * 3600
	c.expect(20.5, "+3 until 22")
	c.entry.Schedule = "0 19 * * *"
	c.expect(20.6, "+3 until 23")
	c.entry.TimeZone = "UTC"
	c.expect(20.7)
}

func TestRemovedEntryEndsOnlyItsBoost(t *testing.T) {
	c := newBoostCalendar(t)
	c.boosts = []boosts.Boost{{Name: "by-hand", Replicas: 5, ExpiresAt: berlinHour(23)}}
	c.expect(18, "+5 until 23", "+2 until 21")
	c.group.Spec.Scaling.Schedules = nil
	c.expect(19, "+5 until 23")
}

func TestWindowThatOutlastsItsIntervalDoesNotAddToItself(t *testing.T) {
	c := newBoostCalendar(t)
	c.entry.Schedule = "@hourly"
	c.expect(18.5, "+2 until 21")
	c.expect(19, "+2 until 22")
	c.boosts = nil
	c.expect(19.5)
	c.expect(20, "+2 until 23")
}

func TestTwoEntriesAddUp(t *testing.T) {
	c := newBoostCalendar(t)
	second := *c.entry
	second.Name = "event"
	c.group.Spec.Scaling.Schedules = append(c.group.Spec.Scaling.Schedules, second)
	c.expect(18, "+2 until 21", "+2 until 21")
}

func TestInvalidEntryKeepsItsBoostUntilItExpires(t *testing.T) {
	c := newBoostCalendar(t)
	c.expect(18, "+2 until 21")
	c.entry.Schedule = "0 25 * * *"
	c.expect(19, "+2 until 21")
	if status := c.group.Status.BoostSchedules[0]; status.NextScheduleTime != nil || status.BoostName != c.boosts[0].Name {
		t.Errorf("status = %+v, want the boost and no next time", status)
	}
	c.expect(42)
}

func TestBoostNamesAreValidAndDistinct(t *testing.T) {
	long, seen := strings.Repeat("g", 40), map[string]bool{}
	for _, names := range [][2]string{{"a-b", "c"}, {"a", "b-c"}, {long, strings.Repeat("e", 32)}, {long, strings.Repeat("e", 31)}, {long, "eeeeeeeeee-e"}} {
		c := newBoostCalendar(t)
		c.group.Name, c.entry.Name = names[0], names[1]
		c.expect(18, "+2 until 21")
		name := c.boosts[0].Name
		if problems := validation.IsDNS1123Label(name); len(problems) > 0 || seen[name] {
			t.Errorf("name %s is invalid or used twice: %v", name, problems)
		}
		seen[name] = true
	}
}
