// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// After a failover, the last write of the old leader can reach the cache of the new one late.
var _ = Describe("A status that changes after the last reconcile", func() {
	It("is corrected in a network in which nothing else happens", func() {
		c := startCluster((*testenv.Env).Namespace)
		c.startManager()
		network, survival, edge, modded := newNetwork(), newSurvivalGroup(1), newProxyGroup(), newExternalServer()
		c.create(network, survival, edge, modded)
		Eventually(func() *int32 { return c.group("survival").Status.ReadyReplicas }).Should(HaveValue(BeEquivalentTo(1)))

		objects := map[string]client.Object{"Network": network, "ServerGroup": survival, "ProxyGroup": edge, "ExternalServer": modded}
		observedGenerations := func() map[string]int64 {
			generations := map[string]int64{}
			for kind, object := range objects {
				stored := &unstructured.Unstructured{}
				stored.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
				Expect(c.Client.Get(ctx, client.ObjectKeyFromObject(object), stored)).To(Succeed())
				generations[kind], _, _ = unstructured.NestedInt64(stored.Object, "status", "observedGeneration")
			}
			return generations
		}
		correct := HaveEach(BeEquivalentTo(1))
		Eventually(observedGenerations).Should(correct)
		Consistently(observedGenerations).Should(correct, "the reconciles of the start end meanwhile")

		wrong := client.RawPatch(types.MergePatchType, []byte(`{"status":{"observedGeneration":7}}`))
		for _, object := range objects {
			Expect(c.Client.Status().Patch(ctx, object, wrong)).To(Succeed())
		}
		Eventually(observedGenerations).Should(correct)
	})
})

// The specs of the plugin write the status themselves. This one shows that the manager agrees with them.
var _ = Describe("The commands for boosts and JoinRules", func() {
	It("are confirmed by the manager", func() {
		c := startDocsCluster()
		c.shell.installPlugin()
		c.shell.applySamples("network.yaml", "servergroup_hub.yaml")
		c.shell.waitForRow(getHub, row{"PHASE": "Ready"})
		for _, command := range []string{"ban Eve --for 1h", "ban Eve", "unban Eve", "boost hub 1", "pin hub 2", "pin hub 2 --for 2h", "unboost hub"} {
			Expect(c.shell.run("kubectl spawnery "+command+" -n minecraft 2>&1")).NotTo(ContainSubstring("not confirmed"), command)
		}
	})
})
