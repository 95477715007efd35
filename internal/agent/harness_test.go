// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"context"
	"flag"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent"
	"github.com/spawnery/spawnery-operator/internal/base/panics"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

const (
	forwardingSecret = "the network's secret"
	managementSecret = "abcdefghijklmnopqrstuvwxyz0123456789ABCD"
	testTimeout      = 3 * time.Minute
)

// TestMain raises the default of -parallel, because these tests mostly wait.
func TestMain(m *testing.M) {
	_ = flag.Set("test.parallel", "8")
	m.Run()
}

// pod simulates the pod of one server. Each pod has a separate loopback address, so that every test
// can use the real port numbers.
type pod struct {
	t    *testing.T
	spec serverspec.Spec
	ip   string
	// managementSecret is the secret that the prepare step passed to the agent.
	managementSecret string
	// forwardingSecrets are the network's secrets. The first is the current secret.
	forwardingSecrets []string
	// forwardingDir is the directory with the mounted Secret. Most tests have none.
	forwardingDir string
	// configMapsDir is the directory with the ConfigMaps of spec.ConfigMaps.
	configMapsDir string
	// clock is the agent's clock.
	clock clock.WithTicker
	// channel configures the gRPC connection to the manager. Most tests have no manager.
	channel channel.Config
	// measureDisk is nil if the real disk counts.
	measureDisk func(string) volume.Space
	// runDir is the directory whose files survive restarts of the agent.
	runDir string
	// log holds the messages that the agent has logged.
	log *logBuffer
	// baseURL is the URL of the agent's port.
	baseURL string
	// stop cancels the agent. stopped is closed when the agent has exited.
	stop    context.CancelFunc
	stopped chan struct{}
}

// logBuffer is a log buffer that is safe for concurrent use.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logBuffer) add(_, line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text.WriteString(line + "\n")
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// newPod creates a pod and calls t.Parallel.
func newPod(t *testing.T) *pod {
	t.Helper()
	t.Parallel()
	return &pod{
		t: t, clock: clock.RealClock{}, managementSecret: managementSecret, runDir: t.TempDir(),
		forwardingSecrets: []string{forwardingSecret},
		log:               &logBuffer{},
		ip:                loopback.IP(),
		spec: serverspec.Spec{
			Server: "lobby-ab2c", Group: "lobby", Flavor: serverspec.FlavorPaper,
			DataDir: "/data", Port: 25565, MaxPlayers: 50,
			Forwarding: serverspec.ForwardingVelocity, OnlineMode: true,
			GraceSeconds: 60, StopToken: "stop-token",
		},
		channel: channel.Config{Directory: t.TempDir(), TokenFile: "/nonexistent"},
	}
}

// gameSettings returns the settings that a game has after the prepare step.
func (p *pod) gameSettings() mctest.Settings {
	settings := mctest.Settings{
		Address:    net.JoinHostPort(p.ip, "25565"),
		MaxPlayers: int(p.spec.MaxPlayers),
		Management: &mctest.ManagementSettings{Address: net.JoinHostPort(p.ip, "25585"), Secret: managementSecret},
	}
	if p.spec.Forwarding == serverspec.ForwardingVelocity {
		settings.ForwardingSecret = forwardingSecret
	}
	return settings
}

// startGame runs a game until the test ends.
func (p *pod) startGame(settings mctest.Settings) *mctest.Server {
	p.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	server, err := mctest.Start(ctx, settings)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() {
		cancel()
		<-server.Done()
	})
	return server
}

// startAgent runs the agent until the test ends. It returns when the agent follows the game's files,
// because a test, unlike a real game, can write them before the agent has first looked at them.
func (p *pod) startAgent() {
	p.t.Helper()
	listener, err := net.Listen("tcp", net.JoinHostPort(p.ip, "9357"))
	if err != nil {
		p.t.Fatal(err)
	}
	localListener, err := net.Listen("tcp", net.JoinHostPort(p.ip, "9358"))
	if err != nil {
		p.t.Fatal(err)
	}
	p.channel.Version, p.channel.Clock = "1.2.3", p.clock
	var secrets [][]byte
	for _, secret := range p.forwardingSecrets {
		secrets = append(secrets, []byte(secret))
	}
	sidecar, err := agent.New(agent.Config{
		Spec: p.spec, GameHost: p.ip, Listener: listener, LocalListener: localListener, RunDir: p.runDir,
		ManagementSecret: p.managementSecret, ForwardingSecrets: secrets, ForwardingDir: p.forwardingDir,
		ConfigMapsDir: p.configMapsDir, Channel: p.channel, TerminationLog: p.runDir + "/termination-log", MeasureDisk: p.measureDisk,
	})
	if err != nil {
		p.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(logr.NewContext(context.Background(), funcr.New(p.log.add, funcr.Options{})))
	p.baseURL, p.stop, p.stopped = "http://"+listener.Addr().String(), cancel, make(chan struct{})
	followsFiles := sidecar.FollowsFiles()
	go func() {
		defer close(p.stopped)
		if err := sidecar.Run(ctx); err != nil {
			p.t.Error(err)
		}
		if log := p.log.String(); strings.Contains(log, panics.Message) {
			p.t.Errorf("the agent has panicked:\n%s", log)
		}
	}()
	p.t.Cleanup(func() {
		cancel()
		<-p.stopped
	})
	select {
	case <-followsFiles:
	case <-time.After(testTimeout):
		p.t.Fatal("timed out waiting for the agent to follow the game's files")
	}
}

// stopAgent cancels the agent and waits until it has exited.
func (p *pod) stopAgent() {
	p.t.Helper()
	p.stop()
	select {
	case <-p.stopped:
	case <-time.After(testTimeout):
		p.t.Fatal("timed out waiting for the agent to exit")
	}
}

// ready calls the readiness probe and returns its result and message.
func (p *pod) ready() (bool, string) {
	p.t.Helper()
	response, err := http.Get(p.baseURL + serverspec.ReadyPath)
	if err != nil {
		p.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	message, err := io.ReadAll(response.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return response.StatusCode == http.StatusOK, strings.TrimSpace(string(message))
}

func (p *pod) waitForReady() {
	p.t.Helper()
	last := ""
	p.eventually("the server is ready", func() bool {
		ready, message := p.ready()
		last = message
		return ready
	}, &last)
}

func (p *pod) waitForNotReady(reason string) {
	p.t.Helper()
	last := ""
	p.eventually("the server is not ready because "+reason, func() bool {
		ready, message := p.ready()
		last = message
		return !ready && strings.Contains(message, reason)
	}, &last)
}

// eventually polls until condition is true. On timeout it fails the test and prints *last.
func (p *pod) eventually(description string, condition func() bool, last *string) {
	p.t.Helper()
	poll.Until(p.t, description, condition, func() string { return *last })
}

// seatRequest returns a seat request for a player who did not ask for this server by name: the
// proxy chose it (seats.ByChoice).
func (p *pod) seatRequest(player seatrequest.Player) seatrequest.Request {
	return seatrequest.Request{Server: p.spec.Server, Player: player, Way: seatrequest.ByChoice}
}

// seatClient returns a seat client that signs its requests with forwardingSecret. It also returns
// the agent's address.
func (p *pod) seatClient() (*seatrequest.Client, string) {
	p.t.Helper()
	client, err := seatrequest.NewClient(p.clock, []byte(forwardingSecret))
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(client.Close)
	return client, net.JoinHostPort(p.ip, "9357")
}
