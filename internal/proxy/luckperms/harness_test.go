// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"context"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/testing/luckpermstest"
)

const (
	apiKey = "hunter2"
	apiURL = "http://luckperms.invalid:8080"

	granted, denied, unknown = permissions.Granted, permissions.Denied, permissions.Unknown
	unanswered               = permissions.Unanswered
)

var (
	adaID    = uuid.MustParse("01234567-89ab-cdef-0123-456789abcdef")
	ada      = playerWith(adaID)
	adaUser  = luckpermstest.User(adaID)
	everyone = luckpermstest.Group("default")
)

func playerWith(id uuid.UUID) permissions.Player {
	return permissions.Player{Name: "Ada", UUID: id.String(), Authentication: permissions.Authenticated}
}

// fixture is a Checker with a Client, which reaches the stand-in through pipes. It runs on the fake
// clock of synctest.
type fixture struct {
	*permissions.Checker

	t      *testing.T
	api    *luckpermstest.API
	client *Client
	store  *directory.Store
	dir    string

	mu     sync.Mutex
	log    []string
	dialed map[string]bool
}

// pipes is a net.Listener for connections in memory.
type pipes struct {
	conns chan net.Conn
	done  <-chan struct{}
}

func (pipes) Close() error   { return nil }
func (pipes) Addr() net.Addr { return &net.UnixAddr{} }
func (p pipes) Accept() (net.Conn, error) {
	select {
	case conn := <-p.conns:
		return conn, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}

// run calls test with a connected fixture.
func run(t *testing.T, test func(t *testing.T, f *fixture)) {
	t.Helper()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t, api: luckpermstest.New(apiKey), store: directory.NewStore(), dir: dir, dialed: map[string]bool{}}
		f.writeSecret(apiURL+"/\n", apiKey+"\n")
		f.start()
		f.expectState("connected", "")
		test(t, f)
		f.mu.Lock()
		defer f.mu.Unlock()
		if all := strings.Join(f.log, "\n"); strings.Contains(all, apiKey) {
			t.Errorf("the log contains the key:\n%s", all)
		}
	})
}

func (f *fixture) start() {
	ctx := f.t.Context()
	listener := pipes{conns: make(chan net.Conn), done: ctx.Done()}
	server := &http.Server{Handler: f.api}
	go func() { _ = server.Serve(listener) }()
	f.t.Cleanup(func() { _ = server.Close() })
	log := funcr.New(func(_, line string) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.log = append(f.log, line)
	}, funcr.Options{})
	var sources *permissions.Sources
	f.client = New(Config{
		Dir: f.dir, Clock: clock.RealClock{}, Log: log, Metrics: NewMetrics(prometheus.NewRegistry()),
		OnChange: func(uuid string) { sources.Forget(uuid) }, OnStatus: func() {},
		Dial: func(_ context.Context, _, address string) (net.Conn, error) {
			f.mu.Lock()
			f.dialed[address] = true
			f.mu.Unlock()
			near, far := net.Pipe()
			select {
			case listener.conns <- far:
				return near, nil
			case <-ctx.Done():
				return nil, net.ErrClosed
			}
		},
	})
	sources = permissions.NewSources(clock.RealClock{}, log, f.client)
	sources.Start(ctx)
	f.Checker = &permissions.Checker{Network: f.store, Sources: sources, Clock: clock.RealClock{}, Log: log}
	go f.client.Run(ctx)
}

// writeSecret writes the keys of the Secret. It removes those that are empty.
func (f *fixture) writeSecret(url, key string) {
	f.t.Helper()
	for name, content := range map[string]string{"url": url, "key": key} {
		err := os.RemoveAll(filepath.Join(f.dir, name))
		if content != "" {
			err = os.WriteFile(filepath.Join(f.dir, name), []byte(content), 0o600)
		}
		if err != nil {
			f.t.Fatal(err)
		}
	}
}

// addGroups adds ServerGroups with the join permission "join".
func (f *fixture) addGroups(mode agentv1alpha1.JoinMode, names ...string) {
	all := &agentv1alpha1.Directory{Revision: 1, Full: true}
	for _, name := range names {
		all.Groups = append(all.Groups, &agentv1alpha1.DirectoryGroup{Name: name, JoinPermission: &agentv1alpha1.JoinPermission{Node: "join", Mode: mode}})
	}
	f.store.Apply(all)
}

// expect checks a permission of Ada, after everything that needs no time has happened.
func (f *fixture) expect(node string, want permissions.Decision) {
	f.t.Helper()
	synctest.Wait()
	if got := f.Check(ada, node); got != want {
		f.t.Errorf("Check(%s) = %d, want %d", node, got, want)
	}
	synctest.Wait()
}

func (f *fixture) expectState(state, cause string) {
	f.t.Helper()
	synctest.Wait()
	got := f.client.Status()
	if stateLabels[got.GetState()] != state || !strings.Contains(got.GetCause(), cause) || strings.Contains(got.GetCause(), apiKey) {
		f.t.Errorf("Status() = %v, want %s with %q", got, state, cause)
	}
}

// addresses returns the set of addresses that the client has dialed.
func (f *fixture) addresses() map[string]bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.dialed)
}

func (f *fixture) requests() int {
	synctest.Wait()
	requests, _ := f.api.Requests()
	return requests
}

// overrideChecks handles all requests except event streams.
func (f *fixture) overrideChecks(override func(w http.ResponseWriter, r *http.Request, next http.Handler)) {
	f.api.Override(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if luckpermstest.IsStream(r) {
			next.ServeHTTP(w, r)
		} else {
			override(w, r, next)
		}
	})
}

// overrideStreams ends the current event stream, and handles the following ones.
func (f *fixture) overrideStreams(handler http.HandlerFunc) {
	f.api.Override(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if luckpermstest.IsStream(r) {
			next = handler
		}
		next.ServeHTTP(w, r)
	})
	f.api.CutStreams()
}

// pause waits for d, or until the test ends.
func (f *fixture) pause(d time.Duration) {
	select {
	case <-time.After(d):
	case <-f.t.Context().Done():
	}
}
