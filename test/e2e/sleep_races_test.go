// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"golang.org/x/sync/errgroup"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("Many logins", Label("sleep", slowLabel, ownTargetLabel), orderSleep, func() {
	It("race the stop of a world, and no player is lost", func(ctx SpecContext) {
		groups := []string{"race-a", "race-b", "race-c", "race-d", "race-e", "race-f"}
		specs := map[string]string{}
		for _, group := range groups {
			specs[group] = guestbookGame + sleepsAtOnce
		}
		network := startWorldNetwork(ctx, groups[0], specs)
		races := runRaces(ctx, network, groups, *raceCount)
		for stage := range stageCount {
			Expect(countRaces(races, stage, atLogin)).To(BeNumerically(">", 0), "logins %s", stage)
			Expect(countRaces(races, stage, fromLobby)).To(BeNumerically(">", 0), "uses of /server %s", stage)
		}
	})
})

// entrance is the way in which a player asks for a world.
type entrance string

const (
	atLogin   entrance = "login"
	fromLobby entrance = "/server"
)

const stageCount = framework.PodGone + 1

// raceOffsets has the range of a race's offset for each stage. An offset counts from the start of
// the stage. For an open door, it counts from the time at which the door is due to close.
var raceOffsets = [stageCount]struct{ from, to time.Duration }{
	framework.DoorOpen:   {-150 * time.Millisecond, 20 * time.Millisecond},
	framework.DoorClosed: {0, 20 * time.Millisecond},
	framework.Saving:     {0, time.Second},
	framework.PodGone:    {0, 200 * time.Millisecond},
}

// race is one player's request for a world that is falling asleep.
type race struct {
	player   string
	entrance entrance
	// aim and offset are the planned time of the request.
	aim    framework.StopStage
	offset time.Duration

	// hit is the stage that the world had reached at the request.
	hit framework.StopStage
	// restarted is true if the player got a new pod.
	restarted bool
}

// planRaces spreads races evenly over the stages and entrances, in a random order.
func planRaces(seed uint64, count int) []race {
	random := rand.New(rand.NewPCG(seed, 0))
	races := make([]race, count)
	for i, slot := range random.Perm(count) {
		aim := framework.StopStage(slot) % stageCount
		span := raceOffsets[aim]
		races[i] = race{
			player: fmt.Sprintf("Racer%03d", i+1), entrance: []entrance{atLogin, fromLobby}[slot/int(stageCount)%2],
			aim: aim, offset: span.from + time.Duration(random.Int64N(int64(span.to-span.from))),
		}
	}
	return races
}

// runRaces runs races on the guestbook worlds of the groups side by side, and prints their stages.
func runRaces(ctx context.Context, network *worldNetwork, groups []string, count int) []race {
	GinkgoHelper()
	seed := cmp.Or(*raceSeed, uint64(rand.Uint32()))
	GinkgoWriter.Printf("%d races with SEED=%d\n", count, seed)
	races, began := planRaces(seed, count), time.Now()
	tracks, trackCtx := errgroup.WithContext(ctx)
	var finished atomic.Int32
	for first, group := range groups {
		tracks.Go(func() error {
			track := &raceTrack{network: network, group: group, world: group + "-0"}
			defer track.leave()
			err := track.open(trackCtx)
			for i := first; i < count && err == nil; i += len(groups) {
				if err = track.run(trackCtx, &races[i]); err != nil {
					err = fmt.Errorf("race %+v on %s: %w", races[i], track.world, err)
				} else if done := finished.Add(1); done%20 == 0 {
					GinkgoWriter.Printf("%d races after %s\n", done, time.Since(began).Round(time.Second))
				}
			}
			return err
		})
	}
	Expect(tracks.Wait()).To(Succeed(), "SEED=%d", seed)
	Expect(network.Violations()).To(Succeed(), "SEED=%d", seed)
	for _, group := range groups {
		expectNoFailures(ctx, group)
	}
	AddReportEntry(fmt.Sprintf("%d races with SEED=%d in %s", count, seed, time.Since(began).Round(time.Second)), formatRaces(races))
	return races
}

func countRaces(races []race, stage framework.StopStage, way entrance) int {
	return len(slices.DeleteFunc(slices.Clone(races), func(r race) bool { return r.hit != stage || r.entrance != way }))
}

func formatRaces(races []race) string {
	var table strings.Builder
	fmt.Fprintf(&table, "%-30s %7s %7s %9s\n", "", atLogin, fromLobby, "same pod")
	for stage := range stageCount {
		samePod := slices.DeleteFunc(slices.Clone(races), func(r race) bool { return r.hit != stage || r.restarted })
		fmt.Fprintf(&table, "%-30s %7d %7d %9d\n", stage, countRaces(races, stage, atLogin), countRaces(races, stage, fromLobby), len(samePod))
	}
	return table.String()
}

// raceTrack runs the races of one world in sequence. Each player keeps the world awake until the
// next race begins.
type raceTrack struct {
	network      *worldNetwork
	group, world string
	// resident is the player in the world, and racer the player who is about to ask for it.
	resident, racer *mctest.Bot
}

// open puts the first resident into the world.
func (t *raceTrack) open(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var err error
	if t.resident, err = t.network.login(ctx, strings.ReplaceAll(t.group, "-", "_"), t.group); err != nil {
		return err
	}
	note, err := waitForLine(ctx, t.resident, notePrefix)
	if err != nil {
		return err
	}
	return t.settle(ctx, t.resident, note)
}

func (t *raceTrack) leave() {
	for _, bot := range []*mctest.Bot{t.resident, t.racer} {
		if bot != nil {
			bot.Leave()
		}
	}
}

func (t *raceTrack) run(ctx context.Context, r *race) error {
	ctx, cancel := context.WithTimeout(ctx, 2*timeout)
	defer cancel()
	request, err := t.prepare(ctx, r)
	if err != nil {
		return err
	}
	if err := t.checkStayed(t.resident); err != nil {
		return err
	}
	pod := t.network.World(t.world).Pod.UID
	t.resident.Leave()
	if err := t.waitForAim(ctx, r); err != nil {
		return err
	}
	r.hit = t.network.World(t.world).Stage()
	if err := request(); err != nil {
		return err
	}
	if err := t.settle(ctx, t.racer, t.resident.Name()); err != nil {
		return err
	}
	r.restarted = t.network.World(t.world).Pod.UID != pod
	t.resident = t.racer
	return nil
}

// prepare returns the function with which the race's player asks for the world.
func (t *raceTrack) prepare(ctx context.Context, r *race) (func() error, error) {
	login := func(group string) error {
		var err error
		t.racer, err = t.network.login(ctx, r.player, group)
		return err
	}
	if r.entrance == atLogin {
		return func() error { return login(t.group) }, nil
	}
	if err := login(foyer); err != nil {
		return nil, err
	}
	return func() error { return t.racer.Command("server " + t.world) }, errorOf(t.racer.WaitServer(ctx))
}

func (t *raceTrack) waitForAim(ctx context.Context, r *race) error {
	world, err := t.network.WaitFor(ctx, t.world, "the time "+r.aim.String(), func(w framework.World) bool {
		if r.aim == framework.DoorOpen && w.Stage() == framework.DoorOpen {
			return w.Server.Status.EmptySince != nil
		}
		return w.Stage() >= r.aim
	})
	if err != nil {
		return err
	}
	delay := r.offset
	if world.Stage() == framework.DoorOpen {
		delay += time.Until(world.Server.Status.EmptySince.Add(sleepAfter))
	}
	return waiting.Sleep(ctx, clock.RealClock{}, delay)
}

// settle lets a bot sign the guestbook, and waits until the manager keeps the world open for it.
func (t *raceTrack) settle(ctx context.Context, bot *mctest.Bot, previous string) error {
	if err := signGuestbook(ctx, bot, previous); err != nil {
		return err
	}
	if err := waiting.Sleep(ctx, clock.RealClock{}, shortestStay); err != nil {
		return err
	}
	_, err := t.network.WaitFor(ctx, t.world, "an open door and a player", func(w framework.World) bool {
		return w.Stage() == framework.DoorOpen && w.Server.Status.EmptySince == nil && ptr.Deref(w.Server.Status.Players, 0) > 0
	})
	return cmp.Or(t.checkStayed(bot), err)
}

// checkStayed checks that a bot is in the world, and has not been moved since it arrived.
func (t *raceTrack) checkStayed(bot *mctest.Bot) error {
	if err := bot.Err(); err != nil {
		return fmt.Errorf("%s was disconnected: %w", bot.Name(), err)
	}
	if servers := visitedServers(bot); bot.Server() != t.world || slices.Index(servers, t.world) != len(servers)-1 {
		return fmt.Errorf("%s was moved out of the world; chat: %q", bot.Name(), bot.Lines())
	}
	return nil
}
