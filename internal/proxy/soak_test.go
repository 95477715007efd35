// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/proxytest"
)

var (
	soakFor  = flag.Duration("soak", 0, "how long TestSoak lasts; 0 skips it")
	soakSeed = flag.Uint64("seed", 0, "random seed of TestSoak and TestRandomFaults; 0 chooses a seed")
)

// soak is a network whose players join and leave at random.
type soak struct {
	*network
	until   context.Context // is done when the current run ends
	proxies []*Proxy
	servers []string

	joins, early, switches, refused, lines, online atomic.Int64
	mu                                             sync.Mutex
	failures                                       []string
}

func (s *soak) recordFailure(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failures = append(s.failures, fmt.Sprintf(format, args...))
}

// sessionName is new for each session, so that anything that is kept per name shows as a leak.
func sessionName(number, attempt int) string {
	return fmt.Sprintf("p%dn%d", number, attempt)
}

// simulatePlayer repeats sessions until the run ends. Each session joins through a random proxy,
// chats, switches servers and leaves, sometimes before it reaches a server.
func (s *soak) simulatePlayer(number int, random *rand.Rand) {
	for attempt := 0; s.until.Err() == nil; attempt++ {
		s.pause(random, 3*time.Second)
		p := s.proxies[random.IntN(len(s.proxies))]
		b, err := mctest.Join(s.ctx, mctest.BotSettings{Address: p.address(), Name: sessionName(number, attempt), Moves: 2})
		if err != nil {
			s.recordFailure("%v", err)
			return
		}
		s.joins.Add(1)
		if random.IntN(8) == 0 {
			s.early.Add(1)
			s.pause(random, 60*time.Millisecond)
		} else if _, err := b.WaitServer(s.ctx); err != nil {
			s.recordFailure("%v", err)
		} else {
			s.online.Add(1)
			s.play(p, b, random)
			s.online.Add(-1)
		}
		b.Leave()
		if err := b.Err(); !errors.Is(err, mctest.ErrLeft) {
			s.recordFailure("%s: %v", b.Name(), err)
		}
	}
}

func (s *soak) play(p *Proxy, b *mctest.Bot, random *rand.Rand) {
	for range 1 + random.IntN(10) {
		s.pause(random, 3*time.Second)
		if s.until.Err() != nil {
			return
		}
		if random.IntN(2) == 0 {
			// Chat returns an error while the player is being moved. That is not a test failure.
			if b.Chat("hello from "+b.Name()) == nil {
				s.lines.Add(1)
			}
			continue
		}
		session := p.player(b.Name())
		if session == nil {
			s.recordFailure("%s is not on the roster: %v", b.Name(), b.Err())
			return
		}
		err := session.Switch(s.ctx, s.servers[random.IntN(len(s.servers))])
		if _, ok := errors.AsType[*player.SwitchError](err); ok {
			s.refused.Add(1)
		} else if err != nil {
			s.recordFailure("%s: %v", b.Name(), err)
		} else {
			s.switches.Add(1)
		}
	}
}

// pause sleeps for a random time of up to atMost.
func (s *soak) pause(random *rand.Rand, atMost time.Duration) {
	select {
	case <-time.After(time.Duration(random.Int64N(int64(atMost)))):
	case <-s.until.Done():
	}
}

// run simulates players for the duration d, and returns when all of them have left.
func (s *soak) run(players int, seed uint64, d time.Duration) {
	ctx, cancel := context.WithTimeout(s.ctx, d)
	defer cancel()
	s.until = ctx
	var wg sync.WaitGroup
	for i := range players {
		random := rand.New(rand.NewPCG(seed, uint64(i)))
		wg.Go(func() { s.simulatePlayer(i, random) })
	}
	// Publish new player counts once a second, about as often as the real manager does.
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for second := 1; ctx.Err() == nil; second++ {
		select {
		case <-ticker.C:
			s.publish()
			if second%10 == 0 {
				s.t.Logf("%4d of %.0f s: %s", second, d.Seconds(), s.summary())
			}
		case <-ctx.Done():
		}
	}
	wg.Wait()
}

func (s *soak) summary() string {
	return fmt.Sprintf("%3d online, %d joins, %d of them left at once, %d switches, %d refused, %d lines, %d goroutines",
		s.online.Load(), s.joins.Load(), s.early.Load(), s.switches.Load(), s.refused.Load(), s.lines.Load(), runtime.NumGoroutine())
}

// TestSoak lets players join, switch, chat and leave at random, and then checks for leaked
// goroutines and memory.
func TestSoak(t *testing.T) {
	if *soakFor == 0 {
		t.Skip("the soak test must run alone for at least a minute; use make test-soak")
	}
	const players = 200
	seed := *soakSeed
	if seed == 0 {
		seed = uint64(time.Now().UnixNano())
	}
	t.Logf("seed %d: %d players for %s; repeat with make test-soak SEED=%[1]d", seed, players, *soakFor)
	ctx, cancel := context.WithTimeout(t.Context(), *soakFor+10*time.Minute)
	defer cancel()
	s := &soak{network: newSerialNetwork(t), servers: []string{"lobby", "survival", "lobby-a", "lobby-b", "survival-a", "survival-b"}}
	s.ctx, s.quiet = ctx, true
	s.settings.MaxHeld = new(int32(players))
	for _, name := range s.servers[2:] {
		s.addServer(name, serverOptions{playable: players, realAgent: true})
	}
	s.proxies = []*Proxy{s.startProxy(), s.startProxy()}
	s.fillKnownNames()
	s.fillUserCaches(players, *soakFor)
	begin := s.steadyFootprint()
	t.Logf("before the first player: %s", begin)
	s.run(players, seed+1, 5*time.Second)
	within := func() context.Context {
		ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
		t.Cleanup(cancel)
		return ctx
	}
	begin = begin.Settled(within())
	t.Logf("after the warm-up: %s", begin)
	used, start := usedCPU(t), time.Now()
	s.run(players, seed, *soakFor)
	t.Logf("%.2f cores were used", (usedCPU(t)-used).Seconds()/time.Since(start).Seconds())
	end := begin.Settled(within())
	t.Logf("at the end: %s; %s", end, s.summary())
	if err := begin.CheckLeaks(end); err != nil {
		t.Error(err)
		var stacks strings.Builder
		_ = pprof.Lookup("goroutine").WriteTo(&stacks, 1)
		t.Log(stacks.String())
	}
	for _, failure := range s.failures {
		t.Error(failure)
	}
	if least := int64(soakFor.Seconds()) * players / 60; s.joins.Load() < least || s.switches.Load() < least || s.lines.Load() < least {
		t.Errorf("too little activity, want at least %d joins, switches and lines: %s", least, s.summary())
	}
	s.expectNoViolations()
}

// fillKnownNames gives each proxy more names than it remembers, so that the growth of this bounded
// cache does not count as a leak.
func (s *soak) fillKnownNames() {
	for _, p := range s.proxies {
		outcomes := p.front.Players.Outcomes
		for i := range 50_000 {
			outcomes.Joined(fmt.Sprintf("e%d", i))
			outcomes.Left()
		}
	}
}

// fillUserCaches makes the games look up the names of a run in advance. They remember every name,
// and share the measured heap. The proxies and agents still see each name for the first time.
func (s *soak) fillUserCaches(players int, d time.Duration) {
	// A session takes about nine seconds on average.
	sessions := int(d / (4 * time.Second))
	for _, game := range s.network.servers {
		for number := range players {
			for attempt := range sessions {
				game.Console("pardon " + sessionName(number, attempt))
			}
		}
	}
}

// steadyFootprint measures the process's resource usage after the number of goroutines has been
// constant for two seconds.
func (s *soak) steadyFootprint() proxytest.Footprint {
	last, since := runtime.NumGoroutine(), time.Now()
	s.eventually("everything has started", func() bool {
		if n := runtime.NumGoroutine(); n != last {
			last, since = n, time.Now()
		}
		return time.Since(since) > 2*time.Second
	})
	return proxytest.Measure()
}
