// SPDX-License-Identifier: Apache-2.0

//go:build browser

package browser

import (
	"flag"
	"path/filepath"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var demoBin = flag.String("demo", "", "the folder bin of a running demo, for TestDemoTour")

// joinPause gives the chart a past.
const joinPause = 6 * time.Second

// tour is a user of the console on the demo's cluster. Nothing is simulated but the players.
type tour struct {
	*tab
	url     string
	players *framework.Players
}

// TestDemoTour uses the console as someone would after make demo. It can run again on the same cluster.
func TestDemoTour(t *testing.T) {
	if *demoBin == "" {
		t.Skip("it needs the demo's cluster; run make demo, and then make ui-screenshots")
	}
	kubeconfig := filepath.Join(*demoBin, "cluster", "kubeconfig")
	t.Setenv("KUBECONFIG", kubeconfig)
	cluster, err := framework.Open(kubeconfig, filepath.Join(*demoBin, "kube", "kubectl"))
	must(t, err)
	address, err := cluster.WaitForAddress(t.Context(), "edge", patience)
	must(t, err)
	players := &framework.Players{Address: address, Version: framework.MinestomVersion}
	defer players.Leave()
	url, _ := startProgram(t, filepath.Join(*demoBin, "kubectl-spawnery"), "ui", "-n", framework.Namespace, "--no-browser")

	u := tour{startChromium(t).newTab(t), url, players}
	u.fillLobbies()
	u.moderate()
	u.lookAfterWorld()
	u.restartLobby()
}

func (u tour) visit(name, page, text string) {
	u.t.Helper()
	u.open(u.url + page)
	u.see("main", text)
	u.inspect(name)
}

// act runs an action with the default values of its form.
func (u tour) act(scope, label string) {
	u.t.Helper()
	u.press(scope, label)
	u.finish()
}

// finish confirms the open dialog, and waits until the action has succeeded.
func (u tour) finish() {
	u.t.Helper()
	u.waitFor("(b => b && (b.click(), true))(document.querySelector('dialog[open] #confirm'))")
	u.waitFor("document.querySelector('#result:is(.good, .bad)')")
	var failure string
	if u.eval("document.querySelector('#result.bad')?.innerText ?? ''", &failure); failure != "" {
		u.t.Fatal(failure)
	}
	u.key("Escape")
	u.waitFor("!document.querySelector('dialog').open")
}

func (u tour) fillLobbies() {
	u.open(u.url + "group?name=hub")
	for i, name := range []string{"Ada", "Alan", "Barbara", "Dennis", "Edsger", "Frances", "Grace", "John", "Ken", "Linus", "Mallory", "Margaret", "Niklaus"} {
		if i == 7 {
			u.press("#heading", "Boost")
			u.fill("[name=servers]", "2")
			u.see("#preview", "rises from 2 to 4")
			u.inspect("boost")
			u.finish()
		}
		must(u.t, u.players.JoinBots(u.t.Context(), patience, name))
		time.Sleep(joinPause)
	}
	u.see("#heading", "4/4 servers ready, 13 players")
	u.eval("document.activeElement.blur()", nil)
	time.Sleep(2 * joinPause)
	u.inspect("group")
}

func (u tour) moderate() {
	u.open(u.url + "players")
	for _, name := range []string{"Ada", "Grace", "Ken"} {
		u.press("#online", "Send "+name)
		u.fill("[name=to]", "survival")
		u.finish()
		must(u.t, u.players.WaitUntilOn(u.t.Context(), patience, []string{name}, []string{"survival-0"}))
	}
	u.press("#online", "Ban Mallory")
	u.fill("[name='--reason']", "Griefing the spawn")
	u.finish()
	u.waitFor("!document.querySelector('#online').innerText.includes('Mallory')")
	u.players.Leave("Mallory")
	u.inspect("players")
	u.visit("rules", "rules", "Griefing the spawn")
	u.act("#bans", "Unban Mallory")
	u.visit("overview", "", "3 players, 27 free seats")
	u.visit("proxies", "proxies?name=edge", "Last decision")
}

func (u tour) lookAfterWorld() {
	u.open(u.url + "server?name=survival-0")
	u.see("#log", "Ken")
	u.fill("[name=command]", "list")
	u.key("Enter")
	u.see("#answers", "Grace")
	u.inspect("server")

	u.open(u.url + "world?name=survival-0")
	u.act("#heading", "Back up")
	u.act("#heading", "Drill")
	u.press("#backups", "Restore")
	u.see("dialog", "You can undo that")
	u.inspect("restore")
	u.finish()
	u.inspect("world")

	u.press("#heading", "Stop")
	u.see("#preview", "This affects 3 players.")
	u.finish()
	must(u.t, u.players.WaitUntilMovedFrom(u.t.Context(), patience, []string{"Ada", "Grace", "Ken"}, "survival-0"))
	u.act("#heading", "Start")
}

func (u tour) restartLobby() {
	u.players.Leave("Ada", "Grace", "Ken", "Niklaus", "Margaret", "Linus")
	server := u.players.FullestServer("hub")
	moved := u.players.On(server)
	u.open(u.url + "group?name=hub")
	u.see("#heading", "6 players")
	u.open(u.url + "server?name=" + server)
	u.act("#heading", "Restart")
	must(u.t, u.players.WaitUntilMovedFrom(u.t.Context(), patience, moved, server))
	u.open(u.url + "group?name=hub")
	u.act("#plans", "End")
}
