// SPDX-License-Identifier: Apache-2.0

package scale

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/spawnery/spawnery-operator/internal/manager/kube/memorylimit"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// managerOptions select how the manager runs.
type managerOptions struct {
	binary string
	// folder receives the manager's log and profiles.
	folder string
	// memoryLimit is the limit of the manager's container in bytes, or 0 for none.
	memoryLimit int64
	profile     bool
}

func (o managerOptions) logFile() string { return filepath.Join(o.folder, "manager.log") }

// manager runs the manager's binary. It can be started again after kill.
type manager struct {
	managerOptions
	kubeconfig                                   string
	channelAddress, metricsAddress, pprofAddress string
	// onFailure is called if the process exits by itself.
	onFailure func(error)

	// pid is 0 while no process runs.
	pid         atomic.Int64
	killProcess func()
}

func newManager(t testing.TB, options managerOptions, kubeconfig string, onFailure func(error)) *manager {
	t.Helper()
	addresses := freeAddresses(t, 3)
	return &manager{
		managerOptions: options, kubeconfig: kubeconfig, onFailure: onFailure,
		channelAddress: addresses[0], metricsAddress: addresses[1], pprofAddress: addresses[2],
	}
}

func (m *manager) start() error {
	log, err := os.OpenFile(m.logFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("opening the manager's log: %w", err)
	}
	defer func() { _ = log.Close() }()
	command := m.command()
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		return fmt.Errorf("starting the manager: %w", err)
	}
	m.pid.Store(int64(command.Process.Pid))
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		_ = command.Wait()
		if wasKilled := m.pid.Swap(0) == 0; !wasKilled {
			m.onFailure(fmt.Errorf("the manager ended by itself (%s); see %s", command.ProcessState, m.logFile()))
		}
	}()
	m.killProcess = func() {
		_ = command.Process.Kill()
		<-exited
	}
	return nil
}

// kill ends the manager with SIGKILL, and waits until it has exited.
func (m *manager) kill() {
	m.pid.Store(0)
	m.killProcess()
}

// command returns the command of config/manager, with metrics and on loopback addresses. It inherits
// no environment variable.
func (m *manager) command() *exec.Cmd {
	command := exec.Command(m.binary, "--leader-elect", "--health-probe-bind-address=0",
		"--agent-bind-address="+m.channelAddress, "--metrics-bind-address="+m.metricsAddress)
	command.Env = []string{"KUBECONFIG=" + m.kubeconfig, "POD_NAMESPACE=" + managerNamespace, "OPERATOR_IMAGE=spawnery.test/operator:dev"}
	if m.memoryLimit > 0 {
		command.Env = append(command.Env, fmt.Sprint("GOMEMLIMIT=", memorylimit.ForContainer(m.memoryLimit)))
	}
	if m.profile {
		command.Args = append(command.Args, "--pprof-bind-address="+m.pprofAddress)
	}
	return command
}

// freeAddresses returns loopback addresses below Linux's range of ephemeral ports. An agent that
// dials a port in that range during an outage could connect to itself and occupy the port.
func freeAddresses(t testing.TB, count int) []string {
	t.Helper()
	var addresses []string
	for range 1000 {
		listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", 10000+rand.IntN(10000)))
		if err != nil {
			continue
		}
		defer listener.Close()
		if addresses = append(addresses, listener.Addr().String()); len(addresses) == count {
			return addresses
		}
	}
	t.Fatal("found no free port on 127.0.0.1")
	return nil
}

// buildManager builds the manager with the linker flags of the image.
func buildManager(t testing.TB) string {
	t.Helper()
	return testenv.Build(t, "manager", ".", "-ldflags=-s -w -X main.version="+projectVersion(t))
}

// defaultMemoryLimit returns the limit of the manager's container in config/manager.
func defaultMemoryLimit(t testing.TB) int64 {
	t.Helper()
	var deployment appsv1.Deployment
	manifest := testenv.ReadManifests(t, testenv.Path(t, "config/manager/manager.yaml"))[0]
	must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(manifest.Object, &deployment))
	return deployment.Spec.Template.Spec.Containers[0].Resources.Limits.Memory().Value()
}
