// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	operatorsv1alpha1 "github.com/operator-framework/api/pkg/operators/v1alpha1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

// Arguments of kubectl.
const (
	inNetwork = "--namespace=" + framework.Namespace
	inSystem  = "--namespace=" + framework.SystemNamespace
)

var timeoutArg = "--timeout=" + timeout.String()

// These variables are set for each new cluster.
var (
	cluster  *framework.Cluster
	registry *imageregistry.Registry
	// olmReader reads OLM's objects in the operator's namespace.
	olmReader client.Reader
)

// inCluster returns a path in the cluster's folder.
func inCluster(elements ...string) string {
	return inBin("e2e-olm", "cluster", filepath.Join(elements...))
}

// startPlainCluster starts a new cluster, and a registry with the test double. Call it in BeforeAll.
func startPlainCluster(ctx context.Context) {
	GinkgoHelper()
	By("starting a cluster")
	cluster = nil
	testCluster := framework.TestCluster{Bin: inBin("kube"), Folder: inCluster()}
	Expect(testCluster.Control(ctx, "down")).To(Succeed())
	DeferCleanup(testCluster.Control, "down")
	Expect(testCluster.Control(ctx, "up")).To(Succeed())

	var err error
	cluster, err = framework.Open(inCluster("kubeconfig"), inBin("kube", "kubectl"))
	Expect(err).NotTo(HaveOccurred())
	host, err := cluster.HostAddress(ctx)
	Expect(err).NotTo(HaveOccurred())
	registry = imageregistry.Start(GinkgoTB(), host, inCluster())
	registry.Push(ctx, doubleImage, buildImage(ctx, "-entrypoint=/double", "-workdir=/data", inBin("e2e-olm", "double")+"=/double"))
}

// startCluster starts a plain cluster, and installs OLM v0.
func startCluster(ctx context.Context) {
	GinkgoHelper()
	startPlainCluster(ctx)
	config, err := clientcmd.BuildConfigFromFlags("", inCluster("kubeconfig"))
	Expect(err).NotTo(HaveOccurred())
	scheme := runtime.NewScheme()
	Expect(operatorsv1alpha1.AddToScheme(scheme)).To(Succeed())
	olmClient, err := client.New(config, client.Options{Scheme: scheme})
	Expect(err).NotTo(HaveOccurred())
	olmReader = client.NewNamespacedClient(olmClient, framework.SystemNamespace)

	if toolImages == nil {
		buildToolImages(ctx)
	}
	for name, image := range toolImages {
		registry.Push(ctx, name, image)
	}

	By("installing OLM")
	kubectl(ctx, "apply", "--server-side", "-f", olmtest.CRDDir(GinkgoTB()))
	kubectl(ctx, "wait", "--for=condition=Established", "crd", "--all", timeoutArg)
	kubectl(ctx, "apply", "-f", "testdata/olm.yaml")
	kubectl(ctx, "wait", "--for=condition=Available", "deployment", "--all", "--namespace=olm", timeoutArg)
}

// kubectl runs kubectl, expects it to succeed and returns its output.
func kubectl(ctx context.Context, args ...string) string {
	GinkgoHelper()
	out, err := cluster.Kubectl(ctx, "", args...)
	Expect(err).NotTo(HaveOccurred())
	return out
}

// apply applies a manifest in the network's namespace.
func apply(ctx context.Context, manifest string) {
	GinkgoHelper()
	_, err := cluster.Kubectl(ctx, manifest, "apply", inNetwork, "-f", "-")
	Expect(err).NotTo(HaveOccurred())
}

func printDiagnostics(ctx context.Context) {
	for _, args := range [][]string{
		{"get", "pods,minecraft", "--all-namespaces", "-o", "wide"},
		{"get", "pods,jobs,csv,installplan", inSystem},
		{"get", "subscription,catalogsource", inSystem, "-o", "jsonpath={range .items[*]}{.status}{'\\n'}{end}"},
		{"get", "clusterextension,clustercatalog", "-o", "jsonpath={range .items[*]}{.status}{'\\n'}{end}"},
		{"logs", "--selector=control-plane", inOLMv1, "--prefix", "--tail=20"},
		{"get", "events", "--all-namespaces", "--field-selector=type=Warning"},
		{"logs", "deployment/catalog-operator", "--namespace=olm", "--tail=20"},
		{"logs", "deployment/" + framework.Manager, inSystem, "--tail=50"},
		{"logs", "--selector=spawnery.cloud/role", inNetwork, "--all-containers", "--prefix", "--tail=15"},
	} {
		out, err := cluster.Kubectl(ctx, "", args...)
		GinkgoWriter.Printf("--- kubectl %v\n%s\n", args, out)
		if err != nil {
			GinkgoWriter.Println(err)
		}
	}
}
