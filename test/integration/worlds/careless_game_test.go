// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// releases has the versions that a careless owner can choose. LATEST is the last one.
var releases = []string{"1.20.6", "1.21.1", "1.21.3", "1.21.4", "1.21.5", "1.21.8", "1.21.10", "1.21.11", "26.1.2"}

// worldState is the content of a modded world.
type worldState struct {
	// Save counts the changes that players have made.
	Save    int
	Version string
	// Blocks has the mods whose blocks are in the world, separated by spaces.
	Blocks string
	// Torn is true while the game writes the world.
	Torn bool
}

// readState returns the zero value if the data directory has no world.
func readState(dataDir string) worldState {
	var state worldState
	region, _ := os.ReadFile(filepath.Join(dataDir, "world", regionFile))
	_ = json.Unmarshal(region, &state)
	return state
}

// moddedGame converts a world that is older, and drops the blocks of missing mods. If it is killed
// while it writes, the world stays torn.
type moddedGame struct {
	*carelessOwner

	dataDir string
	agent   *agenttest.Agent
	space   func(string) volume.Space
	// claimBytes is the size of the claim in the pod's spec.
	claimBytes int64
	// elsewhere is true if the game does not write to its claim.
	elsewhere bool
	// writing is held during a save or an upgrade.
	writing sync.Mutex
	reports atomic.Int64

	mu                       sync.Mutex
	memory                   worldState
	ready, saving, upgrading bool
	// hasEnded is true once the process has exited.
	hasEnded bool
}

func (g *moddedGame) update(change func()) {
	g.mu.Lock()
	change()
	g.mu.Unlock()
	g.agent.RequestReport()
}

func (g *moddedGame) state() worldState {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.memory
}

func (g *moddedGame) is(flag *bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return *flag
}

// installed returns the version and the mods that itzg's image starts. The image loads the file that
// LOAD_ENV_FROM_FILE names (itzg/docker-minecraft-server f61f7219, scripts/start-configuration).
func (g *moddedGame) installed(ctx context.Context, container *corev1.Container) (string, []string, error) {
	cmd := exec.CommandContext(ctx, "bash", "-euc", `isTrue() { [[ $1 == true ]]; }
		loadEnvFromFile() { set -a; . "$1"; set +a; }
		if [[ -f $0 ]]; then loadEnvFromFile "./$0"; fi
		echo "$VERSION" "${MODS//,/ }"`, serverspec.ImageEnvFile)
	cmd.Dir, cmd.Env = g.dataDir, []string{"PATH=" + os.Getenv("PATH"), "VERSION=LATEST", "TYPE=VANILLA", "MODS=", "MAX_MEMORY=1G"}
	for _, variable := range container.Env {
		cmd.Env = append(cmd.Env, variable.Name+"="+variable.Value)
	}
	printed, err := cmd.Output()
	words := strings.Fields(string(printed))
	if err != nil || len(words) == 0 {
		return "", nil, fmt.Errorf("load the image's variables: %w", err)
	}
	mods := slices.Concat(words[1:], datadir.Jars(os.DirFS(g.dataDir)))
	for i := range mods {
		mods[i] = filepath.Base(mods[i])
	}
	slices.Sort(mods)
	return strings.Replace(words[0], "LATEST", releases[len(releases)-1], 1), mods, nil
}

// load opens the world, and tells the owner's notes what that has changed for good.
func (g *moddedGame) load(ctx context.Context, container *corev1.Container) error {
	g.writing.Lock()
	defer g.writing.Unlock()
	version, mods, err := g.installed(ctx, container)
	found := readState(g.dataDir)
	g.monitor.record(time.Now(), "game: %s with %v opens %+v", version, mods, found)
	if err != nil || found.Torn || protocol.IsNewer(found.Version, version) {
		return errors.Join(err, fmt.Errorf("Minecraft %s cannot open %+v", version, found))
	}
	upgrades := found.Version != "" && found.Version != version
	if upgrades || slices.ContainsFunc(strings.Fields(found.Blocks), func(mod string) bool { return !slices.Contains(mods, mod) }) {
		g.noteIrreversible(found)
	}
	g.update(func() {
		g.memory, g.upgrading = worldState{Save: found.Save, Version: version, Blocks: strings.Join(mods, " ")}, upgrades
	})
	var takes time.Duration
	if upgrades {
		takes = time.Duration(g.upgradeTime.Swap(0))
	}
	err = g.write(ctx, takes)
	g.update(func() { g.ready, g.upgrading = err == nil, false })
	return err
}

func (g *moddedGame) save(ctx context.Context) error {
	g.writing.Lock()
	defer g.writing.Unlock()
	return g.saveLocked(ctx)
}

// stop saves for the last time. An order to save that still waits finds no game.
func (g *moddedGame) stop(ctx context.Context) error {
	g.writing.Lock()
	defer g.writing.Unlock()
	defer g.update(func() { g.hasEnded = true })
	return g.saveLocked(ctx)
}

func (g *moddedGame) saveLocked(ctx context.Context) error {
	if g.is(&g.hasEnded) || !g.is(&g.ready) {
		return errors.New("the game is not ready")
	}
	g.update(func() { g.saving = true })
	defer g.update(func() { g.saving = false })
	return g.write(ctx, time.Duration(g.saveTime.Load()))
}

// write stores the world. ctx ends when the game is killed.
func (g *moddedGame) write(ctx context.Context, takes time.Duration) error {
	if g.elsewhere {
		return nil
	}
	state := g.state()
	state.Torn = true
	if err := errors.Join(ctx.Err(), os.MkdirAll(filepath.Join(g.dataDir, "world", filepath.Dir(regionFile)), 0o700)); err != nil {
		return err
	}
	if err := g.store(state); err != nil {
		return err
	}
	if g.pass(ctx, takes); ctx.Err() != nil {
		g.monitor.record(time.Now(), "game: killed while it writes")
		return ctx.Err()
	}
	state.Torn = false
	return g.store(state)
}

func (g *moddedGame) store(state worldState) error {
	region, err := json.Marshal(state)
	return errors.Join(err, kubelet.WriteFiles(filepath.Join(g.dataDir, "world"), map[string]string{
		levelFile: filetree.Level(state.Version), regionFile: string(region),
	}))
}

func (g *moddedGame) editReport(report *agentv1alpha1.ServerReport) {
	space := g.space(g.dataDir)
	g.reports.Add(1)
	g.mu.Lock()
	defer g.mu.Unlock()
	report.Activity = &agentv1alpha1.GameActivity{Saving: g.saving}
	report.Disk = &agentv1alpha1.DiskUsage{
		SizeBytes: space.Size.Bytes, UsedPercent: int32(max(1, 100*space.Used().Bytes/space.Size.Bytes)),
		Full: !space.Fits(space.Reserve(g.claimBytes)), Unused: g.ready && datadir.IsUnused(os.DirFS(g.dataDir)),
	}
	if !g.ready {
		report.GameState = agentv1alpha1.GameState_GAME_STATE_STARTING
	}
	if g.upgrading {
		report.Activity.Upgrade = &agentv1alpha1.WorldUpgrade{ProgressAt: timestamppb.New(g.clock.Now())}
	}
}

// obey answers the manager's orders to save. It leaves the others unanswered.
func (g *moddedGame) obey(ctx context.Context, order *agentv1alpha1.ServerOrder, send func(*agentv1alpha1.ServerMessage)) {
	if order.GetSave() == nil {
		return
	}
	g.node.goroutines.Go(func() {
		result := &agentv1alpha1.SaveResult{Id: order.GetSave().GetId()}
		if err := g.save(ctx); err != nil {
			result.Error = err.Error()
		}
		send(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_SaveResult{SaveResult: result}})
	})
}
