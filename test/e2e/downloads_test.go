// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const (
	downloadsNamespace = "spawnery-downloads"
	inDownloads        = "--namespace=" + downloadsNamespace

	// itzgDouble has a name that itzg.IsImage accepts.
	itzgDouble = "spawnery.test/itzg/minecraft-server:double"
)

// make e2e-games selects this spec by its text, and runs it on a cluster without the suite's network.
var _ = Describe("Installed software", Label("persistent", "downloads"), orderPersistent, func() {
	It("changes only on request, and starts without the download services", func(ctx SpecContext) {
		site := startDownloadSite(ctx)
		apply(ctx, site.manifests())
		lobby := site.waitForSize(ctx, "lobby", 1)[0]
		world := site.waitForSize(ctx, "world", 1)[0]
		projects := []string{"paper", downloads.Plugin, downloads.File}
		site.expectBuild(ctx, world, 1, projects...)
		site.expectBuild(ctx, lobby, 1, "paper")
		requests := site.requests(ctx)
		Expect(requests).To(ContainElement(HaveField("Service", downloads.PaperMC)))

		By("restarting the world while the services answer 503")
		Expect(site.control.Fail(ctx, downloads.Fault{Status: http.StatusServiceUnavailable})).To(Succeed())
		site.replacePod(ctx, "restart")
		site.expectBuild(ctx, world, 1, projects...)

		By("stopping the game with /stop")
		site.stopGame(ctx, world)
		site.expectBuild(ctx, world, 1, projects...)

		By("restarting the world after new builds have appeared")
		Expect(site.control.Fail(ctx, downloads.Fault{})).To(Succeed())
		for _, project := range projects {
			Expect(site.control.Publish(ctx, downloads.Release{Project: project})).To(HaveField("Build", 2))
		}
		site.replacePod(ctx, "restart")
		site.expectBuild(ctx, world, 1, projects...)
		Expect(site.requests(ctx)).To(Equal(requests), "no start of the world may ask a service")

		By("adding a server to the Ephemeral group")
		kubectl(ctx, "patch", "servergroup", "lobby", inDownloads, "--type=merge", "-p", `{"spec":{"scaling":{"minReplicas":2}}}`)
		lobbies := site.waitForSize(ctx, "lobby", 2)
		Expect(lobbies).To(ContainElement(lobby))
		for _, server := range lobbies {
			site.expectBuild(ctx, server, 1, "paper")
		}

		By("updating the world")
		site.replacePod(ctx, "update")
		site.expectBuild(ctx, world, 2, projects...)
	})

	It("is tried before a world stops for it", func(ctx SpecContext) {
		site := startDownloadSite(ctx)
		apply(ctx, site.manifests())
		world := site.waitForSize(ctx, "world", 1)[0]
		before, err := site.Server(ctx, world)
		Expect(err).NotTo(HaveOccurred())
		edits := map[string]string{
			`{"op":"replace","path":"/spec/image","value":"spawnery.test/itzg/minecraft-server:mistyped"}`: "mistyped",
			`{"op":"add","path":"/spec/envFrom","value":[{"secretRef":{"name":"missing"}}]}`:               `secret "missing" not found`,
		}
		if *gameImage == "" {
			// The adapter of another image is an init container, with which a trial installs nothing.
			edits[`{"op":"replace","path":"/spec/env/5/value","value":"mistyped"}`] = "cannot install the software"
			edits[`{"op":"add","path":"/spec/env/-","value":{"name":"PAPER_BUILD","value":"999"}}`] = "cannot install the software"
		}
		for edit, cause := range edits {
			By(edit)
			kubectl(ctx, "patch", "servergroup", "world", inDownloads, "--type=json", "-p", "["+edit+"]")
			Eventually(ctx, site.Group).WithArguments("world").Should(haveCondition(v1alpha1.ConditionAccepted, v1alpha1.ReasonTrialFailed, cause))
			Expect(errorOf(spawnery(ctx, "restart", world, "--yes", inDownloads))).To(MatchError(ContainSubstring(cause)))
			kubectl(ctx, "patch", "servergroup", "world", inDownloads, "--type=merge", "-p", `{"spec":{"envFrom":null}}`)
			apply(ctx, site.manifests())
			Eventually(ctx, site.Group).WithArguments("world").Should(haveCondition(v1alpha1.ConditionProgressing, v1alpha1.ReasonSettled))
		}
		Expect(site.Server(ctx, world)).To(And(HaveField("Status.PodUID", before.Status.PodUID), HaveField("Status.Phase", v1alpha1.ServerReady)))
	})
})

// downloadSite is a namespace in which a pod stands in for the download services.
type downloadSite struct {
	*framework.Cluster

	url     string // for pods
	control downloads.Control
}

func startDownloadSite(ctx context.Context) downloadSite {
	GinkgoHelper()
	// This fails for a namespace that exists, which the cleanup must not delete.
	kubectl(ctx, "create", "namespace", downloadsNamespace)
	DeferCleanup(deleteNetwork, downloadsNamespace)
	DeferCleanup(dumpStateAfterFailure, downloadsNamespace)
	// A pod is refused until the namespace has its default ServiceAccount.
	Eventually(ctx, func() (string, error) {
		return cluster.Kubectl(ctx, "", "run", "downloads", inDownloads, "--image", itzgDouble, "--command", "--", "/double", "-downloads=:8080")
	}).Should(ContainSubstring("created"))
	kubectl(ctx, "wait", "--for=condition=Ready", "pod/downloads", inDownloads, timeoutArg)
	ip := kubectl(ctx, "get", "pod/downloads", inDownloads, "-o", "jsonpath={.status.podIP}")
	site := downloadSite{Cluster: cluster.InNamespace(downloadsNamespace), url: "http://" + net.JoinHostPort(ip, "8080")}
	// kubectl ends the forwarding if the program does not listen yet.
	Eventually(ctx, func() error {
		address, err := site.PortForward(ctx, "downloads", 8080)
		if err != nil {
			return err
		}
		site.control = downloads.Control{URL: "http://" + address}
		return errorOf(site.control.Requests(ctx))
	}).Should(Succeed())
	return site
}

// manifests returns a Network with the Persistent group world and the Ephemeral group lobby.
func (s downloadSite) manifests() string {
	plugins := fmt.Sprintf(`{name: MODRINTH_PROJECTS, value: %s}, {name: PLUGINS, value: %q}`, downloads.Plugin, s.url+downloads.FilePath)
	return fmt.Sprintf(`
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: %s}
spec: {}
`, downloadsNamespace) +
		s.group("world", "type: Persistent\n  replicas: 1\n  storage: {size: 1Gi}", plugins) +
		s.group("lobby", "type: Ephemeral\n  scaling: {minReplicas: 1, maxReplicas: 2, spareSlots: 0}", "")
}

// group gives an image of the user the files of test/double/adapter, so that it asks the stand-in and starts the double.
func (s downloadSite) group(name, spec, env string) string {
	image, adapter := itzgDouble, ""
	if *gameImage != "" {
		image = *gameImage
		adapter = fmt.Sprintf(`
  volumes: [{name: adapter, emptyDir: {}}]
  volumeMounts: [{name: adapter, mountPath: /usr/local/sbin}]
  initContainers:
    - name: adapter
      image: %s
      command: [/bin/cp, /double, /adapter/mc-image-helper, /usr/local/bin/mc-server-runner, /usr/local/sbin]
      volumeMounts: [{name: adapter, mountPath: /usr/local/sbin}]`, itzgDouble)
	}
	return fmt.Sprintf(`---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: %s, namespace: %s}
spec:
  networkRef: {name: production}
  %s
  image: %q%s
  maxPlayers: 4
  terminationGracePeriodSeconds: 20
  server: {acceptEula: true}
  resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 1Gi}}
  env: [{name: TYPE, value: PAPER}, {name: VERSION, value: %q},
    {name: DOWNLOADS_URL, value: %q}, {name: MODRINTH_API_BASE_URL, value: %q}, {name: PAPER_CONFIG_REPO, value: %q}, %s]
`, name, downloadsNamespace, spec, image, adapter, downloads.NewVersion, s.url, s.url, s.url+downloads.DefaultsPath, env)
}

func (s downloadSite) requests(ctx context.Context) []downloads.Request {
	GinkgoHelper()
	requests, err := s.control.Requests(ctx)
	Expect(err).NotTo(HaveOccurred())
	return requests
}

func (s downloadSite) waitForSize(ctx context.Context, group string, size int) []string {
	GinkgoHelper()
	names, err := s.WaitForSize(ctx, group, size, timeout)
	Expect(err).NotTo(HaveOccurred())
	return names
}

// replacePod runs a command of the plugin on the group world, and waits until its new pod is Ready.
func (s downloadSite) replacePod(ctx context.Context, command string) {
	GinkgoHelper()
	const group = "world"
	before, err := s.Server(ctx, group+"-0")
	Expect(err).NotTo(HaveOccurred())
	Expect(errorOf(spawnery(ctx, command, group, "--yes", inDownloads))).To(Succeed())
	Expect(s.WaitForNewPod(ctx, before.Name, before.Status.PodUID, timeout)).To(Succeed())
}

// stopGame waits until the game has started again. The log comes first, because the status may still be that of the old game.
func (s downloadSite) stopGame(ctx context.Context, server string) {
	GinkgoHelper()
	containerID := func() (string, error) {
		return cluster.Kubectl(ctx, "", "get", "pod", server, inDownloads, "-o",
			`jsonpath={.status.containerStatuses[?(@.name=="`+naming.ContainerServer+`")].containerID}`)
	}
	before, err := containerID()
	Expect(err).NotTo(HaveOccurred())
	Expect(errorOf(spawnery(ctx, "exec", server, inDownloads, "--", "stop"))).To(Succeed())
	Eventually(ctx, containerID).ShouldNot(BeElementOf("", before))
	Eventually(ctx, s.gameLog).WithArguments(server).Should(ContainSubstring("Done ("))
	Eventually(ctx, s.Server).WithArguments(server).Should(HaveField("Status.Phase", v1alpha1.ServerReady))
}

func (downloadSite) gameLog(ctx context.Context, server string) (string, error) {
	return cluster.Kubectl(ctx, "", "logs", server, inDownloads, "-c", naming.ContainerServer)
}

var loadedLine = regexp.MustCompile(`\[double\] Loaded (.*)`)

// expectBuild checks the jars that the running game has loaded, and the build that its Server reports.
func (s downloadSite) expectBuild(ctx context.Context, server string, build int, projects ...string) {
	GinkgoHelper()
	log, err := s.gameLog(ctx, server)
	Expect(err).NotTo(HaveOccurred())
	var loaded, want []string
	for _, match := range loadedLine.FindAllStringSubmatch(log, -1) {
		loaded = append(loaded, strings.TrimSpace(match[1]))
	}
	for _, project := range projects {
		want = append(want, downloads.Release{Project: project, Minecraft: downloads.NewVersion, Build: build}.String())
	}
	Expect(loaded).To(ConsistOf(want), "the log of %s:\n%s", server, log)
	Eventually(ctx, func() (string, error) {
		return cluster.Kubectl(ctx, "", "get", "server", server, inDownloads, "-o", "jsonpath={.status.software.build}")
	}).Should(Equal(strconv.Itoa(build)), "status.software.build of %s", server)
}
