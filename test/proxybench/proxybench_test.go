// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"flag"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// This is the short form of the benchmark. It checks counts and no times.
func TestProxyDeliversEveryPacketOfEachLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("the test runs every load of the benchmark")
	}
	binary := filepath.Join(t.TempDir(), "proxy")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", binary, "../../cmd/proxy").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	const players, ticks = 5, 8
	want := map[string]int{"online": players * (2*ticks + 2), "burst": players * (2*ticks + 2), "offline": players * 2 * ticks, "passed": players * (2*ticks + 2)}
	for _, load := range loads {
		t.Run(load.name, func(t *testing.T) {
			short := trial{load: load, players: players, protocol: newestProtocol(), timing: timing{window: ticks * tick, grace: time.Minute}, out: t.TempDir()}
			got, err := short.run(t.Context(), spawnery(binary))
			if err != nil {
				t.Fatal(err)
			}
			if got.scheduled != want[load.name] || got.delivered != got.scheduled {
				t.Errorf("%d of %d packets were delivered, want %d", got.delivered, got.scheduled, want[load.name])
			}
			if len(got.delays) != players*ticks {
				t.Errorf("%d delays were recorded, want %d", len(got.delays), players*ticks)
			}
		})
	}
	t.Run("with another proxy", func(t *testing.T) {
		files := filepath.Join(t.TempDir(), "copier")
		if err := os.CopyFS(files, fstest.MapFS{"backend": {Data: []byte("{backend}")}}); err != nil {
			t.Fatal(err)
		}
		other := otherProxy{command: os.Args[0] + " " + copyBytesArgument + " {listen}", files: files}
		short := trial{load: loads[0], players: players, protocol: newestProtocol(), timing: timing{window: ticks * tick, grace: time.Minute}, out: t.TempDir()}
		rows, err := measureEach(t.Context(), short, []relay{other.alone(), other.inFrontOf(binary)}, 1)
		if err != nil {
			t.Fatal(err)
		}
		if got := otherTable(rows); !regexp.MustCompile(`online \| 5 \| copier .* 100 \|\n.* copier\+proxy .* 100 \|\n`).MatchString(got) {
			t.Errorf("table:\n%s\nwant a row for each relay, with all packets delivered", got)
		}
	})
}

// copyBytesArgument makes the test binary a TCP relay.
const copyBytesArgument = "copy-bytes"

func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == copyBytesArgument {
		panic(copyBytes(os.Args[2]))
	}
	m.Run()
}

// copyBytes relays connections to the address in the file "backend".
func copyBytes(address string) error {
	backend, err := os.ReadFile("backend")
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	for {
		client, err := listener.Accept()
		if err != nil {
			return err
		}
		server, err := net.Dial("tcp", string(backend))
		if err != nil {
			return err
		}
		go func() { _, _ = io.Copy(server, client); server.Close() }()
		go func() { _, _ = io.Copy(client, server); client.Close() }()
	}
}

func TestOtherProxyThatCannotRunIsAnError(t *testing.T) {
	for want, other := range map[string]otherProxy{
		"-other needs the command":         {forwards: true},
		"executable file not found":        {command: "no-such-proxy"},
		"-other-files must be a directory": {command: "true", files: filepath.Join(t.TempDir(), "missing")},
	} {
		err := compareOthers(t.Context(), options{others: otherProxies{other}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("compareOthers(%+v) = %v, want %q", other, err, want)
		}
	}
}

func TestOtherProxyThatExitsIsAnError(t *testing.T) {
	_, err := trial{load: loads[0], players: 1, out: t.TempDir()}.run(t.Context(), otherProxy{command: "true"}.alone())
	if want := "must stay in the foreground"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("run() = %v, want %q", err, want)
	}
}

func parseOthers(line string) (otherProxies, error) {
	var others otherProxies
	flags := flag.NewFlagSet("", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	others.addFlags(flags)
	err := flags.Parse(strings.Fields(line))
	return others, err
}

func TestFlagsDescribeThePrecedingOtherProxy(t *testing.T) {
	got, err := parseOthers("-other java -other-files velocity -other-forwards -other socat")
	want := otherProxies{{command: "java", files: "velocity", forwards: true}, {command: "socat"}}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(otherProxy{})); err != nil || diff != "" {
		t.Errorf("error = %v, difference:\n%s", err, diff)
	}
	if _, err := parseOthers("-other-forwards -other java"); err == nil {
		t.Error("-other-forwards before -other was accepted, want an error")
	}
}

func TestOneRunHasAllRelaysWithDistinctNames(t *testing.T) {
	others := otherProxies{{command: "true", files: "velocity/"}, {command: "false"}}
	relays, err := others.relays("proxy")
	var got []string
	for _, r := range relays {
		got = append(got, r.name)
	}
	want := []string{"proxy", "haproxy", "velocity", "velocity+proxy", "false", "false+proxy"}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error = %v, difference:\n%s", err, diff)
	}
	others = append(others, others[0])
	if _, err := others.relays("proxy"); err == nil {
		t.Error("two relays with the same name were accepted, want an error")
	}
}

func TestChunksCompressLikeTerrain(t *testing.T) {
	for seed := range uint64(distinctChunks) {
		if percent := 100 * len(mctest.ChunkFrame(0, seed)) / mctest.ChunkSize; percent < 27 || percent > 30 {
			t.Errorf("chunk %d compresses to %d %%, want about 28", seed, percent)
		}
	}
}

func TestTableHasMediansAndRatiosOfEachRepeat(t *testing.T) {
	run := func(cores float64, delayMillis, delivered int) result {
		return result{cores: cores, peakMiB: 100 * cores, delays: []time.Duration{0, time.Duration(delayMillis) * time.Millisecond}, scheduled: 10000, delivered: delivered}
	}
	got := table([]loadReport{{load: loads[0], direct: results{run(0, 1, 0)}, rows: []comparison{{
		size: 3, players: 90,
		ours:    results{run(0.6, 2, 10000), run(0.2, 8, 9999), run(0.3, 3, 10000)},
		haproxy: results{run(0.2, 2, 10000), run(0.2, 1, 10000), run(0.1, 2, 10000)},
	}}}})
	const want = "| online 3× | 90 | 0.300 / 0.200 | 3.00 (1.00–3.00) | 3.00 / 2.00 | 1.50 (1.00–8.00) | 30 / 20 | 99.9 / 100 |\n"
	if !strings.Contains(got, want) {
		t.Errorf("table:\n%s\nwant the row:\n%s", got, want)
	}
}
