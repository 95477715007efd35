// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
	"github.com/spawnery/spawnery-operator/test/javasdk"
)

var _ = Describe("A plugin", Label("agent"), orderPlugins, func() {
	var players *framework.Players

	BeforeEach(func(ctx SpecContext) {
		players = startScenario(ctx)
	})

	It("changes the free seats of its group and closes its door", func(ctx SpecContext) {
		eventuallyGroup(ctx, survival).Should(HaveField("Status.FreeSlots", Not(BeNil())))
		initialSeats := int(*getGroup(ctx, survival).Status.FreeSlots)
		api := forwardPluginAPI(ctx, survivalServer)

		By("setting the playable seats from a JVM")
		runExamplePlugin(ctx, api, 2)
		eventuallyGroup(ctx, survival).Should(HaveField("Status.FreeSlots", pointTo(2)))

		By("closing and opening the door")
		Expect(sendRequest(ctx, http.MethodPut, api+pluginapi.JoinsPath, `{"joins": "Closed"}`)).To(HaveHTTPStatus(http.StatusOK))
		waitForJoinsOpen(ctx, survivalServer, false)
		Expect(sendRequest(ctx, http.MethodPut, api+pluginapi.JoinsPath, `{"joins": "Open"}`)).To(HaveHTTPStatus(http.StatusOK))
		waitForJoinsOpen(ctx, survivalServer, true)

		By("resetting the playable seats")
		Expect(sendRequest(ctx, http.MethodDelete, api+pluginapi.PlayableSlotsPath, "")).To(HaveHTTPStatus(http.StatusOK))
		eventuallyGroup(ctx, survival).Should(HaveField("Status.FreeSlots", pointTo(initialSeats)))
	})

	It("boosts its group, reads the network, ends a round and moves a player", func(ctx SpecContext) {
		const group = "arena"
		first := createEphemeralGroups(ctx, map[string]string{group: `
  image: spawnery.test/double:dev
  server: {acceptEula: true}
`})[group]
		joinGroup(ctx, players, "Rita", group)
		api := forwardPluginAPI(ctx, first)

		By("requesting a boost above maxReplicas")
		Expect(sendRequest(ctx, http.MethodPost, api+pluginapi.BoostsPath, `{"replicas": 1}`)).
			To(SatisfyAll(HaveHTTPStatus(http.StatusConflict), HaveHTTPBody(ContainSubstring("maxReplicas of arena is 1"))))

		By("requesting a boost within maxReplicas")
		patchGroup(ctx, group, `{"spec":{"scaling":{"maxReplicas":2}}}`)
		Expect(sendRequest(ctx, http.MethodPost, api+pluginapi.BoostsPath, `{"replicas": 1, "for": "10m"}`)).To(HaveHTTPStatus(http.StatusOK))
		both := waitForSize(ctx, group, 2)

		By("reading the network")
		// Retry, because the agent's list of the network's servers is up to a second old.
		Eventually(ctx, sendRequest).WithArguments(http.MethodGet, api+pluginapi.NetworkPath, "").
			Should(HaveHTTPBody(SatisfyAll(ContainSubstring(both[0]), ContainSubstring(both[1]))))

		By("ending a round on the new server and stopping its game")
		second := both[slices.IndexFunc(both, func(name string) bool { return name != first })]
		Expect(sendRequest(ctx, http.MethodPost, forwardPluginAPI(ctx, second)+pluginapi.RoundEndPath, "")).To(HaveHTTPStatus(http.StatusOK))
		attachToConsole(ctx, second, "stop")
		waitForDeletion(ctx, second)
		Expect(ptr.Deref(getGroup(ctx, group).Status.ConsecutiveFailures, 0)).To(BeZero(), "consecutiveFailures")
		Expect(getGroup(ctx, group).Status.CrashSeries).To(BeZero(), "crashSeries")

		By("moving the player to a lobby")
		Expect(sendRequest(ctx, http.MethodPost, api+pluginapi.ConnectPath, `{"player": "Rita", "to": "`+hub+`"}`)).To(HaveHTTPStatus(http.StatusOK))
		waitUntilMoved(ctx, players, first, "Rita")
		Expect(players.ServerOf("Rita")).To(beLobby())
	})
})

// forwardPluginAPI returns a local URL for a server's plugin API. The API listens on the pod's
// loopback address, so only a port-forward can reach it from outside the pod.
func forwardPluginAPI(ctx context.Context, server string) string {
	GinkgoHelper()
	address, err := cluster.PortForward(ctx, server, serverspec.LocalPort)
	Expect(err).NotTo(HaveOccurred())
	return "http://" + address
}

// runExamplePlugin runs the Java example plugin on this machine. The plugin sets the playable seats.
func runExamplePlugin(ctx context.Context, api string, seats int) {
	GinkgoHelper()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	classPath, err := javasdk.Build(ctx, repoRoot, GinkgoT().TempDir())
	Expect(err).NotTo(HaveOccurred())
	out, err := exec.CommandContext(ctx, "java", "-cp", classPath, "-Dspawnery.api="+api, "-Dround.players="+strconv.Itoa(seats), "Enable").CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "%s", out)
}

// sendRequest sends a JSON request. The caller does not need to close the response's body.
func sendRequest(ctx context.Context, method, url, body string) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	response.Body = io.NopCloser(strings.NewReader(string(content)))
	return response, err
}
