// SPDX-License-Identifier: Apache-2.0

package passthrough

import (
	"errors"
	"net"
	"syscall"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// Linux does not answer a connection while the listener's backlog is full, like a node that is gone.
func TestDialOfAGameThatDoesNotAnswerTimesOut(t *testing.T) {
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	socket, err := listener.(*net.TCPListener).SyscallConn()
	if err == nil {
		var listenErr error
		err = errors.Join(socket.Control(func(fd uintptr) { listenErr = syscall.Listen(int(fd), 0) }), listenErr)
	}
	for tries := 0; err == nil && tries < 10; tries++ {
		_, err = (&Relay{}).dial(t.Context(), &agentv1alpha1.DirectoryServer{Address: listener.Addr().String()})
	}
	// The kernel would give up by itself after two minutes, with ETIMEDOUT.
	if timeout, ok := errors.AsType[net.Error](err); !ok || !timeout.Timeout() || errors.Is(err, syscall.ETIMEDOUT) {
		t.Errorf("got %v, want the proxy's own timeout", err)
	}
}
