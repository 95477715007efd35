// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
	"github.com/spawnery/spawnery-operator/internal/minecraft/rcon"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// paperOn returns the settings of Paper 26.3 on a world that another version has saved.
func paperOn(t *testing.T, saved string, hold ...Phase) Settings {
	t.Helper()
	directory := dataDirectory(t, map[string]string{"world/level.dat": filetree.Level(saved)})
	return Settings{
		Directory: filepath.Join(directory, "world"), Version: "26.3", Paper: &Paper{Hold: hold}, Log: &lockedLog{},
		Management: &ManagementSettings{Secret: testSecret}, RCON: &RCONSettings{Password: "secret"},
	}
}

func reach(t *testing.T, s *Server, phase Phase) {
	t.Helper()
	select {
	case <-s.Reached(phase):
	case <-s.Done():
		if !isClosed(s.Reached(phase)) {
			t.Fatalf("the server ended in %s with %v, want it to reach %s", s.Phase(), s.Err(), phase)
		}
	}
}

func openPorts(t *testing.T, s *Server) string {
	t.Helper()
	var open []string
	for _, port := range [][2]string{{"game", s.Address()}, {"management", s.ManagementAddress()}, {"rcon", s.RCONAddress()}} {
		if conn, err := new(net.Dialer).DialContext(testContext(t), "tcp", port[1]); err == nil {
			_ = conn.Close()
			open = append(open, port[0])
		}
	}
	return strings.Join(open, " ")
}

func readWorld(t *testing.T, s *Server, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(s.settings.Directory, name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestPaperOpensPortsAndLosesSIGTERMByPhase(t *testing.T) {
	tests := map[Phase]struct {
		wantPorts string
		wantStop  bool
	}{
		PhaseInstalling: {},
		PhaseBooting:    {},
		PhaseWarning:    {wantPorts: "management"},
		PhaseUpgrading:  {wantPorts: "management"},
		PhaseSilent:     {wantPorts: "management"},
		PhaseLoading:    {wantPorts: "game management"},
		PhaseFinishing:  {wantPorts: "game management rcon", wantStop: true},
		PhasePlaying:    {wantPorts: "game management rcon", wantStop: true},
	}
	for phase, tc := range tests {
		t.Run(string(phase), func(t *testing.T) {
			s := startServer(t, paperOn(t, "1.21.4", phase))
			reach(t, s, phase)
			if got := openPorts(t, s); got != tc.wantPorts {
				t.Errorf("open ports = %q, want %q", got, tc.wantPorts)
			}
			s.Terminate()
			s.Release()
			reach(t, s, PhasePlaying)
			if got := isClosed(s.stopping); got != tc.wantStop {
				t.Errorf("stopping = %v, want %v", got, tc.wantStop)
			}
		})
	}
}

func TestPaperIsKilledAfterALostStop(t *testing.T) {
	settings, clk := paperOn(t, "1.21.4", PhaseSilent), clocktesting.NewFakeClock(time.Now())
	settings.Clock, settings.Paper.StopDuration = clk, time.Minute
	s := startServer(t, settings)
	reach(t, s, PhaseSilent)
	s.Terminate()
	clk.Step(time.Minute)
	waitForStop(t, s, "the runner did not kill the game")
	if !s.UpgradeInterrupted() || openPorts(t, s) != "" {
		t.Fatalf("UpgradeInterrupted() = %v with the ports %q, want true and none", s.UpgradeInterrupted(), openPorts(t, s))
	}

	settings.Paper = &Paper{}
	s = startServer(t, settings)
	reach(t, s, PhasePlaying)
	if level, err := ParseLevel(readWorld(t, s, "level.dat")); err != nil || level.InterruptedUpgrades != 1 {
		t.Errorf("level = %+v, %v, want one interrupted upgrade", level, err)
	}
}

func TestPaperLogsOnlyTheUpgradesThatFixFiles(t *testing.T) {
	tests := map[string]struct{ wantWarning, wantProgress, wantPhase bool }{
		"1.21.4": {true, true, true},
		"26.1.2": {false, true, true},
		"26.2":   {false, false, true},
		"26.3":   {},
	}
	for saved, tc := range tests {
		t.Run(saved, func(t *testing.T) {
			s := startServer(t, paperOn(t, saved))
			reach(t, s, PhasePlaying)
			log := string(readWorld(t, s, "../logs/latest.log"))
			got := []bool{
				strings.Contains(log, "[ServerMain/WARN]: [WorldFolderMigration] Continuing in 30 seconds...\n"),
				strings.Contains(log, "[ServerMain/INFO]: Upgrading progress: 0%\n"), isClosed(s.Reached(PhaseUpgrading)),
			}
			if diff := cmp.Diff([]bool{tc.wantWarning, tc.wantProgress, tc.wantPhase}, got); diff != "" {
				t.Errorf("warning, progress and phase (-want +got):\n%s\n%s", diff, log)
			}
			if got := datadir.Inspect(os.DirFS(s.settings.Directory), ".").Version(); got != "26.3" {
				t.Errorf("level.dat names %q, want 26.3", got)
			}
		})
	}
}

func TestPaperNotifiesFromTheUpgradeToTheExit(t *testing.T) {
	s := startServer(t, paperOn(t, "1.21.4", PhaseWarning, PhaseSaving))
	reach(t, s, PhaseWarning)
	client, events := dialManagement(t, s)
	if err := client.Stop(testContext(t)); err == nil {
		t.Fatal("Stop() before the world loads succeeded, want a refusal")
	}
	s.Release(PhaseWarning)
	reach(t, s, PhasePlaying)
	if err := client.Stop(testContext(t)); err != nil {
		t.Fatal(err)
	}
	reach(t, s, PhaseSaving)
	if got := openPorts(t, s); got != "management rcon" {
		t.Errorf("open ports during the save = %q, want management and rcon", got)
	}
	var other world
	if err := other.open(s.settings.Directory, ""); err == nil {
		t.Error("session.lock is free during the save")
	}
	other.close()
	s.Release()
	for _, want := range []management.Event{
		upgradeStarted, upgradeProgress, upgradeFinished, management.EventSaving, management.EventSaved, management.EventStarted,
		management.EventStopping, management.EventSaving, management.EventSaved,
	} {
		expectEvent(t, events, want)
	}
	waitForStop(t, s, "the server did not exit")
	if s.Err() != nil {
		t.Error(s.Err())
	}
}

func TestPaperLosesChangesIfKilledWhileSaving(t *testing.T) {
	s := startServer(t, paperOn(t, "26.3", PhaseSaving))
	reach(t, s, PhasePlaying)
	waitForServer(t, joinBot(t, BotSettings{Address: s.Address(), Name: "player"}), s.settings.Name)
	s.Terminate()
	reach(t, s, PhaseSaving)
	s.Kill()
	waitForStop(t, s, "the server survived Kill")
	if level, err := ParseLevel(readWorld(t, s, "level.dat")); err != nil || level.Joins != 0 || !errors.Is(s.Err(), ErrKilled) {
		t.Errorf("level = %+v, %v after %v, want no join and ErrKilled", level, err, s.Err())
	}
}

func TestTickCommands(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Now())
	s := startServer(t, Settings{Clock: clk, RCON: &RCONSettings{Password: "secret"}})
	<-s.Started()
	client, err := rcon.Dial(testContext(t), s.RCONAddress(), "secret")
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	// Ten seconds pass after each command.
	for _, step := range [][2]string{
		{"time query gametime", "The game time is 0 tick(s)"},
		{"lag 5", "Changed the duration of a tick"},
		{"tick query", "The game is running, but can't keep up with the target tick rateTarget tick rate: 20.0 per second.\n" +
			"Average time per tick: 200.0ms (Target: 50.0ms)Percentiles: P50: 200.0ms P95: 200.0ms P99: 200.0ms. Sample: 100"},
		{"tick freeze", "The game is frozen"},
		{"tick rate 2", "Set the target tick rate to 2.0 per second"},
		{"tick unfreeze", "The game is running normally"},
		{"time query gametime", "The game time is 320 tick(s)"},
	} {
		if got, err := client.Run(testContext(t), step[0]); err != nil || got != step[1] {
			t.Errorf("%s = %q, %v, want %q", step[0], got, err, step[1])
		}
		clk.Step(10 * time.Second)
	}
	old := startServer(t, Settings{Clock: clk, Version: "1.21.4", Paper: &Paper{}})
	reach(t, old, PhasePlaying)
	if got := old.runConsoleCommand("minecraft:time query gametime"); got != "The time is 0" {
		t.Errorf("1.21.4 answers %q, want the older text", got)
	}
}

func TestPaperProgramLosesSIGTERMWhileItInstalls(t *testing.T) {
	directory := dataDirectory(t, map[string]string{eulaFile: "eula=true", propertiesFile: "server-ip=" + loopback.IP()})
	log, signals, ended := &lockedLog{}, make(chan os.Signal, 1), make(chan error, 1)
	signals <- syscall.SIGTERM
	program := Program{Directory: directory, Getenv: emptyEnv, Console: strings.NewReader(""), Log: log, Paper: Durations{}, Signals: signals}
	go func() { ended <- program.Run(t.Context()) }()
	poll.Until(t, "startup", func() bool { return strings.Contains(log.String(), "Done (") })
	signals <- syscall.SIGTERM
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	if got := log.String(); strings.Count(got, "gracefully stopping") != 1 || !strings.Contains(got, "RCON running on") {
		t.Errorf("want RCON, and only the second signal to arrive:\n%s", got)
	}
}
