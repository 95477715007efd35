// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
	"github.com/spawnery/spawnery-operator/test/peers"
)

// ownLogin is the namespace of testdata/own-login.yaml.
const ownLogin = "own-login"

const oneWorld = `
  type: Persistent
  replicas: 1
  storage: {size: 64Mi}
  resources: {requests: {cpu: 10m}}`

var _ = Describe("A world whose game logs its players in", Label("authentication"), orderGames, func() {
	// createExposedWorld returns the address of the proxy, and that of the world's own Service.
	createExposedWorld := func(ctx context.Context, spec string) []string {
		GinkgoHelper()
		players, _ := createSecondNetwork(ctx, ownLogin, 1)
		manifest := fmt.Sprintf(worldGroupManifest, "world", oneWorld+spec+"\n  expose: {type: ClusterIP}")
		apply(ctx, strings.Replace(manifest, "namespace: minecraft", "namespace: "+ownLogin, 1))
		Expect(errorOf(cluster.InNamespace(ownLogin).WaitForSize(ctx, "world", 1, timeout))).To(Succeed())
		var service corev1.Service
		Expect(cluster.Get(ctx, client.ObjectKey{Namespace: ownLogin, Name: naming.ExposedName("world")}, &service)).To(Succeed())
		return []string{players.Address, net.JoinHostPort(service.Spec.ClusterIP, "25565")}
	}

	It("gives a player of Minestom the same UUID directly and through the proxy", Label(slowLabel), func(ctx SpecContext) {
		sessions := listenAsSessionServer(ctx)
		addresses := createExposedWorld(ctx, `
  image: spawnery.test/minestom:dev
  server: {flavor: Custom, authentication: Game}
  env:
  - {name: GAME, value: Guestbook}
  - {name: JAVA_TOOL_OPTIONS, value: "-XX:TieredStopAtLevel=1 -Dminestom.auth.url=`+sessions.URL()+`/session/minecraft/hasJoined"}`)
		ada := protocol.Profile{Name: "Ada", ID: uuid.New()}
		account := mctest.Account{Profile: ada, Token: sessions.Register(ada), SessionServer: sessions.URL()}
		// This client completes the key exchange, but Mojang has never heard of its session.
		elsewhere, err := mctest.StartSessionServer(ctx)
		Expect(err).NotTo(HaveOccurred())
		impostor := mctest.Account{Profile: ada, Token: elsewhere.Register(ada), SessionServer: elsewhere.URL()}

		for _, address := range addresses {
			By("joining at " + address)
			settings := mctest.BotSettings{Address: address, Host: hostOf("world"), Protocol: framework.MinestomVersion.Protocol, Account: &account}
			Eventually(ctx, identityIn).WithArguments(settings).Should(HaveField("ID", ada.ID))
			settings.Account = &impostor
			asked := sessions.HasJoinedRequests()
			// Minestom sends its refusal before it encrypts, so the bot cannot read it.
			Expect(errorOf(identityIn(ctx, settings))).To(MatchError(Not(ContainSubstring("deadline"))))
			Expect(sessions.HasJoinedRequests()).To(Equal(asked+1), "the login must fail at the game's check of the session")
		}
		log := kubectl(ctx, "logs", "world-0", "-n", ownLogin, "-c", naming.ContainerServer)
		Expect(strings.Count(log, fmt.Sprintf("Ada (%s) joined", ada.ID))).To(Equal(2), log)
		Expect(strings.Count(log, ") joined")).To(Equal(2), log)

		By("removing the proxies and the lobby")
		kubectl(ctx, "delete", "proxygroup/edge", "servergroup/hub", "-n", ownLogin, timeoutArg)
		Eventually(ctx, spawnery).WithArguments("status", "-n", ownLogin, "-o", "json").Should(ContainSubstring(`"problems": []`))
		Eventually(ctx, spawnery).WithArguments("doctor", "-n", ownLogin).Should(ContainSubstring("Failed: 0, warnings: 0"))
		Expect(identityIn(ctx, mctest.BotSettings{Address: addresses[1], Protocol: framework.MinestomVersion.Protocol, Account: &account})).To(HaveField("ID", ada.ID))
	})

	It("admits, lists, addresses, kicks and bans its direct players with the plugin", Label("cli"), func(ctx SpecContext) {
		sessions := listenAsSessionServer(ctx)
		address := createExposedWorld(ctx, `
  image: spawnery.test/double:paper
  server: {acceptEula: true, authentication: Game}
  env: [{name: `+mctest.SessionServerVariable+`, value: "`+sessions.URL()+`"}]`)[1]
		ada := mctest.BotSettings{Address: address, Account: sessions.AccountOf("Ada")}
		run := func(args ...string) (string, error) { return spawnery(ctx, append(args, "-n", ownLogin)...) }
		refusal := func() error { return errorOf(identityIn(ctx, ada)) }

		By("admitting a player to the new world, beside a proxy")
		Eventually(ctx, refusal).Should(MatchError(ContainSubstring("not whitelisted")))
		Expect(run("why", "world")).To(ContainSubstring("allowlist add NAME --world world"))
		Expect(run("allowlist", "add", "Ada", "--world", "world")).To(ContainSubstring("Added Ada"))
		Expect(refusal()).To(Succeed())
		Expect(run("ban", "Ada")).To(ContainSubstring("Banned Ada on world-0"))
		Expect(refusal()).To(MatchError(ContainSubstring("banned")))

		By("removing the proxies and the lobby")
		kubectl(ctx, "delete", "proxygroup/edge", "servergroup/hub", "-n", ownLogin, "--cascade=foreground", timeoutArg)
		Expect(run("unban", "Ada")).To(And(ContainSubstring("Deleted JoinRule"), ContainSubstring("Unbanned Ada on world-0")))
		Expect(errorOf(run("unban", "Ada"))).To(HaveOccurred())
		bot, err := mctest.Join(ctx, ada)
		Expect(err).NotTo(HaveOccurred())
		defer bot.Leave()
		Expect(errorOf(bot.WaitServer(ctx))).To(Succeed())
		Expect(run("players")).To(MatchRegexp(`Ada +world-0`))
		Expect(run("announce", "Hello @a")).To(ContainSubstring("reached 1 player"))
		Eventually(ctx, bot.Lines).Should(ContainElement("[Announcement] Hello @a"))
		Expect(run("kick", "Ada", "--reason", "Bye")).To(ContainSubstring("Kicked 1 player"))
		Eventually(ctx, bot.Err).Should(MatchError(ContainSubstring("Bye")))
		Expect(run("allowlist", "remove", "Ada")).To(ContainSubstring("Removed Ada"))
		Expect(refusal()).To(MatchError(ContainSubstring("not whitelisted")))
		Expect(run("allowlist", "off")).To(ContainSubstring("Turned off"))
		Expect(refusal()).To(Succeed())
	})

	// In the mode Proxy, this game lets in everybody who reaches it.
	It("lets no bot without a session in while its mode changes in both directions", Label(smokeLabel), func(ctx SpecContext) {
		addresses := createExposedWorld(ctx, `
  image: spawnery.test/double:paper
  server: {acceptEula: true, forwarding: None}`)
		network := cluster.InNamespace(ownLogin)
		attack, stop := context.WithCancel(ctx)
		var bots sync.WaitGroup
		var admitted atomic.Int32
		challenged := make([]atomic.Int32, len(addresses))
		defer bots.Wait()
		defer stop()
		for i := range 4 * len(addresses) {
			bots.Go(func() {
				for way := i % len(addresses); attack.Err() == nil; time.Sleep(50 * time.Millisecond) {
					switch first := firstAnswer(attack, addresses[way], hostOf("world"), 769); {
					case first == nil || first.ID == protocol.LoginDisconnect:
					case first.ID == protocol.LoginEncryptionRequest:
						challenged[way].Add(1)
					default:
						admitted.Add(1)
					}
				}
			})
		}
		for _, mode := range []string{"Game", "Proxy"} {
			By("changing to " + mode)
			before, err := network.Server(ctx, "world-0")
			Expect(err).NotTo(HaveOccurred())
			kubectl(ctx, "patch", "servergroup/world", "-n", ownLogin, "--type=merge", "-p", `{"spec":{"server":{"authentication":"`+mode+`"}}}`)
			Eventually(ctx, network.Group).WithArguments("world").Should(haveCondition(v1alpha1.ConditionProgressing, v1alpha1.ReasonAuthenticationHeld))
			kubectl(ctx, "annotate", "servergroup", "world", "-n", ownLogin, "--overwrite", v1alpha1.AnnotationConfirmAuthentication+"="+mode)
			Expect(network.WaitForNewPod(ctx, "world-0", before.Status.PodUID, timeout)).To(Succeed())
			// In the mode Proxy, the world's own Service leads nowhere.
			for way := range map[string]int{"Game": 2, "Proxy": 1}[mode] {
				Eventually(ctx, challenged[way].Load).Should(BeNumerically(">", challenged[way].Load()+20), "logins at %s", addresses[way])
			}
		}
		stop()
		bots.Wait()
		AddReportEntry("logins that had to authenticate", challenged[0].Load()+challenged[1].Load())
		Expect(admitted.Load()).To(BeZero(), "logins that went on without authentication")
	})

	It("runs flying-squid at 1.12.2 and 1.18.2 beside a lobby, on one port", Label(slowLabel), func(ctx SpecContext) {
		versions, specs := map[string]string{"classic": "1.12.2", "caves": "1.18.2"}, map[string]string{}
		for group, version := range versions {
			specs[group] = oneWorld + `
  image: spawnery.test/flying-squid:dev
  command: [/usr/bin/node, /app/squid.js]
  server: {flavor: Custom, authentication: Game}
  env: [{name: VERSION, value: ` + version + `}]`
		}
		network := startWorldNetwork(ctx, foyer, specs)
		inLobby := network.players(foyer)
		Expect(errorOf(inLobby.JoinGroup(ctx, timeout, "Ada", foyer))).To(Succeed())
		host, port, err := net.SplitHostPort(network.address)
		Expect(err).NotTo(HaveOccurred())
		for group, version := range versions {
			By("playing " + version)
			waitForSize(ctx, group, 1)
			player, err := peers.StartClient(ctx, peers.ClientSettings{Host: host, Port: port, Version: version, Name: "Nora", Env: []string{"FORCED_HOST=" + hostOf(group)}})
			Expect(err).NotTo(HaveOccurred())
			defer player.Stop()
			Eventually(ctx, player.Events).Should(ContainElement(HaveField("Text", ContainSubstring("Nora joined the game"))))
			Expect(player.Send("hello from " + version)).To(Succeed())
			Eventually(ctx, player.Events).Should(ContainElement(HaveField("Text", ContainSubstring("hello from "+version))))
			waitForPlayerCount(ctx, group+"-0", 1)
			Expect(getGroup(ctx, group).Status.Conditions).NotTo(ContainElement(HaveField("Type", v1alpha1.ConditionJoinable)))
		}
		Expect(spawnery(ctx, "players")).To(MatchRegexp(`(?s)Nora +caves-0.*Nora +classic-0.*Ada +foyer`))
		Expect(inLobby.Disconnected()).To(Succeed())

		By("sending a protocol number that nobody knows")
		Expect(firstAnswer(ctx, network.address, hostOf(foyer), 5000)).To(HaveField("ID", protocol.LoginDisconnect))
		// flying-squid goes on with any number.
		Expect(firstAnswer(ctx, network.address, hostOf("classic"), 5000)).To(HaveField("ID", protocol.LoginCompression))
	})

	It("sleeps, is woken only by a player, and is backed up and restored", Label("backup", smokeLabel), func(ctx SpecContext) {
		const group, world = "sleeper", "sleeper-0"
		repository, err := json.Marshal(createRepositoryClaim(ctx, "sleeper-repository"))
		Expect(err).NotTo(HaveOccurred())
		DeferCleanup(func(ctx context.Context) {
			kubectl(ctx, "delete", "mcbackup,mcrestore,joinrule", "--all", inNetwork)
			kubectl(ctx, "delete", "pvc", "-l", v1alpha1.LabelWorldOf+"="+group, inNetwork, "--wait=false")
		})
		network := startWorldNetwork(ctx, group, map[string]string{group: oneWorld + sleepsAtOnce + `
  image: spawnery.test/double:paper
  server: {acceptEula: true, authentication: Game, properties: {white-list: "false"}}
  backup: {repository: ` + string(repository) + `}`})
		// visit returns the number of joins that the world has stored, with this one.
		visit := func(name string, during func()) int {
			GinkgoHelper()
			players := network.players(group)
			Expect(errorOf(players.JoinGroup(ctx, timeout, name, group))).To(Succeed())
			waitForPlayerCount(ctx, world, 1)
			during()
			Expect(players.Disconnected()).To(Succeed())
			counts := framework.JoinCounts(players.Bot(name), world)
			players.Leave()
			waitForWorld(ctx, group, 0, v1alpha1.WorldAsleep)
			return counts[0]
		}
		Expect(errorOf(spawnery(ctx, "ban", "Mallory"))).To(Succeed())
		network.waitForFirstSleep(ctx, group, 0)

		By("pinging it, and joining under a banned name")
		starts := network.World(world).Starts
		Expect(errorOf(ping.Ping(ctx, network.address, 47))).To(Succeed())
		Expect(errorOf(identityIn(ctx, mctest.BotSettings{Address: network.address, Host: hostOf(group), Name: "Mallory"}))).To(MatchError(ContainSubstring("banned")))
		network.expectNoStart(ctx, world, starts)

		By("waking it, and backing it up under its player")
		var backup string
		Expect(visit("Ada", func() { backup = findIn(runToEnd(ctx, "backup", world), createdBackup) })).To(Equal(1))
		Expect(visit("Ben", func() {})).To(Equal(2))

		By("restoring the backup")
		patchGroup(ctx, group, findIn(runToEnd(ctx, "restore", backup), printedPatch))
		Expect(visit("Cleo", func() {})).To(Equal(2))
	})
})

// identityIn joins a world, and returns who its game took the bot for.
func identityIn(ctx context.Context, settings mctest.BotSettings) (protocol.Profile, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	bot, err := mctest.Join(ctx, settings)
	if err != nil {
		return protocol.Profile{}, err
	}
	defer bot.Leave()
	_, err = bot.WaitServer(ctx)
	return bot.Profile(), err
}

// firstAnswer starts a login without a session. It returns nil if no packet arrives.
func firstAnswer(ctx context.Context, address, host string, version int32) *protocol.Frame {
	nc, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil
	}
	defer nc.Close()
	defer context.AfterFunc(ctx, func() { _ = nc.Close() })()
	conn, hello := protocol.NewClientConn(nc), protocol.Handshake{Protocol: version, RawHost: host, Port: 25565, Intent: protocol.IntentLogin}
	var first protocol.Frame
	if errors.Join(
		nc.SetDeadline(time.Now().Add(30*time.Second)), conn.QueuePacket(protocol.HandshakeIntention, hello.Payload()),
		conn.WritePacket(protocol.LoginStart, protocol.LoginStartPayload(protocol.Profile{Name: "Mallory"})), conn.ReadFrame(&first),
	) != nil {
		return nil
	}
	return &first
}
