// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"sync"

	"github.com/coder/websocket"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/minecraft/rcon"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// directNetwork has exposed worlds whose games are doubles. It answers pods/exec in place of the kubelet.
type directNetwork struct {
	actionNetwork
	sessions   *mctest.SessionServer
	games      sync.Map
	kubeconfig string
	// ctx outlives the node of the spec that starts a bot.
	ctx context.Context
}

func newDirectNetwork(ctx context.Context, namespace string) *directNetwork {
	GinkgoHelper()
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	DeferCleanup(cancel)
	n := &directNetwork{actionNetwork: newActionNetwork(ctx, namespace), kubeconfig: filepath.Join(GinkgoT().TempDir(), "config"), ctx: lasting}
	n.addNetwork(ctx)
	var err error
	n.sessions, err = mctest.StartSessionServer(lasting)
	Expect(err).NotTo(HaveOccurred())
	transport, err := rest.TransportFor(env.Config)
	Expect(err).NotTo(HaveOccurred())
	host, err := url.Parse(env.Config.Host)
	Expect(err).NotTo(HaveOccurred())
	mux := http.NewServeMux()
	mux.Handle("/", &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(host) }, Transport: transport})
	mux.HandleFunc("/api/v1/namespaces/{namespace}/pods/{pod}/exec", n.exec)
	gateway := httptest.NewServer(mux)
	DeferCleanup(gateway.Close)
	const config = "{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: %q}}]}"
	Expect(os.WriteFile(n.kubeconfig, fmt.Appendf(nil, config, gateway.URL), 0o600)).To(Succeed())
	return n
}

// exec does what the agent does. The first byte of a message is its stream: 1 is stdout, and 3 the result.
func (n *directNetwork) exec(w http.ResponseWriter, r *http.Request) {
	defer GinkgoRecover()
	command := r.URL.Query()["command"]
	console, err := rcon.Dial(r.Context(), n.game(r.PathValue("pod")).RCONAddress(), "secret")
	Expect(err).NotTo(HaveOccurred())
	defer console.Close()
	answer, err := console.Run(r.Context(), command[len(command)-1])
	Expect(err).NotTo(HaveOccurred())
	encoded, err := json.Marshal(admin.Response{Answer: answer})
	Expect(err).NotTo(HaveOccurred())
	connection, err := websocket.Accept(w, r, &websocket.AcceptOptions{Subprotocols: []string{"v5.channel.k8s.io"}})
	Expect(err).NotTo(HaveOccurred())
	_ = connection.Write(r.Context(), websocket.MessageBinary, append([]byte{1}, encoded...))
	_ = connection.Write(r.Context(), websocket.MessageBinary, []byte("\x03"+`{"status":"Success"}`))
	_ = connection.Close(websocket.StatusNormalClosure, "")
}

func (n *directNetwork) game(server string) *mctest.Server {
	game, _ := n.games.Load(server)
	return game.(*mctest.Server)
}

// addWorld creates an exposed group like survival, with a running game whose whitelist is off.
func (n *directNetwork) addWorld(ctx context.Context, name string) {
	GinkgoHelper()
	group := &v1alpha1.ServerGroup{ObjectMeta: n.meta("survival")}
	Expect(env.Client.Get(ctx, client.ObjectKeyFromObject(group), group)).To(Succeed())
	group.ObjectMeta, group.Spec.Replicas = n.meta(name), new(int32(1))
	group.Spec.Server.Authentication, group.Spec.Expose.Type = v1alpha1.AuthenticationGame, v1alpha1.ServiceNodePort
	pod := &corev1.Pod{ObjectMeta: n.meta(name + "-0"), Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: naming.ContainerServer, Image: "game"}}}}
	pod.Labels = map[string]string{naming.LabelManagedBy: naming.ManagedBy, naming.LabelServer: pod.Name}
	Expect(env.Client.Create(ctx, group)).To(Succeed())
	Expect(env.Client.Create(ctx, pod)).To(Succeed())
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerServer, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	Expect(env.Client.Status().Update(ctx, pod)).To(Succeed())
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	DeferCleanup(stop)
	game, err := mctest.Start(running, mctest.Settings{Authentication: mctest.Online, SessionServer: n.sessions.URL(), RCON: &mctest.RCONSettings{Password: "secret"}})
	Expect(err).NotTo(HaveOccurred())
	n.games.Store(pod.Name, game)
}

func (n *directNetwork) stop(ctx context.Context, name string) {
	GinkgoHelper()
	n.patch(ctx, &v1alpha1.ServerGroup{ObjectMeta: n.meta(name)}, `{"spec":{"stoppedOrdinals":[0]}}`)
	Expect(env.Client.Delete(ctx, &corev1.Pod{ObjectMeta: n.meta(name + "-0")})).To(Succeed())
}

func (n *directNetwork) join(world, name string) (*mctest.Bot, error) {
	bot, err := mctest.Join(n.ctx, mctest.BotSettings{Address: n.game(world + "-0").Address(), Account: n.sessions.AccountOf(name)})
	if err == nil {
		_, err = bot.WaitServer(n.ctx)
	}
	return bot, err
}

func (n *directNetwork) run(ctx context.Context, args ...string) (string, error) {
	return n.as(ctx, "admin", append(args, "--kubeconfig", n.kubeconfig)...)
}

func (n *directNetwork) rules(ctx context.Context) []v1alpha1.JoinRule {
	var list v1alpha1.JoinRuleList
	Expect(env.Client.List(ctx, &list, client.InNamespace(n.namespace))).To(Succeed())
	return list.Items
}

var _ = Describe("the commands for players in a world that they join directly", func() {
	var n *directNetwork
	failWith := func(text string) OmegaMatcher { return MatchError(ContainSubstring(text)) }
	failure := func(_ any, err error) error { return err }
	BeforeEach(func(ctx SpecContext) {
		n = newDirectNetwork(ctx, env.Namespace(GinkgoTB()))
		n.addWorld(ctx, "solo")
		n.sessions.AccountOf("Ada")
		n.sessions.AccountOf("Mallory")
	})

	Context("without a proxy", func() {
		BeforeEach(func(ctx SpecContext) {
			Expect(env.Client.Delete(ctx, &v1alpha1.ProxyGroup{ObjectMeta: n.meta("edge")})).To(Succeed())
		})

		It("list, address and kick players", func(ctx SpecContext) {
			Expect(failure(n.run(ctx, "announce", "Hello"))).To(failWith("no player is online"))
			n.addWorld(ctx, "second")
			ada, err := n.join("solo", "Ada")
			Expect(err).NotTo(HaveOccurred())
			odd, err := n.join("solo", "@a")
			Expect(err).NotTo(HaveOccurred())
			Expect(n.join("second", "Ben")).Error().NotTo(HaveOccurred())
			Expect(n.run(ctx, "players")).To(MatchRegexp(`(?s)Ben +second-0 +second +- +playing.*Ada +solo-0`))
			Expect(n.run(ctx, "players", "second")).NotTo(ContainSubstring("Ada"))
			Expect(n.run(ctx, "players", "--name=ada", "-o=json")).To(MatchJSON(
				fmt.Sprintf(`{"players":[{"name":"Ada","uuid":%q,"server":"solo-0","group":"solo","proxy":"","direct":true}]}`, ada.Profile().ID)))
			Expect(failure(n.run(ctx, "players", "--show-addresses"))).To(failWith("omit --show-addresses"))

			Expect(n.run(ctx, "announce", "@a say\n\"stop\"")).To(Equal("The announcement reached 3 players.\n"))
			Eventually(ada.Lines).Should(ContainElement(`[Announcement] @a say "stop"`))
			Expect(n.run(ctx, "kick", "@a", "--reason=Ask\n@a")).To(Equal("Kicked 1 player: @a.\n"))
			Eventually(odd.Err).Should(failWith("Ask ＠a"))
			Expect(failure(n.run(ctx, "kick", "@a"))).To(failWith("was not found"))
			Expect(n.run(ctx, "kick", ada.Profile().ID.String())).To(Equal("Kicked 1 player: Ada.\n"))
			Expect(n.game("solo-0").Players()).To(BeEmpty())
			n.stop(ctx, "second")
			Expect(n.run(ctx, "players")).To(BeEmpty())
		})

		It("ban and admit players, and fail if nothing changes", func(ctx SpecContext) {
			Expect(n.join("solo", "Mallory")).Error().NotTo(HaveOccurred())
			for _, step := range []struct {
				args         []string
				said, player string
				join         OmegaMatcher
			}{
				{[]string{"ban", "Mallory", "--reason=Griefing"}, "Banned Mallory on solo-0.", "Mallory", failWith("Griefing")},
				{[]string{"unban", "mallory"}, "Unbanned mallory on solo-0.", "Mallory", Succeed()},
				{[]string{"allowlist", "on"}, "Turned on the whitelist of solo-0.", "Ada", failWith("not whitelisted")},
				{[]string{"allowlist", "add", "Ada"}, "Added Ada to the whitelist of solo-0.", "Ada", Succeed()},
				{[]string{"allowlist", "remove", "Ada"}, "Removed Ada from the whitelist of solo-0.", "Ada", failWith("not whitelisted")},
				{[]string{"allowlist", "off"}, "Turned off the whitelist of solo-0.", "Ada", Succeed()},
			} {
				Expect(n.run(ctx, step.args...)).To(HavePrefix(step.said))
				Expect(failure(n.run(ctx, step.args...))).To(failWith("nothing was changed"))
				Expect(failure(n.join("solo", step.player))).To(step.join, "after %v", step.args)
			}
			Expect(n.rules(ctx)).To(BeEmpty())
		})

		It("refuse what the game cannot do", func(ctx SpecContext) {
			ada, err := n.join("solo", "Ada")
			Expect(err).NotTo(HaveOccurred())
			n.patch(ctx, &v1alpha1.ServerGroup{ObjectMeta: n.meta("solo")}, `{"spec":{"server":{"properties":{"white-list":"false"}}}}`)
			id := ada.Profile().ID.String()
			for want, args := range map[string][]string{
				"omit --for": {"ban", "Ada", "--for=7d"}, "omit --uuid": {"ban", "Ada", "--uuid", id}, "takes only a name": {"ban", id},
				"as a selector": {"ban", "@a"}, "PLAYER is": {"ban", "Ada\nstop"}, "no account named Nobody": {"ban", "Nobody"},
				"omit --reason": {"allowlist", "on", "--reason=Beta"}, "spec.server.properties": {"allowlist", "on"}, "or use solo": {"ban", "Ada", "--world=hub"},
				"solo-0 -- ban-ip": {"ban-ip", "203.0.113.7"}, "has no ProxyGroup": {"maintenance", "on"},
			} {
				Expect(failure(n.run(ctx, args...))).To(failWith(want))
			}
			Expect(n.refusal(ctx, "viewer", "ban", "Ada")).To(ContainSubstring("spawnery-admin"))
			Expect(n.game("solo-0").Players()).To(HaveLen(1))
			Expect(n.rules(ctx)).To(BeEmpty())
		})

		It("change the running worlds, and name a stopped one", func(ctx SpecContext) {
			n.addWorld(ctx, "second")
			n.stop(ctx, "second")
			out, err := n.run(ctx, "ban", "Mallory")
			Expect(out).To(Equal("Banned Mallory on solo-0.\n"))
			Expect(err).To(MatchError(MatchRegexp(`(?s)second-0 is stopped.*spawnery start .*second-0.*ban Mallory --world=second`)))
		})

		It("delete an allowlist that has closed the Service", func(ctx SpecContext) {
			rule := &v1alpha1.JoinRule{ObjectMeta: n.meta("old"), Spec: joinrules.NewSpec("production", v1alpha1.JoinRuleAllowlistOnly, nil)}
			rule.Labels = map[string]string{naming.LabelManagedBy: naming.ManagedBy, joinrules.LabelSubject: joinrules.Subject{Kind: rule.Spec.Type}.Label()}
			Expect(env.Client.Create(ctx, rule)).To(Succeed())
			Expect(n.run(ctx, "allowlist", "off")).To(ContainSubstring("Deleted JoinRule old."))
			Expect(n.rules(ctx)).To(BeEmpty())
		})
	})

	Context("beside a proxy", func() {
		It("ban at the proxies and in the game", func(ctx SpecContext) {
			Expect(n.run(ctx, "ban", "Mallory")).To(ContainSubstring("Banned Mallory on solo-0."))
			Expect(n.rules(ctx)).To(HaveLen(1))
			Expect(failure(n.join("solo", "Mallory"))).To(failWith("banned"))
			Expect(n.run(ctx, "unban", "Mallory")).To(ContainSubstring("Unbanned Mallory on solo-0."))
			Expect(n.rules(ctx)).To(BeEmpty())

			Expect(failure(n.run(ctx, "ban", "Mallory", "--for=7d"))).To(failWith("ban on solo-0 failed"))
			Expect(n.rules(ctx)).To(HaveLen(1))
			Expect(n.join("solo", "Mallory")).Error().NotTo(HaveOccurred())
		})

		It("keep the game's ban while a manifest bans the player", func(ctx SpecContext) {
			Expect(env.Client.Create(ctx, &v1alpha1.JoinRule{ObjectMeta: n.meta("griefers"), Spec: joinrules.NewSpec("production", v1alpha1.JoinRuleBan, []string{"Mallory"})})).To(Succeed())
			Expect(n.run(ctx, "ban", "Mallory", "--world=solo-0")).To(Equal("Banned Mallory on solo-0.\n"))
			Expect(failure(n.run(ctx, "unban", "Mallory"))).To(failWith("continues because of JoinRule griefers"))
			Expect(failure(n.join("solo", "Mallory"))).To(failWith("banned"))
		})

		It("change a world's whitelist only with --world", func(ctx SpecContext) {
			Expect(n.run(ctx, "allowlist", "on", "--world=solo")).Error().NotTo(HaveOccurred())
			Expect(n.rules(ctx)).To(BeEmpty())
			Expect(n.run(ctx, "allowlist", "add", "Ada")).Error().NotTo(HaveOccurred())
			Expect(n.run(ctx, "allowlist", "off")).Error().NotTo(HaveOccurred())
			Expect(failure(n.join("solo", "Ada"))).To(failWith("not whitelisted"))
			Expect(n.run(ctx, "allowlist", "add", "Ada", "--world=solo")).Error().NotTo(HaveOccurred())
			Expect(n.join("solo", "Ada")).Error().NotTo(HaveOccurred())
		})
	})
})
