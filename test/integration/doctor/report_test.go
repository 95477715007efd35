// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package doctor

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-logr/logr/funcr"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2/textlogger"

	"github.com/spawnery/spawnery-operator/internal/testing/archive"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

const (
	playerAddress = "203.0.113.77"
	playerUUID    = "069a79f4-44e9-4726-a5be-fca90e38aaf5"
)

// plantCanaries puts a value that starts with "canary" wherever a user may have a secret.
func plantCanaries(ctx context.Context) {
	GinkgoHelper()
	group := ours("ServerGroup", "world")
	DeferCleanup(remove, group)
	DeferCleanup(remove, ours("Network", "production"))
	DeferCleanup(remove, core("Pod", "world-0"))
	patch(ctx, group, `{
"metadata":{"labels":{"name":"canary-label"},"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{\"a\":\"canary-applied\"}","resources":"canary-annotation"}},
"spec":{"env":[{"name":"DB_PASSWORD","value":"canary-env"}],"server":{"properties":{"resource-pack":"canary-property","name":"canary-name"}},
"sidecars":[{"name":"tunnel","image":"example.test/tunnel","command":["canary-command"],"env":[{"name":"KEY","value":"canary-sidecar"}]}],
"podMetadata":{"annotations":{"example.test/key":"canary-pod-annotation"}},
"configOverlay":[{"configMap":{"name":"overlay"},"items":[{"key":"bukkit.yml","path":"bukkit.yml"}]}]}}`)
	add(ctx, `{apiVersion: v1, kind: ConfigMap, metadata: {name: overlay, namespace: minecraft}, data: {bukkit.yml: canary-overlay}}`)
	patch(ctx, ours("Network", "production"), `{"spec":{"permissions":[{"name":"staff","trustOfflineNames":true,"players":["CanaryStaff"],"permissions":["spawnery.*"]}]}}`)
	add(ctx, `{apiVersion: spawnery.cloud/v1alpha1, kind: JoinRule, metadata: {name: canary-203-0-113-77, namespace: minecraft},
  spec: {networkRef: {name: production}, type: BanAddress, addresses: [`+playerAddress+`, "2001:db8:1::/48"], names: ["*CanaryName"]}}`)
	add(ctx, `{apiVersion: spawnery.cloud/v1alpha1, kind: WorldAssignment, metadata: {name: world-0, namespace: minecraft},
  spec: {groupRef: {name: world}, ordinal: 0, title: canary-title, players: [CanaryMember]}}`)
	setStatus(ctx, ours("Network", "production"), condition("JoinRulesEnforced", "False", "InvalidRule", "not enforced (canary-203-0-113-77: spec.names has no effect)"))
	setStatus(ctx, group, condition("StartBlocked", "True", "PrepareFailed", "container prepare of pod world-0 exited with code 1: canary-termination. Correct it"))

	addExternal(ctx, condition("Reachable", "False", "AddressNotResolved", "canary-host.test does not resolve"))
	setStatus(ctx, core("Pod", "modded-external"), `{"containerStatuses":[{"name":"agent"}]}`)

	remove(ctx, core("Pod", "world-0"))
	pod := serverPod(ctx, minecraft)
	pod.Spec.Containers[0].Args = []string{"--key=canary-argument"}
	Expect(env.Client.Create(ctx, pod)).To(Succeed())
	setStatus(ctx, pod, `{"initContainerStatuses":[{"name":"agent","restartCount":1},{"name":"prepare"},{"name":"tunnel"}],"containerStatuses":[{"name":"server","image":"me:canary-pull@example.test/game",
"state":{"waiting":{"reason":"ErrImagePull","message":"GET https://me:canary-url@example.test/v2?signature=canary-query failed"}},
"lastState":{"terminated":{"exitCode":1,"message":"canary-termination"}}}]}`)

	apply(ctx, strings.Replace(manifests(ctx, "manager", system), "- --leader-elect", "- --leader-elect\n        - --session-server=https://me:canary-flag@example.test", 1))
	createManagerPod(ctx, `"ready":true`)
	for i, event := range [][3]string{
		{"world-0", "Failed", "invalid variable canary-env, argument canary-argument, token " + stopToken + ", asked by CanaryStaff"},
		{"world-0", "PlayerSent", "CanarySender sent CanaryOther to hub"},
		{"world-0", "JoinRuleAdded", "CanaryModerator added the ban of CanaryGriefer, with the reason canary-reason"},
		{"world-0", "Unhealthy", "Readiness probe failed: canary-probe"},
		{"database", "Failed", "canary-other-application"},
	} {
		add(ctx, fmt.Sprintf(`{apiVersion: v1, kind: Event, metadata: {name: event-%d, namespace: minecraft},
  involvedObject: {kind: Pod, namespace: minecraft, name: %s}, reason: %s, message: %q}`, i, event[0], event[1], event[2]))
	}
}

// writeLog writes a container's log with the logger that the real program uses.
func writeLog(out io.Writer, container string) {
	switch container {
	case "manager":
		log := textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(out)))
		log.Info("BoostAdded", "member", "world-boost", "why", "CanaryBooster requested 2 servers in the game")
		log.Info("JoinRuleRemoved", "member", "ban-w7xwkmhw3l", "why", "CanaryModerator removed the ban of CanaryGriefer")
		log.Info("Deleted an expired join rule", "name", "banaddress-import-canaryw7xw")
		log.Info("ServerRetired", "member", "world-0", "part", "staff{CanaryRetirer}", "why", "CanaryRetirer requested this")
		log.Info("ServerCreated", "member", "world-0", "why", "the group is short of seats")
		log.Error(fmt.Errorf("line one\nAuthorization: Bearer canary-bearer\n%s", stopToken), "Could not call")
	case "agent":
		log := funcr.NewJSON(func(line string) { _, _ = fmt.Fprintln(out, line) }, funcr.Options{})
		log.Info("could not move player", "cause", "CanaryPlayer was kicked; read tcp [2001:db8::77]:4000: password=canary-password", "newKey", "canary-new-key")
		log.Info("player connected", "player", ".CanaryA-CanaryB")
		log.Info("player connected", "player", "CanaryPlayer", "uuid", playerUUID, "from", playerAddress+":50000")
		_, _ = fmt.Fprintln(out, "panic: canary-env\x1b[2J")
	default:
		_, _ = fmt.Fprintln(out, "<Somebody> private chat, canary-env")
	}
}

// withLogs returns the kubeconfig of a proxy for the API server that answers in place of a kubelet.
func withLogs(write func(out io.Writer, container string)) string {
	GinkgoHelper()
	target, err := url.Parse(env.Config.Host)
	Expect(err).NotTo(HaveOccurred())
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(env.Config)
	Expect(err).NotTo(HaveOccurred())
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/log") && r.URL.Query().Get("tailLines") == "1000" {
			write(w, r.URL.Query().Get("container"))
		} else {
			proxy.ServeHTTP(w, r)
		}
	}))
	DeferCleanup(server.Close)
	return testenv.Kubeconfig(GinkgoTB(), &rest.Config{Host: server.URL})
}

var _ = Describe("report", func() {
	var file string
	BeforeEach(func(ctx SpecContext) {
		install(ctx)
		file = filepath.Join(GinkgoT().TempDir(), "report.tar.gz")
	})
	report := func(ctx context.Context, args ...string) map[string]string {
		GinkgoHelper()
		Expect(spawnery(ctx, append([]string{"report", "-n", minecraft, "-f", file}, args...)...)).To(HavePrefix("Wrote " + file))
		return archive.Read(GinkgoTB(), file, "spawnery-report/")
	}

	It("holds no secret and no player, and keeps what explains a bug", func(ctx SpecContext) {
		plantCanaries(ctx)
		files := report(ctx, "--kubeconfig", withLogs(writeLog))
		for name, content := range files {
			Expect(content).NotTo(MatchRegexp(`(?i)canary|managedFields|private chat|2001:db8|\x1b|`+playerAddress+"|"+playerUUID), name)
		}
		for name, want := range map[string]string{
			"versions.yaml":                              "kubernetes: v1",
			"doctor.txt":                                 "failed +images",
			"left-out.txt":                               "--game-logs",
			"minecraft/servergroups.yaml":                "(?s)name: DB_PASSWORD.*image: example.test/game:1.*maxPlayers: 4.*reason: PrepareFailed",
			"minecraft/joinrules.yaml":                   `(?s)name: rule-\d+.*type: BanAddress`,
			"minecraft/worldassignments.yaml":            "(?s)name: world-0.*ordinal: 0",
			"minecraft/externalservers.yaml":             "(?s)maxPlayers: 40.*REDACTED does not resolve",
			"minecraft/logs/modded-external/agent.log":   "player connected",
			"minecraft/pods.yaml":                        "(?s)name: agent.*exitCode: 1.*reason: ErrImagePull",
			"minecraft/persistentvolumeclaims.yaml":      "storage: 1Gi",
			"minecraft/services.yaml":                    "type: LoadBalancer",
			"minecraft/events.yaml":                      "invalid variable REDACTED",
			"minecraft/logs/world-0/agent.log":           `(?s)"cause":"player-\d+ was kicked.*"player":"player-\d+","uuid":"uuid-\d+","from":"ip-\d+:50000"`,
			"minecraft/logs/world-0/agent.previous.log":  "panic: REDACTED",
			"spawnery-system/deployments.yaml":           "image: " + operatorImage,
			"spawnery-system/leases.yaml":                "holderIdentity",
			"spawnery-system/logs/manager-a/manager.log": "short of seats",
		} {
			Expect(files).To(HaveKey(name))
			Expect(files[name]).To(MatchRegexp(want), name)
		}
		Expect(os.Stat(file)).To(HaveField("Mode()", os.FileMode(0o600)))
	})

	It("adds the games' logs on request, and limits all logs", func(ctx SpecContext) {
		plantCanaries(ctx)
		files := report(ctx, "--game-logs", "--kubeconfig", withLogs(func(out io.Writer, container string) {
			writeLog(out, container)
			if container == "prepare" {
				_, _ = io.WriteString(out, strings.Repeat("a", 2<<20))
			}
		}))
		Expect(files["minecraft/logs/world-0/server.log"]).To(Equal("<Somebody> private chat, REDACTED\n"))
		Expect(files["minecraft/logs/world-0/prepare.log"]).To(HaveLen(len(files["minecraft/logs/world-0/server.log"])))
		Expect(files["left-out.txt"]).To(ContainSubstring("the end of minecraft/logs/world-0/prepare.log"))
	})

	It("lists what it could not read", func(ctx SpecContext) {
		grant(ctx, "viewer", "spawnery-viewer", minecraft)
		files := report(ctx, "--as", "viewer")
		Expect(files).To(HaveKey("minecraft/servers.yaml"))
		Expect(files["left-out.txt"]).To(ContainSubstring("minecraft/pods.yaml, because you are not allowed to list pods in namespace minecraft"))
	})

	It("never overwrites a file, and leaves none after an error", func(ctx SpecContext) {
		Expect(errorOf(spawnery(ctx, "report", "-f", file, "--server", strings.TrimSuffix(env.Config.Host, "/")+"/missing"))).To(MatchError(ContainSubstring("reaching the cluster")))
		Expect(file).NotTo(BeAnExistingFile())
		Expect(os.WriteFile(file, []byte("mine"), 0o600)).To(Succeed())
		Expect(errorOf(spawnery(ctx, "report", "-f", file))).To(MatchError(ContainSubstring("is not overwritten")))
		Expect(os.ReadFile(file)).To(BeEquivalentTo("mine"))
	})
})
