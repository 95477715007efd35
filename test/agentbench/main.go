// SPDX-License-Identifier: Apache-2.0

// Command agentbench measures the memory of the agent's binary on Linux, idle, with players and with a busy
// log. The server double, the bots and a fake manager run in this process, on the loopback interface.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
)

const (
	// probes is the number of readiness probes in an hour. A new agent has not yet filled its heap
	// with garbage, so it gets them before each measurement.
	probes       = 1800
	trialTimeout = time.Minute
)

// options holds the values of the command-line flags.
type options struct {
	agent                   string
	players, repeats, cores int
	logging                 time.Duration
}

func main() {
	var opts options
	flag.StringVar(&opts.agent, "agent", "bin/agentbench/agent", "path of the agent's binary")
	flag.IntVar(&opts.players, "players", 100, "number of players in the second measurement")
	flag.IntVar(&opts.repeats, "repeats", 3, "number of agents that are measured, one after another")
	flag.IntVar(&opts.cores, "cores", 16, "number of cores of the simulated node, which the agent gets as GOMAXPROCS")
	flag.DurationVar(&opts.logging, "logging", 20*time.Second, "time for which the game logs 10 MB a minute in the third measurement")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := run(ctx, opts); err != nil {
		fmt.Fprintln(os.Stderr, "agentbench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, opts options) error {
	if min(opts.players, opts.repeats, opts.cores) < 1 {
		return errors.New("-players, -repeats and -cores must be at least 1")
	}
	var idle, full, logging []procstat.Usage
	var millicores []float64
	for range opts.repeats {
		usages, err := trial(ctx, opts)
		if err != nil {
			return err
		}
		idle, full, logging = append(idle, usages[0]), append(full, usages[1]), append(logging, usages[2])
		millicores = append(millicores, 1000*(usages[2].CPU-usages[1].CPU).Seconds()/opts.logging.Seconds())
	}
	players := strconv.Itoa(opts.players)
	fmt.Print("| players | resident, MiB | anonymous, MiB |\n|--:|--:|--:|\n", row("0", idle), row(players, full), row(players+", and a busy log", logging))
	fmt.Printf("\nWith the busy log, the agent used %s millicores.", medianWithRange(millicores))
	fmt.Printf("\nValues are medians of %d agents, with their range in brackets.\n", opts.repeats)
	return nil
}

// trial measures a new agent without players, with them, and then with a busy log.
func trial(ctx context.Context, opts options) ([]procstat.Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout+opts.logging)
	defer cancel()
	p := &pod{}
	defer p.close()
	if err := p.start(ctx, opts); err != nil {
		return nil, fmt.Errorf("starting the pod: %w", err)
	}
	var usages []procstat.Usage
	for _, players := range []int{0, opts.players} {
		usage, err := p.measure(ctx, players)
		if err != nil {
			return nil, fmt.Errorf("with %d players: %w; the agent's log:\n%s", players, err, p.log())
		}
		usages = append(usages, usage)
	}
	if err := p.writeLog(ctx, opts.logging); err != nil {
		return nil, fmt.Errorf("writing the game's log: %w", err)
	}
	usage, err := procstat.Read(p.pid)
	return append(usages, usage), err
}

func row(players string, usages []procstat.Usage) string {
	var resident, anonymous []float64
	for _, usage := range usages {
		resident, anonymous = append(resident, procstat.MiB(usage.Resident)), append(anonymous, procstat.MiB(usage.Anonymous))
	}
	return fmt.Sprintf("| %s | %s | %s |\n", players, medianWithRange(resident), medianWithRange(anonymous))
}

func medianWithRange(values []float64) string {
	slices.Sort(values)
	n := len(values)
	return fmt.Sprintf("%.1f (%.1f–%.1f)", (values[(n-1)/2]+values[n/2])/2, values[0], values[n-1])
}
