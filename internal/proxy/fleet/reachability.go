// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"cmp"
	"context"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
)

const (
	// checkInterval is the time between two rounds of checks, and checkTimeout limits one check.
	checkInterval = 5 * time.Second
	checkTimeout  = 4 * time.Second
	// checksPerRound keeps the cost of a proxy the same in a network of any size.
	checksPerRound = 16
	// restingRounds is the number of rounds after which a server that was reached is checked again.
	restingRounds = 6
	// failuresToReport is the number of failed checks in a row after which a server is reported.
	failuresToReport = 3
)

// Reachability checks that this proxy can connect to the joinable servers. Their readiness does not show
// that, because neither a NetworkPolicy nor a service mesh stops the kubelet's probes.
type Reachability struct {
	Store *directory.Store
	Clock clock.WithTicker

	mu     sync.Mutex
	round  int
	checks map[endpoint]checkRecord
}

// endpoint has the addresses too, because a world's next server has the same name.
type endpoint struct{ server, game, agent string }

type checkRecord struct {
	// due is the round of the next check.
	due, failures int
	// port is the port at which the last check failed.
	port uint16
}

// Run checks servers until ctx ends.
func (r *Reachability) Run(ctx context.Context) {
	for range waiting.Ticks(ctx.Done(), r.Clock, checkInterval) {
		r.checkRound(ctx)
	}
}

func (r *Reachability) checkRound(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	var checks sync.WaitGroup
	for _, target := range r.beginRound() {
		checks.Go(func() { r.record(target, target.failingAddress(ctx)) })
	}
	checks.Wait()
}

// beginRound forgets the servers that are no longer joinable, and returns those that have been due longest.
func (r *Reachability) beginRound() []endpoint {
	r.mu.Lock()
	defer r.mu.Unlock()
	current := map[endpoint]checkRecord{}
	for _, server := range r.Store.View().All() {
		if directory.Joinable(server) {
			target := endpoint{server.GetName(), server.GetAddress(), server.GetSeatAddress()}
			current[target] = cmp.Or(r.checks[target], checkRecord{due: r.round + 1})
		}
	}
	r.round, r.checks = r.round+1, current
	due := slices.DeleteFunc(slices.Collect(maps.Keys(current)), func(target endpoint) bool { return current[target].due > r.round })
	slices.SortFunc(due, func(a, b endpoint) int { return cmp.Compare(current[a].due, current[b].due) })
	return due[:min(len(due), checksPerRound)]
}

func (r *Reachability) record(target endpoint, failingAddress string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if failingAddress == "" {
		r.checks[target] = checkRecord{due: r.round + restingRounds}
		return
	}
	address, _ := netip.ParseAddrPort(failingAddress) // The manager sends pod addresses.
	// Until a failure is confirmed, the server comes first in each round.
	record := checkRecord{failures: r.checks[target].failures + 1, port: address.Port()}
	if record.failures >= failuresToReport {
		record.due = r.round + 1
	}
	r.checks[target] = record
}

// failingAddress returns the address that does not answer, or "". The game is sent nothing, because a
// plugin may ignore pings. The agent must respond, because the sidecar of a mesh accepts a connection
// before it closes it (istio/istio issue 37431).
func (e endpoint) failingAddress(ctx context.Context) string {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", e.game)
	if err != nil {
		return e.game
	}
	_ = conn.Close()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+e.agent+serverspec.ReadyPath, http.NoBody)
	if err != nil {
		return e.agent
	}
	// An open connection would outlive a new policy.
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return e.agent
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return e.agent
	}
	return ""
}

// Unreachable returns the servers to report.
func (r *Reachability) Unreachable() []*agentv1alpha1.UnreachableServer {
	r.mu.Lock()
	defer r.mu.Unlock()
	var list []*agentv1alpha1.UnreachableServer
	for target, record := range r.checks {
		if record.failures >= failuresToReport {
			list = append(list, &agentv1alpha1.UnreachableServer{Server: target.server, Port: int32(record.port)})
		}
	}
	return list
}
