// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/imagesetup"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// releases has the versions that a careless owner can choose.
var releases = []string{"1.20.6", "1.21.1", "1.21.3", "1.21.4", "1.21.5", "1.21.8", "1.21.10", "1.21.11", "26.1.2"}

// worldState is the content of a modded world.
type worldState struct {
	// Save counts the changes that players have made.
	Save    int
	Version string
	// Blocks has the mods whose blocks are in the world, separated by spaces.
	Blocks string
	// Builds has an entry such as paper-1.21.4=2 for each download that has run the world, separated by spaces.
	Builds string
	// Torn is true while the game writes the world.
	Torn bool
}

// readState returns the zero value if the data directory has no world.
func readState(dataDir string) worldState { return readWorld(filepath.Join(dataDir, "world")) }

func readWorld(folder string) worldState {
	var state worldState
	region, _ := os.ReadFile(filepath.Join(folder, regionFile))
	_ = json.Unmarshal(region, &state)
	return state
}

// moddedGame converts a world that is older, and drops the blocks of missing mods. If it is killed
// while it writes, the world stays torn.
type moddedGame struct {
	*carelessOwner

	dataDir string
	// config is that of the pod's prepare container, and folder has the world that the game has opened.
	config prepare.Config
	folder string
	// lastBuilds is the worldState.Builds of the game before this one.
	lastBuilds string
	agent      *agenttest.Agent
	// elsewhere is true if the game does not write to its claim.
	elsewhere bool
	// writing is held during a save or an upgrade.
	writing sync.Mutex
	reports atomic.Int64

	mu                       sync.Mutex
	gauge                    worldcopy.Gauge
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

// install runs the image's set-up, and returns the version, the names of the mods, and the build of each download.
func (g *moddedGame) install(ctx context.Context, container *corev1.Container) (worldState, error) {
	if g.elsewhere {
		return worldState{Version: releases[0]}, nil
	}
	setUp := imagesetup.Container{Config: g.config, Variables: map[string]string{}, Services: g.servicesURL, Log: io.Discard}
	for _, variable := range container.Env {
		setUp.Variables[variable.Name] = variable.Value
	}
	loaded, err := setUp.Load(ctx)
	if err != nil {
		return worldState{}, fmt.Errorf("set up the game: %w", err)
	}
	var mods, builds []string
	for _, jar := range datadir.Jars(os.DirFS(g.dataDir)) {
		mods = append(mods, filepath.Base(jar))
	}
	for _, release := range loaded {
		builds = append(builds, release.Project+"-"+release.Minecraft+"="+strconv.Itoa(release.Build))
	}
	return worldState{Version: loaded[0].Minecraft, Blocks: strings.Join(mods, " "), Builds: strings.Join(builds, " ")}, nil
}

// hasOtherBuild reports whether a project is in both lists, with different builds.
func hasOtherBuild(before, after string) bool {
	return slices.ContainsFunc(strings.Fields(before), func(build string) bool {
		project, _, _ := strings.Cut(build, "=")
		return strings.Contains(after, project+"=") && !slices.Contains(strings.Fields(after), build)
	})
}

// load opens the world, and tells the owner's notes what that has changed for good.
func (g *moddedGame) load(ctx context.Context, container *corev1.Container) error {
	g.writing.Lock()
	defer g.writing.Unlock()
	next, err := g.install(ctx, container)
	g.folder = datadir.MainWorld(os.DirFS(g.dataDir))
	found, version, mods := readWorld(filepath.Join(g.dataDir, g.folder)), next.Version, strings.Fields(next.Blocks)
	g.monitor.record(time.Now(), "game: %+v opens %+v in %s", next, found, g.folder)
	if err != nil || found.Torn || protocol.IsNewer(found.Version, version) {
		return errors.Join(err, fmt.Errorf("Minecraft %s cannot open %+v", version, found))
	}
	// A new or an imported world gets the builds of the last game.
	updates := hasOtherBuild(cmp.Or(found.Builds, g.lastBuilds), next.Builds)
	if requested := g.wantsUpdate.Swap(false); updates != requested {
		return fmt.Errorf("the game runs %q after %q, and an update was requested: %t", next.Builds, cmp.Or(found.Builds, g.lastBuilds), requested)
	}
	upgrades := found.Version != "" && found.Version != version
	if upgrades || updates || slices.ContainsFunc(strings.Fields(found.Blocks), func(mod string) bool { return !slices.Contains(mods, mod) }) {
		g.noteIrreversible(found)
	}
	next.Save = found.Save
	g.update(func() { g.memory, g.upgrading = next, upgrades })
	var takes time.Duration
	if upgrades {
		takes = time.Duration(g.upgradeTime.Swap(0))
	}
	if err = g.write(ctx, takes); err == nil {
		err = worldcopy.MarkAllReady(g.dataDir, time.Now())
	}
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
	err := g.saveLocked(ctx)
	if g.emptiesLevel.Swap(false) {
		err = errors.Join(err, os.Truncate(filepath.Join(g.dataDir, g.folder, levelFile), 0))
	}
	return err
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
	if err := ctx.Err(); err != nil {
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
	return writeWorld(filepath.Join(g.dataDir, g.folder), state)
}

func writeWorld(folder string, state worldState) error {
	region, err := json.Marshal(state)
	err = errors.Join(err, os.MkdirAll(filepath.Join(folder, filepath.Dir(regionFile)), 0o700))
	return errors.Join(err, kubelet.WriteFiles(folder, map[string]string{levelFile: filetree.Level(state.Version), regionFile: string(region)}))
}

func (g *moddedGame) editReport(report *agentv1alpha1.ServerReport) {
	g.reports.Add(1)
	g.mu.Lock()
	defer g.mu.Unlock()
	report.Activity = &agentv1alpha1.GameActivity{Saving: g.saving}
	// The gauge believes a result only when it repeats. A copy that a command has locked goes at a later report.
	for range 2 {
		report.Disk, _ = g.gauge.Read(worldcopy.Reading{WasReady: g.ready, WithFiles: true, At: time.Now()})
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
