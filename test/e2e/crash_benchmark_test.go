// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// fragileGame is the start script on every side. The game is a child, so that a signal can freeze it.
const fragileGame = `
[ -e eula.txt ] || { echo eula=true >eula.txt; printf 'online-mode=false\nwhite-list=false\n' >server.properties; }
echo 'settings: {connection-throttle: -1}' >bukkit.yml
[ "$MOD" = good ] || { echo a mod is broken; exit 1; }
[ ! -e outage ] || [ $(/bin/busybox date +%s) -ge $(/bin/cat outage) ] || { echo the download failed; exit 1; }
echo -n x >>starts
/double &
echo $! >pid
trap 'kill $!; wait $!; exit' TERM
wait $!`

// fragileWorld has the deadline and the grace period of plainDeployment.
const fragileWorld = oneWorld + `
  image: spawnery.test/double:shell
  command: [/bin/sh, -c, %q]
  env: [{name: MOD, value: good}]
  startupDeadlineSeconds: 100
  %s`

// plainDeployment has the strategy and the probes of itzg/minecraft-server-charts cd3d710 (minecraft 5.1.2).
// A server list ping stands in for its command mc-health.
const plainDeployment = `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %[1]s, namespace: minecraft, labels: {plain: %[1]s}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: %[1]s, namespace: minecraft, labels: {plain: %[1]s}}
spec: {selector: {plain: %[1]s}, ports: [{port: 25565}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: minecraft, labels: {plain: %[1]s}}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {plain: %[1]s}}
  template:
    metadata: {labels: {plain: %[1]s}}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: {runAsNonRoot: true, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      volumes: [{name: data, persistentVolumeClaim: {claimName: %[1]s}}]
      containers:
      - name: server
        image: spawnery.test/double:shell
        command: [/bin/sh, -c, %[2]q]
        env: [{name: MOD, value: good}]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: data, mountPath: /data}]
        livenessProbe: &probe {exec: {command: [/double, -ping]}, initialDelaySeconds: %[3]d, periodSeconds: 5, failureThreshold: 20}
        readinessProbe: *probe
`

// An incident harms a game, and returns how long players had to wait.
var incidents = []struct {
	name  string
	cause func(context.Context, fragileServer) time.Duration
}{
	{"three stops", repeatInGame(3, "kill $game")},
	{"three crashes", repeatInGame(3, "kill -KILL $game")},
	{"a failing download", repeatInGame(1, "/bin/busybox expr $(/bin/busybox date +%s) + 60 >outage; kill $game")},
	{"an undone edit", func(ctx context.Context, server fragileServer) time.Duration {
		server.setMod(ctx, "bad")
		time.Sleep(30 * time.Second)
		Expect(server.join(ctx)).NotTo(Succeed(), "the edit must take %s down", server.object)
		server.setMod(ctx, "good")
		return server.timeToJoin(ctx)
	}},
	{"a freeze", repeatInGame(1, "kill -STOP $game")},
}

// The benchmark asserts that players get in again without a manual step. It asserts no time.
var _ = Describe("The time to recover", Label("persistent", slowLabel, ownTargetLabel), orderPersistent, func() {
	It("is measured beside a plain Deployment", func(ctx SpecContext) {
		servers := startFragileServers(ctx)
		seconds := make([][4]float64, len(incidents))
		var running sync.WaitGroup
		for i, incident := range incidents {
			for side, server := range servers[i] {
				running.Go(func() {
					defer GinkgoRecover()
					seconds[i][side] = incident.cause(ctx, server).Seconds()
				})
				// The servers share two cores, so their restarts should not coincide.
				time.Sleep(2 * time.Second)
			}
		}
		running.Wait()

		var table strings.Builder
		fmt.Fprintf(&table, "%-20s %12s %12s %12s %15s\n", "incident", "with expose", "with a proxy", "Deployment", "without delay")
		for i, row := range seconds {
			fmt.Fprintf(&table, "%-20s %12.1f %12.1f %12.1f %15.1f\n", incidents[i].name, row[0], row[1], row[2], row[3])
		}
		AddReportEntry("seconds until a player joins again", table.String())
	})
})

// fragileServer is a world or a Deployment that runs fragileGame.
type fragileServer struct {
	// object and pod are arguments of kubectl. container is the JSON pointer to the parent of env.
	object, pod, container string
	// name begins the game's welcome message.
	name    string
	address string
}

// startFragileServers returns four servers for each incident: a world with expose, a world behind the
// proxy, the chart's Deployment, and that Deployment without the probes' initial delay.
func startFragileServers(ctx context.Context) [][4]fragileServer {
	GinkgoHelper()
	specs := map[string]string{}
	for i := range incidents {
		specs[fmt.Sprint("direct", i)] = fmt.Sprintf(fragileWorld, fragileGame, "server: {acceptEula: true, authentication: Game, properties: {white-list: 'false'}}\n  expose: {type: ClusterIP, confirmBypass: true}")
		specs[fmt.Sprint("proxied", i)] = fmt.Sprintf(fragileWorld, fragileGame, "server: {acceptEula: true}")
	}
	network := startWorldNetwork(ctx, foyer, specs)
	// The watch of the worlds takes each restart of a game for a fault.
	network.Stop()
	DeferCleanup(kubectl, "delete", "deployment,service,pvc", "-l", "plain", inNetwork, "--wait=false")
	world := func(name, address string) fragileServer {
		return fragileServer{"servergroup/" + name, name + "-0", "/spec", name, address}
	}
	deployment := func(name string, delay int) fragileServer {
		apply(ctx, fmt.Sprintf(plainDeployment, name, fragileGame, delay))
		return fragileServer{"deployment/" + name, "deployment/" + name, "/spec/template/spec/containers/0", name, gameAddress(ctx, name)}
	}
	servers := make([][4]fragileServer, len(incidents))
	for i := range servers {
		direct := fmt.Sprint("direct", i)
		waitForSize(ctx, direct, 1)
		servers[i] = [4]fragileServer{
			world(direct, gameAddress(ctx, naming.ExposedName(direct))), world(fmt.Sprint("proxied", i), network.address),
			deployment(fmt.Sprint("chart", i), 30), deployment(fmt.Sprint("eager", i), 0),
		}
	}
	for _, row := range servers {
		for _, server := range row {
			server.timeToJoin(ctx)
		}
	}
	return servers
}

func gameAddress(ctx context.Context, service string) string {
	return net.JoinHostPort(kubectl(ctx, "get", "service", service, inNetwork, "-o", "jsonpath={.spec.clusterIP}"), "25565")
}

// repeatInGame returns an incident that runs a command beside the game. Its result is the mean wait.
func repeatInGame(times int, command string) func(context.Context, fragileServer) time.Duration {
	return func(ctx context.Context, server fragileServer) time.Duration {
		// After this pause, no player can reach the old process.
		const pause = time.Second / 2
		var total time.Duration
		for range times {
			time.Sleep(resyncPeriod)
			// The end of the game also ends this shell, so the shell returns before it.
			kubectl(ctx, "exec", server.pod, inNetwork, "-c", naming.ContainerServer, "--", "/bin/sh", "-c",
				"read -r game <pid; { /bin/busybox sleep 0.2; "+command+"; } >/dev/null 2>&1 &")
			time.Sleep(pause)
			total += pause + server.timeToJoin(ctx)
		}
		Expect(kubectl(ctx, "exec", server.pod, inNetwork, "-c", naming.ContainerServer, "--", "/bin/cat", "starts")).
			To(HaveLen(times+1), "the incident must restart the game of %s", server.object)
		return total / time.Duration(times)
	}
}

func (s fragileServer) setMod(ctx context.Context, value string) {
	kubectl(ctx, "patch", s.object, inNetwork, "--type=json", "-p", fmt.Sprintf(`[{"op":"replace","path":"%s/env/0/value","value":%q}]`, s.container, value))
}

func (s fragileServer) timeToJoin(ctx context.Context) time.Duration {
	GinkgoHelper()
	began := time.Now()
	Eventually(ctx, s.join).WithTimeout(3*timeout).WithPolling(time.Second/2).Should(Succeed(), "joining %s", s.object)
	return time.Since(began)
}

// join fails if the player is not in this game within two seconds. A lobby does not count.
func (s fragileServer) join(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	bot, err := mctest.Join(ctx, mctest.BotSettings{Address: s.address, Host: hostOf(s.name), Name: s.name})
	if err != nil {
		return err
	}
	defer bot.Leave()
	return errorOf(waitForLine(ctx, bot, mctest.WelcomePrefix+s.name))
}
