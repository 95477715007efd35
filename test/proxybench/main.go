// SPDX-License-Identifier: Apache-2.0

//go:build linux

// Command proxybench compares the proxy with haproxy in TCP mode, and with other given proxies. Each runs as its
// own process between the bots and the server double of this process. All traffic stays on the loopback interface.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// options holds the values of the command-line flags.
type options struct {
	loads        []load
	sizes        []int
	protocol     int32
	timing       timing
	repeats      int
	proxy, out   string
	withProfiles bool
	others       otherProxies
}

func main() {
	opts := options{loads: loads, sizes: []int{1, 3, fullSize}, protocol: newestProtocol(), timing: timing{grace: time.Second}}
	flag.Func("load", "comma-separated loads (default all): offline has small packets, online adds chunks and encryption, "+
		"burst is online with a server that sends to all players at once, and passed has chunks and a server that logs its players in", opts.setLoads)
	flag.Func("sizes", "comma-separated sizes, where 10 is the full load (default 1,3,10)", opts.setSizes)
	flag.DurationVar(&opts.timing.warmUp, "warm-up", time.Second, "duration of the traffic before each measurement")
	flag.DurationVar(&opts.timing.window, "window", 4*time.Second, "duration of each measurement")
	flag.IntVar(&opts.repeats, "repeats", 3, "number of measurements of each relay at each size")
	flag.StringVar(&opts.proxy, "proxy", "bin/proxybench/proxy", "path of the proxy's binary")
	flag.StringVar(&opts.out, "out", "bin/proxybench", "directory for the table, the plot, the logs and the profiles")
	flag.BoolVar(&opts.withProfiles, "profile", false, "also record CPU profiles with perf, in extra runs at the largest size; read them with perf report -i OUT/LOAD-proxy.perf")
	flag.Func("protocol", "protocol number of the bots (default the newest built-in one)", opts.setProtocol)
	opts.others.addFlags(flag.CommandLine)
	flag.Parse()
	// The bots and the server use at most one core, so that they do not delay the relay.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(400)

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := compare(ctx, opts); err != nil {
		fmt.Fprintln(os.Stderr, "proxybench:", err)
		os.Exit(1)
	}
}

func (o *options) setLoads(list string) error {
	o.loads = nil
	for name := range strings.SplitSeq(list, ",") {
		i := slices.IndexFunc(loads, func(l load) bool { return l.name == name })
		if i < 0 {
			return errors.New("use online, burst, offline or passed")
		}
		o.loads = append(o.loads, loads[i])
	}
	return nil
}

func (o *options) setSizes(list string) error {
	o.sizes = nil
	for text := range strings.SplitSeq(list, ",") {
		size, err := strconv.Atoi(text)
		if err != nil || size < 1 {
			return errors.New("use positive integers, for example 1,3,10")
		}
		o.sizes = append(o.sizes, size)
	}
	slices.Sort(o.sizes)
	return nil
}

func (o *options) setProtocol(text string) error {
	number, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return errors.New("use a protocol number, for example 769")
	}
	o.protocol = int32(number)
	_, err = loadPacketID(o.protocol)
	return err
}

// trial returns the trial of a load at a size.
func (o *options) trial(load load, size int) trial {
	return trial{load: load, players: load.players * size / fullSize, protocol: o.protocol, timing: o.timing, out: o.out}
}

// compare runs all measurements and writes the table and the plot.
func compare(ctx context.Context, opts options) error {
	if opts.repeats < 1 || opts.timing.window < tick || opts.timing.warmUp < 0 {
		return fmt.Errorf("-repeats must be at least 1, -window at least %s, and -warm-up at least 0s", tick)
	}
	if err := os.MkdirAll(opts.out, 0o755); err != nil {
		return err
	}
	if len(opts.others) > 0 {
		return compareOthers(ctx, opts)
	}
	var reports []loadReport
	for _, load := range opts.loads {
		report, err := measureLoad(ctx, opts, load)
		if err != nil {
			return err
		}
		reports = append(reports, report)
	}
	text := table(reports)
	fmt.Print("\n", text)
	fmt.Fprintf(os.Stderr, "\nThe table and the plot are relay.md and relay.svg in %s.\n", opts.out)
	return errors.Join(
		os.WriteFile(filepath.Join(opts.out, "relay.md"), []byte(text), 0o644),
		os.WriteFile(filepath.Join(opts.out, "relay.svg"), figure(reports).SVG(), 0o644),
	)
}

// measureLoad measures both relays at every size. They alternate, so that a change of the machine's
// speed affects both.
func measureLoad(ctx context.Context, opts options, load load) (loadReport, error) {
	report := loadReport{load: load}
	ours := spawnery(opts.proxy)
	var base trial
	for _, size := range opts.sizes {
		base = opts.trial(load, size)
		row := comparison{size: size, players: base.players}
		for range opts.repeats {
			pair, err := base.runEach(ctx, ours, haproxy)
			if err != nil {
				return report, err
			}
			row.ours, row.haproxy = append(row.ours, pair[0]), append(row.haproxy, pair[1])
		}
		report.rows = append(report.rows, row)
	}
	var err error
	if report.direct, err = base.runEach(ctx, direct); err != nil || !opts.withProfiles {
		return report, err
	}
	base.withProfile = true
	_, err = base.runEach(ctx, ours, haproxy)
	return report, err
}
