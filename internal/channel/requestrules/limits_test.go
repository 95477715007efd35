// SPDX-License-Identifier: Apache-2.0

package requestrules

import (
	"strings"
	"testing"
	"time"
)

var now = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)

func TestAdmitBoost(t *testing.T) {
	hub := Group{Name: "hub", Min: 2, Max: 8, Boosted: 3}
	with := func(change func(*Group)) Group {
		group := hub
		change(&group)
		return group
	}
	for name, test := range map[string]struct {
		boost    Boost
		group    Group
		until    time.Duration
		cause    Cause
		wantText string
	}{
		"default duration":   {Boost{Replicas: 1}, hub, time.Hour, 0, ""},
		"up to maxReplicas":  {Boost{Replicas: 3, Duration: 2 * time.Hour}, hub, 2 * time.Hour, 0, ""},
		"seven days":         {Boost{Replicas: 1, Duration: 168 * time.Hour}, hub, 168 * time.Hour, 0, ""},
		"above maxReplicas":  {Boost{Replicas: 4}, hub, 0, AboveMaxReplicas, "the boost would raise the minimum number of servers to 9 (minReplicas 2 + active boosts 3 + requested 4), but maxReplicas of hub is 8"},
		"zero replicas":      {Boost{}, hub, 0, Malformed, "replicas is 0 but must be at least 1"},
		"negative replicas":  {Boost{Replicas: -1}, hub, 0, Malformed, "replicas is -1"},
		"longer than a week": {Boost{Replicas: 1, Duration: 169 * time.Hour}, hub, 0, Malformed, "at most seven days, not 169h0m0s"},
		"negative duration":  {Boost{Replicas: 1, Duration: -time.Hour}, hub, 0, Malformed, "at least a second"},
		"a persistent group": {Boost{Replicas: 1}, Group{Name: "survival", Size: Fixed}, 0, Unsupported, "survival is persistent"},
		"a server's fourth boost": {
			Boost{Server: "hub-ab2c", Replicas: 1}, with(func(g *Group) { g.CreatedByRequester = MaxBoostsPerServer }), 0, TooMany, "hub-ab2c already has 3 active boosts",
		},
		"a server's third boost": {Boost{Replicas: 1}, with(func(g *Group) { g.CreatedByRequester = MaxBoostsPerServer - 1 }), time.Hour, 0, ""},
		"a group's seventeenth boost": {
			Boost{Replicas: 1}, with(func(g *Group) { g.CreatedByServers = MaxBoostsPerGroup }), 0, TooMany, "the servers of hub already have 16 active boosts",
		},
	} {
		t.Run(name, func(t *testing.T) {
			until, denial := test.boost.Admit(test.group, now)
			if denial == nil {
				denial = &Denial{}
			}
			if denial.Cause != test.cause || !strings.Contains(denial.Message, test.wantText) || (test.wantText == "") != (denial.Message == "") {
				t.Errorf("denial = %d, %q, want %d, %q", denial.Cause, denial.Message, test.cause, test.wantText)
			}
			if test.cause == 0 && !until.Equal(now.Add(test.until)) {
				t.Errorf("expiry = %s, want now + %s", until, test.until)
			}
		})
	}
}

func TestAdmitPin(t *testing.T) {
	hub := Group{Name: "hub", Min: 2, Max: 8, Boosted: 3}
	for name, test := range map[string]struct {
		pin      Pin
		group    Group
		until    time.Duration
		cause    Cause
		wantText string
	}{
		"default duration":   {Pin{Replicas: 1}, hub, time.Hour, 0, ""},
		"zero replicas":      {Pin{Duration: time.Minute}, hub, time.Minute, 0, ""},
		"at maxReplicas":     {Pin{Replicas: 8, Duration: 168 * time.Hour}, hub, 168 * time.Hour, 0, ""},
		"above maxReplicas":  {Pin{Replicas: 9}, hub, 0, AboveMaxReplicas, "cannot pin at 9 servers: maxReplicas of hub is 8"},
		"negative replicas":  {Pin{Replicas: -1}, hub, 0, Malformed, "0 or more, not -1"},
		"longer than a week": {Pin{Duration: 168*time.Hour + time.Second}, hub, 0, Malformed, "at most seven days"},
		"negative duration":  {Pin{Duration: -time.Second}, hub, 0, Malformed, "at least a second"},
		"a persistent group": {Pin{}, Group{Name: "survival", Size: Fixed}, 0, Unsupported, "survival is persistent"},
		"too many boosts": {
			Pin{}, Group{Name: "hub", CreatedByStaff: MaxStaffBoosts}, 0, TooMany, "32 boosts of hub that were created with /cloud are active, which is the limit; to end them, run /cloud stop hub",
		},
	} {
		t.Run(name, func(t *testing.T) {
			until, denial := test.pin.Admit(test.group, now)
			if denial == nil {
				denial = &Denial{}
			}
			if denial.Cause != test.cause || !strings.Contains(denial.Message, test.wantText) || (test.wantText == "") != (denial.Message == "") {
				t.Errorf("denial = %d, %q, want %d, %q", denial.Cause, denial.Message, test.cause, test.wantText)
			}
			if test.cause == 0 && !until.Equal(now.Add(test.until)) {
				t.Errorf("expiry = %s, want now + %s", until, test.until)
			}
		})
	}
	if _, denial := (Boost{Replicas: 1}).Admit(Group{Name: "hub", Max: 8, CreatedByStaff: MaxStaffBoosts}, now); denial == nil || denial.Cause != TooMany {
		t.Errorf("denial of a staff boost above the limit = %v, want TooMany", denial)
	}
	if denial := (Server{Name: "survival-0", Group: "survival", Size: Fixed}).AdmitStaffRetire(); denial == nil || denial.Cause != Unsupported {
		t.Errorf("denial for a persistent server = %v, want it unsupported", denial)
	}
}

func TestAdmitRetire(t *testing.T) {
	for name, test := range map[string]struct {
		server   Server
		cause    Cause
		wantText string
	}{
		"ready for a minute":           {Server{Phase: Serving, ReadySince: now.Add(-time.Minute)}, 0, ""},
		"ready for less than a minute": {Server{Name: "hub-ab2c", Phase: Serving, ReadySince: now.Add(-12 * time.Second)}, TooSoon, "hub-ab2c has been ready for only 12s"},
		"not ready yet":                {Server{Name: "hub-ab2c"}, TooSoon, "hub-ab2c is not ready yet"},
		"already leaving":              {Server{Phase: Leaving}, 0, ""},
		"in a persistent group":        {Server{Name: "survival-0", Group: "survival", Size: Fixed, Phase: Serving}, Unsupported, "survival-0 belongs to the persistent group survival"},
	} {
		t.Run(name, func(t *testing.T) {
			denial := test.server.AdmitRetire(now)
			if denial == nil {
				denial = &Denial{}
			}
			if denial.Cause != test.cause || !strings.Contains(denial.Message, test.wantText) {
				t.Errorf("denial = %d, %q, want %d, %q", denial.Cause, denial.Message, test.cause, test.wantText)
			}
		})
	}
}
