// SPDX-License-Identifier: Apache-2.0

package permissions

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const survivalNode = "spawnery.join.survival"

var outages = map[string]func(*fakeSource){
	"the source is down": func(s *fakeSource) { s.err = errors.New("connection refused") },
	"the source is slow": func(s *fakeSource) { s.delay = time.Second },
}

// duringOutages runs a test with a source that denies survivalNode, and with a function that breaks that source.
func duringOutages(t *testing.T, test func(t *testing.T, source *fakeSource, fail func())) {
	t.Helper()
	for name, fail := range outages {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				source := &fakeSource{decisions: map[string]Decision{survivalNode: Denied}}
				test(t, source, func() { fail(source) })
				time.Sleep(time.Minute)
			})
		})
	}
}

// withGroups adds the open group lobby, and the group survival, which refuses only players who are denied.
func withGroups(checker *Checker) *Checker {
	checker.Network.(*fakeNetwork).groups = []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}, {
		Name: "survival", JoinPermission: &agentv1alpha1.JoinPermission{Node: survivalNode, Mode: agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY},
	}}
	return checker
}

func grantInNetwork(checker *Checker, nodes ...string) {
	checker.Network.(*fakeNetwork).settings = &agentv1alpha1.ProxySettings{Permissions: []*agentv1alpha1.PermissionGroup{
		{Name: "staff", Players: []string{"Ada"}, Permissions: nodes},
	}}
}

func TestADenialDoesNotLapseWhenItsSourceFails(t *testing.T) {
	duringOutages(t, func(t *testing.T, source *fakeSource, fail func()) {
		checker := withGroups(newTestChecker(t, logr.Discard(), source))
		if checker.MayJoin(ada, "survival") {
			t.Fatal("the denial does not apply while the source answers")
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		fail()
		if checker.MayJoin(ada, "survival") {
			t.Error("a player who is denied the group may join it")
		}
	})
}

func TestAnOutageClosesOnlyWhatTheSourceCouldDeny(t *testing.T) {
	duringOutages(t, func(t *testing.T, source *fakeSource, fail func()) {
		fail()
		checker := withGroups(newTestChecker(t, logr.Discard(), source))
		for _, player := range []Player{ada, offlineAda} {
			if lobby, survival := checker.JoinDecision(player, "lobby"), checker.JoinDecision(player, "survival"); lobby != Granted || survival != Unanswered {
				t.Errorf("%+v: lobby is %d and survival is %d, want granted and unanswered", player, lobby, survival)
			}
		}
		grantInNetwork(checker, survivalNode)
		if !checker.MayJoin(ada, "survival") {
			t.Error("a grant of the Network does not apply")
		}
	})
}

func TestALaterSourceOnlyDeniesWhileAnEarlierOneFails(t *testing.T) {
	duringOutages(t, func(t *testing.T, source *fakeSource, fail func()) {
		fail()
		other := &fakeSource{decisions: map[string]Decision{"a": Granted, "b": Denied}}
		for node, want := range map[string][2]Decision{"a": {Unanswered, Granted}, "b": {Denied, Denied}, "c": {Unanswered, Unanswered}} {
			got := [2]Decision{
				newTestChecker(t, logr.Discard(), source, other).Check(ada, node), newTestChecker(t, logr.Discard(), other, source).Check(ada, node),
			}
			if got != want {
				t.Errorf("Check(%s) after and before the failed source = %d, want %d", node, got, want)
			}
		}
	})
}

func TestABroaderGrantDoesNotReplaceAMissingAnswer(t *testing.T) {
	duringOutages(t, func(t *testing.T, source *fakeSource, fail func()) {
		fail()
		checker := newTestChecker(t, logr.Discard(), source)
		grantInNetwork(checker, MaintenanceBypass)
		if network, group := BypassesMaintenance(checker, ada, ""), BypassesMaintenance(checker, ada, "survival"); !network || group {
			t.Errorf("the bypass applies to the network: %t, and to the group: %t; want only the network", network, group)
		}
		grantInNetwork(checker, MaintenanceBypass+".*")
		if !BypassesMaintenance(checker, ada, "survival") {
			t.Error("the Network's grant for all groups does not apply")
		}
	})
}

func TestAnEarlierAnswerDoesNotAdmitAfterItHasExpired(t *testing.T) {
	duringOutages(t, func(t *testing.T, source *fakeSource, fail func()) {
		source.decisions = nil
		checker := withGroups(newTestChecker(t, logr.Discard(), source))
		if !checker.MayJoin(ada, "survival") {
			t.Fatal("a player without a denial is refused")
		}
		time.Sleep(cacheTTL)
		synctest.Wait()
		fail()
		if got := checker.JoinDecision(ada, "survival"); got != Unanswered {
			t.Errorf("JoinDecision() = %d, want unanswered", got)
		}
	})
}

func TestSourcesThatHaveNotStartedAdmitNobody(t *testing.T) {
	checker := withGroups(newTestChecker(t, logr.Discard()))
	checker.Sources = NewSources(clock.RealClock{}, logr.Discard(), &fakeSource{})
	if got := checker.JoinDecision(ada, "survival"); got != Unanswered {
		t.Errorf("JoinDecision() = %d, want unanswered", got)
	}
}
