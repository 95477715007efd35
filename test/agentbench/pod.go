// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
)

const (
	serverName       = "lobby-a"
	forwardingSecret = "a forwarding secret"
	loopback         = "127.0.0.1"
)

// pod is one agent with its game and its manager. All their files are in one directory.
type pod struct {
	dir      string
	report   atomic.Pointer[agentv1alpha1.ServerReport]
	game     *mctest.Server
	address  string // of the agent
	pid      int
	cleanups []func()
}

func (p *pod) start(ctx context.Context, opts options) error {
	var err error
	if p.dir, err = os.MkdirTemp("", "agentbench"); err != nil {
		return err
	}
	p.cleanups = append(p.cleanups, func() { _ = os.RemoveAll(p.dir) })
	manager, err := managertest.Start(p.dir, managertest.Hooks{OnAgentMessage: p.keepReport})
	if err != nil {
		return err
	}
	p.cleanups = append(p.cleanups, manager.Stop)
	spec := serverspec.Spec{
		Server: serverName, Group: "lobby", Flavor: serverspec.FlavorPaper, DataDir: p.dir, Port: 25565,
		MaxPlayers: int32(opts.players), Forwarding: serverspec.ForwardingNone, GraceSeconds: 60, StopToken: "a token",
	}
	if err := p.startGame(ctx, spec); err != nil {
		return err
	}
	return p.startAgent(ctx, opts, spec)
}

// startGame uses the ports of a real pod, because the port of the management protocol is fixed.
func (p *pod) startGame(ctx context.Context, spec serverspec.Spec) error {
	managementSecret, err := secret.EnsureManagement(p.dir)
	if err != nil {
		return err
	}
	p.game, err = mctest.Start(ctx, mctest.Settings{
		Address: fmt.Sprint(loopback, ":", spec.Port), MaxPlayers: int(spec.MaxPlayers),
		Management: &mctest.ManagementSettings{Address: fmt.Sprint(loopback, ":", spec.ManagementPort()), Secret: managementSecret},
		RCON:       &mctest.RCONSettings{Address: loopback + ":25575", Password: "x"},
	})
	if err != nil {
		return err
	}
	p.cleanups = append(p.cleanups, func() { p.game.Stop(); <-p.game.Done() })
	// With RCON, the agent measures the tick rate.
	return os.WriteFile(filepath.Join(p.dir, "server.properties"), []byte("enable-rcon=true\nrcon.password=x\n"), 0o600)
}

func (p *pod) startAgent(ctx context.Context, opts options, spec serverspec.Spec) error {
	free, err := net.Listen("tcp", loopback+":0")
	if err != nil {
		return err
	}
	p.address = free.Addr().String()
	document, err := spec.Encode()
	if err := errors.Join(err, free.Close(), os.WriteFile(filepath.Join(p.dir, serverspec.ForwardingKey), []byte(forwardingSecret), 0o600)); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(p.dir, "log"))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	cmd := exec.CommandContext(ctx, opts.agent, "run", "--listen="+p.address, "--listen-local="+loopback+":0",
		"--run-dir="+p.dir, "--forwarding-dir="+p.dir, "--channel-dir="+p.dir, "--token-file="+filepath.Join(p.dir, "token"))
	cmd.Env, cmd.Stderr = []string{serverspec.Variable + "=" + document, "GOMAXPROCS=" + strconv.Itoa(opts.cores)}, log
	if err := cmd.Start(); err != nil {
		return err
	}
	p.pid = cmd.Process.Pid
	p.cleanups = append(p.cleanups, func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	return nil
}

func (p *pod) log() []byte {
	log, _ := os.ReadFile(filepath.Join(p.dir, "log"))
	return log
}

func (p *pod) close() {
	for _, cleanup := range slices.Backward(p.cleanups) {
		cleanup()
	}
}

// measure lets players join the empty game, and returns the agent's usage after the probes.
func (p *pod) measure(ctx context.Context, players int) (procstat.Usage, error) {
	if err := p.join(ctx, players); err != nil {
		return procstat.Usage{}, err
	}
	for !p.hasReportWith(players) {
		if err := waiting.Sleep(ctx, clock.RealClock{}, 10*time.Millisecond); err != nil {
			return procstat.Usage{}, fmt.Errorf("waiting for the agent's report: %w", err)
		}
	}
	for range probes {
		if err := p.probe(ctx); err != nil {
			return procstat.Usage{}, err
		}
	}
	return procstat.Read(p.pid)
}

// writeLog writes 10 MB a minute to the game's log.
func (p *pod) writeLog(ctx context.Context, duration time.Duration) error {
	const line, interval = "[20:00:00] [Server thread/WARN]: Ada moved too quickly! 12.5,0.0,3.25\n", 100 * time.Millisecond
	batch := strings.Repeat(line, 10_000_000/int(time.Minute/interval)/len(line))
	if err := os.Mkdir(filepath.Join(p.dir, "logs"), 0o755); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(p.dir, "logs", "latest.log"))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	ctx, cancel := context.WithTimeout(ctx, duration)
	defer cancel()
	for range waiting.Ticks(ctx.Done(), clock.RealClock{}, interval) {
		if _, err := log.WriteString(batch); err != nil {
			return err
		}
	}
	return nil
}

// join requests a seat for each player, as a proxy does, and connects a bot to the game.
func (p *pod) join(ctx context.Context, players int) error {
	seats, err := seatrequest.NewClient(clock.RealClock{}, []byte(forwardingSecret))
	if err != nil {
		return err
	}
	defer seats.Close()
	for i := range players {
		name := fmt.Sprint("player", i)
		player := seatrequest.Player{UUID: protocol.OfflineUUID(name), Name: name}
		if _, err := seats.Reserve(ctx, p.address, seatrequest.Request{Server: serverName, Player: player, Way: seatrequest.ByChoice}); err != nil {
			return err
		}
		bot, err := mctest.Join(ctx, mctest.BotSettings{Address: p.game.Address(), Name: name})
		if err != nil {
			return err
		}
		p.cleanups = append(p.cleanups, bot.Leave)
		if err := bot.WaitState(ctx, protocol.StatePlay); err != nil {
			return err
		}
	}
	return nil
}

// probe sends one readiness probe on a new connection.
func (p *pod) probe(ctx context.Context) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.address+serverspec.ReadyPath, nil)
	if err != nil {
		return err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the readiness probe returned %s", response.Status)
	}
	return nil
}

func (p *pod) hasReportWith(players int) bool {
	report := p.report.Load()
	return report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_READY && len(report.GetPlayers()) == players
}

func (p *pod) keepReport(message *agentv1alpha1.ServerMessage) {
	if report := message.GetReport(); report != nil {
		p.report.Store(report)
	}
}
