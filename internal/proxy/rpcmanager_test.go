// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc/auth"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
)

// rpcManager runs the manager's real gRPC server and session store. No controllers run, so the test
// writes the settings and the directory to the store.
type rpcManager struct {
	n         *network
	store     *sessions.Store
	endpoint  string
	authority []byte
	stop      context.CancelFunc
	// rules are published with the directory. They are optional.
	rules    *agentv1alpha1.JoinRules
	listener *droppingListener
}

// droppingListener can close the connections that it has accepted.
type droppingListener struct {
	net.Listener
	accepted sync.Map
}

func (l *droppingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		l.accepted.Store(conn, nil)
	}
	return conn, err
}

func (l *droppingListener) drop() {
	for conn := range l.accepted.Range {
		l.accepted.Delete(conn)
		conn.(net.Conn).Close()
	}
}

// Authenticate implements rpc.Authenticator. The token is the pod's name.
func (*rpcManager) Authenticate(_ context.Context, token, _ string) (auth.Identity, error) {
	return auth.Identity{Role: auth.RoleProxy, Namespace: "minecraft", Pod: token, UID: types.UID(token)}, nil
}

// ResolveServer implements rpc.PodResolver.
func (*rpcManager) ResolveServer(context.Context, auth.Identity) (sessions.ServerPod, error) {
	return sessions.ServerPod{}, context.Canceled
}

// ResolveProxy implements rpc.PodResolver.
func (*rpcManager) ResolveProxy(_ context.Context, pod auth.Identity) (sessions.ProxyPod, error) {
	return sessions.ProxyPod{
		UID: pod.UID, Pod: types.NamespacedName{Namespace: pod.Namespace, Name: pod.Pod}, Group: "edge", Network: "production",
	}, nil
}

// startRPCManager starts a manager. Proxies that start afterwards get their settings and directory
// only from this manager, and not from network.publish.
func (n *network) startRPCManager() *rpcManager {
	n.t.Helper()
	n.paused = true
	certSource := httptest.NewTLSServer(nil)
	n.t.Cleanup(certSource.Close)
	m := &rpcManager{
		n: n, store: sessions.New(sessions.Config{Version: "test", Clock: n.clock}),
		authority: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certSource.Certificate().Raw}),
	}
	server := rpc.New(rpc.Config{
		Authenticator: m, Pods: m, Store: m.store, Clock: clock.RealClock{},
		Certificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &certSource.TLS.Certificates[0], nil },
	})
	m.listener = &droppingListener{Listener: listen(n.t)}
	m.endpoint = m.listener.Addr().String()
	ctx, stop := context.WithCancel(n.ctx)
	done := make(chan error, 1)
	go func() { done <- server.Serve(ctx, m.listener) }()
	m.stop = sync.OnceFunc(func() {
		stop()
		if err := <-done; err != nil {
			n.t.Errorf("Serve() = %v, want nil", err)
		}
	})
	n.t.Cleanup(m.stop)
	return m
}

// startProxy starts a proxy and waits until it has the manager's directory.
func (m *rpcManager) startProxy(name string, changes ...func(*Config)) *Proxy {
	m.n.t.Helper()
	dir := m.n.t.TempDir()
	files := map[string][]byte{"endpoint": []byte(m.endpoint), "serverName": []byte(managertest.ServerName), "ca.crt": m.authority, "token": []byte(name)}
	for file, content := range files {
		if err := os.WriteFile(filepath.Join(dir, file), content, 0o600); err != nil {
			m.n.t.Fatal(err)
		}
	}
	m.store.SetProxySettings(types.UID(name), m.n.settings)
	m.publish()
	p := m.n.startProxy(append(changes, func(c *Config) {
		c.Channel.Directory, c.Channel.TokenFile = dir, filepath.Join(dir, "token")
	})...)
	m.n.eventually(name+" has the directory", func() bool { return p.store.View().Complete() })
	return p
}

// setRules publishes JoinRules and private worlds.
func (m *rpcManager) setRules(rules *agentv1alpha1.JoinRules) {
	m.n.mu.Lock()
	m.rules = rules
	m.n.mu.Unlock()
	m.publish()
}

// publish sets the directory, as the Network controller would.
func (m *rpcManager) publish() {
	m.n.mu.Lock()
	defer m.n.mu.Unlock()
	directory := sessions.Directory{Rules: m.rules}
	groups := map[string]bool{}
	if worlds := m.n.worlds; worlds != nil {
		groups[worlds.GetName()], directory.Groups = true, append(directory.Groups, worlds)
	}
	for name, size := range m.n.sizes {
		groups[name] = true
		directory.Groups = append(directory.Groups, &agentv1alpha1.DirectoryGroup{Name: name, Type: string(size.kind), MaxServers: size.maxServers})
	}
	for _, s := range m.n.servers {
		entry := proto.CloneOf(s.entry)
		entry.Players = new(int32(len(s.Players())))
		directory.Servers = append(directory.Servers, entry)
		directory.Players += entry.GetPlayers()
		if !groups[entry.GetGroup()] {
			groups[entry.GetGroup()] = true
			directory.Groups = append(directory.Groups, &agentv1alpha1.DirectoryGroup{Name: entry.GetGroup()})
		}
	}
	m.store.SetDirectory(types.NamespacedName{Namespace: "minecraft", Name: "production"}, directory)
}

// waitForPlayers waits until the manager counts that many players on a server.
func (m *rpcManager) waitForPlayers(server string, players int) {
	m.n.t.Helper()
	m.n.eventually("the manager counts the players on "+server, func() bool {
		return m.store.Presence(types.NamespacedName{Namespace: "minecraft", Name: server}).Online == players
	})
}
