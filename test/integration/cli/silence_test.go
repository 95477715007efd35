// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	plugin "github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/objects/heartbeat"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

var _ = Describe("Without a manager", func() {
	const stale = "The manager has been silent since"
	var n actionNetwork
	var network *v1alpha1.Network
	setStatus := func(ctx context.Context, object client.Object, field string, value any) {
		Expect(env.Client.Status().Patch(ctx, object, kube.MergePatch{"status": map[string]any{field: value}})).To(Succeed())
	}
	beat := func(ctx context.Context, age time.Duration) {
		setStatus(ctx, network, "lastHeartbeatTime", metav1.NewTime(time.Now().Add(-age)))
	}
	// start returns both outputs of a command in one buffer, and its result.
	start := func(ctx context.Context, role, line string) (*gbytes.Buffer, chan error) {
		out, ended := gbytes.NewBuffer(), make(chan error, 1)
		args := append(strings.Fields(line), "--kubeconfig", kubeconfig, "-n", n.namespace, "--as", n.namespace+"-"+role)
		go func() {
			ended <- plugin.Run(ctx, args, genericiooptions.IOStreams{In: strings.NewReader(""), Out: out, ErrOut: out})
		}()
		return out, ended
	}
	output := func(ctx context.Context, role, line string) string {
		out, ended := start(ctx, role, line)
		Expect(<-ended).To(Or(Succeed(), MatchError("a check failed")), line)
		return string(out.Contents())
	}
	BeforeEach(func(ctx SpecContext) {
		n = newActionNetwork(ctx, env.Namespace(GinkgoTB()))
		network = &v1alpha1.Network{ObjectMeta: n.meta("production")}
		Expect(env.Client.Create(ctx, network)).To(Succeed())
		beat(ctx, 0)
	})

	It("every view says once that its data is stale", func(ctx SpecContext) {
		for count, age := range []time.Duration{0, heartbeat.Timeout} {
			beat(ctx, age)
			for _, line := range []string{"status", "status hub", "why hub", "why edge", "why survival-0", "doctor", "backups", "backups -o json"} {
				Expect(strings.Count(output(ctx, "viewer", line), stale)).To(Equal(count), line)
			}
			for _, line := range []string{"orphans", "restart hub --wait=false", "ban Eve --wait=false"} {
				Expect(strings.Count(output(ctx, "admin", line), stale)).To(Equal(count), line)
			}
		}
		Expect(n.refusal(ctx, "viewer", "doctor")).To(Equal("a check failed"))
	})

	It("a watch notices the silence although no object changes, and its end", func(ctx SpecContext) {
		beat(ctx, heartbeat.Timeout-3*time.Second)
		out, _ := start(ctx, "viewer", "status --watch")
		Eventually(out, statusTimeout).Should(gbytes.Say("Error: Network production: ManagerSilent"))
		beat(ctx, 0)
		Eventually(out, statusTimeout).Should(gbytes.Say("Warning: Network production: NoStatus"))
	})

	DescribeTable("the API server's clock counts", func(ctx SpecContext, ahead time.Duration) {
		target, err := url.Parse(env.Config.Host)
		Expect(err).NotTo(HaveOccurred())
		forward := httputil.NewSingleHostReverseProxy(target)
		forward.Transport, err = rest.TransportFor(env.Config)
		Expect(err).NotTo(HaveOccurred())
		forward.ModifyResponse = func(response *http.Response) error {
			response.Header.Set("Date", time.Now().Add(-ahead).UTC().Format(http.TimeFormat))
			return nil
		}
		server := httptest.NewServer(forward)
		defer server.Close()
		config := testenv.Kubeconfig(GinkgoTB(), &rest.Config{Host: server.URL})
		beat(ctx, ahead)
		Expect(spawnery(ctx, n.namespace, "status", "--kubeconfig", config)).NotTo(ContainSubstring(stale))
		beat(ctx, ahead+heartbeat.Timeout+time.Minute)
		Expect(spawnery(ctx, n.namespace, "status", "--kubeconfig", config)).To(ContainSubstring(stale))
	}, Entry("if the caller's is ahead", time.Hour), Entry("if the caller's is behind", -time.Hour))

	It("a command claims its effect only when the status shows it", func(ctx SpecContext) {
		hub := &v1alpha1.ServerGroup{ObjectMeta: n.meta("hub")}
		applyBan := func() {
			var rules v1alpha1.JoinRuleList
			Expect(env.Client.List(ctx, &rules, client.InNamespace(n.namespace))).To(Succeed())
			setStatus(ctx, network, "observedJoinRules", joinrules.Digest(rules.Items, "production"))
		}
		for _, step := range []struct {
			role, line, claim string
			apply             func()
		}{
			{"admin", "ban Eve", "lasts until", applyBan},
			{"booster", "boost hub 1", "rises from", func() { setStatus(ctx, hub, "boostedReplicas", 1) }},
			{"booster", "pin hub 0", "is pinned", func() {
				setStatus(ctx, hub, "pinnedReplicas", 0)
				setStatus(ctx, hub, "pinnedUntil", n.boosts(ctx)[1].Spec.ExpiresAt)
			}},
		} {
			out, ended := start(ctx, step.role, step.line)
			Eventually(out, statusTimeout).Should(gbytes.Say("Waiting for the manager"))
			Expect(string(out.Contents())).NotTo(ContainSubstring(step.claim))
			step.apply()
			Expect(<-ended).To(Succeed())
			Expect(out).To(gbytes.Say(step.claim))
		}
		for _, line := range []string{"unban Eve", "unban Eve", "maintenance on", "pin hub 0 --for=2h", "unboost hub"} {
			Expect(n.refusal(ctx, "admin", strings.Fields(line+" --timeout=300ms")...)).To(ContainSubstring("is stored, but"), line)
		}
		Expect(output(ctx, "admin", "restart hub --wait=false")).To(ContainSubstring("has not confirmed"))

		By("not waiting for an older manager")
		setStatus(ctx, network, "lastHeartbeatTime", nil)
		Expect(output(ctx, "admin", "ban Mallory")).To(MatchRegexp("(?s)has not confirmed.*lasts until"))
	})
})
