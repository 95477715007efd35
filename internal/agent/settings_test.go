// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/choicefile"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/minecraft/rcon"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// choose leaves what prepare writes for an existing world, and returns the settings of a game with RCON.
func (p *pod) choose(properties, rconProperties string) mctest.Settings {
	p.t.Helper()
	p.spec.DataDir, p.spec.Properties = p.t.TempDir(), gameconfig.ReadProperties([]byte(properties))
	filetree.Tree{"server.properties": properties + "\n" + rconProperties}.Write(p.t, p.spec.DataDir)
	choices := gameconfig.ChoicesOf(p.spec, gameconfig.Overlays{}, nil, []byte(properties))
	choices.Creation = gameconfig.Creation{}.Complete(nil)
	if err := choicefile.Write(p.runDir, choices); err != nil {
		p.t.Fatal(err)
	}
	settings := p.gameSettings()
	settings.Directory = filepath.Join(p.spec.DataDir, "world")
	settings.RCON = &mctest.RCONSettings{Address: net.JoinHostPort(p.ip, "25575"), Password: "x"}
	return settings
}

const rconIsOn = "enable-rcon=true\nrcon.password=x\n"

func ignores(text string) func(*agentv1alpha1.ServerReport) bool {
	return func(report *agentv1alpha1.ServerReport) bool {
		return isReady(report) && len(report.GetIgnoredSettings()) == 1 && strings.Contains(report.GetIgnoredSettings()[0], text)
	}
}

func TestOwnersValuesAreAppliedAfterEachStart(t *testing.T) {
	p := newPod(t)
	settings := p.choose("pvp=false\ndifficulty=hard\nspawn-npcs=false", rconIsOn+"spawn-monsters=false")
	settings.Paper = &mctest.Paper{}
	manager := p.startManager()
	p.startAgent()
	for run := 1; run <= 2; run++ {
		game := p.startGame(settings)
		p.eventually("both settings are confirmed", func() bool { return strings.Count(p.log.String(), "has confirmed a setting") == 2*run }, new(""))
		manager.waitForReport("only spawn-npcs is ignored", ignores("spawn-npcs"))
		client, err := rcon.Dial(t.Context(), game.RCONAddress(), "x")
		if err != nil {
			t.Fatal(err)
		}
		for query, want := range map[string]string{"gamerule pvp": "false", "difficulty": "Hard", "gamerule spawn_monsters": "true"} {
			if got, err := client.Run(t.Context(), "execute in minecraft:the_end run "+query); !strings.HasSuffix(got, want) {
				t.Errorf("run %d: the answer to %s is %q, %v, want %s", run, query, got, err, want)
			}
		}
		client.Close()
		game.Stop()
		<-game.Done()
		p.waitForNotReady("")
		manager.waitForReport("the game has exited", func(r *agentv1alpha1.ServerReport) bool {
			return r.GetGameState() == agentv1alpha1.GameState_GAME_STATE_STARTING
		})
	}
}

func TestSettingThatCannotBeAppliedIsReportedByAReadyServer(t *testing.T) {
	for name, test := range map[string]struct{ rcon, answer, want string }{
		"RCON is off":               {"", "", "ENABLE_RCON"},
		"a plugin keeps its value":  {rconIsOn, "Gamerule pvp is currently set to: true", "has kept another value"},
		"a plugin replaces execute": {rconIsOn, "s3cret", "lacks that command"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			settings := p.choose("pvp=false", test.rcon)
			settings.RCON.Commands = func(string) string { return test.answer }
			p.startGame(settings)
			manager := p.startManager()
			p.startAgent()
			got := manager.waitForReport("pvp is ignored", ignores(test.want)).GetIgnoredSettings()[0]
			if !strings.HasPrefix(got, "pvp in spec.server.properties") || !strings.Contains(got, "since 1.21.9") || strings.Contains(got, "s3cret") {
				t.Errorf("the report says %q, want the key and the cause without the game's answer", got)
			}
		})
	}
}

func TestSettingIsRetriedUntilRCONWorks(t *testing.T) {
	p := newPod(t)
	clk := clocktesting.NewFakeClock(time.Now())
	p.clock = clk
	p.startGame(p.choose("pvp=false", rconIsOn+"rcon.password=wrong"))
	p.startAgent()
	logged := func(text string) func() bool {
		return func() bool {
			clk.Step(time.Second)
			return strings.Contains(p.log.String(), text)
		}
	}
	p.eventually("an attempt has failed", logged("could not apply settings"), new(""))
	filetree.Tree{"server.properties": rconIsOn}.Write(t, p.spec.DataDir)
	p.eventually("pvp is confirmed", logged("has confirmed a setting"), new(""))
}

// A writer may pause for any time between emptying the file and filling it.
func TestSettingIsAppliedAfterAnInterruptedRewrite(t *testing.T) {
	for name, interrupt := range map[string]func(file string) error{
		"the file is empty":       func(file string) error { return os.Truncate(file, 0) },
		"the file is missing":     os.Remove,
		"the password is cut off": func(file string) error { return os.WriteFile(file, []byte("enable-rcon=true\nrcon.pass"), 0o600) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			p.startGame(p.choose("pvp=false", rconIsOn))
			if err := interrupt(filepath.Join(p.spec.DataDir, "server.properties")); err != nil {
				t.Fatal(err)
			}
			manager := p.startManager()
			p.startAgent()
			manager.waitForReport("RCON seems to be off", ignores("ENABLE_RCON"))
			filetree.Tree{"server.properties": rconIsOn}.Write(t, p.spec.DataDir)
			manager.waitForReport("pvp is applied", func(report *agentv1alpha1.ServerReport) bool {
				return isReady(report) && len(report.GetIgnoredSettings()) == 0 && strings.Contains(p.log.String(), "has confirmed a setting")
			})
		})
	}
}
