// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
)

// setupTimeout limits the start of a relay and the logins. On a busy machine, a JVM needs more than a minute.
const setupTimeout = 3 * time.Minute

type timing struct {
	warmUp, window time.Duration
	// grace is how long after the end of the window a packet still counts as delivered.
	grace time.Duration
}

// trial describes one measurement. Each has a new relay process, a new server and new bots.
type trial struct {
	load        load
	players     int
	protocol    int32 // of the bots
	timing      timing
	out         string
	withProfile bool
}

// result is the outcome of a trial.
type result struct {
	cores, ownCores float64 // of the relay, and of the bots and the server
	peakMiB         float64
	delays          []time.Duration // of small packets from the server to a bot; sorted
	// scheduled and delivered count the packets of the load in both directions.
	scheduled, delivered int
}

// delay returns a quantile of the delays in milliseconds.
func (r result) delay(quantile float64) float64 {
	if len(r.delays) == 0 {
		return math.NaN()
	}
	return r.delays[int(math.Ceil(quantile*float64(len(r.delays))))-1].Seconds() * 1000
}

// runEach runs the trial once with each relay, and prints the progress.
func (t trial) runEach(ctx context.Context, relays ...relay) (results, error) {
	var all results
	for _, relay := range relays {
		name := fmt.Sprintf("%s, %d players, relay %s", t.load.name, t.players, relay.name)
		r, err := t.run(ctx, relay)
		if err != nil {
			return nil, fmt.Errorf("%s: %w (see %s)", name, err, t.logPath(relay))
		}
		fmt.Fprintf(os.Stderr, "%s: %.3f cores (bots and server %.2f), delay %.2f ms, p99 %.2f ms, p99.9 %.2f ms, %d of %d packets\n",
			name, r.cores, r.ownCores, r.delay(0.5), r.delay(0.99), r.delay(0.999), r.delivered, r.scheduled)
		all = append(all, r)
	}
	return all, nil
}

func (t trial) logPath(relay relay) string { return filepath.Join(t.out, relay.name+".log") }

func (t trial) run(ctx context.Context, relay relay) (result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	bed := &testbed{trial: t}
	defer bed.close()
	if err := bed.open(ctx, relay); err != nil {
		return result{}, err
	}
	setup, cancelSetup := context.WithTimeout(ctx, setupTimeout)
	defer cancelSetup()
	address, err := relay.start(setup, bed)
	if err != nil {
		return result{}, fmt.Errorf("starting the relay: %w", err)
	}
	var bots crowd
	defer bots.leave()
	if err := bots.join(setup, address, bed); err != nil {
		return result{}, fmt.Errorf("joining: %w", err)
	}
	if t.withProfile {
		if err := bed.startProfile(filepath.Join(t.out, t.load.name+"-"+relay.name+".perf")); err != nil {
			return result{}, err
		}
	}
	r, err := bed.measure(ctx, &bots)
	return r, errors.Join(err, bots.err(), ctx.Err())
}

func (t *testbed) open(ctx context.Context, relay relay) error {
	var err error
	if t.dir, err = os.MkdirTemp("", "proxybench"); err != nil {
		return err
	}
	t.cleanups = append(t.cleanups, func() { _ = os.RemoveAll(t.dir) })
	if t.log, err = os.Create(t.logPath(relay)); err != nil {
		return err
	}
	t.cleanups = append(t.cleanups, func() { _ = t.log.Close() })
	if t.sessions, err = mctest.StartSessionServer(ctx); err != nil {
		return err
	}
	// Gate 0.91.0 does not answer a server's cookie request during the login.
	settings := mctest.Settings{MaxPlayers: t.players, Off: mctest.RequestLoginCookie}
	if !t.load.passed {
		settings.ForwardingSecret = relay.forwardingSecret
	}
	if t.server, err = mctest.Start(ctx, settings); err != nil {
		return err
	}
	t.cleanups = append(t.cleanups, func() { t.server.Stop(); <-t.server.Done() })
	return nil
}

func (t *testbed) close() {
	for _, cleanup := range slices.Backward(t.cleanups) {
		cleanup()
	}
}

// startProfile records the relay with perf, which also sees the time in the kernel.
func (t *testbed) startProfile(file string) error {
	perf := exec.Command("perf", "record", "--quiet", "-g", "-F", "2000", "-p", strconv.Itoa(t.pids[0]), "-o", file)
	perf.Stderr = os.Stderr
	if err := perf.Start(); err != nil {
		return fmt.Errorf("starting perf: %w", err)
	}
	t.cleanups = append(t.cleanups, func() {
		_ = perf.Process.Signal(os.Interrupt)
		_ = perf.Wait()
	})
	return nil
}

// measure sends the load. If the machine cannot keep up with it, not all packets are delivered.
func (t *testbed) measure(ctx context.Context, bots *crowd) (result, error) {
	g := newGenerator(t.load, t.server, bots)
	ctx, cancel := context.WithTimeout(ctx, t.timing.warmUp+t.timing.window+t.timing.grace)
	defer cancel()
	warmUp, window := g.stepsIn(t.timing.warmUp), g.stepsIn(t.timing.window)
	if err := g.sendUntil(ctx, warmUp); err != nil {
		return result{}, err
	}
	bots.startRecording(window)
	start, relayCPU, ownCPU := time.Now(), cpuTime(t.pids...), cpuTime(os.Getpid())
	if err := g.sendUntil(ctx, warmUp+window); err != nil {
		return result{}, err
	}
	elapsed := time.Since(start).Seconds()
	r := result{cores: (cpuTime(t.pids...) - relayCPU) / elapsed, ownCores: (cpuTime(os.Getpid()) - ownCPU) / elapsed}
	r.scheduled = g.packetsIn(warmUp + window)
	// Packets that miss the deadline are a result and not an error.
	_ = poll(ctx, func() bool {
		r.delivered = bots.received() + t.server.Moves()
		return r.delivered >= r.scheduled
	})
	r.delays = bots.sortedDelays()
	for _, pid := range t.pids {
		usage, err := procstat.Read(pid)
		if err != nil {
			return r, err
		}
		r.peakMiB += procstat.MiB(usage.PeakResident)
	}
	return r, nil
}

// cpuTime returns the CPU seconds of all threads of the processes, or NaN if one of them has ended.
// The steps of 10 ms in procstat are too coarse for the small loads.
func cpuTime(pids ...int) float64 {
	// This is the ID that clock_getcpuclockid(3) returns.
	const schedulerClock = 2
	var sum time.Duration
	for _, pid := range pids {
		var t unix.Timespec
		if unix.ClockGettime(int32(^pid<<3|schedulerClock), &t) != nil {
			return math.NaN()
		}
		sum += time.Duration(t.Nano())
	}
	return sum.Seconds()
}
