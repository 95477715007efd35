// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/players/routing"
)

// join finds a seat and keeps it until the test ends.
func (n *network) join(f *Finder, r Request) {
	place, err := f.Find(n.t.Context(), r)
	if err != nil {
		n.t.Error(err)
		return
	}
	n.t.Cleanup(place.Close)
}

func (n *network) expectSeats(server string, want int) {
	n.t.Helper()
	if a := n.agents[server]; a.Pending() != want || a.Requests() != want {
		n.t.Errorf("%s has %d seats after %d requests, want %d of each", server, a.Pending(), a.Requests(), want)
	}
}

func TestSeatWithALateResponseCountsOnce(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 0, 20, 20)
	n.add("lobby-b", 0, 20, 20)
	n.publish()
	f := n.finder(clock.RealClock{})
	n.join(f, n.request(routing.ByChoice, "lobby"))
	// Four players join after lobby-b has granted the second seat, and before the Finder records it.
	f.OnSeatRequest = func(time.Duration, error) {
		f.OnSeatRequest = nil
		for range 4 {
			n.join(f, n.request(routing.ByChoice, "lobby"))
		}
	}
	n.join(f, n.request(routing.ByChoice, "lobby"))
	n.expectSeats("lobby-a", 3)
	n.expectSeats("lobby-b", 3)
}

func TestBurstEvensOutServersWithOneRequestPerPlayer(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 10, 60, 60)
	n.add("lobby-b", 14, 60, 60)
	n.publish()
	f := n.finder(clock.RealClock{})
	var searches sync.WaitGroup
	for range 40 {
		r := n.request(routing.ByNeed, "lobby")
		// Yielding makes the searches overlap, even on one core.
		r.Privilege = func(string) routing.Privilege { runtime.Gosched(); return routing.NoPrivilege }
		searches.Go(func() { n.join(f, r) })
	}
	searches.Wait()
	n.expectSeats("lobby-a", 22)
	n.expectSeats("lobby-b", 18)
}

func TestPermissionCheckDoesNotBlockOtherSearches(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 0, 20, 20)
	n.publish()
	f, r := n.finder(clock.RealClock{}), n.request(routing.ByChoice, "lobby")
	r.Privilege = func(string) routing.Privilege {
		if !f.choosing.TryLock() {
			t.Fatal("a permission is checked while other searches are locked out")
		}
		defer f.choosing.Unlock()
		return routing.NoPrivilege
	}
	n.join(f, r)
}
