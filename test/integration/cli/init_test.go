// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"encoding/json"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/crdschema"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

var _ = DescribeTable("The API server accepts what init writes, with the defaults that the plugin applies",
	func(ctx SpecContext, serverType string, count int) {
		manifest, err := spawnery(ctx, env.Namespace(GinkgoTB()), "init", "--accept-eula", "--type", serverType)
		Expect(err).NotTo(HaveOccurred())
		objects, err := testenv.ParseManifests([]byte(manifest))
		Expect(err).NotTo(HaveOccurred())
		Expect(objects).To(HaveLen(count))
		for _, object := range objects {
			// A round trip turns whole numbers into integers, as the API server's decoder does.
			content, err := object.MarshalJSON()
			Expect(err).NotTo(HaveOccurred())
			local := object.DeepCopy()
			Expect(local.UnmarshalJSON(content)).To(Succeed())
			Expect(crdschema.Admit(ctx, local.Object)).To(Succeed())
			Expect(env.Client.Create(ctx, object, client.DryRunAll, client.FieldValidation("Strict"))).To(Succeed())
			stored, err := json.Marshal(object.Object["spec"])
			Expect(err).NotTo(HaveOccurred())
			Expect(json.Marshal(local.Object["spec"])).To(MatchJSON(stored))
		}
	},
	Entry(nil, "paper", 4), Entry(nil, "purpur", 4), Entry(nil, "folia", 4), Entry(nil, "fabric", 4), Entry(nil, "vanilla", 2), Entry(nil, "forge", 2),
)
