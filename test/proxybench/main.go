// SPDX-License-Identifier: Apache-2.0

//go:build linux

// Command proxybench compares the proxy with haproxy in TCP mode, or with a given proxy. Each runs as its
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
	timing       timing
	repeats      int
	proxy, out   string
	withProfiles bool
	other        otherProxy
}

func main() {
	opts := options{loads: loads, sizes: []int{1, 3, fullSize}, timing: timing{grace: time.Second}}
	flag.Func("load", "comma-separated loads (default all): offline has small packets, online adds chunks and encryption, "+
		"burst is online with a server that sends to all players at once, and passed has chunks and a server that logs its players in", opts.setLoads)
	flag.Func("sizes", "comma-separated sizes, where 10 is the full load (default 1,3,10)", opts.setSizes)
	flag.DurationVar(&opts.timing.warmUp, "warm-up", time.Second, "duration of the traffic before each measurement")
	flag.DurationVar(&opts.timing.window, "window", 4*time.Second, "duration of each measurement")
	flag.IntVar(&opts.repeats, "repeats", 3, "number of measurements of each relay at each size")
	flag.StringVar(&opts.proxy, "proxy", "bin/proxybench/proxy", "path of the proxy's binary")
	flag.StringVar(&opts.out, "out", "bin/proxybench", "directory for the table, the plot, the logs and the profiles")
	flag.BoolVar(&opts.withProfiles, "profile", false, "also record CPU profiles with perf, in extra runs at the largest size; read them with perf report -i OUT/LOAD-proxy.perf")
	flag.StringVar(&opts.other.command, "other", "", "instead of haproxy, measure this command alone and in front of the proxy; "+
		"it is split at spaces and runs in a new directory, and a script must end with exec; {listen} and {backend} become addresses, "+
		"{secret} the forwarding secret, {online} true or false, and {session-server} the URL of the mock session server")
	flag.StringVar(&opts.other.files, "other-files", "", "directory whose files are copied to the working directory of -other, with the same placeholders")
	flag.BoolVar(&opts.other.forwards, "other-forwards", false, "-other logs the players in and uses modern forwarding, as Velocity does; otherwise it copies bytes")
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

// compare runs all measurements and writes the table and the plot.
func compare(ctx context.Context, opts options) error {
	if opts.repeats < 1 || opts.timing.window < tick || opts.timing.warmUp < 0 {
		return fmt.Errorf("-repeats must be at least 1, -window at least %s, and -warm-up at least 0s", tick)
	}
	if err := os.MkdirAll(opts.out, 0o755); err != nil {
		return err
	}
	if opts.other != (otherProxy{}) {
		return compareOther(ctx, opts)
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
	base := trial{load: load, timing: opts.timing, out: opts.out}
	for _, size := range opts.sizes {
		base.players = load.players * size / fullSize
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
