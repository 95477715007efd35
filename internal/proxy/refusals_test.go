// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"encoding/json"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/pires/go-proxyproto"
	"google.golang.org/protobuf/proto"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

type refusalLine struct{ Msg, Cause, Host, Peer, From, Player string }

// recordRefusals returns a function with the refusals that the proxies have logged.
func (n *network) recordRefusals() func() []refusalLine {
	var mu sync.Mutex
	var lines []refusalLine
	n.logger = new(funcr.NewJSON(func(text string) {
		var line refusalLine
		mu.Lock()
		defer mu.Unlock()
		if err := json.Unmarshal([]byte(text), &line); err == nil && strings.HasSuffix(line.Msg, " refused") {
			lines = append(lines, line)
		}
	}, funcr.Options{}))
	return func() []refusalLine {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(lines)
	}
}

func TestEachRefusalIsLogged(t *testing.T) {
	const local, host, header = "127.0.0.1", "mc.example.org", "PROXY TCP4 198.51.100.1 192.0.2.1 50000 25565\r\n"
	start, ping := framed(protocol.LoginStart, protocol.AnyLoginStartPayload(rawProtocol, ada)), handshakeFor(host, rawProtocol, protocol.IntentStatus)
	logIn := slices.Concat(handshakeFor(host, rawProtocol, protocol.IntentLogin), start)
	binary, err := proxyproto.HeaderProxyFromAddrs(2, &net.TCPAddr{IP: net.IPv4(198, 51, 100, 1)}, &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1)}).Format()
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		trusted, hidden, wantWarning bool
		sent                         []byte
		// The cause must contain that of want.
		want refusalLine
	}{
		"an untrusted header": {
			sent: slices.Concat([]byte(header), logIn), want: refusalLine{"login refused", "sent a PROXY header", host, local, local, "Ada"}, wantWarning: true,
		},
		"an untrusted binary header": {
			sent: slices.Concat(binary, ping), want: refusalLine{"ping refused", "sent a PROXY header", host, local, local, ""}, wantWarning: true,
		},
		"a missing header": {trusted: true, sent: logIn, want: refusalLine{"connection refused", "must send a PROXY header", "", local, local, ""}},
		"a ban behind a load balancer": {
			trusted: true, sent: slices.Concat([]byte(header), logIn), want: refusalLine{"login refused", "banned", host, local, "198.51.100.1", "Ada"},
		},
		"an old client": {
			sent: slices.Concat(handshakeFor(host, 47, protocol.IntentLogin), start), want: refusalLine{"login refused", "unsupported protocol", host, local, local, "Ada"},
		},
		"a login to an unknown host": {hidden: true, sent: logIn, want: refusalLine{"login refused", "no forced host", host, local, local, "Ada"}},
		"a host that imitates a line": {
			hidden: true, sent: handshakeFor("a\"}\n{\x1b[2j<b>", rawProtocol, protocol.IntentStatus),
			want: refusalLine{"ping refused", "no forced host", `a"} { [2j<b>`, local, local, ""},
		},
		"another protocol": {sent: []byte{0xff, 0xff, 0xff, 0xff}, want: refusalLine{"connection refused", "handshake", "", local, local, ""}},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			if n.settings.RefuseUnknownHosts = tt.hidden; tt.trusted {
				n.settings.ProxyProtocol = &agentv1alpha1.ProxyProtocol{TrustedCidrs: []string{"127.0.0.0/8"}}
			}
			logged, p := n.recordRefusals(), n.startProxy()
			n.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Ban, Players: []string{"Ada"}})
			// A health check is no refusal.
			answerTo(t, p)
			answerTo(t, p, tt.sent)
			n.eventually("the refusal is logged", func() bool { return len(logged()) > 0 })
			got := logged()
			if strings.Contains(got[0].Cause, tt.want.Cause) {
				got[0].Cause = tt.want.Cause
			}
			if !slices.Equal(got, []refusalLine{tt.want}) {
				t.Errorf("the log has %q, want %q", got, tt.want)
			}
			if peers := p.report().GetReport().GetUntrustedHeaderPeers(); slices.Equal(peers, []string{local}) != tt.wantWarning {
				t.Errorf("untrusted peers = %v, want one: %t", peers, tt.wantWarning)
			}
		})
	}
}

// refusedPlayers returns the names that the manager judges, once all sessions have ended.
func (n *network) refusedPlayers(p *Proxy) string {
	n.t.Helper()
	n.eventually("all connections are closed", func() bool { return p.front.Gate.Count() == 0 })
	var names []string
	for _, login := range p.report().GetReport().GetLoginOutcomes().GetRefused() {
		names = append(names, login.GetPlayer()+"@"+login.GetGroup())
	}
	return strings.Join(names, " ")
}

func requireLobby(n *network) {
	n.joinPermissions = map[string]*agentv1alpha1.JoinPermission{"lobby": requires("spawnery.join.lobby")}
}

func lobbyRefuses(at mctest.Stage, reason protocol.Text) func(*network) {
	return func(n *network) { n.servers["lobby-a"].Refuse(at, reason) }
}

// Ada has played before. Eve has not, and has the same address.
func TestWhichRefusalsAreReported(t *testing.T) {
	const both = "ada@lobby eve@lobby"
	for name, tt := range map[string]struct {
		change func(*network)
		want   string
	}{
		"a permission that nobody has": {requireLobby, both},
		"a permission that some have": {func(n *network) {
			requireLobby(n)
			n.configure(func(s *agentv1alpha1.ProxySettings) {
				s.Permissions = []*agentv1alpha1.PermissionGroup{{Name: "staff", TrustOfflineNames: true, Players: []string{"Bob"}, Permissions: []string{"spawnery.*"}}}
			})
		}, "ada@lobby"},
		"a plugin at the login":         {lobbyRefuses(mctest.AtLogin, protocol.Plain("no database")), "ada@lobby"},
		"a plugin in the configuration": {lobbyRefuses(mctest.AfterRegistries, protocol.Plain("no database")), "ada@lobby"},
		"the game's whitelist":          {lobbyRefuses(mctest.AtLogin, protocol.Plain("You are not whitelisted on this server!")), ""},
		"a full game":                   {lobbyRefuses(mctest.AtLogin, protocol.Text{Translate: "multiplayer.disconnect.server_full"}), ""},
		"a group that starts":           {func(n *network) { n.removeServer("lobby-a") }, ""},
		"a round that has begun":        {func(n *network) { n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME) }, ""},
		"a pin to 0": {func(n *network) {
			requireLobby(n)
			n.pins, n.sizes = map[string]*int32{"lobby": new(int32(0))}, map[string]groupSize{"lobby": {kind: "Ephemeral", maxServers: 2}}
		}, ""},
		"the group's maintenance": {func(n *network) { n.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Group: "lobby"}) }, ""},
		"a second group that starts": {func(n *network) {
			requireLobby(n)
			n.sizes = map[string]groupSize{"hub": {}}
			n.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"lobby", "hub"} })
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.settings.HoldSeconds = 0
			n.addServer("lobby-a", serverOptions{})
			logged, p := n.recordRefusals(), n.startProxy()
			n.join(p, "Ada").Leave()
			n.refusedPlayers(p)
			tt.change(n)
			n.publish()
			var got string
			for _, player := range []string{"Ada", "Eve"} {
				// Without a host, a refusal in the configuration causes no transfer.
				n.waitForDisconnect(n.connect(p, player, withHost("\x00FORGE")))
				got = n.refusedPlayers(p)
			}
			if lines := logged(); got != tt.want || len(lines) != 2 || lines[1].Player != "Eve" {
				t.Errorf("the report has %q and the log %q, want %q and a line for each player", got, lines, tt.want)
			}
		})
	}
}

func TestStrangerIsReportedOnlyAtAHostOfTheNetwork(t *testing.T) {
	n := newNetwork(t)
	requireLobby(n)
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "mc.example.org", Groups: []string{"lobby"}}}
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.waitForDisconnect(n.connect(p, "Scanner"))
	n.waitForDisconnect(n.connect(p, "Ada", withHost("mc.example.org")))
	if got := n.refusedPlayers(p); got != "ada@lobby" {
		t.Errorf("refused players = %q, want only Ada", got)
	}
	n.joinPermissions = nil
	n.publish()
	n.join(p, "Bob").Leave()
	if got := n.refusedPlayers(p); got != "" || p.report().GetReport().GetLoginOutcomes().GetPlayedAt() == nil {
		t.Errorf("after a join, the report has %v, want only the time of the visit", p.report().GetReport().GetLoginOutcomes())
	}
}

func TestPassedLoginWithoutPermissionIsReported(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.worlds = proto.CloneOf(f.worlds)
	f.worlds.JoinPermission = requires("spawnery.join.survival")
	f.publish()
	f.waitForDisconnect(f.pass("Ada"))
	if got := f.refusedPlayers(f.proxy); got != "ada@survival" {
		t.Errorf("the report has %q, want Ada", got)
	}
}

func TestScannerAtThePlayersAddressIsNotReported(t *testing.T) {
	for name, address := range map[string]string{"a node": "10.0.0.7", "a tunnel in the pod": "127.0.0.1", "a public relay": "203.0.113.9"} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.settings.RateLimits, n.settings.ProxyProtocol = nil, &agentv1alpha1.ProxyProtocol{TrustedCidrs: []string{"127.0.0.0/8"}}
			lobby := n.addServer("lobby-a", serverOptions{})
			p := n.startProxy()
			player := n.connectFrom(p, "Ada", address)
			n.waitForServer(player)
			player.Leave()
			n.refusedPlayers(p)
			lobby.Refuse(mctest.AtLogin, protocol.Plain("no bots"))
			if reason := n.waitForDisconnect(n.connectFrom(p, "Scanner", address)); !strings.Contains(reason, "no bots") {
				t.Fatalf("disconnect reason = %q, want that of the plugin", reason)
			}
			if got := n.refusedPlayers(p); got != "" {
				t.Errorf("refused players = %q, want none", got)
			}
		})
	}
}

func allowAda() *agentv1alpha1.JoinRule {
	return &agentv1alpha1.JoinRule{Type: joinrules.Allow, Players: []string{"Ada"}}
}

// grantTo adds an entry for one player to the Network's permissions.
func (n *network) grantTo(player, permission string) {
	n.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Permissions = append(s.Permissions, &agentv1alpha1.PermissionGroup{
			Name: player, TrustOfflineNames: true, Players: []string{player}, Permissions: []string{permission},
		})
	})
}

func TestNewProxyReportsThePlayersThatTheOwnerHasListed(t *testing.T) {
	lockouts := map[string]func(*network){
		"a plugin":                    lobbyRefuses(mctest.AtLogin, protocol.Plain("no database")),
		"a permission of only admins": func(n *network) { requireLobby(n); n.grantTo("Admin", "spawnery.*") },
	}
	for name, tt := range map[string]struct {
		list func(*network, *Proxy)
		want string
	}{
		"the allowlist": {func(n *network, _ *Proxy) {
			n.setRules(allowAda(), &agentv1alpha1.JoinRule{Type: joinrules.AllowlistOnly})
		}, "ada@lobby"},
		"an allowlist that is off": {func(n *network, _ *Proxy) { n.setRules(allowAda()) }, "ada@lobby"},
		"a grant":                  {func(n *network, _ *Proxy) { n.grantTo("Ada", "spawnery.cloud.read") }, "ada@lobby"},
		"a denial":                 {func(n *network, _ *Proxy) { n.grantTo("Ada", "-spawnery.join.lobby") }, ""},
		"a private world": {func(_ *network, p *Proxy) {
			p.store.SetRules(&agentv1alpha1.JoinRules{PrivateWorlds: []*agentv1alpha1.PrivateWorld{{Name: "homes-0", Group: "homes", Players: []string{"Ada"}}}})
		}, "ada@lobby"},
	} {
		for cause, lockOut := range lockouts {
			t.Run(name+" and "+cause, func(t *testing.T) {
				n := newNetwork(t)
				n.addServer("lobby-a", serverOptions{})
				p := n.startProxy()
				lockOut(n)
				n.publish()
				tt.list(n, p)
				n.waitForDisconnect(n.connect(p, "Ada"))
				n.waitForDisconnect(n.connect(p, "Scanner"))
				if got := n.refusedPlayers(p); got != tt.want {
					t.Errorf("refused players = %q, want %q", got, tt.want)
				}
			})
		}
	}
}

func TestPassedLoginOfAListedPlayerIsReported(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.worlds = proto.CloneOf(f.worlds)
	f.worlds.JoinPermission = requires("spawnery.join.survival")
	f.publish()
	f.grantTo("Admin", "spawnery.*")
	f.setRules(allowAda())
	f.waitForDisconnect(f.pass("Ada"))
	f.waitForDisconnect(f.pass("Scanner"))
	if got := f.refusedPlayers(f.proxy); got != "ada@survival" {
		t.Errorf("refused players = %q, want only Ada", got)
	}
}

func TestUnfinishedConfigurationIsReportedOnlyIfTheGameIsAtFault(t *testing.T) {
	const gameDrops, playerLeaves, proxyGivesUp = 0, 1, 2
	notice := func(v *protocol.Version) int32 { return v.ConfigClient.FeatureFlags }
	question := func(v *protocol.Version) int32 { return v.ConfigClient.KnownPacks }
	for name, tt := range map[string]struct {
		player string
		// last is the last packet of the game. The client answers nothing.
		last  func(*protocol.Version) int32
		after time.Duration
		end   int
		want  string
	}{
		"the game drops the connection":       {"Ada", notice, 0, gameDrops, "ada@lobby"},
		"the game drops it during a question": {"Ada", question, 0, gameDrops, "ada@lobby"},
		"the game drops a stranger":           {"Scanner", notice, 0, gameDrops, ""},
		"the game drops a client that stalls": {"Ada", question, time.Minute, gameDrops, ""},
		"the player leaves a game that hangs": {"Ada", notice, time.Minute, playerLeaves, "ada@lobby"},
		"the player leaves at once":           {"Ada", notice, 0, playerLeaves, ""},
		"the client stalls and leaves":        {"Ada", question, time.Minute, playerLeaves, ""},
		"the game hangs until the timeout":    {"Ada", notice, 0, proxyGivesUp, "ada@lobby"},
		"the client stalls until the timeout": {"Ada", question, 0, proxyGivesUp, ""},
		"the player leaves a dialog":          {"Ada", func(v *protocol.Version) int32 { return v.ConfigClient.ShowDialog }, time.Minute, playerLeaves, ""},
		"the player leaves a code of conduct": {"Ada", func(v *protocol.Version) int32 { return v.ConfigClient.CodeOfConduct }, time.Minute, playerLeaves, ""},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			clk := clocktesting.NewFakeClock(time.Now())
			n.settings.HoldSeconds, n.clock, n.drainTimeout = 0, clk, 0
			p := n.startProxy()
			// The raw client has the login of 26.3, which is new enough for dialogs and a code of conduct.
			version, _ := p.configMaps.Content().Protocols.Lookup(777)
			drop := make(chan struct{})
			n.addFaultyServer("lobby-a", func(c *protocol.Conn, _ *protocol.Version) {
				acceptLogin(c, version)
				_ = c.WritePacket(tt.last(version), []byte{0})
				select {
				case <-drop:
				case <-n.ctx.Done():
				}
			})
			n.setRules(allowAda())
			client := n.newRawClient(p)
			client.protocol = version
			client.startLogin(tt.player)
			if err := client.awaitLoginSuccess(); err != nil {
				t.Fatal(err)
			}
			client.send(protocol.LoginAcknowledged, nil)
			if id, _, err := client.read(); err != nil || id != tt.last(version) {
				t.Fatalf("got packet %#x and error %v, want that of the game", id, err)
			}
			session := p.player(tt.player)
			switch clk.Step(tt.after); tt.end {
			case gameDrops:
				close(drop)
				n.eventually("the player is disconnected", session.Leaving)
			case proxyGivesUp:
				n.eventually("the configuration has timed out", func() bool { clk.Step(time.Minute); return session.Leaving() })
			}
			client.Close()
			if got := n.refusedPlayers(p); got != tt.want {
				t.Errorf("refused players = %q, want %q", got, tt.want)
			}
		})
	}
}
