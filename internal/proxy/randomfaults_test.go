// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

const (
	trialPlayers  = 8
	stepsPerRound = 50
)

var (
	trialServers = []string{"lobby-a", "arena-a", "survival-0", "survival-1"}
	trialTargets = append([]string{"lobby", "arena", "survival"}, trialServers...)
)

// faultTrial begins moves and waits, and does not wait for their end before it causes a fault. The seed
// decides the steps, but not how far a move has come.
type faultTrial struct {
	*network

	manager    *rpcManager
	random     *rand.Rand
	dial       func(name string) *mctest.Bot
	bots       [trialPlayers]*mctest.Bot
	spareLobby string
	logins     int
	trackers   []*occupancy.Tracker
	requests   sync.WaitGroup
	// seen counts the steps that found a player in each kind of move or wait.
	seen map[string]int
}

func TestRandomFaults(t *testing.T) {
	t.Parallel()
	t.Run("direct", func(t *testing.T) {
		n := newNetwork(t)
		n.settings.HoldSeconds = longHold
		f := &faultTrial{network: n, manager: n.startRPCManager()}
		for _, name := range []string{"a", "b"} {
			f.manager.startProxy(name, func(c *Config) {
				c.Channel.Timing.ReportSpacing, c.Channel.Timing.RetryMin, c.Channel.Timing.RetryMax = time.Millisecond, 100*time.Millisecond, 300*time.Millisecond
			})
		}
		f.dial = func(name string) *mctest.Bot { return n.connect(n.proxies[f.logins%2], name) }
		f.run()
	})
	t.Run("behind Velocity", func(t *testing.T) {
		n := newNetwork(t)
		n.settings.RateLimits.ExemptCidrs = []string{"0.0.0.0/0"} // All bots have the same forwarded address.
		entries := newEntryNetwork(n)
		f := &faultTrial{network: n, manager: entries.manager, dial: func(name string) *mctest.Bot { return entries.dial(name) }}
		f.run()
	})
}

func (f *faultTrial) run() {
	seed, steps := cmp.Or(*soakSeed, rand.Uint64()), 600
	f.t.Logf("repeat the steps with -seed %d", seed)
	f.random, f.seen = rand.New(rand.NewPCG(seed, 0)), map[string]int{}
	f.sizes = map[string]groupSize{"arena": {kind: v1alpha1.GroupEphemeral, maxServers: 2}}
	f.worlds = &agentv1alpha1.DirectoryGroup{Name: "survival", Type: string(v1alpha1.GroupPersistent), MaxServers: 2, Sleeps: true, ReturnSeconds: longHold}
	ctx, cancel := context.WithCancel(f.ctx)
	defer cancel()
	for step := range steps {
		if step%stepsPerRound == 0 {
			f.beginRound()
		}
		f.reconnect()
		if f.random.IntN(3) == 0 {
			f.causeFault()
		} else {
			f.beginMove(ctx)
		}
		f.manager.publish()
		// The pause only varies the point at which the next step meets a move.
		time.Sleep(time.Duration(f.random.ExpFloat64() * float64(10*time.Millisecond)))
		f.observe()
	}
	cancel()
	f.t.Logf("%d logins; states seen: %v", f.logins, f.seen)
	f.expectRecovery()
}

// beginRound brings all players to a server. Otherwise most steps would find them held, or would find the
// proxies without a manager.
func (f *faultTrial) beginRound() {
	// A player avoids a server that they have lost, so each round needs a lobby with a new name.
	if old := f.servers[f.spareLobby]; old != nil {
		old.Stop()
		f.removeServer(f.spareLobby)
	}
	f.spareLobby = fmt.Sprint("lobby-", len(f.trackers))
	f.restart(f.spareLobby)
	f.restart("survival-0")
	f.restart("survival-1")
	poll.Until(f.t, "the proxies have a manager, and every player is on a server", func() bool {
		return f.allPlay() && !slices.ContainsFunc(f.proxies, func(p *Proxy) bool { return !p.manager.Connected() })
	}, f.describe)
}

func (f *faultTrial) allPlay() bool {
	f.reconnect()
	f.manager.publish()
	return !slices.ContainsFunc(f.bots[:], func(b *mctest.Bot) bool {
		s := f.servers[b.Server()]
		return s == nil || !slices.Contains(namesOf(s.Server), b.Name())
	})
}

func pickOne[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// reconnect follows transfers, and replaces the players who have left. Only a player who has quit may
// leave without a message.
func (f *faultTrial) reconnect() {
	for i, b := range f.bots {
		if b != nil {
			err := b.Err()
			if err == nil {
				continue
			}
			if _, transferred := errors.AsType[*mctest.TransferError](err); transferred {
				f.bots[i] = f.followTransfer(b)
				continue
			}
			if told, ok := errors.AsType[*mctest.DisconnectError](err); !ok || told.Reason.String() == "" {
				f.t.Errorf("%s was dropped without a message: %v", b.Name(), err)
			}
		}
		f.logins++
		f.bots[i] = f.dial(fmt.Sprint("Bot", f.logins))
	}
}

// beginMove ignores refusals, because any move may meet a fault.
func (f *faultTrial) beginMove(ctx context.Context) {
	i, to, kind := f.random.IntN(trialPlayers), pickOne(f.random, trialTargets), f.random.IntN(10)
	b, friend := f.bots[i], f.bots[(i+1)%trialPlayers]
	var session *player.Player
	for _, p := range f.proxies {
		session = cmp.Or(session, p.player(b.Name()))
	}
	if session == nil {
		return
	}
	f.requests.Go(func() {
		switch kind {
		case 0:
			_ = b.Command("hub")
		case 1:
			_ = session.SwitchPastQueue(ctx, to)
		case 2:
			_ = session.SwitchByLabels(ctx, to, map[string]string{"map": "forest"})
		case 3:
			session.RequestTransfer(player.TransferRequest{Hops: 1})
		case 4:
			f.manager.store.MoveParty(ctx, partyRequest(to, b.Name(), friend.Name()), func(*agentv1alpha1.PluginResponse) {})
		case 5: // This party is likely to wait.
			f.manager.store.MoveParty(ctx, partyRequest("arena", b.Name()), func(*agentv1alpha1.PluginResponse) {})
		default:
			_ = session.Switch(ctx, to)
		}
	})
}

func (f *faultTrial) causeFault() {
	i, name := f.random.IntN(trialPlayers), pickOne(f.random, append([]string{f.spareLobby}, trialServers...))
	switch kind, s := f.random.IntN(40), f.servers[name]; {
	case kind == 0:
		f.manager.listener.drop()
	case kind < 3:
		f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = trialPlayers - g.GetMaxQueueLength() })
	case kind < 15:
		f.bots[i].Leave()
		f.bots[i] = nil
	case s == nil || kind < 22:
		f.restart(name)
	case kind < 27:
		f.setDoor(name, agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	case kind < 30:
		s.Stop() // The directory is late.
	default:
		s.Stop()
		f.removeServer(name)
	}
}

func (f *faultTrial) restart(name string) {
	if old := f.servers[name]; old != nil {
		old.Stop()
	}
	seats := 2
	if strings.HasPrefix(name, "lobby") {
		seats = 10 * trialPlayers
	}
	s, tracker := f.startTracked(name, seats, map[string]string{"map": "forest"})
	f.servers[name], f.trackers = s, append(f.trackers, tracker)
	f.manager.publish()
}

func (f *faultTrial) observe() {
	for _, p := range f.proxies {
		for _, session := range p.roster.All() {
			at := session.Location()
			for state, is := range map[string]bool{
				"move": at.Destination != "", "hold": at.Server == "" && at.WaitingFor != "", "queue": at.Queue != nil,
				"wake": at.Wake != nil, "return": at.Return != nil, "party": at.PartyGroup != "",
			} {
				if is {
					f.seen[state]++
				}
			}
		}
	}
}

// expectRecovery ends the faults. A seat that is merely unused expires, but one that has leaked is renewed.
func (f *faultTrial) expectRecovery() {
	f.beginRound()
	poll.Until(f.t, "every player is on a server, and no seat is reserved", func() bool {
		return f.allPlay() && !slices.ContainsFunc(f.trackers, func(t *occupancy.Tracker) bool { return t.Pending(time.Now()) > 0 })
	}, f.describe)
	for _, b := range f.bots {
		b.Leave()
	}
	f.requests.Wait()
	for _, p := range f.proxies {
		poll.Until(f.t, "the proxy holds nothing", func() bool {
			players := p.front.Players
			return p.roster.Size()+p.front.Gate.Count()+players.Held.Count()+len(players.MoveSlots)+players.Queues.Length("survival") == 0
		}, f.describe)
	}
}

func (f *faultTrial) describe() string {
	var lines []string
	for _, p := range f.proxies {
		for _, session := range p.roster.All() {
			lines = append(lines, fmt.Sprintf("%s: %+v", session.Profile().Name, session.Location()))
		}
	}
	return strings.Join(lines, "\n")
}
