// SPDX-License-Identifier: Apache-2.0

package players

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
)

var (
	noon  = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
	alice = management.Player{ID: uuid.MustParse("aaaaaaaa-0000-0000-0000-000000000000"), Name: "Alice"}
	bob   = management.Player{ID: uuid.MustParse("bbbbbbbb-0000-0000-0000-000000000000"), Name: "Bob"}
)

// at returns the time that is the given number of seconds after noon.
func at(seconds int) time.Time { return noon.Add(time.Duration(seconds) * time.Second) }

func started(players ...management.Player) management.Status {
	return management.Status{Started: true, Players: players, Version: management.Version{Protocol: 775}}
}

func joined(p management.Player) management.Notification {
	return management.Notification{Event: management.EventJoined, Player: p}
}

func left(p management.Player) management.Notification {
	return management.Notification{Event: management.EventLeft, Player: p}
}

func unreachable(t *tracker)  { t.managementRefused(managementUnreachable) }
func unauthorized(t *tracker) { t.managementRefused(managementUnauthorized) }

// connected returns a tracker with a management connection and one status response.
func connected(players ...management.Player) *tracker {
	t := &tracker{port: 25565}
	t.managementOpened()
	t.statusRequested()
	t.statusReceived(at(0), started(players...))
	return t
}

func TestObservedPresence(t *testing.T) {
	tests := map[string]struct {
		steps  []func(*tracker)
		after  int
		want   Presence
		detail string
	}{
		"initial state":              {nil, 0, Absent, "nothing listens on port 25565 yet"},
		"port closed":                {[]func(*tracker){unreachable, (*tracker).pingRefused}, 0, Absent, "nothing listens"},
		"port open without response": {[]func(*tracker){unreachable, (*tracker).pingFailed}, 0, Loading, "the game is loading"},
		"world is loading": {
			[]func(*tracker){(*tracker).managementOpened, func(t *tracker) { t.statusReceived(at(0), management.Status{}) }},
			0, Loading, "the game is loading",
		},
		"status reports started": {
			[]func(*tracker){(*tracker).managementOpened, func(t *tracker) { t.statusReceived(at(0), started()) }},
			10, Answering, "",
		},
		"status is stale": {
			[]func(*tracker){(*tracker).managementOpened, func(t *tracker) { t.statusReceived(at(0), started()) }},
			11, Silent, "the game has not answered since 12:00:00 UTC",
		},
		"ping succeeded": {
			[]func(*tracker){unreachable, func(t *tracker) { t.pingSucceeded(at(0), ping.Status{}) }},
			10, Answering, "",
		},
		"ping is stale": {
			[]func(*tracker){unreachable, func(t *tracker) { t.pingSucceeded(at(0), ping.Status{}) }, (*tracker).pingFailed},
			11, Silent, "has not answered since",
		},
		"ping after a rejected secret": {
			[]func(*tracker){unauthorized, func(t *tracker) { t.pingSucceeded(at(0), ping.Status{}) }},
			0, Answering, "management-server-secret in server.properties",
		},
		"stop notification": {
			[]func(*tracker){
				(*tracker).managementOpened,
				func(t *tracker) { t.statusReceived(at(0), started()) },
				func(t *tracker) {
					t.handleNotification(at(1), management.Notification{Event: management.EventStopping})
				},
				func(t *tracker) { t.statusReceived(at(2), started()) },
			},
			2, Stopping, "the game is stopping",
		},
		"game exited": {
			[]func(*tracker){
				(*tracker).managementOpened,
				func(t *tracker) { t.statusReceived(at(0), started()) },
				(*tracker).managementLost, unreachable, (*tracker).pingRefused,
			},
			1, Absent, "nothing listens",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			tr := &tracker{port: 25565}
			for _, step := range test.steps {
				step(tr)
			}
			got := tr.observe(at(test.after))
			if got.Presence != test.want || !strings.Contains(got.Detail, test.detail) {
				t.Errorf("observe() = %d, %q, want %d, %q", got.Presence, got.Detail, test.want, test.detail)
			}
		})
	}
}

func TestPingsAreUsedOnlyWithoutManagementProtocol(t *testing.T) {
	tests := map[string]struct {
		steps []func(*tracker)
		want  bool
	}{
		"before the first dial":    {nil, false},
		"unreachable":              {[]func(*tracker){unreachable}, true},
		"unauthorized":             {[]func(*tracker){unauthorized}, true},
		"connected":                {[]func(*tracker){unreachable, (*tracker).managementOpened}, false},
		"timed out from the start": {[]func(*tracker){(*tracker).managementTimedOut}, true},
		"timed out after it worked": {[]func(*tracker){
			(*tracker).managementOpened, func(t *tracker) { t.statusReceived(at(0), started()) },
			(*tracker).managementLost, (*tracker).managementTimedOut,
		}, false},
		"connection lost": {[]func(*tracker){(*tracker).managementOpened, (*tracker).managementLost}, false},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			tr := &tracker{}
			for _, step := range test.steps {
				step(tr)
			}
			if got := tr.mayPing(); got != test.want {
				t.Errorf("mayPing() = %t, want %t", got, test.want)
			}
		})
	}
}

func names(o Observation) []string {
	var list []string
	for _, p := range o.Sample.Players {
		list = append(list, p.Name)
	}
	return list
}

func TestNotificationsUpdateRoster(t *testing.T) {
	tr := connected(alice)
	tr.handleNotification(at(2), joined(bob))
	got := tr.observe(at(2))
	if diff := cmp.Diff([]string{"Alice", "Bob"}, names(got)); diff != "" || !got.Sample.At.Equal(at(2)) {
		t.Errorf("roster at %s (-want +got):\n%s", got.Sample.At, diff)
	}
	tr.handleNotification(at(3), left(alice))
	if diff := cmp.Diff([]string{"Bob"}, names(tr.observe(at(3)))); diff != "" {
		t.Errorf("roster (-want +got):\n%s", diff)
	}
}

func TestStatusDoesNotUndoNewerNotifications(t *testing.T) {
	tr := connected(alice)
	tr.statusRequested()
	tr.handleNotification(at(6), joined(bob))
	tr.handleNotification(at(6), left(alice))
	// This status is older than the two notifications above: it still lists Alice and not Bob.
	tr.statusReceived(at(5), started(alice))
	if diff := cmp.Diff([]string{"Bob"}, names(tr.observe(at(6)))); diff != "" {
		t.Errorf("roster (-want +got):\n%s", diff)
	}
	tr.statusRequested()
	tr.statusReceived(at(10), started(alice))
	if diff := cmp.Diff([]string{"Alice"}, names(tr.observe(at(10)))); diff != "" {
		t.Errorf("roster after the next response (-want +got):\n%s", diff)
	}
}

func TestCountIsUnknownBeforeFirstStatus(t *testing.T) {
	tr := &tracker{}
	tr.managementOpened()
	tr.statusRequested()
	tr.handleNotification(at(0), joined(bob))
	if got := tr.observe(at(0)); got.Counted {
		t.Errorf("counted %+v, want unknown", got.Sample)
	}
	tr.statusReceived(at(0), started(alice))
	if diff := cmp.Diff([]string{"Alice", "Bob"}, names(tr.observe(at(0)))); diff != "" {
		t.Errorf("roster (-want +got):\n%s", diff)
	}
}

func TestUnresponsiveGameKeepsLastSample(t *testing.T) {
	tr := connected(alice)
	tr.managementLost()
	got := tr.observe(at(11))
	if got.Presence != Silent || !got.Counted || got.Sample.Online != 1 || !got.Sample.At.Equal(at(0)) {
		t.Errorf("observed %+v, want the old sample with its time", got)
	}
}

func TestRunEndsWhenGameExits(t *testing.T) {
	exit := func(t *tracker) {
		t.managementLost()
		unreachable(t)
		t.pingRefused()
	}
	tests := map[string]struct {
		steps      func(*tracker)
		run        int
		newContact bool
	}{
		"keeps running":        {func(*tracker) {}, 0, false},
		"reconnects":           {func(t *tracker) { t.managementLost(); t.managementOpened() }, 0, true},
		"exits":                {exit, 1, false},
		"exits and stays down": {func(t *tracker) { exit(t); t.pingRefused(); t.pingRefused() }, 1, false},
		"exits and restarts":   {func(t *tracker) { exit(t); t.managementOpened() }, 1, true},
		"stops and reconnects": {func(t *tracker) {
			t.handleNotification(at(1), management.Notification{Event: management.EventStopping})
			t.managementOpened()
		}, 1, true},
		"stops and answers a ping": {
			func(t *tracker) {
				t.handleNotification(at(1), management.Notification{Event: management.EventStopping})
				unreachable(t)
				t.pingSucceeded(at(2), ping.Status{})
			}, 1, true,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			tr := connected(alice)
			before := tr.observe(at(0))
			test.steps(tr)
			got := tr.observe(at(2))
			if got.Run != test.run || got.Contact > before.Contact != test.newContact {
				t.Errorf("run %d, contact %d after %d, want run %d, renewed %t", got.Run, got.Contact, before.Contact, test.run, test.newContact)
			}
		})
	}
}

func TestPingSkipsPlayersWithoutUUID(t *testing.T) {
	tr := &tracker{}
	unreachable(tr)
	tr.pingSucceeded(at(0), ping.Status{Online: 3, Protocol: 763, Sample: []ping.Player{
		{ID: alice.ID.String(), Name: "Alice"},
		{ID: uuid.Nil.String(), Name: "Anonymous Player"},
		{ID: "hello", Name: "§aWelcome"},
	}})
	got := tr.observe(at(0))
	want := []seatrequest.Player{{UUID: alice.ID, Name: "Alice"}}
	if diff := cmp.Diff(want, got.Sample.Players); diff != "" || got.Sample.Online != 3 || got.Protocol != 763 {
		t.Errorf("observed %+v (-want +got):\n%s", got, diff)
	}
}

// A game pauses itself when it has no players, and then keeps sending the same response. Each
// response must still update Sample.At, or the sample would become stale.
func TestIdenticalResponseRefreshesSample(t *testing.T) {
	pinged := &tracker{port: 25565}
	unreachable(pinged)
	for source, respond := range map[string]func(seconds int) Observation{
		"the management protocol": func(seconds int) Observation {
			t := connected()
			t.statusRequested()
			t.statusReceived(at(seconds), started())
			return t.observe(at(seconds))
		},
		"pings": func(seconds int) Observation {
			pinged.pingSucceeded(at(seconds), ping.Status{})
			return pinged.observe(at(seconds))
		},
	} {
		for _, seconds := range []int{5, 600} {
			if got := respond(seconds); !got.Counted || !got.Sample.At.Equal(at(seconds)) || got.Presence != Answering {
				t.Errorf("%s: observation after %d s = %+v, want a fresh sample", source, seconds, got)
			}
		}
	}
}

func TestPluginReportOverridesPings(t *testing.T) {
	push := func(seconds, online int) func(*tracker) {
		return func(t *tracker) { t.pluginReported(occupancy.Sample{At: at(seconds), Online: online}) }
	}
	ping := func(seconds, online int) func(*tracker) {
		return func(t *tracker) { t.pingSucceeded(at(seconds), ping.Status{Online: online}) }
	}
	tests := map[string]struct {
		steps      []func(*tracker)
		wantOnline int
		wantAt     int
		want       Presence
	}{
		"applies immediately":                     {[]func(*tracker){unreachable, ping(0, 9), push(1, 3)}, 3, 1, Answering},
		"overrides a later ping":                  {[]func(*tracker){unreachable, ping(0, 9), push(1, 3), ping(11, 9)}, 3, 1, Answering},
		"expires after ten seconds":               {[]func(*tracker){unreachable, ping(0, 9), push(1, 3), ping(12, 9)}, 9, 12, Answering},
		"does not make the game ready":            {[]func(*tracker){unreachable, push(1, 3)}, 0, 0, Absent},
		"ends with the run":                       {[]func(*tracker){unreachable, ping(0, 9), push(1, 3), (*tracker).pingRefused, ping(3, 0)}, 0, 3, Answering},
		"is ignored with the management protocol": {[]func(*tracker){func(t *tracker) { *t = *connected() }, push(1, 3)}, 0, 0, Answering},
		"may precede the first ping":              {[]func(*tracker){unreachable, push(1, 3), ping(2, 9)}, 3, 1, Answering},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			tr := &tracker{}
			for _, step := range test.steps {
				step(tr)
			}
			got := tr.observe(at(test.wantAt))
			if got.Sample.Online != test.wantOnline || got.Presence != test.want || got.Counted && !got.Sample.At.Equal(at(test.wantAt)) {
				t.Errorf("observe() = %+v, want %d online at %d s with presence %d", got, test.wantOnline, test.wantAt, test.want)
			}
		})
	}
}

func TestRefusedStatusFallsBackToPings(t *testing.T) {
	tr := connected(alice)
	tr.statusRefused(managementFailing)
	if !tr.mayPing() {
		t.Error("mayPing() = false after a refused status, want true")
	}
	tr.statusReceived(at(30), started(alice))
	if got := tr.observe(at(30)); tr.mayPing() || got.Detail != "" {
		t.Errorf("after a status that succeeded: mayPing() = %t, detail %q", tr.mayPing(), got.Detail)
	}
}

func TestStopNotificationIsIgnoredWhilePinging(t *testing.T) {
	tr := connected()
	tr.statusRefused(managementFailing)
	tr.pingSucceeded(at(1), ping.Status{})
	tr.handleNotification(at(2), management.Notification{Event: management.EventStopping})
	tr.pingSucceeded(at(2), ping.Status{})
	if got := tr.observe(at(2)); got.Run != 0 {
		t.Errorf("run %d, want 0", got.Run)
	}
}

func TestStoppingGameIsNotPinged(t *testing.T) {
	tr := connected()
	tr.handleNotification(at(1), management.Notification{Event: management.EventStopping})
	tr.statusRefused(managementFailing)
	if tr.mayPing() {
		t.Error("mayPing() = true, want false: a refused ping would report a saving game as exited")
	}
}
