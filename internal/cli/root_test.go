// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"bytes"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/cli-runtime/pkg/genericiooptions"
)

const (
	guide  = "docs/guides/autoscaling.md"
	prompt = "```\n$ kubectl spawnery "
)

var update = flag.Bool("update", false, "write the commands' output into "+guide)

// runCommand runs a command line with the given stdin. It returns stdout and stderr combined.
func runCommand(t *testing.T, line, input string) (string, error) {
	t.Helper()
	t.Setenv("COLUMNS", "80")
	// In a pod, the library would otherwise use the pod's own cluster.
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	t.Setenv("KUBERNETES_MASTER", "")
	out := &bytes.Buffer{}
	err := Run(t.Context(), strings.Fields(line), genericiooptions.IOStreams{In: strings.NewReader(input), Out: out, ErrOut: out})
	return out.String(), err
}

func TestGuideMatchesOutput(t *testing.T) {
	t.Chdir("../..")
	content, err := os.ReadFile(guide)
	if err != nil {
		t.Fatal(err)
	}
	parts := strings.Split(string(content), prompt)
	if len(parts) < 2 {
		t.Fatalf("%s shows no command", guide)
	}
	for i, part := range parts[1:] {
		shown, after, _ := strings.Cut(part, "```\n")
		line, _, _ := strings.Cut(shown, "\n")
		printed, err := runCommand(t, line, "")
		if err != nil {
			t.Errorf("kubectl spawnery %s: %v", line, err)
		}
		want := line + "\n" + printed
		parts[i+1] = want + "```\n" + after
		if diff := cmp.Diff(want, shown); diff != "" && !*update {
			t.Errorf("%s (+) differs from the output (-); update it with: go test ./internal/cli -update\n%s", guide, diff)
		}
	}
	if *update {
		if err := os.WriteFile(guide, []byte(strings.Join(parts, prompt)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestInvalidCommandLines(t *testing.T) {
	t.Chdir("../..")
	const manifest = "simulate -f config/samples/lobby.yaml "
	for name, row := range map[string]struct{ line, want string }{
		"no such command":         {"frobnicate", `unknown command "frobnicate"; kubectl spawnery --help lists the commands`},
		"a misspelled command":    {"stauts", `unknown command "stauts"; did you mean status or start?`},
		"no kubeconfig":           {"status --kubeconfig=/dev/null", "no cluster is configured; set KUBECONFIG, or use --kubeconfig"},
		"no manifest":             {"simulate --shape friday", "-f is required; set it to the manifest of the ServerGroup"},
		"a missing manifest":      {"simulate -f no.yaml --shape friday", "reading the manifest: open no.yaml: no such file or directory"},
		"a missing trace":         {manifest + "--trace no.csv", "reading the trace: open no.csv: no such file or directory"},
		"neither shape nor trace": {manifest, "specify exactly one of --shape and --trace"},
		"both shape and trace":    {manifest + "--shape friday --trace a.csv", "specify exactly one of --shape and --trace"},
		"no such shape":           {manifest + "--shape monday", `--shape "monday" is unknown; use one of friday, weekday, week, event, steady`},
		"no peak":                 {manifest + "--shape friday --peak 0", "--peak is 0; it must be from 1 to 20000 players"},
		"no such flag":            {manifest + "--shapes friday", "unknown flag: --shapes"},
		"an extra argument":       {manifest + "--shape friday 3", `unexpected argument "3"`},
		"boot exceeds the startup deadline": {
			manifest + "--shape friday --boot 5m",
			"--boot is 5m0s and a start may take a quarter longer, which exceeds the startup deadline of 5m0s; " +
				"raise spec.startupDeadlineSeconds",
		},
		"boot too short":               {manifest + "--shape friday --boot 0s", "--boot is 0s; it must be at least one second"},
		"stay too short":               {manifest + "--shape friday --stay 1s", "--stay is 1s; it must be at least one minute"},
		"a long hold":                  {manifest + "--shape friday --hold 2h", "--hold is 2h0m0s; it must be from 0 to an hour"},
		"an extra argument to orphans": {"orphans minecraft", `unexpected argument "minecraft"`},
		"no such format":               {"orphans -o wide", "-o wide is unknown; use json, yaml or name"},
		"names of all namespaces":      {"orphans -A -o name", "-o name cannot be combined with -A, because a claim of the same name may be in use in another namespace; use -n, or -o json"},
		"commands in a format":         {"orphans --commands -o name", "--commands and -o cannot be combined"},
		"a missing kubeconfig": {
			"orphans --kubeconfig no.yaml",
			"finding the cluster: stat no.yaml: no such file or directory",
		},
		"a URL as an argument": {
			"notify http://127.0.0.1/token", "notify takes no argument; put a URL into one of the variables " +
				"SPAWNERY_DISCORD_URL, SPAWNERY_SLACK_URL, SPAWNERY_NTFY_URL, SPAWNERY_WEBHOOK_URL, SPAWNERY_HEARTBEAT_URL",
		},
		"an unused image":      {"notify --image a", "--image applies only to the manifest; add --manifest"},
		"no such context":      {"orphans --kubeconfig=/dev/null --context nowhere", `finding the cluster: context "nowhere" does not exist`},
		"no such time format":  {manifest + "--trace - --time-format iso", "--time-format is iso; it must be day-first, month-first, seconds or spreadsheet"},
		"no such decimal mark": {manifest + "--trace - --decimal dot", "--decimal is dot; it must be point or comma"},
		"stdin twice":          {"simulate -f - --trace -", "only one of -f and --trace can read from stdin"},
		"too narrow":           {manifest + "--shape friday --width 10", "--width is 10; it must be from 40 to 240"},
	} {
		t.Run(name, func(t *testing.T) {
			printed, err := runCommand(t, row.line, "")
			if err == nil || err.Error() != row.want {
				t.Errorf("error = %v\nwant %s", err, row.want)
			}
			if printed != "" {
				t.Errorf("output = %q, want none", printed)
			}
		})
	}
}

func TestSimulateHelpListsFlagsAndShapes(t *testing.T) {
	printed, err := runCommand(t, "simulate --help", "")
	if err != nil {
		t.Fatal(err)
	}
	for _, word := range []string{"--filename", "--trace", "--seed", "--width", "friday ", "week ", "steady "} {
		if !strings.Contains(printed, word) {
			t.Errorf("the help does not contain %q:\n%s", word, printed)
		}
	}
	if printed, err = runCommand(t, "", ""); err != nil || !strings.Contains(printed, "simulate") {
		t.Errorf("Run() without arguments = %q, %v, want the usage", printed, err)
	}
}

func TestOrphansHelpStatesThatNothingIsRemoved(t *testing.T) {
	printed, err := runCommand(t, "orphans --help", "")
	if err != nil {
		t.Fatal(err)
	}
	for _, word := range []string{"The command does not delete anything.", "--all-namespaces", "--namespace", "--context", "--kubeconfig", "--commands", "--output"} {
		if !strings.Contains(printed, word) {
			t.Errorf("the help does not contain %q:\n%s", word, printed)
		}
	}
}

func TestFlagsResolveAmbiguousTrace(t *testing.T) {
	t.Chdir("../..")
	const line = "simulate -f config/samples/lobby.yaml --trace - "
	want, err := runCommand(t, line, "time,players\n2026-10-09 17:00,35\n2026-10-09 17:20,80\n")
	if err != nil {
		t.Fatal(err)
	}
	got, err := runCommand(t, line+"--time-column Zeit --players-column a --players-column b --time-format day-first --decimal comma",
		"Zeit;a;b\n09/10/2026 17:00;30,000;5\n09/10/2026 17:20;50;30\n")
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestRedirectedStderrGetsNotesButNoProgress(t *testing.T) {
	t.Chdir("../..")
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	out := &bytes.Buffer{}
	s := genericiooptions.IOStreams{In: strings.NewReader("Time,online\n17:00,35\n18:00,80\n"), Out: out, ErrOut: stderr}
	if err := errors.Join(Run(t.Context(), strings.Fields("simulate -f config/samples/lobby.yaml --trace -"), s), stderr.Close()); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(stderr.Name())
	if want := "note: -:1: column \"online\" is read as the number of players\n"; err != nil || string(got) != want {
		t.Errorf("%v: stderr is %q, want %q", err, got, want)
	}
	if !strings.HasPrefix(out.String(), "group lobby") {
		t.Errorf("stdout is\n%s", out)
	}
}

func TestManifestIsReadFromStdin(t *testing.T) {
	content, err := os.ReadFile("../../config/samples/lobby.yaml")
	if err != nil {
		t.Fatal(err)
	}
	printed, err := runCommand(t, "simulate -f - --shape event --peak 20", string(content))
	if err != nil || !strings.Contains(printed, "group lobby") {
		t.Errorf("error = %v, want a report; output:\n%s", err, printed)
	}
}
