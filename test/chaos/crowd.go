// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const (
	dialTimeout = 3 * time.Second
	// maxRejoinDelay is the longest time before a bot tries again after a disconnect or a refusal.
	maxRejoinDelay = 4 * time.Second
	// maxSwitchDelay is the longest time between a bot's commands to switch servers.
	maxSwitchDelay = 90 * time.Second
	// maxStay is so short that the sleeping worlds wake and fall asleep many times during the faults.
	maxStay = 5 * time.Second
)

// offline is the destination of a bot that leaves and joins again. This causes logins during a
// fault, and brings bots to a new proxy.
const offline = ""

// destinations are the arguments of the bots' /server commands. Most bots stay in the lobbies.
var destinations = []string{hub, hub, hub, hub, hub, survival, creative, island, plots, modded, offline, offline}

// disconnect is the end of a connection of a bot that had been on a server.
type disconnect struct {
	at     time.Time
	player string
	// proxy and node name the pod that the bot was connected to.
	proxy, node string
	// server is the last server that the bot was on.
	server string
	// gameNode is the node of vanillaServer, for a bot that played there.
	gameNode string
	err      error
}

// crowd keeps bots on the network. It acts as their load balancer and connects each bot to a ready
// proxy's pod, so that it knows which proxy a disconnected bot was on.
type crowd struct {
	observer *observer
	sessions *mctest.SessionServer
	// switching makes the bots switch servers. It is false while their counts are checked.
	switching atomic.Bool
	bots      []atomic.Pointer[mctest.Bot]

	mu     sync.Mutex
	counts crowdCounts
}

// crowdCounts is what happened to the bots.
type crowdCounts struct {
	joins, transfers, moves int
	// failedJoins has the reason of each attempt to join that reached no server.
	failedJoins []string
	disconnects []disconnect
	// intrusions describes each arrival in a private world of other players.
	intrusions []string
}

func newCrowd(o *observer, sessions *mctest.SessionServer) *crowd {
	return &crowd{observer: o, sessions: sessions, bots: make([]atomic.Pointer[mctest.Bot], botCount)}
}

func botName(number int) string { return fmt.Sprintf("Bot%03d", number) }

// run lets the bots play until ctx ends.
func (c *crowd) run(ctx context.Context, seed uint64) {
	var players sync.WaitGroup
	for i := range c.bots {
		p := &player{crowd: c, name: botName(i + 1), plot: plotOf(i + 1), bot: &c.bots[i], random: rand.New(rand.NewPCG(seed, uint64(i+1)))}
		if i >= botCount-vanillaBots {
			p.host = vanillaHost
		}
		players.Go(func() {
			for sleep(ctx, p.delay(maxRejoinDelay)) {
				p.play(ctx)
			}
		})
	}
	players.Wait()
}

// perServer counts the bots on each server. The key "" counts those that are on no server.
func (c *crowd) perServer() map[string]int {
	count := map[string]int{}
	for i := range c.bots {
		server := ""
		if bot := c.bots[i].Load(); bot != nil {
			server = bot.Server()
		}
		count[server]++
	}
	return count
}

// outside names the bots that are on no server.
func (c *crowd) outside() []string {
	var names []string
	for i := range c.bots {
		if bot := c.bots[i].Load(); bot == nil || bot.Server() == "" {
			names = append(names, botName(i+1))
		}
	}
	return names
}

func (c *crowd) record(change func(*crowdCounts)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change(&c.counts)
}

func (c *crowd) totals() crowdCounts {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts
}

// player is one member of a crowd.
type player struct {
	crowd  *crowd
	name   string
	bot    *atomic.Pointer[mctest.Bot]
	random *rand.Rand
	// plot is the private world of which the player is a member.
	plot string
	// host is vanillaHost or empty.
	host string

	// proxy is the pod of the current connection.
	proxy corev1.Pod
	// server is the last server since the player joined. It is empty until the player reaches one.
	server string
	// gameNode is the node of vanillaServer when the player reached it.
	gameNode string
}

// play joins the network, follows transfers, and records how the visit ended.
func (p *player) play(ctx context.Context) {
	p.server = ""
	settings := mctest.BotSettings{Account: p.crowd.sessions.AccountOf(p.name), Host: p.host, Moves: 1}
	err := p.connect(ctx, settings)
	for transfer, ok := errors.AsType[*mctest.TransferError](err); ok; transfer, ok = errors.AsType[*mctest.TransferError](err) {
		p.crowd.record(func(c *crowdCounts) { c.transfers++ })
		settings.Intent, settings.Cookies = protocol.IntentTransfer, transfer.Cookies
		err = p.connect(ctx, settings)
	}
	if ctx.Err() != nil || errors.Is(err, mctest.ErrLeft) {
		return
	}
	p.crowd.record(func(c *crowdCounts) {
		if p.server == "" {
			c.failedJoins = append(c.failedJoins, p.reasonOf(err))
			return
		}
		c.disconnects = append(c.disconnects, disconnect{
			at: time.Now(), player: p.name, proxy: p.proxy.Name, node: p.proxy.Spec.NodeName, server: p.server, gameNode: p.gameNode, err: err,
		})
	})
}

// reasonOf describes a failed attempt to join in one line, without the player's name and addresses.
func (p *player) reasonOf(err error) string {
	if kick, ok := errors.AsType[*mctest.DisconnectError](err); ok {
		return strings.Join(strings.Fields(strings.ReplaceAll(kick.Reason.String(), p.name, "NAME")), " ")
	}
	return "no proxy answered"
}

// connect runs one connection to a proxy, and returns why it ended.
func (p *player) connect(ctx context.Context, settings mctest.BotSettings) error {
	ready := slices.DeleteFunc(p.crowd.observer.latest().podsWithRole(naming.RoleProxy), func(pod corev1.Pod) bool { return !podstatus.Available(&pod) })
	if len(ready) == 0 {
		return errors.New("no proxy is ready")
	}
	p.proxy = ready[p.random.IntN(len(ready))]
	settings.Address = net.JoinHostPort(p.proxy.Status.PodIP, strconv.Itoa(int(podspec.ProxyPort)))
	dialCtx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	bot, err := mctest.Join(dialCtx, settings)
	if err != nil {
		return err
	}
	defer bot.Leave()
	p.bot.Store(bot)
	return p.follow(ctx, bot)
}

// follow tracks the bot's server and types its commands until the connection ends.
func (p *player) follow(ctx context.Context, bot *mctest.Bot) error {
	poll := time.NewTicker(250 * time.Millisecond)
	defer poll.Stop()
	endOfStay := time.NewTicker(maxStay)
	defer endOfStay.Stop()
	nextSwitch := time.After(p.delay(maxSwitchDelay))
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-bot.Done():
			return bot.Err()
		case <-poll.C:
			p.noteServer(bot.Server())
		case <-endOfStay.C:
			if isInGroup(bot.Server(), island) || isInGroup(bot.Server(), plots) {
				// After a failure, the next tick repeats the command.
				_ = bot.Command("server " + hub)
			}
		case <-nextSwitch:
			nextSwitch = time.After(p.delay(maxSwitchDelay))
			p.goTo(bot, destinations[p.random.IntN(len(destinations))])
		}
	}
}

// goTo does nothing unless the bot is on a server, so that leaving never hides a failure.
func (p *player) goTo(bot *mctest.Bot, destination string) {
	switch {
	case !p.crowd.switching.Load() || bot.Server() == "":
	case destination == offline:
		bot.Leave()
	case p.host == vanillaHost:
		// These players cannot switch servers.
	default:
		// The command fails if the bot has just begun to switch servers.
		_ = bot.Command("server " + destination)
	}
}

func (p *player) noteServer(server string) {
	if server == "" || server == p.server {
		return
	}
	p.crowd.record(func(c *crowdCounts) {
		if p.server == "" {
			c.joins++
		} else {
			c.moves++
		}
		if isInGroup(server, plots) && server != p.plot {
			c.intrusions = append(c.intrusions, p.name+" on "+server)
		}
	})
	if server == vanillaServer {
		p.gameNode = p.crowd.observer.latest().nodeOf(server)
	}
	p.server = server
}

func (p *player) delay(longest time.Duration) time.Duration {
	return time.Duration(p.random.Int64N(int64(longest)))
}

func isInGroup(server, group string) bool { return strings.HasPrefix(server, group+"-") }

// sleep waits for a duration. It returns false if ctx ends first.
func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return ctx.Err() == nil
	}
}
