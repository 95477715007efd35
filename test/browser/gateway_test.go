// SPDX-License-Identifier: Apache-2.0

//go:build browser

package browser

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coder/websocket"
	"k8s.io/client-go/rest"

	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
)

// gateway stands between the console and the API server. It can go away, and it answers in place of
// the kubelet, which the API server of a test lacks.
type gateway struct {
	*httptest.Server
	api http.Handler

	mu   sync.Mutex
	down bool
	// paths holds the path of each request.
	paths []string
	// players holds the players of each proxy.
	players map[string][]admin.Player
	// notices holds the kicks and announcements that the proxies have got.
	notices []admin.Request
	// answers holds what a game says to a command each time. It repeats the last answer.
	answers map[string][]string
	log     []string
	// logStart is the first line of the game's current run.
	logStart int
}

func startGateway(t testing.TB, config *rest.Config) *gateway {
	t.Helper()
	transport, err := rest.TransportFor(config)
	must(t, err)
	host, err := url.Parse(config.Host)
	must(t, err)
	g := &gateway{players: map[string][]admin.Player{}, api: &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(host) }, Transport: transport, FlushInterval: -1,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}}
	g.Server = httptest.NewServer(g)
	t.Cleanup(func() {
		g.setDown(true)
		g.Close()
	})
	return g
}

func (g *gateway) change(edit func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	edit()
}

func (g *gateway) setDown(down bool) {
	g.change(func() { g.down = down })
	if down {
		g.CloseClientConnections()
	}
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var down bool
	g.change(func() { down, g.paths = g.down, append(g.paths, r.URL.Path) })
	switch {
	case down:
		http.Error(w, "the API server is away", http.StatusServiceUnavailable)
	case strings.HasSuffix(r.URL.Path, "/exec"):
		g.exec(w, r)
	case strings.HasSuffix(r.URL.Path, "/log"):
		g.serveLog(w, r)
	default:
		g.api.ServeHTTP(w, r)
	}
}

// throttledCgroup is the sample of a game that uses up its CPU limit, after a number of seconds.
const throttledCgroup = "uptime %[1]d 0\ncpu.stat usage_usec %[1]d000000\ncpu.stat nr_throttled %[1]d0\ncpu.max 100000 100000\n" +
	"memory.current 3758096384\nmemory.stat inactive_file 0\nmemory.max 4294967296\n\n"

// exec answers as a proxy, an agent or a game's shell.
// The first byte of a message is its stream: 1 is stdout, and 3
// the result (k8s.io/apimachinery v0.37.2, pkg/util/remotecommand/constants.go).
func (g *gateway) exec(w http.ResponseWriter, r *http.Request) {
	command, parts := r.URL.Query()["command"], strings.Split(r.URL.Path, "/")
	last := command[len(command)-1]
	response := admin.Response{Answer: "The game ran: " + last}
	g.change(func() {
		if next := g.answers[last]; len(next) > 0 {
			response.Answer, g.answers[last] = next[0], next[min(1, len(next)-1):]
		}
	})
	var request admin.Request
	if text, isProxy := strings.CutPrefix(last, "--"+admin.ProxyFlag+"="); isProxy && json.Unmarshal([]byte(text), &request) == nil {
		g.change(func() { response = g.askProxy(parts[len(parts)-2], request) })
	}
	connection, err := websocket.Accept(w, r, &websocket.AcceptOptions{Subprotocols: []string{"v5.channel.k8s.io"}})
	if err != nil {
		return
	}
	encoded, _ := json.Marshal(response)
	if command[0] == "sh" {
		encoded = fmt.Appendf(fmt.Appendf(nil, throttledCgroup, 1), throttledCgroup, 3)
	}
	_ = connection.Write(r.Context(), websocket.MessageBinary, append([]byte{1}, encoded...))
	_ = connection.Write(r.Context(), websocket.MessageBinary, []byte("\x03"+`{"status":"Success"}`))
	_ = connection.Close(websocket.StatusNormalClosure, "")
}

func (g *gateway) askProxy(proxy string, request admin.Request) admin.Response {
	var response admin.Response
	players := g.players[proxy]
	for i := range players {
		if player := &players[i]; request.Player == "" || request.Player == player.Name || request.Player == player.UUID {
			if request.Verb == admin.SendPlayer {
				player.Server = request.To
			}
			response.Players = append(response.Players, *player)
		}
	}
	if request.Verb == staff.Kick.Verb || request.Verb == staff.Announce.Verb {
		g.notices = append(g.notices, request)
	}
	if request.Verb == staff.Kick.Verb {
		g.players[proxy] = slices.DeleteFunc(players, func(p admin.Player) bool { return p.UUID == request.Player })
	}
	return response
}

// serveLog writes each line with a time of its own, so that the plugin can skip those that it has.
func (g *gateway) serveLog(w http.ResponseWriter, r *http.Request) {
	if query := r.URL.Query(); query.Get("previous") == "true" || query.Get("container") != naming.ContainerServer {
		_, _ = fmt.Fprintf(w, "2001-01-01T00:00:00Z container=%s previous=%s.\n", query.Get("container"), query.Get("previous"))
		return
	}
	for sent := 0; r.Context().Err() == nil; time.Sleep(50 * time.Millisecond) {
		g.change(func() {
			for sent = max(sent, g.logStart); sent < len(g.log); sent++ {
				_, _ = fmt.Fprintln(w, time.Unix(int64(1e9+sent), 0).UTC().Format(time.RFC3339), g.log[sent])
			}
		})
		if r.URL.Query().Get("follow") != "true" {
			return
		}
		_ = http.NewResponseController(w).Flush()
	}
}
