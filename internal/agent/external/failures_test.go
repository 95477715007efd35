// SPDX-License-Identifier: Apache-2.0

package external

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

// breakLogins answers pings, and closes the connection of each login.
func (f *fixture) breakLogins() {
	listener := f.listen()
	f.t.Cleanup(func() { _ = listener.Close() })
	f.route.Store(new(listener.Addr().String()))
	go func() {
		for nc, err := listener.Accept(); err == nil; nc, err = listener.Accept() {
			go serveFront(nc, `{"version":{"protocol":769},"players":{"online":0}}`, "")
		}
	}()
}

func (f *fixture) failLogins(count int) {
	f.t.Helper()
	for range count {
		if f.logInAsProxy(networkSecret) == nil {
			f.t.Fatal("a login has succeeded")
		}
	}
}

func TestServerWhoseLoginsBreakOffIsNotReady(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	game := f.startGame(mctest.Settings{ForwardingSecret: ownSecret})
	f.expect("")
	f.breakLogins()
	f.expect("")
	f.failLogins(1)
	f.expect("a probe login could not")
	f.route.Store(new(game.Address()))
	f.clock.Step(probeRetryDelay)
	f.expect("")
}

func TestLoginsThatOnlyPlayersFailAreReported(t *testing.T) {
	for name, end := range map[string]func(*fixture){
		"a login succeeds": func(f *fixture) {
			if err := f.logInAsProxy(networkSecret); err != nil {
				f.t.Fatal(err)
			}
			// The proxy gets its answer before the agent records the login.
			poll.Until(f.t, "the agent has recorded the login", func() bool { return f.report().GetLoginFailure() == "" })
		},
		"time passes": func(f *fixture) { f.clock.Step(failureLifetime) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
			game := f.startGame(mctest.Settings{ForwardingSecret: ownSecret})
			for failures := 1; failures <= reportedFailures; failures++ {
				f.breakLogins()
				f.failLogins(1)
				f.route.Store(new(game.Address()))
				if got := f.expect("").GetLoginFailure(); (got != "") != (failures == reportedFailures) {
					t.Fatalf("after %d broken logins, the report has the failure %q", failures, got)
				}
			}
			end(f)
			if got := f.expect("").GetLoginFailure(); got != "" {
				t.Errorf("failure = %q, want none", got)
			}
		})
	}
}

func TestRefusalsAreNoFailures(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.startGame(mctest.Settings{ForwardingSecret: ownSecret}).Refuse(mctest.AtLogin, protocol.Plain("not on the list"))
	f.failLogins(reportedFailures)
	if got := f.expect("").GetLoginFailure(); got != "" {
		t.Errorf("failure = %q, want none", got)
	}
}
