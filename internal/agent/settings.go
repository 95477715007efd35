// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/choicefile"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/minecraft/worldrules"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// settingsTimeout limits one attempt to apply the settings.
	settingsTimeout = time.Minute
	// The pause after a failure of RCON doubles from the first value to the last. A failure is reported from
	// settingsPatience on, because RCON can open after the game's port.
	firstSettingsPause = time.Second
	settingsPatience   = 16 * time.Second
	maxSettingsPause   = 10 * time.Minute
)

// watchSettings checks the owner's settings after each start of the game, until ctx ends.
// Readiness does not depend on it.
func (a *Agent) watchSettings(ctx context.Context) {
	choices, err := choicefile.Read(a.cfg.RunDir)
	if err != nil {
		a.log.Error(err, "could not read the owner's keys of server.properties")
	}
	if choices.IsEmpty() {
		return
	}
	checked := -1
	isNew := func(s state) bool {
		return s.game.Presence == players.Answering && s.game.Run != checked && !s.stopping
	}
	for ctx.Err() == nil && a.waitForState(ctx, nil, isNew) {
		started, _ := a.snapshot()
		if !isNew(started) {
			continue
		}
		checked = started.game.Run
		runCtx, cancel := a.cancelWhen(ctx, func(s state) bool { return s.game.Run != started.game.Run || s.stopping })
		a.settleReview(runCtx, choices.Review(a.describeGame(runCtx, started.game)))
		cancel()
	}
}

func (a *Agent) describeGame(ctx context.Context, game players.Observation) gameconfig.RunningGame {
	running := gameconfig.RunningGame{Flavor: a.cfg.Spec.Flavor, Version: protocol.FindVersion(game.Version + " " + a.cfg.Spec.Software.Version)}
	// Without the file, the values of the spec count.
	content, _ := readSettledProperties(ctx, a.cfg.Spec.DataDir)
	running.Properties = gameconfig.ReadProperties(content)
	if root, err := os.OpenRoot(a.cfg.Spec.DataDir); err == nil {
		defer func() { _ = root.Close() }()
		running.Paper = datadir.PaperSettings(root.FS())
	}
	return running
}

// settleReview reports the ignored keys. It tries each replacement until the game has confirmed or refused it.
func (a *Agent) settleReview(ctx context.Context, review gameconfig.Review) {
	pending, settled := review.Replacements, review.Ignored
	for pause := firstSettingsPause; ; pause = min(2*pause, maxSettingsPause) {
		var failing []string
		for i, err := range slices.Backward(a.applyReplacements(ctx, pending)) {
			problem, isFinal := describeFailure(pending[i], err)
			if isFinal {
				settled, pending = append(settled, problem...), slices.Delete(pending, i, i+1)
			} else if pause >= settingsPatience || isRCONOff(err) {
				failing = append(failing, problem...)
			}
		}
		if ctx.Err() != nil {
			return
		}
		ignored := slices.Sorted(slices.Values(slices.Concat(settled, failing)))
		a.updateState(func(s *state) { s.ignoredSettings = ignored })
		if len(pending) == 0 || waiting.Sleep(ctx, a.clock, pause) != nil {
			return
		}
	}
}

// applyReplacements returns the result of each replacement. It uses one connection, because the game logs each.
func (a *Agent) applyReplacements(ctx context.Context, replacements []gameconfig.Replacement) []error {
	if len(replacements) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, settingsTimeout)
	defer cancel()
	client, err := a.console.dial(ctx)
	if err != nil {
		a.log.Info("could not apply settings with the game's commands", "cause", err.Error())
		return slices.Repeat([]error{err}, len(replacements))
	}
	defer client.Close()
	results := make([]error, len(replacements))
	for i, r := range replacements {
		results[i] = worldrules.Apply(ctx, session{a.console, client}, worldrules.Rule{Commands: r.Commands, Value: r.Value, NeedsNether: r.NeedsNether})
		if results[i] == nil {
			a.log.Info("the game has confirmed a setting", "setting", r.Subject, "value", r.Value)
		} else if r.Cause != "" {
			a.log.Info("the game has not confirmed a setting", "setting", r.Subject, "cause", results[i].Error())
		}
	}
	return results
}

// describeFailure returns at most one problem, and whether it is final. Only an answer of the game is, because a
// file can change. That answer stays in the log, because a plugin can put anything into it.
func describeFailure(r gameconfig.Replacement, err error) ([]string, bool) {
	obstacle, isFinal := "RCON does not answer or refuses the agent. The agent keeps trying, and its log has the details", false
	switch {
	case err == nil:
		return nil, true
	case isRCONOff(err):
		obstacle = errNoRCON.Error()
	case errors.Is(err, worldrules.ErrKept):
		obstacle, isFinal = "the game has kept another value, as a plugin or a hardcore world does. Change the plugin's settings, or unset the key", true
	case errors.Is(err, worldrules.ErrNoNether):
		obstacle, isFinal = "the game has not loaded the Nether. On Paper, set misc.enable-nether to true in config/paper-global.yml", true
	case errors.Is(err, worldrules.ErrUnsupported):
		obstacle, isFinal = "the game lacks that command, or a plugin has replaced it. Configure the game in another way, and unset the key", true
	}
	if r.Cause == "" {
		return nil, isFinal
	}
	const format = "%s may have no effect, because %s. The agent could not apply it with /%s: %s."
	return []string{fmt.Sprintf(format, r.Subject, r.Cause, r.Commands[0], obstacle)}, isFinal
}
