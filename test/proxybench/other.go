// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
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

// otherProxies holds the programs in the order of the command line.
type otherProxies []otherProxy

func (all *otherProxies) addFlags(flags *flag.FlagSet) {
	flags.Func("other", "also measure this command, alone and in front of the proxy; repeat the flag for more programs; "+
		"it is split at spaces and runs in a new directory, and a script must end with exec; {listen} and {backend} become addresses, "+
		"{secret} the forwarding secret, {online} true or false, and {session-server} the URL of the mock session server",
		func(command string) error {
			*all = append(*all, otherProxy{command: command})
			return nil
		})
	flags.Func("other-files", "directory whose files are copied to the working directory of the preceding -other, with the same placeholders; "+
		"its name replaces the program's name in the table",
		all.changeLast(func(o *otherProxy, dir string) error {
			o.files = dir
			return nil
		}))
	flags.BoolFunc("other-forwards", "the preceding -other logs the players in and uses modern forwarding, as Velocity does; otherwise it copies bytes",
		all.changeLast(func(o *otherProxy, value string) error {
			forwards, err := strconv.ParseBool(value)
			o.forwards = forwards
			return err
		}))
}

// changeLast returns the handler of a flag that describes the preceding -other.
func (all *otherProxies) changeLast(change func(*otherProxy, string) error) func(string) error {
	return func(value string) error {
		if len(*all) == 0 {
			return errors.New("put it after the -other that it describes")
		}
		return change(&(*all)[len(*all)-1], value)
	}
}

// relays returns our proxy and haproxy, and then each program alone and in front of our proxy.
func (all *otherProxies) relays(binary string) ([]relay, error) {
	relays := []relay{spawnery(binary), haproxy}
	for _, o := range *all {
		if err := o.validate(); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(relays, func(r relay) bool { return r.name == o.name() }) {
			return nil, fmt.Errorf("two relays have the name %s; give -other-files a directory with another name", o.name())
		}
		relays = append(relays, o.alone(), o.inFrontOf(binary))
	}
	return relays, nil
}

// name identifies the program in the table and in the names of the logs. The command must not be empty.
func (o otherProxy) name() string {
	return filepath.Base(cmp.Or(o.files, strings.Fields(o.command)[0]))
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
	r := relay{name: o.name(), start: func(ctx context.Context, t *testbed) (string, error) {
		return o.start(ctx, t, t.server.Address(), secret)
	}}
	if o.forwards {
		r.forwardingSecret = secret
	}
	return r
}

// inFrontOf puts the program between the bots and our proxy.
func (o otherProxy) inFrontOf(binary string) relay {
	return relay{name: o.name() + "+proxy", forwardingSecret: secret, start: func(ctx context.Context, t *testbed) (string, error) {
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

// compareOthers measures all relays and writes the table.
func compareOthers(ctx context.Context, opts options) error {
	if opts.withProfiles {
		return errors.New("-profile cannot be combined with -other")
	}
	relays, err := opts.others.relays(opts.proxy)
	if err != nil {
		return err
	}
	var rows []otherRow
	for _, load := range opts.loads {
		for _, size := range opts.sizes {
			measured, err := measureEach(ctx, opts.trial(load, size), relays, opts.repeats)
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
	b.WriteString("\nValues are medians, with their range in brackets. With +proxy, the other program is in front, and cores and RSS are sums.\n")
	return b.String()
}
