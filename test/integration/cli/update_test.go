// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("update", func() {
	It("requests a rollout with an update, and prints what the world reports", func(ctx SpecContext) {
		n := newActionNetwork(ctx, env.Namespace(GinkgoTB()))
		n.addNetwork(ctx)
		group := n.patchSurvival(ctx, `{"spec":{"replicas":1}}`)
		n.addServer(ctx, "survival", "survival-0", 0)
		Expect(n.refusal(ctx, "admin", "update", "edge")).To(ContainSubstring("belongs to a ProxyGroup"))
		Expect(n.refusal(ctx, "viewer", "update", "survival", "--yes")).To(ContainSubstring("spawnery-admin"))

		result := n.start(ctx, "update", "survival", "--yes")
		Eventually(func() int64 { return podspec.UpdateRequest(n.survival(ctx)) }, actionTimeout).ShouldNot(BeZero())
		annotations := n.survival(ctx).Annotations
		Expect(annotations).To(HaveKey(v1alpha1.AnnotationRestartedAt))

		By("replacing the server, as the manager would")
		server := &v1alpha1.Server{ObjectMeta: n.meta("survival-0")}
		n.patch(ctx, server, `{"metadata":{"finalizers":null}}`)
		Expect(env.Client.Delete(ctx, server)).To(Succeed())
		server = &v1alpha1.Server{
			Namespace: n.namespace, Name: server.Name, Labels: map[string]string{naming.LabelGroup: "survival"}, Spec: server.Spec,
		}
		server.Spec.PodHash = "0123456789abcdef"
		Expect(env.Client.Create(ctx, server)).To(Succeed())
		status := fmt.Appendf(nil, `{"status":{"phase":"Ready","software":{"updatedFor":%q,"changedAt":%[1]q,"change":"new plugins/a.jar"}}}`,
			annotations[v1alpha1.AnnotationUpdateRequestedAt])
		for _, object := range []client.Object{server, group} {
			Expect(env.Client.Status().Patch(ctx, object, client.RawPatch(types.MergePatchType, status))).To(Succeed())
		}
		Eventually(result, actionTimeout).Should(Receive(And(
			HavePrefix("Updating the servers of survival.\nThe version of Minecraft stays the same."),
			ContainSubstring("Updated survival-0: new plugins/a.jar.\nTo roll back survival-0"),
			Not(ContainSubstring("error:")),
		)))
	})
})
