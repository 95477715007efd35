// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package doctor

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const noFinalizers = `{"metadata":{"finalizers":null}}`

func expectIntact(ctx context.Context, objects ...client.Object) {
	GinkgoHelper()
	for _, object := range objects {
		Expect(exists(ctx, object)).To(BeTrue(), object.GetName())
		Expect(object.GetDeletionTimestamp()).To(BeNil(), object.GetName())
	}
}

func expectGone(ctx context.Context, objects ...client.Object) {
	GinkgoHelper()
	for _, object := range objects {
		Expect(exists(ctx, object)).To(BeFalse(), object.GetName())
	}
}

func setOwner(ctx context.Context, dependent, owner client.Object) {
	GinkgoHelper()
	Expect(exists(ctx, owner)).To(BeTrue())
	kind := owner.GetObjectKind().GroupVersionKind()
	DeferCleanup(patch, dependent, `{"metadata":{"ownerReferences":null}}`)
	patch(ctx, dependent, fmt.Sprintf(`{"metadata":{"ownerReferences":[{"apiVersion":%q,"kind":%q,"name":%q,"uid":%q}]}}`,
		kind.GroupVersion(), kind.Kind, owner.GetName(), owner.GetUID()))
}

var _ = Describe("uninstall", Ordered, ContinueOnFailure, orderUninstall, func() {
	BeforeEach(func(ctx SpecContext) { install(ctx) })

	expectUnchanged := func(ctx context.Context) {
		GinkgoHelper()
		expectIntact(ctx, ours("ServerGroup", "world"), ours("ProxyGroup", "edge"), ours("Server", "world-0"), core("Pod", "world-0"), crd("servers"), claim())
	}

	It("only shows the plan in a dry run, and without a confirmation", func(ctx SpecContext) {
		plan, err := spawnery(ctx, "uninstall", "--dry-run", "--yes")
		Expect(err).NotTo(HaveOccurred())
		Expect(plan).To(MatchRegexp(`(?s)^Drains.*ServerGroup minecraft/world.*Servers \(1\) and pods \(1\).*Stops the manager.*` +
			`CustomResourceDefinition servers.spawnery.cloud.*Stays:.*PersistentVolumeClaim minecraft/world-0-data.*Secret minecraft/production-forwarding.*every namespace`))
		for _, answer := range []string{"", "y\n"} {
			Expect(errorOf(spawneryWith(ctx, answer, GinkgoWriter, "uninstall"))).To(MatchError(ContainSubstring("not confirmed")))
		}
		expectUnchanged(ctx)
	})

	DescribeTable("refuses, and deletes nothing,",
		func(ctx SpecContext, change func(context.Context), args []string, want string) {
			change(ctx)
			Expect(errorOf(spawnery(ctx, append([]string{"uninstall", "--yes", "--timeout=1m"}, args...)...))).To(MatchError(MatchRegexp(want)))
			expectUnchanged(ctx)
		},
		Entry("without a ready manager", func(ctx context.Context) { setStatus(ctx, deployment(system), `{"readyReplicas":0}`) }, nil, "no manager runs .*no ready pod"),
		Entry("without a leader", func(ctx context.Context) { remove(ctx, lease(system)) }, nil, "no manager runs .*Lease"),
		Entry("after the manager was removed", func(ctx context.Context) { remove(ctx, deployment(system)) }, nil, "no manager runs .*no manager is installed"),
		Entry("for the namespace of a network", func(context.Context) {}, []string{"-n", minecraft}, "name the manager's namespace with -n spawnery-system"),
		Entry("if Flux applies a group", func(ctx context.Context) {
			DeferCleanup(patch, ours("ProxyGroup", "edge"), `{"metadata":{"labels":null}}`)
			patch(ctx, ours("ProxyGroup", "edge"), `{"metadata":{"labels":{"kustomize.toolkit.fluxcd.io/name":"games"}}}`)
		}, nil, "ProxyGroup minecraft/edge belongs to the Flux Kustomization games"),
		Entry("if a group owns a claim", func(ctx context.Context) { setOwner(ctx, claim(), ours("ServerGroup", "world")) },
			nil, "would delete PersistentVolumeClaim minecraft/world-0-data together with ServerGroup minecraft/world"),
		Entry("if a claim's owner belongs to a CRD", func(ctx context.Context) {
			setOwner(ctx, claim(), core("ConfigMap", "spawnery-channel"))
			setOwner(ctx, core("ConfigMap", "spawnery-channel"), crd("networks"))
		}, nil, "would delete PersistentVolumeClaim minecraft/world-0-data together with CustomResourceDefinition"),
		Entry("if the caller may only read", func(ctx context.Context) {
			add(ctx, `{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: reader}, rules: [{apiGroups: ["*"], resources: ["*"], verbs: [get, list]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: reader},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: reader}, subjects: [{kind: User, name: reader}]}`)
			Expect(env.WaitForPermissions(ctx, "reader")).To(Succeed())
		}, []string{"--as", "reader"}, "you are not allowed to delete ServerGroup minecraft/world"),
	)

	It("removes one tenant, and keeps the others and what they share", func(ctx SpecContext) {
		remove(ctx, deployment(system))
		createNetwork(ctx, "staging")
		installTenant(ctx, "team-a", minecraft)
		installTenant(ctx, "team-b", "staging")
		patch(ctx, ref("spawnery.cloud/v1alpha1", "Server", "staging", "world-0"), noFinalizers)

		Expect(spawnery(ctx, "uninstall", "--yes", "-n", "team-b")).To(ContainSubstring("the manager in namespace team-a uses them"))
		expectGone(ctx, deployment("team-b"), ref("spawnery.cloud/v1alpha1", "Network", "staging", "production"), ref("v1", "Pod", "staging", "world-0"),
			ref("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "", "spawnery-manager-team-b"),
			ref("rbac.authorization.k8s.io/v1", "RoleBinding", "staging", "spawnery-manager-namespaced"))

		By("not going on to the next tenant")
		Expect(errorOf(spawnery(ctx, "uninstall", "--yes", "-n", "team-b"))).To(MatchError(ContainSubstring("-n team-a")))
		Expect(errorOf(spawnery(ctx, "uninstall", "--yes"))).To(MatchError(ContainSubstring("-n team-a")))
		expectUnchanged(ctx)
		expectFindings(ctx, "-A")
	})

	It("drains for Helm, names its command, and later takes the CRDs that Helm keeps", func(ctx SpecContext) {
		const release = `"meta.helm.sh/release-name":"games","meta.helm.sh/release-namespace":"spawnery-system"`
		patch(ctx, deployment(system), `{"metadata":{"annotations":{`+release+`}}}`)
		patch(ctx, crd("servers"), `{"metadata":{"annotations":{"helm.sh/resource-policy":"keep",`+release+`}}}`)
		DeferCleanup(patch, crd("servers"), `{"metadata":{"annotations":null}}`)
		patch(ctx, ours("Server", "world-0"), noFinalizers)

		Expect(spawnery(ctx, "uninstall", "--yes")).To(ContainSubstring("helm --kubeconfig=%s uninstall games -n spawnery-system", kubeconfig))
		expectGone(ctx, ours("Network", "production"), core("Pod", "world-0"))
		expectIntact(ctx, deployment(system), lease(system), crd("servers"), crd("networks"), claim())
		Expect(spawnery(ctx, "uninstall", "--yes")).To(MatchRegexp(`(?s)^The operator is still installed.*Left for you.* uninstall games `))

		remove(ctx, deployment(system))
		Expect(spawnery(ctx, "uninstall", "--dry-run")).To(MatchRegexp(`(?s)^Deletes:.*CustomResourceDefinition servers.spawnery.cloud\n.*Stays:`))
	})

	It("waits for the drain and the manager's pod, continues after an interruption, and leaves only the worlds", func(ctx SpecContext) {
		createManagerPod(ctx, `"ready":true`)
		apply(ctx, `{apiVersion: spawnery.cloud/v1alpha1, kind: Backup, metadata: {name: nightly, namespace: minecraft},
  spec: {groupRef: {name: world}, ordinal: 0}}`)
		apply(ctx, `{apiVersion: spawnery.cloud/v1alpha1, kind: JoinRule, metadata: {name: ban, namespace: minecraft},
  spec: {networkRef: {name: production}, type: Ban, players: [Griefer]}}`)
		apply(ctx, `{apiVersion: spawnery.cloud/v1alpha1, kind: WorldAssignment, metadata: {name: world-0, namespace: minecraft},
  spec: {groupRef: {name: world}, ordinal: 0, title: ada, players: [Ada]}}`)
		addExternal(ctx, `{"players":0}`)
		interruptAt := func(text string) {
			GinkgoHelper()
			running, interrupt := context.WithCancel(ctx)
			defer interrupt()
			progress, ended := gbytes.NewBuffer(), make(chan error, 1)
			go func() { ended <- errorOf(spawneryWith(running, "yes\n", progress, "uninstall")) }()
			Eventually(ctx, progress).Should(gbytes.Say(text))
			interrupt()
			Eventually(ctx, ended).Should(Receive(MatchError(ContainSubstring("Repeat the command"))))
		}

		interruptAt("Waiting for Server minecraft/world-0")
		expectIntact(ctx, core("Pod", "world-0"), ours("Network", "production"), ours("JoinRule", "ban"), ours("WorldAssignment", "world-0"), crd("servers"))
		expectGone(ctx, ours("Backup", "nightly"), ours("ExternalServer", "modded"))
		manager := deployment(system)
		Expect(exists(ctx, manager)).To(BeTrue())
		Expect(manager.Object["spec"]).To(HaveKeyWithValue("replicas", BeEquivalentTo(1)))

		patch(ctx, ours("Server", "world-0"), noFinalizers)
		interruptAt("Waiting for Pod spawnery-system/manager-a")
		expectIntact(ctx, crd("servers"), ref("rbac.authorization.k8s.io/v1", "ClusterRole", "", "spawnery-manager-role"))

		remove(ctx, ref("v1", "Pod", system, "manager-a"))
		Expect(errorOf(spawnery(ctx, "uninstall", "--yes"))).To(Succeed())
		for _, object := range parse(manifests(ctx, "default", system) + "---\n" + manifests(ctx, "namespaced/cluster", system)) {
			Expect(exists(ctx, object)).To(Equal(object.GetKind() == "Namespace"), "%s %s", object.GetKind(), object.GetName())
		}
		expectIntact(ctx, claim(), core("Secret", "production-forwarding"), ref("v1", "Namespace", "", system), ref("v1", "Namespace", "", minecraft))
		expectIntact(ctx, core("ConfigMap", "spawnery-assignments"))
		Expect(spawnery(ctx, "uninstall")).To(HavePrefix("There is nothing to delete."))
	})
})
