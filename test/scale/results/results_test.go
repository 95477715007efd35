// SPDX-License-Identifier: Apache-2.0

package results

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/testing/plot"
)

func TestSummarizeUsesNearestRanks(t *testing.T) {
	var tries []Try
	for seconds := 100; seconds > 0; seconds-- {
		tries = append(tries, Try{Took: time.Duration(seconds) * time.Second, TimedOut: seconds == 100})
	}
	if diff := cmp.Diff(Latency{Tries: 100, TimedOut: 1, Median: 50, P99: 99, Max: 100}, Summarize(tries)); diff != "" {
		t.Errorf("latency differs (-want +got):\n%s", diff)
	}
}

func TestLoadTakesEachPhaseFromTheNewestRun(t *testing.T) {
	folder := t.TempDir()
	at := func(minute int) time.Time { return time.Date(2026, 1, 1, 0, minute, 0, 0, time.UTC) }
	for name, run := range map[string]Run{
		"newest":      {Started: at(3), Servers: 1000, Phases: map[string]Phase{Ramp: {Cores: 3}}},
		"other-limit": {Started: at(2), Servers: 1000, MemoryLimitMiB: 64, Phases: map[string]Phase{Moving: {Cores: 2}}},
		"oldest":      {Started: at(1), Servers: 1000, Phases: map[string]Phase{Ramp: {Cores: 1}, Moving: {Cores: 1}}},
		"small":       {Started: at(4), Servers: 100, Phases: map[string]Phase{Ramp: {Cores: 4}}},
	} {
		if err := os.Mkdir(filepath.Join(folder, name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := run.Save(filepath.Join(folder, name)); err != nil {
			t.Fatal(err)
		}
	}
	got, err := Load(folder)
	want := []Run{
		{Started: at(4), Servers: 100, Phases: map[string]Phase{Ramp: {Cores: 4}}},
		{Started: at(3), Servers: 1000, Phases: map[string]Phase{Ramp: {Cores: 3}, Moving: {Cores: 1}}},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v, runs differ (-want +got):\n%s", err, diff)
	}
}

func TestLoadExplainsAnEmptyFolder(t *testing.T) {
	if _, err := Load(t.TempDir()); err == nil || !strings.Contains(err.Error(), "make bench-scale") {
		t.Errorf("error = %v, want one that names make bench-scale", err)
	}
}

var twoSizes = []Run{
	{Servers: 100, Phases: map[string]Phase{
		Ramp:     {CompleteSeconds: 5, ServersCreated: 101, Writes: map[string]int{"create pods": 101, "patch pods": 202}},
		Constant: {Seconds: 20, Cores: 0.01, Writes: map[string]int{"patch pods": 2}},
	}},
	{Servers: 1000, MemoryLimitMiB: 256, Phases: map[string]Phase{
		Ramp:     {Error: "too slow", ServersCreated: 500, PeakAnonymousMiB: 300},
		Constant: {Seconds: 20, Cores: 0.08},
	}},
}

func TestTable(t *testing.T) {
	table := Table(twoSizes)
	for _, want := range []string{
		"| servers | 100 | 1000 | target at 1000 |\n|---|--:|--:|--:|\n",
		"| cores, constant counts | 0.010 | 0.080 | 0.05 |\n",
		"| CPU against CPU at 100, constant counts | 1.0 | 8.0 | 10 |\n",
		"| API writes a minute, constant counts, without the Lease | 6 | 0 | 60 |\n",
		"| zero to all Ready, s | 5.0 | – | 60 |\n",
		"| surplus Servers after the ramp | 1 | 0 | 0 |\n",
		"| API writes per new server | 3.00 | 0.00 |  |\n| – `patch pods` | 2.00 | 0.00 |  |\n",
		"1000 servers, phase ramp: it did not finish: too slow.\n",
		"1000 servers, phase ramp: anonymous memory exceeded the limit",
	} {
		if !strings.Contains(table, want) {
			t.Errorf("the table lacks %q:\n%s", want, table)
		}
	}
	if strings.Contains(table, "outage") {
		t.Errorf("the table has a phase that did not run:\n%s", table)
	}
}

func TestPlotShowsAFigureWithItsTarget(t *testing.T) {
	want := plot.Panel{Title: "cores, constant counts", Target: 0.05, Series: []plot.Series{{Points: []plot.Point{{X: 100, Y: 0.01}, {X: 1000, Y: 0.08}}}}}
	if diff := cmp.Diff(want, Plot(twoSizes).Panels[1]); diff != "" {
		t.Errorf("panel differs (-want +got):\n%s", diff)
	}
}
