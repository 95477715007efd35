// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"golang.org/x/sync/errgroup"
)

// A trialPlan is something that happens to a network, and its repair.
type trialPlan struct {
	namespace string
	// game and proxy are the specs of the ServerGroup "game" and the ProxyGroup "edge". proxy may be empty.
	game, proxy string
	// online is the Network's onlineMode. Only one trial may set it, because there is one session server.
	online bool
	// The bot pauses during these steps, except in replaces.
	cause, repair []trialStep
	// planned means that nothing may be reported. staysOpen means that no long lockout is expected.
	planned, staysOpen bool
	// onlyHeartbeat means that the lockout is no Error, and must stop the notifier's heartbeat instead.
	onlyHeartbeat bool
	// stay is how long the bot must remain on its server.
	stay time.Duration
}

// The specs of a trial's groups. Each trial has its own $PORT.
const (
	trialProxy = `
  expose: {type: NodePort, nodePort: {port: $PORT}}
  routing: {fallbackGroups: [game]}`
	trialLobby = `
  type: Ephemeral
  resources: {requests: {cpu: 10m}}
  scaling: {minReplicas: 1, maxReplicas: 2, spareSlots: 1, scaleDownStabilizationSeconds: 5}
  server: {acceptEula: true}`
	trialSleeper = oneWorld + `
  server: {acceptEula: true}
  sleep: {afterSeconds: 30}`
	trialWorld = oneWorld + `
  server: {acceptEula: true, authentication: Game, properties: {white-list: "false"}}
  envFrom: [{secretRef: {name: settings}}]
  expose: {type: NodePort, nodePort: $PORT, confirmBypass: true}`
	// A round begins with the first player, and ends a few seconds later.
	trialMinigame = trialLobby + `
  command:
  - /bin/sh
  - -c
  - |
    /double -paper >/data/round.log &
    until /bin/busybox grep -qs "joined the game" /data/round.log; do /bin/busybox sleep 2; done
    /bin/busybox sleep 3
    until /bin/busybox wget -qO- --post-data={} http://127.0.0.1:9358/v1/round/end; do /bin/busybox sleep 1; done
    kill $!
    wait $!`
)

var (
	loseGamePod    = runs("kubectl delete pod -l spawnery.cloud/role=server --wait=false")
	deleteWorld    = runs("kubectl delete server game-0 --wait=false --ignore-not-found")
	fallAsleep     = awaits("--for=jsonpath={.status.worlds[0].state}=Asleep servergroup/game")
	reapplyNetwork = trialStep(applyTrialNetwork)
)

var outagesWithProxy = []trialPlan{{
	namespace: "proxy-unschedulable", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{editsProxy("scheduling: {nodeSelector: {pool: removed}}"), runs("kubectl delete pod -l spawnery.cloud/role=proxy --wait=false")},
	repair: []trialStep{editsProxy("scheduling: null")},
}, {
	namespace: "proxy-service-refused", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{forbids("services", "create service clusterip probe --tcp=80"), runs("kubectl delete service edge-proxy --wait=false")},
	repair: []trialStep{runs("kubectl delete quota services")},
}, {
	namespace: "proxy-no-route", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{editsProxy("routing: {refuseUnknownHosts: true}")},
	repair: []trialStep{editsProxy("routing: {refuseUnknownHosts: null}")},
}, {
	namespace: "proxy-policy", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{applies(strings.Replace(blockGames, ", namespace: minecraft", "", 1))},
	repair: []trialStep{runs("kubectl delete networkpolicy block-games")},
}, {
	namespace: "proxy-session-server", game: trialLobby, proxy: trialProxy, online: true,
	cause:  []trialStep{answersProxies(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })},
	repair: []trialStep{answersProxies(nil)},
}, {
	namespace: "lobby-quota", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{forbids("pods", "run probe --image=spawnery.test/double:paper"), loseGamePod},
	repair: []trialStep{runs("kubectl delete quota pods"), runs("kubectl annotate servergroup game spawnery.cloud/retry=now")},
}, {
	namespace: "lobby-deleted", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{runs("kubectl delete servergroup game --wait=false")},
	repair: []trialStep{reapplyNetwork},
}, {
	namespace: "lobby-crashes", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{editsGame("args: [--mistyped]"), loseGamePod},
	repair: []trialStep{editsGame("args: null")},
}, {
	namespace: "lobby-permission", game: trialLobby, proxy: trialProxy,
	cause:  []trialStep{editsGame("joinPermission: {mode: Required}")},
	repair: []trialStep{editsGame("joinPermission: null")},
}, {
	namespace: "sleeper-cannot-wake", game: trialSleeper, proxy: trialProxy,
	cause:  []trialStep{fallAsleep, editsGame(`resources: {requests: {cpu: "1000"}}`)},
	repair: []trialStep{reapplyNetwork},
}}

var outagesWithoutProxy = []trialPlan{{
	namespace: "world-sidecar", game: trialWorld + `
  sidecars:
  - name: map
    image: spawnery.test/busybox:1
    command: [/bin/sh, -c, "trap exit TERM; until [ -e /data/crash ]; do /bin/sleep 2; done; exit 7"]
    volumeMounts: [{name: data, mountPath: /data}]`,
	cause:  []trialStep{runs("kubectl exec game-0 -c server -- /bin/busybox touch /data/crash")},
	repair: []trialStep{editsGame("sidecars: null")},
}, {
	namespace: "world-image", game: trialWorld,
	cause:  []trialStep{editsGame(`image: "spawnery.test/double:mistyped"`), deleteWorld},
	repair: []trialStep{reapplyNetwork},
}, {
	namespace: "world-hangs", game: trialWorld,
	cause:  []trialStep{editsGame(`command: [/bin/busybox, sleep, "3600"]`)},
	repair: []trialStep{editsGame("command: null"), deleteWorld},
}, {
	namespace: "world-crashes", game: trialWorld,
	cause:  []trialStep{editsGame("args: [--mistyped]")},
	repair: []trialStep{editsGame("args: null")},
}, {
	namespace: "world-keeps-stopping", game: trialWorld, stay: 25 * time.Second,
	cause:  []trialStep{editsGame(`command: [/bin/sh, -c, "/double -paper & /bin/busybox sleep 20; kill $!; wait $!; exit 0"]`)},
	repair: []trialStep{editsGame("command: null"), deleteWorld},
}, {
	namespace: "world-deleted", game: trialWorld, onlyHeartbeat: true,
	cause:  []trialStep{runs("kubectl delete servergroup game --wait=false")},
	repair: []trialStep{reapplyNetwork},
}, {
	namespace: "world-claim", game: trialWorld,
	cause:  []trialStep{editsGame("storage: {existingClaims: [{ordinal: 0, name: mistyped}]}"), deleteWorld},
	repair: []trialStep{editsGame("storage: {existingClaims: null}")},
}, {
	namespace: "world-secret", game: trialWorld,
	cause:  []trialStep{runs("kubectl delete secret settings"), loseGamePod},
	repair: []trialStep{reapplyNetwork},
}, {
	namespace: "world-port-taken", game: trialWorld,
	cause: []trialStep{
		editsGame("expose: null"), awaits("--for=delete service/game-game"),
		// The API server frees the port a moment after the Service is gone.
		repeats("kubectl create service nodeport other --tcp=80 --node-port=$PORT", "other created"), reapplyNetwork,
	},
	repair: []trialStep{runs("kubectl delete service other")},
}, {
	namespace: "world-not-exposed", game: trialWorld,
	cause:  []trialStep{editsGame("expose: null")},
	repair: []trialStep{reapplyNetwork},
}, {
	namespace: "world-unconfirmed", game: trialWorld,
	cause:  []trialStep{editsGame("expose: {confirmBypass: null}")},
	repair: []trialStep{reapplyNetwork},
}}

var plannedChanges = []trialPlan{{
	namespace: "planned-rollouts", game: trialLobby, proxy: trialProxy, planned: true, staysOpen: true,
	cause: []trialStep{replaces("server", editsGame(`image: "spawnery.test/double:paper-next"`)), replaces("proxy", editsProxy("resources: {requests: {cpu: 11m}}"))},
}, {
	// This start lasts long enough for an Error, an alert and a message, but ends before its deadline.
	namespace: "planned-slow-rollout", game: trialWorld, planned: true, staysOpen: true,
	cause: []trialStep{replaces("server", editsGame(`startupDeadlineSeconds: 280, command: [/bin/sh, -c, "/bin/busybox sleep 200; exec /double -paper"]`))},
}, {
	namespace: "planned-restart", game: trialWorld, planned: true, staysOpen: true,
	cause: []trialStep{replaces("server", scheduleTrialRestart)},
}, {
	namespace: "planned-sleep", game: trialSleeper, proxy: trialProxy, planned: true, staysOpen: true,
	cause: []trialStep{fallAsleep, stayAway},
}, {
	namespace: "planned-scaling", game: trialLobby, proxy: trialProxy, planned: true, staysOpen: true,
	cause:  []trialStep{creates("ScaleBoost", "groupRef: {name: game}, replicas: 1"), awaits("--for=jsonpath={.status.readyReplicas}=2 servergroup/game")},
	repair: []trialStep{runs("kubectl delete scaleboost planned"), awaits("--for=jsonpath={.status.replicas}=1 servergroup/game")},
}, {
	namespace: "planned-stop", game: trialWorld, planned: true,
	cause:  []trialStep{runs("spawnery stop game-0 --yes --wait=false")},
	repair: []trialStep{runs("spawnery start game-0 --wait=false")},
}, {
	namespace: "planned-pin", game: trialLobby, proxy: trialProxy, planned: true,
	cause:  []trialStep{creates("ScaleBoost", "groupRef: {name: game}, mode: Exact, replicas: 0")},
	repair: []trialStep{runs("kubectl delete scaleboost planned")},
}, {
	// The bot has a new name at each attempt, so it is a scanner that completes its logins.
	namespace: "planned-scanner", game: trialLobby, proxy: trialProxy, planned: true,
	cause:  []trialStep{creates("JoinRule", "networkRef: {name: production}, type: AllowlistOnly")},
	repair: []trialStep{runs("kubectl delete joinrule planned")},
}, {
	namespace: "planned-rounds", game: trialMinigame, proxy: trialProxy, planned: true, staysOpen: true,
	cause: []trialStep{playsRounds(6)},
}, {
	namespace: "planned-maintenance", game: trialLobby, proxy: trialProxy, planned: true,
	cause:  []trialStep{creates("JoinRule", "networkRef: {name: production}, type: Maintenance")},
	repair: []trialStep{runs("kubectl delete joinrule planned")},
}, plannedImport}

// maxTrialsAtOnce leaves CPU time for the pods on two cores. With 32 networks, the node's own programs take it all.
const maxTrialsAtOnce = 16

// runWave starts networks, and then breaks and repairs them side by side.
func runWave(ctx context.Context, trials []*outageTrial) {
	By("starting the networks and their notifiers")
	var starting errgroup.Group
	starting.SetLimit(5)
	for _, t := range trials {
		starting.Go(func() error {
			t.check(ctx, "setup", t.setUp(ctx))
			return nil
		})
	}
	Expect(starting.Wait()).To(Succeed())

	By("breaking and repairing them")
	var running sync.WaitGroup
	for _, t := range trials {
		if len(t.failures) == 0 {
			running.Go(func() { t.run(ctx) })
			// This spreads the starts of pods, which share two cores.
			time.Sleep(2 * time.Second)
		}
	}
	running.Wait()
}

// This spec needs the cluster of `make e2e-outages`. Only the bot decides whether a network is down,
// and no row expects a particular reason.
var _ = Describe("Outages that a bot sees", Label("monitoring", slowLabel, ownTargetLabel), func() {
	It("reach status, Prometheus and a webhook, and planned changes do not", func(ctx SpecContext) {
		chosen, err := regexp.Compile(os.Getenv("OUTAGES"))
		Expect(err).NotTo(HaveOccurred(), "OUTAGES must be a regular expression")
		plans := slices.DeleteFunc(slices.Concat(outagesWithProxy, outagesWithoutProxy, plannedChanges), func(plan trialPlan) bool {
			return !chosen.MatchString(plan.namespace)
		})
		Expect(plans).NotTo(BeEmpty(), "OUTAGES matches no case")
		Expect(os.RemoveAll(trialEvidence)).To(Succeed())
		sessions := startFakeSessionServer(ctx)
		turnOnMetrics(ctx)
		reports := watchReports(ctx, startPrometheus(ctx, "15s"))
		trials := newTrials(ctx, reports, sessions, plans)

		// Alternating spreads the networks with a proxy, which have more pods, over the waves.
		waves := make([][]*outageTrial, (len(trials)+maxTrialsAtOnce-1)/maxTrialsAtOnce)
		for i, t := range trials {
			waves[i%len(waves)] = append(waves[i%len(waves)], t)
		}
		rows := map[*outageTrial]string{}
		for _, wave := range waves {
			runWave(ctx, wave)
			for _, t := range wave {
				t.check(ctx, "end", t.judgeHistory())
				rows[t] = t.row()
				kubectl(ctx, "delete", "namespace", t.namespace, "--wait=false", "--ignore-not-found")
			}
		}

		var text strings.Builder
		table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
		_, _ = fmt.Fprintln(table, trialColumns)
		failures := reports.failures()
		for _, t := range trials {
			_, _ = fmt.Fprintln(table, rows[t])
			failures = append(failures, t.failures...)
		}
		Expect(table.Flush()).To(Succeed())
		AddReportEntry("seconds from the lockout to each report, and from the repair to its end", text.String())
		if len(failures) > 0 {
			Fail(strings.Join(failures, "\n") + "\nThe objects and logs are in bin/e2e-outages.")
		}
	})
})
