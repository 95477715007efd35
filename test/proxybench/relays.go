// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/seatstest"
)

// relay is a program between the bots and the server.
type relay struct {
	name string
	// forwardingSecret is the secret that the server requires, if any.
	forwardingSecret string
	// start starts the relay and returns the address for the bots.
	start func(context.Context, *testbed) (string, error)
}

// testbed holds what runs during one trial.
type testbed struct {
	trial
	dir      string // temporary
	log      *os.File
	server   *mctest.Server
	sessions *mctest.SessionServer
	pids     []int // of the relay's processes
	// exited is closed when the last process that was launched has ended.
	exited chan struct{}
	// behindUpstream makes the proxy take its players from another proxy.
	behindUpstream bool
	cleanups       []func()
}

// direct connects the bots to the server. It shows the delay that the benchmark itself causes.
var direct = relay{name: "none", start: func(_ context.Context, t *testbed) (string, error) { return t.server.Address(), nil }}

// haproxy runs with its default threads and buffers. It relays the same packets as the proxy, but
// unencrypted. Its work is the same either way, and the bots and the server leave it more CPU time.
var haproxy = relay{name: "haproxy", start: startHAProxy}

const haproxyConfig = `defaults
	mode tcp
	timeout connect 5s
	timeout client 30s
	timeout server 30s
listen players
	bind %s
	server lobby %s
`

func startHAProxy(ctx context.Context, t *testbed) (string, error) {
	address := loopback.Address()
	config := filepath.Join(t.dir, "haproxy.cfg")
	if err := os.WriteFile(config, fmt.Appendf(nil, haproxyConfig, address, t.server.Address()), 0o600); err != nil {
		return "", err
	}
	if err := t.launch("haproxy", "-db", "-f", config); err != nil {
		return "", err
	}
	return address, t.awaitListener(ctx, address)
}

// awaitListener waits until the last process that was launched accepts connections.
func (t *testbed) awaitListener(ctx context.Context, address string) error {
	var exited error
	err := poll(ctx, func() bool {
		select {
		case <-t.exited:
			exited = errors.New("the program has ended, but must stay in the foreground")
			return true
		default:
			conn, err := net.Dial("tcp", address)
			return err == nil && conn.Close() == nil
		}
	})
	if err = cmp.Or(exited, err); err != nil {
		return fmt.Errorf("waiting for a listener on %s: %w", address, err)
	}
	return nil
}

const secret = "a forwarding secret"

// servingLine matches the log line that names the proxy's address.
var servingLine = regexp.MustCompile(`"players":"([^"]+)"`)

// spawnery runs the proxy's binary with a fake manager and a fake agent.
func spawnery(binary string) relay {
	return relay{name: "proxy", forwardingSecret: secret, start: func(ctx context.Context, t *testbed) (string, error) {
		manager, err := t.startManager()
		if err != nil {
			return "", err
		}
		secretFile, upstreamFile := filepath.Join(t.dir, "secret"), filepath.Join(t.dir, "upstream-secret")
		if err := errors.Join(os.WriteFile(secretFile, []byte(secret), 0o600), os.WriteFile(upstreamFile, []byte(upstreamSecret), 0o600)); err != nil {
			return "", err
		}
		args := []string{
			"--listen=127.0.0.1:0", "--http=127.0.0.1:0", "--config-dir=" + t.dir,
			"--channel-dir=" + t.dir, "--token-file=" + filepath.Join(t.dir, "token"), "--secret-file=" + secretFile,
			"--session-server=" + t.sessions.URL(), "--session-server-burst=" + strconv.Itoa(t.players),
		}
		if t.behindUpstream {
			args = append(args, "--upstream-secret-file="+upstreamFile)
		}
		if err := t.launch(binary, args...); err != nil {
			return "", err
		}
		if _, err := manager.Await(ctx, func(r *agentv1alpha1.ProxyReport) bool { return r.GetDirectoryRevision() == 1 }); err != nil {
			return "", err
		}
		log, err := os.ReadFile(t.log.Name())
		match := servingLine.FindSubmatch(log)
		if match == nil {
			return "", errors.Join(errors.New("the proxy did not log its address"), err)
		}
		return string(match[1]), nil
	}}
}

func (t *testbed) startManager() (*managertest.Manager, error) {
	// The spare seats are for requests that the proxy repeats on a busy machine.
	seats := 2 * t.players
	agent, err := seatstest.Start(seatstest.Config{Server: "lobby-0", Playable: seats, Slots: seats, Secret: []byte(secret)})
	if err != nil {
		return nil, err
	}
	t.cleanups = append(t.cleanups, agent.Close)
	manager, err := managertest.Start(t.dir, managertest.Hooks{})
	if err != nil {
		return nil, err
	}
	t.cleanups = append(t.cleanups, manager.Stop)
	settings := &agentv1alpha1.ProxySettings{
		Network: "bench", FallbackGroups: []string{"lobby"}, HoldSeconds: 30, OnlineMode: t.load.online,
		RateLimits: &agentv1alpha1.RateLimits{ExemptCidrs: []string{"127.0.0.0/8"}},
	}
	if t.behindUpstream {
		settings.Upstream = &agentv1alpha1.Upstream{TrustedCidrs: []string{"127.0.0.0/8"}}
	}
	group := &agentv1alpha1.DirectoryGroup{Name: "lobby"}
	if t.load.passed {
		group.Type, group.MaxServers, group.GameAuthenticates = "Persistent", 1, true
	}
	manager.SetState(settings, &agentv1alpha1.Directory{
		Revision: 1, Full: true, Groups: []*agentv1alpha1.DirectoryGroup{group},
		Servers: []*agentv1alpha1.DirectoryServer{{
			Name: "lobby-0", Group: "lobby", Address: t.server.Address(), SeatAddress: agent.Address(),
			Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Phase: "Ready", Forwarding: true, GameAuthenticates: t.load.passed,
			Players: new(int32(0)), PlayableSlots: int32(seats), Slots: int32(seats),
		}},
	})
	return manager, nil
}

// launch starts the relay's process. It is killed when the trial ends.
func (t *testbed) launch(program string, args ...string) error {
	return t.launchIn("", program, args...)
}

// launchIn is launch with a working directory.
func (t *testbed) launchIn(dir, program string, args ...string) error {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, t.log, t.log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		_ = cmd.Wait()
	}()
	t.pids, t.exited = append(t.pids, cmd.Process.Pid), exited
	t.cleanups = append(t.cleanups, func() {
		_ = cmd.Process.Kill()
		<-exited
	})
	return nil
}

// poll waits until condition is true or ctx ends.
func poll(ctx context.Context, condition func() bool) error {
	for !condition() {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		time.Sleep(5 * time.Millisecond)
	}
	return nil
}
