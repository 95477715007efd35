// SPDX-License-Identifier: Apache-2.0

//go:build browser

package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// addOneServer creates a network of one exposed world, which has crashed once.
func (n network) addOneServer() {
	n.create("Network", "production", "onlineMode: true", "observedGeneration: 1, conditions: ["+accepted+"]")
	n.create("ServerGroup", "survival", inProduction+"type: Persistent, image: example.org/paper:1, maxPlayers: 20, replicas: 1, storage: {size: 10Gi}, "+
		"expose: {type: LoadBalancer}, server: {authentication: Game}",
		`observedGeneration: 1, phase: Ready, replicas: 1, readyReplicas: 1, onlinePlayers: 1, freeSlots: 19, address: "203.0.113.10:25565", `+
			"conditions: ["+accepted+"], recentCrashes: [{server: survival-0, outcome: Crash, exitCode: 1, time: "+ago(time.Hour)+"}]")
	n.addServer("survival-0", "ordinal: 0, ", ready(1, 20))
	n.addPod("survival-0", naming.ContainerServer, map[string]string{naming.LabelManagedBy: naming.ManagedBy, naming.LabelServer: "survival-0"})
}

func (p *tab) seeNo(selector, text string) {
	p.t.Helper()
	p.waitFor("!document.querySelector(%q).textContent.includes(%q)", selector, text)
}

func (p *tab) followLink(label string) {
	p.t.Helper()
	link := fmt.Sprintf("[...document.links].find(a => a.textContent === %q)", label)
	p.waitFor("%s", link)
	var address string
	p.eval(link+".href", &address)
	p.open(address)
}

func worksWithoutProxy(s scene) {
	s.addOneServer()
	c := s.startConsole("admin")
	s.open(c.url)
	s.see("#address-survival", "203.0.113.10:25565")
	s.seeNo("main", "no player can join")
	s.inspect("one-server")
	s.setStatus("ServerGroup", "survival", "conditions: ["+condition("Joinable", "False", "SidecarNotRunning", "A sidecar has crashed.")+"]")
	s.see("#group-survival .pill.bad", "Not joinable")
	s.see("#tile-survival-0 .pill.bad", "Not joinable")
	s.inspect("one-server-unjoinable")
	s.open(c.url + "world?name=survival-0")
	s.see("#problems", "A sidecar has crashed.")

	c.change(func() {
		c.answers = map[string][]string{
			"minecraft:list uuids": {"There are 1 of a max of 20 players online: Ben"},
			"minecraft:ban Ada":    {"Banned Ada: Banned by an operator.", "Nothing changed. The player is already banned"},
			"minecraft:pardon Ada": {"Unbanned Ada", "Nothing changed. The player isn't banned"},
		}
	})
	s.open(c.url + "players")
	s.see("#direct-survival-0", "1 online")
	s.see("#direct-survival-0", "Ben")
	s.seeNo("main", "prox")
	s.inspect("one-server-players")
	for label, result := range map[string]string{"Ban a player": "Banned Ada on survival-0.", "Unban a player": "Unbanned Ada on survival-0."} {
		s.press("#direct-survival-0", label)
		s.fill("dialog[open] [name=name]", "Ada")
		s.confirm(label, result)
	}

	s.open(c.url + "rules")
	s.see("#unenforced", "no effect")
	s.see("#lists-survival-0", "The game ran: banlist players")
	s.see("#lists-survival-0", "The game ran: whitelist list")
	s.inspect("one-server-lists")
	s.press("#bans", "Ban an address")
	s.see("#preview", "No player is affected")
	s.seeNo("#preview", "disconnected")

	s.create("ProxyGroup", "edge", inProduction+"expose: {type: LoadBalancer}, routing: {fallbackGroups: [survival]}", "")
	s.waitFor("!document.querySelector('#unenforced')")
	s.fill("dialog[open] [name=name]", "203.0.113.7")
	s.see("#preview", "only to players who came through a proxy")
}

func choosesLogs(s scene) {
	s.addOneServer()
	c := s.startConsole("admin")
	s.open(c.url + "world?name=survival-0")
	s.followLink("Log of the previous run")
	s.see("#log", "container=server previous=true.\nEnd of the previous run.")
	s.see("#logs", "prepare")
	s.inspect("previous-log")
	s.followLink("prepare")
	s.see("#log", "container=prepare previous=.")
	s.followLink("Previous run")
	s.see("#log .failed", "from before a restart")

	s.create("ProxyGroup", "edge", inProduction+"expose: {type: LoadBalancer}, routing: {fallbackGroups: [survival]}", "")
	s.addPod("edge-x7k2", naming.ContainerProxy, naming.GroupPods(naming.RoleProxy, "edge"))
	s.open(c.url + "proxies?name=edge")
	s.see("#log", "[edge-x7k2] container=proxy")
}

func keepsLog(s scene) {
	s.addOneServer()
	c := s.startConsole("admin")
	s.open(c.url + "server?name=survival-0")
	const hide = "Object.defineProperty(document, 'hidden', {value: %t, configurable: true}), document.dispatchEvent(new Event('visibilitychange'))"
	var want strings.Builder
	for _, step := range []struct {
		start     int
		line, gap string
	}{
		{0, "at Arena.tick", ""},
		{0, "at Arena.tick", ""},
		{2, "Starting", "Lines may be missing here, because this page was hidden or disconnected.\n"},
		{2, "Done", ""},
	} {
		s.eval(fmt.Sprintf(hide, true), nil)
		c.change(func() { c.log, c.logStart = append(c.log, step.line), step.start })
		s.eval(fmt.Sprintf(hide, false), nil)
		want.WriteString(step.gap + step.line + "\n")
		s.waitFor("document.querySelector('#log').textContent === %q", want.String())
	}
}

// stallingWriter loses what is written while the tunnel is stalled.
type stallingWriter struct {
	http.ResponseWriter
	stalled *atomic.Bool
}

func (w stallingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w stallingWriter) Write(data []byte) (int, error) {
	if w.stalled.Load() {
		return len(data), nil
	}
	return w.ResponseWriter.Write(data)
}

func noticesStall(s scene) {
	s.addOneServer()
	c := s.startConsole("viewer")
	address, err := url.Parse(c.url)
	must(s.t, err)
	var stalled atomic.Bool
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address.Host})
	tunnel := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { forward.ServeHTTP(stallingWriter{w, &stalled}, r) }))
	defer tunnel.Close()
	defer s.navigate("about:blank")
	s.open(tunnel.URL + address.Path)
	s.see("main", "You lack a permission")

	// The test fires the page's timer itself. Although nothing changes, the console keeps renewing it.
	s.eval("void (window.timers = [], window.setTimeout = expire => -timers.push(expire))", nil)
	s.waitFor("timers.length > 1")
	stalled.Store(true)
	s.waitFor("(timers.at(-1)(), document.querySelector('#offline').textContent.includes('may be out of date'))")
	stalled.Store(false)
	s.eval("timers.at(-1)()", nil)
	s.seeNo("#offline", "may be out of date")
}
