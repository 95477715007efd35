// SPDX-License-Identifier: Apache-2.0

//go:build browser

// Package browser tests the web console in Chromium, against a real API server.
package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// scene is what one test works with.
type scene struct {
	network
	*tab
	t *testing.T
}

func TestConsole(t *testing.T) {
	log.SetLogger(logr.Discard())
	env, browser := testenv.Start(t), startChromium(t)
	for _, test := range []struct {
		name string
		run  func(scene)
	}{
		{"a boost by keyboard creates the ScaleBoost, and the page follows", boostByKeyboard},
		{"an action counts its players and asks first", actionsAsk},
		{"the actions change worlds, players and rules", actionsWork},
		{"a kick and an announcement reach the proxies with their author", kicksAndAnnounces},
		{"the allowlist and the bans of addresses can be edited", rulesCanBeEdited},
		{"an update keeps the focus, typed text and open details", updatesKeepState},
		{"pages show labels, titles and the players of one server", showsDetails},
		{"a group shows its queue, and is not green with an Error", showsQueueAndErrors},
		{"a viewer cannot act", viewerCannotAct},
		{"markup is shown as text", markupStaysText},
		{"another origin and a request without the token are refused", strangersAreRefused},
		{"the page says that the API server is away, and recovers", recovers},
		{"a world without a proxy shows its address and its players", worksWithoutProxy},
		{"each container and the previous run have a log", choosesLogs},
		{"a log stays across a reconnect", keepsLog},
		{"the page says that its tunnel has stalled, and recovers", noticesStall},
		{"every page says that the manager is silent, and a ban waits for it", noticesSilence},
		{"a failed start keeps its cause, and names a missing StorageClass", namesCauseOfFailedStart},
		{"a passed drill and a restore that is in use say what is true", followsRestore},
		{"a dialog shows the command that runs", runsWhatIsShown},
		{"the focus stays near a button that disappears", keepsFocus},
		{"a phone shows a ban's end, and has large buttons", fitsPhone},
		{"times are in the browser's zone", convertsTimes},
		{"forms offer only what can work", offersWhatWorks},
		{"a range is unbanned while one of its addresses stays banned", liftsRange},
		{"the labels of boosts do not overlap", separatesLabels},
		{"axe finds no violation on any page", everyPage},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(scene{network{t, env, env.Namespace(t)}, browser.newTab(t), t}) })
	}
}

func (s scene) boosts() []v1alpha1.ScaleBoost {
	var list v1alpha1.ScaleBoostList
	must(s.t, s.env.Client.List(s.t.Context(), &list, client.InNamespace(s.namespace)))
	return list.Items
}

func (s scene) get(name string, object client.Object) error {
	return s.env.Client.Get(s.t.Context(), client.ObjectKey{Namespace: s.namespace, Name: name}, object)
}

const postBoost = `fetch(%q, {method: 'POST', mode: %q, body: new URLSearchParams('do=boost&kind=ServerGroup&name=hub')}).then(r => r.text(), e => e.message)`

func boostByKeyboard(s scene) {
	hub := s.populate()
	s.open(s.startConsole("admin").url + "group?name=hub")
	// Tab skips a button until its permission is known.
	s.waitFor("document.querySelector('#heading button:first-child:enabled')")
	for _, key := range []string{"Tab", "Enter", "Tab", "Enter"} {
		s.key(key)
	}
	s.waitFor("document.activeElement.name === 'servers'")
	s.fill("[name=servers]", "900")
	s.see("#preview .bad", "maxReplicas")
	s.fill("[name=servers]", "2")
	s.see("#preview", "kubectl spawnery boost hub 2 --for=1h -n "+s.namespace)
	s.see("#preview", "rises from 2 to 4")
	if boosts := s.boosts(); len(boosts) > 0 {
		s.t.Fatalf("the preview has created %v", boosts)
	}
	s.key("Enter")
	s.see("#result", "Done.")
	if boosts := s.boosts(); len(boosts) != 1 || *boosts[0].Spec.Replicas != 2 || boosts[0].Spec.GroupRef.Name != "hub" {
		s.t.Fatalf("the boosts are %v, want one of 2 servers for hub", boosts)
	}
	s.key("Escape")
	s.see("#plans", "+2 servers")
	s.addServer("hub-new1", "", ready(7, 50))
	s.addEvent(hub, v1alpha1.EventServerCreated, "Created hub-new1.")
	s.see("#members", "hub-new1")
	s.readChart("chart.events[0].from", "Created hub-new1.")
	s.readChart("chart.to - 1", "Players: 118, seats: 150, ready servers: 3\nBoost or pin: +2")
	// The updates have kept the focus where the dialog returned it.
	s.waitFor("document.activeElement.textContent === 'Boost hub'")
	s.press("#plans", "End")
	s.confirm("End", "Ended boost")
	s.waitFor("!document.querySelector('#plans')")
}

func actionsAsk(s scene) {
	s.populate()
	s.open(s.startConsole("admin").url + "server?name=hub-b8wn")
	s.press("#heading", "Retire")
	s.see("dialog[open]", "They stay until they leave.")
	// The next dialog opens even if the last one has not reported its end yet.
	s.eval("document.querySelector('dialog').close(), document.querySelector('#do-restart-server-hub-b8wn').click()", nil)
	s.see("#preview", "They are moved to the fallback groups.")
	s.see("#preview", "This affects 41 players.")
	s.press("dialog", "Restart")
	// The command itself has counted the seats.
	s.see("#result", "have 23 free seats elsewhere")
	s.see("#preview", "restart hub-b8wn --yes")
	must(s.t, s.get("hub-b8wn", &v1alpha1.Server{}))
	s.press("dialog", "Go on anyway")
	s.see("#output", "Draining hub-b8wn.")
	s.see("#missing", "There is no Server named hub-b8wn")
}

func actionsWork(s scene) {
	s.populate()
	c := s.startConsole("admin")
	for _, step := range []struct{ page, scope, button, confirm, output, after string }{
		{"group?name=hub", "#heading", "Pin", "Pin", "hub is pinned to 3 servers", "exactly 3 servers"},
		{"group?name=hub", "#heading", "Restart", "Restart", "Restarting the servers of hub.", ""},
		{"group?name=hub", "#heading", "Maintenance", "Start", "The maintenance of hub lasts", "under maintenance"},
		{"group?name=hub", "#heading", "End maintenance", "End", "The maintenance of hub has ended.", ""},
		{"", "main", "Maintenance", "Start", "The maintenance of network production lasts", "Under maintenance"},
		{"", "main", "End maintenance", "End", "The maintenance of network production has ended.", ""},
		{"external?name=creative", "#heading", "Maintenance", "Start", "The maintenance of creative lasts", "under maintenance"},
		{"server?name=creative", "#heading", "End maintenance", "End", "The maintenance of creative has ended.", "External server"},
		{"world?name=survival-1", "#heading", "Wake", "Wake", "Keeping survival-1 awake", ""},
		{"world?name=survival-0", "#heading", "Back up", "Back up", "Created Backup", "survival-0-manual-"},
		{"world?name=survival-0", "#heading", "Drill", "Drill", "Created drill", "survival-0-drill-"},
		{"world?name=survival-0", "#backups", "Restore", "Restore", "To restore to a new claim, omit --restart", ""},
		{"world?name=survival-2", "#heading", "Stop", "Stop", "Stopping survival-2.", "Start"},
		{"world?name=survival-2", "#heading", "Start", "Start", "survival-2 is no longer stopped.", ""},
		{"players", "#online", "Ban Ada", "Ban", "The ban of Ada lasts", ""},
		{"rules", "#bans", "Unban Ada", "Unban", "The ban of Ada has ended.", ""},
	} {
		s.open(c.url + step.page)
		s.press(step.scope, step.button)
		s.confirm(step.confirm, step.output)
		s.see("main", step.after)
	}

	s.open(c.url + "server?name=hub-m2kd")
	s.press("#heading", "Retire")
	s.confirm("Retire", "Working.")
	for server, start := (&v1alpha1.Server{}), time.Now(); server.Annotations[v1alpha1.AnnotationRetire] == ""; time.Sleep(25 * time.Millisecond) {
		if err := s.get("hub-m2kd", server); err != nil || time.Since(start) > patience {
			s.t.Fatalf("closing the dialog has stopped the request to retire: %v", err)
		}
	}

	s.open(c.url + "players")
	s.see("#queues", "3 waiting")
	s.fill("#search", "GRA")
	s.see("#heading", "1 found")
	s.press("#online", "Send Grace")
	s.fill("[name=to]", "hub-m2kd")
	s.confirm("Send", "Grace is on hub-m2kd.")

	c.change(func() {
		if i := slices.IndexFunc(c.paths, func(path string) bool { return strings.Contains(path, "/secrets") }); i >= 0 {
			s.t.Errorf("the console has requested %s", c.paths[i])
		}
	})
}

func rulesCanBeEdited(s scene) {
	s.populate()
	s.open(s.startConsole("admin").url + "rules")
	for _, step := range []struct{ scope, button, name, preview, confirm, output, after string }{
		{"#bans", "Ban an address", "10.0.0.1", "an unknown number of players", "Ban", "is not public", ""},
		{"#bans", "Ban an address", "203.0.113.7/24", "ban-ip 203.0.113.7/24", "Ban", "overlaps the address of ProxyGroup edge", ""},
		{"#bans", "Ban an address", "192.0.2.7/24", "ban-ip 192.0.2.7/24", "Ban", "Done.", "192.0.2.0/24"},
		{"#bans", "Unban 192.0.2.0/24", "", "unban-ip 192.0.2.0/24", "Unban", "has ended", ""},
		{"#allowlist", "Add a player", "Ken", "allowlist add Ken", "Add", "Done.", "Ken"},
		{"#allowlist", "Switch on", "", "This affects 176 players.", "Switch on", "Done.", "Only these players"},
		{"#allowlist", "Remove Ken", "", "This affects 1 player.", "Remove", "has ended", ""},
		{"#allowlist", "Switch off", "", "allowlist off", "Switch off", "has ended", "All players"},
	} {
		s.press(step.scope, step.button)
		if step.name != "" {
			s.fill("dialog[open] [name=name]", step.name)
		}
		s.see("dialog[open] #preview", step.preview)
		s.confirm(step.confirm, step.output)
		s.see(step.scope, step.after)
	}
}

func updatesKeepState(s scene) {
	s.populate()
	c := s.startConsole("admin")
	s.open(c.url + "group?name=hub")
	s.eval("document.querySelector('#samples').open = true, document.querySelector('#tile-hub-m2kd a').focus()", nil)
	s.addServer("hub-aaaa", "", ready(1, 50))
	s.setStatus("ServerGroup", "hub", size(4, 119, 50))
	s.see("#members", "hub-aaaa")
	s.see("#samples", "119")
	s.waitFor("document.activeElement.textContent === 'hub-m2kd' && document.querySelectorAll('#plot canvas').length === 2")

	s.open(c.url + "server?name=hub-b8wn")
	s.fill("[name=command]:enabled", "say hello")
	s.setStatus("Server", "hub-b8wn", "players: 43")
	s.see("#heading", "43 / 50")
	s.waitFor("document.activeElement.value === 'say hello'")
}

func showsDetails(s scene) {
	s.populate()
	c := s.startConsole("admin")
	s.open(c.url)
	s.see("#tile-bedwars-7hcv", "map=castle")
	s.see("#tile-islands-0", "title reef")
	s.see("#tile-islands-1", "title lagoon")
	s.see("#external-creative", "outside the cluster")
	s.waitFor("!document.querySelector('#tile-islands-2')")
	for page, heading := range map[string]string{"world?name=islands-0": "title reef", "server?name=bedwars-d5rt": "map=desert", "world?name=islands-2": "Not found"} {
		s.open(c.url + page)
		s.see("#heading, #missing", heading)
	}
	for search, want := range map[string]string{"bedwars&q=map%3Dcastle": "bedwars-7hcv", "islands&q=lagoon": "islands-1"} {
		s.open(c.url + "group?name=" + search)
		s.waitFor("[...document.querySelectorAll('#members a')].map(a => a.textContent).join() === %q", want)
	}
	s.open(c.url + "players?server=survival-0")
	s.waitFor("[...document.querySelectorAll('#online tbody th')].map(th => th.textContent).join() === 'Alan,Grace'")
	s.open(c.url + "players")
	s.waitFor("[...document.querySelectorAll('#queues .tag')].map(tag => tag.textContent).join() === '1. Margaret,2. Edsger,Ada'")
	s.open(c.url + "players?queue=bedwars")
	s.waitFor("[...document.querySelectorAll('#online tbody th')].map(th => th.textContent).join() === 'Margaret,Edsger,Ada'")
	s.see("#online", "waiting for bedwars at position 2")
	s.open(c.url + "players?server=survival-")
	s.see("#online", "No player is on this server.")
}

func showsQueueAndErrors(s scene) {
	s.populate()
	s.setStatus("ServerGroup", "hub", "queuedPlayers: 2, conditions: ["+condition("Accepted", "False", "QuotaExceeded", "A quota refuses the Server.")+"]")
	c := s.startConsole("viewer")
	for page, part := range map[string]string{"": "#group-hub", "group?name=hub": "#heading"} {
		s.open(c.url + page)
		s.see(part, "2 queued players")
		s.see(part+" .pill.bad", "Ready, with errors")
	}
}

func viewerCannotAct(s scene) {
	s.populate()
	c := s.startConsole("viewer")
	for page, permission := range map[string]string{
		"": "create joinrules.spawnery.cloud", "group?name=hub": "create scaleboosts.spawnery.cloud", "proxies?name=edge": "patch proxygroups.spawnery.cloud",
		"world?name=survival-0": "create restores.spawnery.cloud", "server?name=hub-b8wn": "get pods/log", "players": "create pods/exec",
		"rules": "create joinrules.spawnery.cloud", "external?name=creative": "create joinrules.spawnery.cloud",
	} {
		s.open(c.url + page)
		s.see("main", permission)
		s.waitFor("!document.querySelector('[data-action]:enabled, #console :is(button, [name=command]):enabled')")
	}
	// Without its button, the action is still refused.
	var answer string
	s.eval(fmt.Sprintf(postBoost, "run", "cors"), &answer)
	if !strings.Contains(answer, "is forbidden") || len(s.boosts()) > 0 {
		s.t.Errorf("a viewer's boost returns %s, and the boosts are %v", answer, s.boosts())
	}
}

func markupStaysText(s scene) {
	const name, markup = `<img/src=x>'"`, `</pre></td><img src=x onerror="window.ran=1"><script>window.ran=1</script>`
	hub := s.populate()
	c := s.startConsole("admin")
	c.change(func() {
		c.players["edge-x7k2"] = []admin.Player{{Name: name, UUID: "00000000-0000-0000-0000-000000000009", Server: "hub-b8wn", WaitingFor: "bedwars"}}
	})
	inert := func() {
		s.t.Helper()
		s.waitFor("!window.ran && !document.querySelector('main img, dialog img, body script')")
	}

	s.open(c.url + "players")
	s.see("#online", name)
	s.see("#queues", name)
	s.press("#online", "Ban")
	s.see("#dialog-title", name)
	s.fill("[name='--reason']", markup)
	s.see("#preview", markup)
	s.confirm("Ban", "The ban of "+name)
	inert()
	s.open(c.url + "rules")
	s.see("#bans", name)
	s.see("#bans", markup)
	inert()

	s.setStatus("Server", "hub-b8wn", fmt.Sprintf("labels: {map: %q}", name))
	s.open(c.url + "server?name=hub-b8wn")
	s.see("#heading", name)
	for _, line := range []string{"an old line", markup} {
		c.change(func() { c.log = append(c.log, "\x1b[31m"+line) })
		s.see("#log", line)
	}
	s.fill("[name=command]", "say "+markup)
	s.key("Enter")
	s.see("#answers", "The game ran: say "+markup)
	s.see("#resources", "TPS: not measured")
	s.see("#resources", "CPU: 1000m of 1000m")
	s.see("#resources", "The CPU limit throttles the game")
	s.inspect("server-throttled")
	inert()

	s.addEvent(hub, "Marked", markup)
	s.open(c.url + "group?name=hub&q=" + url.QueryEscape(markup))
	s.see("#events", markup)
	s.readChart("chart.events[0].from", markup)
	inert()
	s.open(c.url + "group?name=" + url.QueryEscape(markup))
	s.see("#missing", markup)
	inert()
}

func strangersAreRefused(s scene) {
	s.addNetwork()
	s.addGroup("hub", 50, size(2, 0, 50))
	c := s.startConsole("admin")
	address, err := url.Parse(c.url)
	must(s.t, err)
	for _, path := range []string{"/", "/players", "/" + strings.Repeat("A", 26) + "/"} {
		s.open(c.url)
		s.navigate("http://" + address.Host + path)
		s.see("body", "The token is missing or wrong")
	}
	var answer string
	s.eval(fmt.Sprintf(postBoost, "/run", "cors"), &answer)
	s.takeComplaints()

	// This page is on another port, and even knows the token.
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `<!doctype html><p>Another origin</p><form method="post" action="%srun"><input name="do" value="boost">`+
			`<input name="kind" value="ServerGroup"><input name="name" value="hub"><button>Send</button></form>`, c.url)
	}))
	defer other.Close()
	s.navigate(other.URL)
	s.see("p", "Another origin")
	s.eval(fmt.Sprintf(postBoost, c.url+"run", "no-cors"), &answer)
	s.press("form", "Send")
	s.see("body", "rejects cross-origin requests")
	s.takeComplaints()
	if boosts := s.boosts(); len(boosts) > 0 {
		s.t.Fatalf("a stranger has created %v", boosts)
	}

	s.open(c.url)
	s.eval(fmt.Sprintf(postBoost, "run", "cors"), &answer)
	if len(s.boosts()) != 1 {
		s.t.Errorf("the same request from the console's own page returns %s", answer)
	}
}

func recovers(s scene) {
	c := s.startConsole("viewer")
	s.open(c.url)
	s.see("main", "No network here")
	s.inspect("no-network")
	s.addNetwork()
	s.addGroup("hub", 50, size(2, 11, 50))
	s.see("main", "11 players")
	c.setDown(true)
	s.see("#failure", "The connection to the API server is lost")
	s.see("main", "11 players")
	s.inspect("api-server-away")
	s.setStatus("ServerGroup", "hub", size(2, 12, 50))
	c.setDown(false)
	s.see("main", "12 players")
	s.waitFor("!document.querySelector('#failure .notice')")
	c.stop()
	s.see("#offline", "The console does not answer")
}

func everyPage(s scene) {
	hub := s.populate()
	s.addEvent(hub, v1alpha1.EventServerCreated, "Created hub-m2kd, because 14 seats are free and 20 are wanted.")
	s.create("ScaleBoost", "hub-friday", "groupRef: {name: hub}, replicas: 1, expiresAt: "+ago(-3*time.Hour), "")
	c, viewer := s.startConsole("admin"), s.startConsole("viewer")
	c.change(func() { c.log = gameLog })
	for _, page := range []struct{ name, url, button, text string }{
		{"overview", c.url, "", "outside the cluster, address 192.0.2.7"},
		{"group", c.url + "group?name=hub", "", "Created hub-m2kd"},
		{"world", c.url + "world?name=survival-0", "", "Bound"},
		{"server", c.url + "server?name=hub-b8wn", "", "joined the game"},
		{"players", c.url + "players", "", "Margaret"},
		{"rules", c.url + "rules", "", "comes from a manifest"},
		{"proxies", c.url + "proxies?name=edge", "", "No recent events"},
		{"external", c.url + "external?name=creative", "", "No recent events"},
		{"rollout-as-viewer", viewer.url + "group?name=bedwars", "", "create scaleboosts"},
		{"pin", c.url + "group?name=hub", "Pin", "is pinned to"},
		{"restore", c.url + "world?name=survival-0", "Restore", "You can undo that"},
		{"missing", c.url + "server?name=gone", "", "Not found"},
	} {
		s.open(page.url)
		if page.button != "" {
			s.press("main", page.button)
		}
		s.see("body", page.text)
		s.inspect(page.name)
	}
}

var gameLog = []string{
	`[19:02:11 INFO]: Starting minecraft server version 26.1.2`,
	`[19:02:12 INFO]: Preparing level "world"`,
	`[19:02:15 INFO]: Done (4.102s)! For help, type "help"`,
	`[19:03:40 INFO]: Ada joined the game`,
	`[19:03:52 INFO]: Edsger joined the game`,
	`[19:04:05 INFO]: <Ada> bedwars, anyone?`,
	`[19:04:09 INFO]: <Edsger> I am in the queue already`,
	`[19:04:31 INFO]: Margaret joined the game`,
}
