// SPDX-License-Identifier: Apache-2.0

package proxytest

import (
	"fmt"

	"google.golang.org/grpc"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// Leader is a manager's gRPC server for one proxy. It uses the real manager's sessions.Store.
// Several Leaders can share a store, so that their proxies interact as in production.
type Leader struct {
	agentv1alpha1.UnimplementedChannelServer
	store  *sessions.Store
	pod    sessions.ProxyPod
	server *grpc.Server
}

// StartLeader starts a Leader for the proxy in pod and writes the files endpoint, ca.crt and token
// to dir.
func StartLeader(dir string, store *sessions.Store, pod sessions.ProxyPod) (*Leader, error) {
	l := &Leader{store: store, pod: pod}
	var err error
	l.server, err = Serve(dir, l)
	return l, err
}

// Stop ends all sessions and stops the server.
func (l *Leader) Stop() { l.server.Stop() }

// ProxySession implements agentv1alpha1.ChannelServer.
func (l *Leader) ProxySession(stream stream) error {
	first, err := stream.Recv()
	if err != nil || first.GetHello() == nil {
		return fmt.Errorf("the first message is not a Hello: %w", err)
	}
	session := l.store.OpenProxy(l.pod, first.GetHello())
	defer session.Close()
	ended := make(chan error, 2)
	go func() { ended <- forward(stream.Recv, session.Receive) }()
	go func() {
		ended <- forward(func() (*agentv1alpha1.ProxyOrder, error) { return session.Next(stream.Context()) }, stream.Send)
	}()
	return <-ended
}

// forward passes messages from receive to send, until one of them fails.
func forward[T any](receive func() (T, error), send func(T) error) error {
	for {
		message, err := receive()
		if err == nil {
			err = send(message)
		}
		if err != nil {
			return err
		}
	}
}
