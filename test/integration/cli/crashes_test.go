// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"context"
	"io"
	"net/http"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	plugin "github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

// consolePage starts the web console until the spec ends, and returns a function that reads one page.
func (n actionNetwork) consolePage(ctx context.Context, role, page string) func() (string, error) {
	GinkgoHelper()
	out, address := gbytes.NewBuffer(), regexp.MustCompile(`http://\S+/`)
	args := []string{"ui", "--no-browser", "--kubeconfig", kubeconfig, "-n", n.namespace, "--as", n.namespace + "-" + role}
	go func() { _ = plugin.Run(ctx, args, genericiooptions.IOStreams{Out: out, ErrOut: out}) }()
	Eventually(out, actionTimeout).Should(gbytes.Say(address.String()))
	return func() (string, error) {
		response, err := http.Get(string(address.Find(out.Contents())) + page)
		if err != nil {
			return "", err
		}
		defer response.Body.Close()
		html, err := io.ReadAll(response.Body)
		return string(html), err
	}
}

var _ = Describe("A group's recent crashes", func() {
	var n actionNetwork
	facts := And(ContainSubstring("hub-gone crashed with exit code 1 (OutOfMemory)"), ContainSubstring("Raise spec.resources.limits.memory"))

	BeforeEach(func(ctx SpecContext) {
		n = newActionNetwork(ctx, env.Namespace(GinkgoTB()))
		crash := v1alpha1.Crash{Time: metav1.Now(), Server: "hub-gone", Outcome: v1alpha1.RunCrash, ExitCode: new(int32(1)), Cause: v1alpha1.CrashOutOfMemory}
		hub := &v1alpha1.ServerGroup{ObjectMeta: n.meta("hub")}
		Expect(env.Client.Get(ctx, client.ObjectKeyFromObject(hub), hub)).To(Succeed())
		hub.Status.RecentCrashes = []v1alpha1.Crash{crash}
		Expect(env.Client.Status().Update(ctx, hub)).To(Succeed())
		Expect(env.Client.Create(ctx, &corev1.ConfigMap{
			ObjectMeta: n.meta(crashes.ConfigMap), Data: map[string]string{crashes.Key("hub", crash): "<b>hunter2</b>\x1b[2J\nend"},
		})).To(Succeed())
	})

	It("are shown to spawnery-admin with the game's line, as text", func(ctx SpecContext) {
		Expect(n.as(ctx, "admin", "why", "hub")).To(And(facts, ContainSubstring("> <b>hunter2</b>\n    > end\n")))
		Expect(n.as(ctx, "admin", "why", "hub", "-o", "yaml")).To(MatchRegexp(`line: \|-\s+<b>hunter2</b>\s+end`))
		Expect(n.as(ctx, "admin", "why", "survival")).NotTo(ContainSubstring("Recent crashes"))
		Eventually(n.consolePage(ctx, "admin", "group?name=hub"), actionTimeout).Should(And(facts, ContainSubstring("&lt;b&gt;hunter2&lt;/b&gt;\nend")))
	})

	DescribeTable("are shown without the game's line", func(ctx SpecContext, role string) {
		hidden := And(facts, Not(ContainSubstring("hunter2")), ContainSubstring(crashes.ConfigMap))
		Expect(n.as(ctx, role, "why", "hub")).To(hidden)
		Expect(n.as(ctx, role, "why", "hub", "-o", "json")).To(hidden)
		Eventually(n.consolePage(ctx, role, "group?name=hub"), actionTimeout).Should(hidden)

		config := rest.CopyConfig(env.Config)
		config.Impersonate.UserName = n.namespace + "-" + role
		core := kubernetes.NewForConfigOrDie(config).CoreV1().RESTClient()
		for _, path := range []string{"configmaps", "configmaps/" + crashes.ConfigMap, "pods", "pods/hub-gone", "pods/hub-gone/status", "pods/hub-gone/log"} {
			Expect(core.Get().AbsPath("api/v1/namespaces", n.namespace, path).Do(ctx).Error()).To(MatchError(apierrors.IsForbidden, "forbidden: "+path))
		}
	}, Entry("to spawnery-viewer", "viewer"), Entry("to spawnery-booster", "booster"))
})
