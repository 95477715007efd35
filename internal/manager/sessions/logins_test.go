// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/lockout"
)

func refusedAt(at time.Time, players ...string) *agentv1alpha1.ProxyReport {
	outcomes := &agentv1alpha1.LoginOutcomes{}
	for _, player := range players {
		outcomes.Refused = append(outcomes.Refused, &agentv1alpha1.RefusedLogin{
			Player: player, RefusedAt: timestamppb.New(at), Group: "lobby", Cause: agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_SILENT,
		})
	}
	return &agentv1alpha1.ProxyReport{LoginOutcomes: outcomes}
}

func TestRefusalsUseTheManagersClockAndOutlastTheirProxy(t *testing.T) {
	f := newFixture(t)
	first, second := f.OpenProxy(proxyPod("1"), currentProxy), f.OpenProxy(proxyPod("2"), currentProxy)
	ahead := start.Add(time.Hour)
	f.receiveProxy(first, refusedAt(ahead.Add(-time.Minute), "ada"), ahead)
	f.Forget("1")
	f.proxyReport(second, refusedAt(start.Add(-time.Hour), "ada"))
	want := lockout.Logins{WatchedSince: start, Refusals: []lockout.Refusal{
		{Player: "ada", ProxyGroup: "front", At: start.Add(-time.Minute), Group: "lobby", Cause: lockout.GameSilent},
	}}
	if diff := cmp.Diff(want, f.Logins(objectKey("production"))); diff != "" {
		t.Errorf("Logins() differs (-want +got):\n%s", diff)
	}
	for i := range 3 * maxRefusals {
		f.proxyReport(second, refusedAt(start, fmt.Sprint("bot", i)))
	}
	if got := f.Logins(objectKey("production")).Refusals; len(got) != maxRefusals {
		t.Errorf("the store keeps %d refusals, want %d", len(got), maxRefusals)
	}
}

func TestAPlayerAnywhereInTheNetworkEndsALockout(t *testing.T) {
	atOtherGroup := func(report *agentv1alpha1.ProxyReport) func(*fixture) {
		return func(f *fixture) {
			pod := proxyPod("2")
			pod.Group = "other"
			f.proxyReport(f.OpenProxy(pod, currentProxy), report)
		}
	}
	inGame := func(pod ServerPod) func(*fixture) {
		return func(f *fixture) {
			f.report(f.OpenServer(pod, &agentv1alpha1.Hello{}), &agentv1alpha1.ServerReport{Online: 1}, 0, 0)
		}
	}
	external, roster := serverPod("3"), []*agentv1alpha1.RosterEntry{steveOn("", "")}
	external.External = true
	for name, tt := range map[string]struct {
		play func(*fixture)
		want bool
	}{
		"at another ProxyGroup":         {atOtherGroup(&agentv1alpha1.ProxyReport{LoginOutcomes: &agentv1alpha1.LoginOutcomes{PlayedAt: timestamppb.New(start)}}), true},
		"at an older proxy":             {atOtherGroup(&agentv1alpha1.ProxyReport{Roster: roster}), true},
		"in a game, without a proxy":    {inGame(serverPod("3")), true},
		"not one who waits at a proxy":  {atOtherGroup(&agentv1alpha1.ProxyReport{Roster: roster, LoginOutcomes: &agentv1alpha1.LoginOutcomes{}}), false},
		"not one of an external server": {inGame(external), false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			session, report := f.OpenProxy(proxyPod("1"), currentProxy), refusedAt(start.Add(-time.Minute), "ada")
			f.proxyReport(session, report)
			f.takeTriggers()
			tt.play(f)
			f.proxyReport(session, report)
			_, triggered := f.takeTriggers()[Trigger{ProxyGroup, objectKey("front")}]
			if played := f.Logins(objectKey("production")).PlayedAt; played.Equal(start) != tt.want || triggered != tt.want {
				t.Errorf("played at %s and triggered = %t, want a player: %t", played, triggered, tt.want)
			}
		})
	}
}
