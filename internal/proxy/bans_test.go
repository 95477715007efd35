// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	managerrules "github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// changeRules runs a command and waits for its reply. It then sends the rules to the proxies, as the
// Network controller would.
func (s *cloudFixture) changeRules(staff *mctest.Bot, line, reply string) {
	s.t.Helper()
	s.eventually("staff may run /cloud", func() bool { return slices.Contains(staff.Commands(), "cloud") })
	staff.ClearLines()
	s.runCommand(staff, line)
	s.expectChat(staff, reply)
	var stored v1alpha1.JoinRuleList
	if err := s.kube.List(s.ctx, &stored); err != nil {
		s.t.Fatal(err)
	}
	list, _ := managerrules.Build(stored.Items)
	s.setRules(list.GetRules()...)
}

func TestStaffBanAndUnbanAnyName(t *testing.T) {
	s := newCloudFixture(t)
	ada, online := s.join(s.a, "Ada"), s.join(s.b, "*Bedrock")
	s.waitForRosterEntry("*Bedrock", "lobby-a")
	s.changeRules(ada, "cloud ban *Bedrock", "*Bedrock is banned.")
	s.expectDisconnect(online, messageBanned)
	s.changeRules(ada, "cloud ban max-m", "max-m is banned.")
	s.changeRules(ada, "cloud ban max-m 3s", "The ban of max-m is permanent")
	s.expectDisconnect(s.connect(s.b, "MAX-M"), messageBanned)
	for _, name := range []string{"*Bedrock", "max-m"} {
		s.changeRules(ada, "cloud unban "+name, name+" is no longer banned.")
		s.join(s.b, name)
	}
}

func banOfAddresses(addresses ...string) *agentv1alpha1.JoinRule {
	return &agentv1alpha1.JoinRule{Type: joinrules.BanAddress, Addresses: addresses}
}

// connectFrom connects a bot through a load balancer that sends an address in a PROXY header.
func (n *network) connectFrom(p *Proxy, name, address string) *mctest.Bot {
	n.t.Helper()
	header := "PROXY TCP4 " + address + " 10.0.0.2 51234 25565\r\n"
	if strings.Contains(address, ":") {
		header = "PROXY TCP6 " + address + " fd00::2 51234 25565\r\n"
	}
	at := n.forwardWithHeader(p, header)
	return n.connect(p, name, func(s *mctest.BotSettings) { s.Address = at })
}

func TestStaffBanTheAddressOfAPlayerOnAnotherProxy(t *testing.T) {
	s := newCloudFixture(t)
	settings := proto.CloneOf(s.settings)
	settings.ProxyProtocol = trusting("127.0.0.0/8")
	s.store.SetProxySettings("front-b", settings)
	s.eventually("the proxy expects headers", func() bool { return s.b.store.View().Settings.GetProxyProtocol() != nil })
	ada, eve := s.join(s.a, "Ada"), s.connectFrom(s.b, "Eve", "2001:db8:1:2::7")
	s.waitForRosterEntry("Eve", "lobby-a")
	s.changeRules(ada, "cloud ban-ip Nobody", "Nobody is not an address, a range or a player who is online.")
	s.changeRules(ada, "cloud ban-ip eve", "2001:db8:1:2::/64 is banned.")
	s.expectDisconnect(eve, messageBanned)
	s.changeRules(ada, "cloud unban-ip 2001:db8:1:2::7", "also applies; to delete it, run /cloud unban-ip 2001:db8:1:2::/64")
	s.expectDisconnect(s.connectFrom(s.b, "Other", "2001:db8:1:2::8"), messageBanned)
	s.waitForServer(s.connectFrom(s.b, "Neighbour", "2001:db8:1:3::7"))
	s.changeRules(ada, "cloud unban-ip 2001:db8:1:2::/64", "is no longer banned.")
	s.waitForServer(s.connectFrom(s.b, "Eve", "2001:db8:1:2::7"))
}

func TestAddressBanUsesTheAddressInTheProxyHeader(t *testing.T) {
	n := newNetwork(t)
	n.settings.ProxyProtocol = trusting("127.0.0.0/8")
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	expired := banOfAddresses("198.51.100.1")
	expired.ExpiresAt = timestamppb.New(time.Unix(1, 0))
	n.setRules(banOfAddresses("nonsense", "0.0.0.0/0", "127.0.0.1", "203.0.113.0/24"), expired)
	n.expectDisconnect(n.connectFrom(p, "Eve", "203.0.113.9"), messageBanned)
	n.expectOneRefusedLogin(p, "banned")
	n.expectDisconnect(n.connectFrom(p, "Mapped", "::ffff:203.0.113.9"), messageBanned)
	n.waitForServer(n.connectFrom(p, "Ada", "198.51.100.1"))
}

func TestAddressBanAppliesBehindVelocity(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.addServer("lobby-a", serverOptions{})
	u.startNextProxy()
	eve := u.forward("Eve", from("203.0.113.9"))
	u.waitForServer(eve)
	u.setRules(banOfAddresses("203.0.113.9", "127.0.0.1"))
	u.expectDisconnect(eve, messageBanned)
	u.expectDisconnect(u.forward("Other", from("::ffff:203.0.113.9")), messageBanned)
	u.waitForServer(u.forward("Ada"))
}

func TestAddressBanSurvivesARestartWithoutTheManager(t *testing.T) {
	n, dir := newNetwork(t), t.TempDir()
	n.addServer("lobby-a", serverOptions{})
	saving := func(c *Config) { c.StateDir = dir }
	eve := n.join(n.startProxy(saving), "Eve")
	n.setRules(banOfAddresses("127.0.0.1"))
	n.expectDisconnect(eve, messageBanned)
	n.eventually("the rules are saved", func() bool {
		saved := directory.NewStore()
		return saved.Load(dir) == nil && saved.View().Complete() && saved.View().Rules != nil
	})
	n.expectDisconnect(n.connect(n.startProxy(saving), "Other"), messageBanned)
}

// A proxy treats the rules of a later version like this.
func TestRuleOfAnUnknownTypeRefusesNobody(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.setRules(&agentv1alpha1.JoinRule{Type: 99, Addresses: []string{"127.0.0.1"}})
	n.join(p, "Ada")
}
