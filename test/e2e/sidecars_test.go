// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
)

// refusedEnvGroup takes a reserved variable from a Secret.
const refusedEnvGroup = `
apiVersion: v1
kind: Secret
metadata: {name: refused-env, namespace: minecraft}
stringData: {ENABLE_AUTOPAUSE: not-to-be-printed, OTHER: allowed}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: allowed-env, namespace: minecraft}
data: {GREETING: hello, EULA: allowed with a prefix}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: refused-env, namespace: minecraft}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/double:dev
  maxPlayers: 4
  scaling: {minReplicas: 1, maxReplicas: 1, spareSlots: 0}
  server: {acceptEula: true}
  envFrom: [{secretRef: {name: refused-env}}]
`

// extendedSpec has an init container that writes a page, a sidecar that serves it, and a sidecar
// that crashes once the file crash exists in the data volume.
const extendedSpec = `
  image: spawnery.test/double:shell
  command: [/double]
  server: {acceptEula: true}
  envFrom: [{prefix: MY_, configMapRef: {name: allowed-env}}, {secretRef: {name: absent, optional: true}}]
  ports: [{name: web, port: 8100}]
  service: {ports: [{name: web, port: 80}]}
  initContainers:
  - name: write
    image: spawnery.test/busybox:1
    command: [/bin/sh, -c, "/bin/mkdir /data/web && echo written for $(SPAWNERY_SERVER) > /data/web/index.html"]
    volumeMounts: [{name: data, mountPath: /data}]
  sidecars:
  - name: web
    image: spawnery.test/busybox:1
    command: [/bin/sh, -c, "trap exit TERM; /bin/httpd -f -p 8100 -h /data/web & wait"]
    volumeMounts: [{name: data, mountPath: /data, readOnly: true}]
  - name: crash
    image: spawnery.test/busybox:1
    command: [/bin/sh, -c, "trap exit TERM; until [ -e /data/crash ]; do /bin/sleep 0.2; done; exit 7"]
    volumeMounts: [{name: data, mountPath: /data, readOnly: true}]
`

var _ = Describe("A pod with the user's containers", Label("content", "sidecars"), orderContent, func() {
	It("shares its data but not its token, survives a crashed sidecar, and ends with its round", Label(slowLabel), func(ctx SpecContext) {
		const group = "extended"
		printTimelineOnFailure(ctx)
		resetNetwork(ctx)
		DeferCleanup(kubectl, "delete", "servergroup/refused-env", "secret/refused-env", "configmap/allowed-env", inNetwork, "--ignore-not-found")
		apply(ctx, refusedEnvGroup)
		server := createEphemeralGroups(ctx, map[string]string{group: extendedSpec})[group]
		inSidecar := func(script string) (string, error) {
			return cluster.Kubectl(ctx, "", "exec", server, inNetwork, "-c", "web", "--", "/bin/sh", "-c", "export PATH=/bin; "+script)
		}

		By("checking the variables from envFrom")
		Expect(execInGame(ctx, server, "/bin/sh", "-c", "echo $MY_GREETING")).To(Equal("hello"))
		waitForPrepareFailure(ctx, "refused-env", "spec.envFrom[0]: remove ENABLE_AUTOPAUSE from the Secret refused-env: a paused game")
		Expect(kubectl(ctx, "get", "servers,servergroups,pods,events", inNetwork, "-o", "yaml")).NotTo(ContainSubstring("not-to-be-printed"))

		By("checking what the sidecar can read")
		Expect(inSidecar("cat /data/server.properties")).To(ContainSubstring("max-players=10"))
		Expect(inSidecar("cut -d ' ' -f 2 /proc/mounts; ps")).To(And(
			ContainSubstring("/data\n"), Not(MatchRegexp("spawnery|secrets|agent"))), "the sidecar's mounts and processes")

		By("reading the init container's page through the Service")
		var service corev1.Service
		Expect(cluster.Get(ctx, networkKey(group+"-server"), &service)).To(Succeed())
		Eventually(ctx, inSidecar).WithArguments(fmt.Sprintf("timeout 2 nc %s 80 <<END\nGET / HTTP/1.0\n\nEND", service.Spec.ClusterIP)).
			Should(ContainSubstring("written for " + server))

		By("crashing a sidecar")
		Expect(errorOf(execInGame(ctx, server, "/bin/sh", "-c", ": > /data/crash"))).To(Succeed())
		crashed := waitForServer(ctx, server, HaveField("Status.Conditions", ContainElement(And(
			HaveField("Reason", v1alpha1.ReasonSidecarNotRunning), HaveField("Message", MatchRegexp(`^container crash of pod \S+ exited with code 7`))))))
		Expect(crashed.Status.Phase).To(Equal(v1alpha1.ServerReady))

		By("ending the round")
		Expect(sendRequest(ctx, http.MethodPost, forwardPluginAPI(ctx, server)+pluginapi.RoundEndPath, "")).To(HaveHTTPStatus(http.StatusOK))
		attachToConsole(ctx, server, "stop")
		waitForDeletion(ctx, server)
		expectNoFailures(ctx, group)
	})
})
