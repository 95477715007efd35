// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
	"github.com/spawnery/spawnery-operator/internal/testing/seatstest"
)

// proxyBinary is the program under test. make test-arm64 sets the variable.
var proxyBinary = cmp.Or(os.Getenv("SPAWNERY_TEST_PROXY"), os.Args[0])

// TestMain runs the proxy's main function instead of the tests if BE_THE_PROXY is set. The tests
// use this to start the proxy as a separate process.
func TestMain(m *testing.M) {
	if os.Getenv("BE_THE_PROXY") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// program is a test fixture that runs the proxy as a separate process, with a fake manager and one
// lobby server.
type program struct {
	t       *testing.T
	ctx     context.Context
	dir     string
	players string
	http    string
	manager *managertest.Manager
	cmd     *exec.Cmd
}

func newProgram(t *testing.T) *program {
	t.Helper()
	const secret = "a forwarding secret"
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	p := &program{t: t, ctx: ctx, dir: t.TempDir(), players: loopback.Address(), http: loopback.Address()}
	p.must(os.WriteFile(filepath.Join(p.dir, "secret"), []byte(secret), 0o600))
	game, err := mctest.Start(ctx, mctest.Settings{Name: "lobby-a", MaxPlayers: 20, ForwardingSecret: secret})
	p.must(err)
	agent, err := seatstest.Start(seatstest.Config{Server: "lobby-a", Playable: 20, Slots: 20, Secret: []byte(secret)})
	p.must(err)
	p.manager, err = managertest.Start(p.dir, managertest.Hooks{})
	p.must(err)
	t.Cleanup(func() { p.manager.Stop(); agent.Close(); game.Stop(); <-game.Done() })
	p.manager.SetState(&agentv1alpha1.ProxySettings{Network: "production", FallbackGroups: []string{"lobby"}, HoldSeconds: 30}, &agentv1alpha1.Directory{
		Revision: 1, Full: true, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}},
		Servers: []*agentv1alpha1.DirectoryServer{{
			Name: "lobby-a", Group: "lobby", Address: game.Address(), SeatAddress: agent.Address(), Forwarding: true, Phase: "Ready",
			Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Players: new(int32(0)), Slots: 20, PlayableSlots: 20,
		}},
	})
	return p
}

func (p *program) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// start starts the proxy process. Every call uses the same addresses and files, so a second call
// simulates a restart.
func (p *program) start() {
	p.t.Helper()
	p.cmd = exec.CommandContext(p.ctx, proxyBinary, "--listen="+p.players, "--http="+p.http, "--channel-dir="+p.dir,
		"--token-file="+filepath.Join(p.dir, "token"), "--secret-file="+filepath.Join(p.dir, "secret"),
		"--state-dir="+filepath.Join(p.dir, "state"), "--session-server=http://127.0.0.1:1", "--linger=0s")
	p.cmd.Env = append(os.Environ(), "BE_THE_PROXY=1")
	p.must(p.cmd.Start())
	running := p.cmd
	p.t.Cleanup(func() {
		_ = running.Process.Kill()
		_ = running.Wait()
	})
}

// eventually waits for a condition. The condition also returns the current state for the failure
// message.
func (p *program) eventually(what string, condition func() (string, bool)) {
	p.t.Helper()
	var last string
	poll.Until(p.t, what, func() bool {
		state, ok := condition()
		last = state
		return ok
	}, func() string { return last })
}

// waitForReadyz waits until /readyz returns the given status and a body that contains text.
func (p *program) waitForReadyz(status int, text string) {
	p.t.Helper()
	p.eventually(fmt.Sprintf("/readyz answers %d %q", status, text), func() (string, bool) {
		response, err := http.Get("http://" + p.http + "/readyz")
		if err != nil {
			return err.Error(), false
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		return fmt.Sprintf("%d %s, %v", response.StatusCode, body, err), response.StatusCode == status && strings.Contains(string(body), text)
	})
}

func (p *program) join(name string) *mctest.Bot {
	p.t.Helper()
	bot, err := mctest.Join(p.ctx, mctest.BotSettings{Address: p.players, Name: name})
	p.must(err)
	p.t.Cleanup(bot.Leave)
	if _, err := bot.WaitServer(p.ctx, "lobby-a"); err != nil {
		p.t.Fatal(err)
	}
	return bot
}

func TestServesFromSavedDirectoryWithoutManager(t *testing.T) {
	p := newProgram(t)
	p.must(os.Mkdir(filepath.Join(p.dir, "state"), 0o700))
	p.start()
	p.waitForReadyz(http.StatusOK, "")
	p.join("Ada")
	p.eventually("the directory is saved", func() (string, bool) {
		content, err := os.ReadFile(filepath.Join(p.dir, "state", "network.pb"))
		return fmt.Sprintf("%q, %v", content, err), strings.Contains(string(content), "lobby-a")
	})
	p.manager.Stop()
	p.must(p.cmd.Process.Kill())
	_ = p.cmd.Wait()

	p.start()
	p.waitForReadyz(http.StatusOK, "")
	p.join("Ben")
}

func TestNotReadyWithoutServerList(t *testing.T) {
	p := newProgram(t)
	p.manager.Stop()
	p.start()
	p.waitForReadyz(http.StatusServiceUnavailable, "the server list has not been received yet")
}

func TestServesAfterSIGTERMUntilPlayersLeave(t *testing.T) {
	p := newProgram(t)
	p.start()
	p.waitForReadyz(http.StatusOK, "")
	older := p.join("Ada")
	p.must(p.cmd.Process.Signal(syscall.SIGTERM))
	p.waitForReadyz(http.StatusServiceUnavailable, "withdrawn")
	newer := p.join("Ben")
	for _, bot := range []*mctest.Bot{older, newer} {
		if bot.Err() != nil {
			t.Errorf("%s: %v", bot.Name(), bot.Err())
		}
		bot.Leave()
	}
	if err := p.cmd.Wait(); err != nil {
		t.Errorf("exit status = %v, want success", err)
	}
}
