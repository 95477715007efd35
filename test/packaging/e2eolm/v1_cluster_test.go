// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/cert"

	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

// The names in this file are those of operator-framework/operator-controller v1.5.1,
// manifests/standard.yaml.
const (
	olmV1Namespace = "olmv1-system"
	inOLMv1        = "--namespace=" + olmV1Namespace
)

// installOLMv1 applies OLM's own manifest, and does the work of cert-manager.
func installOLMv1(ctx context.Context) {
	GinkgoHelper()
	By("installing OLM v1")
	pushOLMv1Images(ctx)
	chain, key, err := cert.GenerateSelfSignedCertKey("catalogd-service."+olmV1Namespace+".svc", nil, nil)
	Expect(err).NotTo(HaveOccurred())
	// OLM also uses ca.crt to verify registries.
	data := map[string][]byte{"tls.crt": chain, "tls.key": key, "ca.crt": slices.Concat(chain, readFile(inCluster(imageregistry.CAFile)))}

	var list unstructured.UnstructuredList
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("List"))
	for _, object := range testenv.ReadManifests(GinkgoTB(), olmtest.V1Manifest(GinkgoTB())) {
		switch {
		case object.GetKind() == "Certificate" && object.GetNamespace() == olmV1Namespace:
			name := object.Object["spec"].(map[string]any)["secretName"]
			object.Object = map[string]any{
				"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name, "namespace": olmV1Namespace}, "data": data,
			}
		case object.GroupVersionKind().Group == "cert-manager.io":
			continue
		case object.GetKind() == "MutatingWebhookConfiguration":
			webhook := object.Object["webhooks"].([]any)[0].(map[string]any)
			webhook["clientConfig"].(map[string]any)["caBundle"] = chain
		}
		list.Items = append(list.Items, *object)
	}
	manifest, err := list.MarshalJSON()
	Expect(err).NotTo(HaveOccurred())
	Expect(cluster.Kubectl(ctx, string(manifest), "apply", "--server-side", "-f", "-")).Error().NotTo(HaveOccurred())
	kubectl(ctx, "wait", "--for=condition=Available", "deployment", "--all", inOLMv1, timeoutArg)
}

// pushOLMv1Images publishes the two programs. They pull catalogs and bundles themselves, so they
// need their own route to the registry (containers/image v5.36.2, docs/containers-registries.conf.5.md).
func pushOLMv1Images(ctx context.Context) {
	GinkgoHelper()
	config := filepath.Join(newDir(), "registries.conf")
	Expect(os.WriteFile(config, fmt.Appendf(nil, "[[registry]]\nprefix = \"spawnery.test\"\nlocation = %q\n", registry.Address), 0o644)).To(Succeed())
	for _, program := range []string{"catalogd", "operator-controller"} {
		image := buildImage(ctx, inBin(program)+"=/"+program, config+"=/etc/containers/registries.conf")
		registry.Push(ctx, "quay.io/operator-framework/"+program+":devel", image)
	}
}
