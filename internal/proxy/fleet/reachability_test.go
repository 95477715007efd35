// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
)

func TestCheckFindsTheAddressThatDoesNotAnswer(t *testing.T) {
	serve := func(handler http.HandlerFunc) string {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		return server.Listener.Addr().String()
	}
	const closed = "127.0.0.1:1"
	open := serve(func(http.ResponseWriter, *http.Request) {})
	hangsUp := serve(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	refuses := serve(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	for target, want := range map[endpoint]string{
		{"healthy", open, open}: "", {"blocked game", closed, open}: closed, {"blocked agent", open, closed}: closed,
		{"sidecar that hangs up", open, hangsUp}: hangsUp, {"sidecar that answers itself", open, refuses}: refuses,
	} {
		if got := target.failingAddress(t.Context()); got != want {
			t.Errorf("%s: failingAddress() = %q, want %q", target.server, got, want)
		}
	}
}

func TestEveryServerIsCheckedAndOnlyALastingFailureIsReported(t *testing.T) {
	const servers, rounds = 200, 200/checksPerRound + 2*failuresToReport
	list := &agentv1alpha1.Directory{Revision: 1, Full: true, Servers: []*agentv1alpha1.DirectoryServer{{Name: "starting"}}}
	for i := range servers {
		list.Servers = append(list.Servers, &agentv1alpha1.DirectoryServer{Name: fmt.Sprint("hub-", i), Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN})
	}
	r := &Reachability{Store: directory.NewStore()}
	r.Store.Apply(list)
	checked, reported := map[string]bool{}, map[string]int32{}
	// play fails each server's checks as often as failures says.
	play := func(failures map[string]int) {
		for range rounds {
			targets := r.beginRound()
			if len(targets) > checksPerRound {
				t.Fatalf("a round has %d checks, want at most %d", len(targets), checksPerRound)
			}
			for _, target := range targets {
				checked[target.server] = true
				if failures[target.server]--; failures[target.server] >= 0 {
					r.record(target, "127.0.0.1:25565")
				} else {
					r.record(target, "")
				}
			}
			for _, server := range r.Unreachable() {
				reported[server.GetServer()] = server.GetPort()
			}
		}
	}
	play(map[string]int{"hub-7": rounds, "hub-8": failuresToReport - 1, "starting": rounds})
	if len(checked) != servers || len(reported) != 1 || reported["hub-7"] != 25565 {
		t.Errorf("checked %d servers and reported %v, want %d and only the game of hub-7", len(checked), reported, servers)
	}
	if play(map[string]int{}); len(r.Unreachable()) > 0 {
		t.Errorf("Unreachable() = %v after the repair, want none", r.Unreachable())
	}
}
