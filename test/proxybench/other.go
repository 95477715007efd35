// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

// upstreamSecret is the secret between another proxy and ours. It must differ from the server's.
const upstreamSecret = "an upstream secret"

// otherProxy is a program that the command line names.
type otherProxy struct {
	// command and the files in the directory files may contain placeholders.
	command, files string
	// forwards is true if the program logs the players in and uses modern forwarding. Otherwise it
	// copies bytes.
	forwards bool
}

func (o otherProxy) validate() error {
	words := strings.Fields(o.command)
	if len(words) == 0 {
		return errors.New("-other needs the command that starts a proxy")
	}
	if _, err := exec.LookPath(words[0]); err != nil {
		return fmt.Errorf("-other: %w", err)
	}
	if o.files == "" {
		return nil
	}
	if _, err := os.ReadDir(o.files); err != nil {
		return fmt.Errorf("-other-files must be a directory: %w", err)
	}
	return nil
}

// alone puts the program between the bots and the server.
func (o otherProxy) alone() relay {
	r := relay{name: "other", start: func(ctx context.Context, t *testbed) (string, error) {
		return o.start(ctx, t, t.server.Address(), secret)
	}}
	if o.forwards {
		r.forwardingSecret = secret
	}
	return r
}

// inFrontOf puts the program between the bots and our proxy.
func (o otherProxy) inFrontOf(binary string) relay {
	return relay{name: "both", forwardingSecret: secret, start: func(ctx context.Context, t *testbed) (string, error) {
		t.behindUpstream = o.forwards
		ours, err := spawnery(binary).start(ctx, t)
		if err != nil {
			return "", err
		}
		return o.start(ctx, t, ours, upstreamSecret)
	}}
}

// start runs the program in a new directory with its files, and returns its address.
func (o otherProxy) start(ctx context.Context, t *testbed, backend, backendSecret string) (string, error) {
	address := loopback.Address()
	placeholders := strings.NewReplacer(
		"{listen}", address, "{backend}", backend, "{secret}", backendSecret,
		"{online}", strconv.FormatBool(t.load.online), "{session-server}", t.sessions.URL(),
	)
	dir := filepath.Join(t.dir, "other")
	if err := o.writeFiles(dir, placeholders); err != nil {
		return "", err
	}
	words := strings.Fields(o.command)
	for i := range words {
		words[i] = placeholders.Replace(words[i])
	}
	// A relative path must not be resolved in the new directory.
	program, err := exec.LookPath(words[0])
	if err == nil {
		program, err = filepath.Abs(program)
	}
	if err != nil {
		return "", err
	}
	if err := t.launchIn(dir, program, words[1:]...); err != nil {
		return "", err
	}
	return address, t.awaitListener(ctx, address)
}

func (o otherProxy) writeFiles(dir string, placeholders *strings.Replacer) error {
	if o.files == "" {
		return os.Mkdir(dir, 0o700)
	}
	files := os.DirFS(o.files)
	return fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return os.Mkdir(filepath.Join(dir, path), 0o700)
		}
		content, err := fs.ReadFile(files, path)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, path), []byte(placeholders.Replace(string(content))), 0o600)
	})
}

// compareOther measures the other proxy, ours, and both in a row, and writes the table.
func compareOther(ctx context.Context, opts options) error {
	if opts.withProfiles {
		return errors.New("-profile cannot be combined with -other")
	}
	if err := opts.other.validate(); err != nil {
		return err
	}
	relays := []relay{opts.other.alone(), spawnery(opts.proxy), opts.other.inFrontOf(opts.proxy)}
	var rows []otherRow
	for _, load := range opts.loads {
		for _, size := range opts.sizes {
			measured, err := measureEach(ctx, trial{load: load, players: load.players * size / fullSize, timing: opts.timing, out: opts.out}, relays, opts.repeats)
			if err != nil {
				return err
			}
			rows = append(rows, measured...)
		}
	}
	text := otherTable(rows)
	fmt.Print("\n", text)
	fmt.Fprintf(os.Stderr, "\nThe table is other.md in %s.\n", opts.out)
	return os.WriteFile(filepath.Join(opts.out, "other.md"), []byte(text), 0o644)
}

// otherRow holds the repeats of one trial with one relay.
type otherRow struct {
	trial   trial
	relay   string
	results results
}

// measureEach lets the relays alternate, so that a change of the machine's speed affects all.
func measureEach(ctx context.Context, t trial, relays []relay, repeats int) ([]otherRow, error) {
	rows := make([]otherRow, len(relays))
	for range repeats {
		round, err := t.runEach(ctx, relays...)
		if err != nil {
			return nil, err
		}
		for i, r := range round {
			rows[i] = otherRow{t, relays[i].name, append(rows[i].results, r)}
		}
	}
	return rows, nil
}

func otherTable(rows []otherRow) string {
	var b strings.Builder
	b.WriteString("| load | players | relay | cores | median delay, ms | p99 delay, ms | peak RSS, MiB | delivered, % |\n")
	b.WriteString("|---|---|---|---|---|---|---|---|\n")
	for _, row := range rows {
		rs := row.results
		fmt.Fprintf(&b, "| %s | %d | %s | %s | %.2f | %s | %.0f | %g |\n", row.trial.load.name, row.trial.players, row.relay,
			rs.sample(cores).withRange(), rs.sample(func(r result) float64 { return r.delay(0.5) }).median(),
			rs.sample(p99).withRange(), rs.sample(peakMiB).median(), rs.percentDelivered())
	}
	b.WriteString("\nValues are medians, with their range in brackets. For both, the other proxy is in front, and cores and RSS are sums.\n")
	return b.String()
}
