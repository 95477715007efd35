// SPDX-License-Identifier: Apache-2.0

//go:build install

package install

import (
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

func (c cluster) helm(args ...string) string {
	GinkgoHelper()
	return helm(append(args, "--kubeconfig", c.kubeconfig)...)
}

// olderChart returns a copy of the chart whose CRD for ProxyGroups lacks a field.
func olderChart() string {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	run("tar", "xzf", chart(dist), "-C", folder)
	folder = filepath.Join(folder, "spawnery-operator")
	file := filepath.Join(folder, "files/default.yaml")
	var documents []string
	for _, object := range testenv.ReadManifests(GinkgoTB(), file) {
		if object.GetName() == "proxygroups.spawnery.cloud" {
			served := object.Object["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any)
			unstructured.RemoveNestedField(served, "schema", "openAPIV3Schema", "properties", "spec", "properties", "podMetadata")
		}
		document, err := yaml.Marshal(object.Object)
		Expect(err).NotTo(HaveOccurred())
		documents = append(documents, string(document))
	}
	Expect(os.WriteFile(file, []byte(strings.Join(documents, "---\n")), 0o600)).To(Succeed())
	return folder
}

// schemas returns the versions of each CRD.
func schemas(all objects) map[string]any {
	found := map[string]any{}
	for _, object := range all {
		if object.GetKind() == "CustomResourceDefinition" {
			found[object.GetName()], _, _ = unstructured.NestedSlice(object.Object, "spec", "versions")
		}
	}
	return found
}

func (c cluster) schemas() map[string]any {
	GinkgoHelper()
	list, err := parse(c.kubectl("get", "crd", "-o", "json"))[0].ToList()
	Expect(err).NotTo(HaveOccurred())
	var all objects
	for i := range list.Items {
		all = append(all, &list.Items[i])
	}
	return schemas(all)
}

// The release shares its namespace with a network, where a wrong uninstallation would do most harm.
var _ = Describe("A release of the chart", Ordered, func() {
	const namespace, release = "minecraft", "any-name"
	const user = "system:serviceaccount:" + namespace + ":" + manager
	const account = "--as=" + user
	var c cluster

	// kept lists the objects that must outlive the release, and shows a pending deletion.
	kept := func() string {
		return c.kubectl("get", "namespaces,crd,pvc,networks,servergroups,proxygroups", "-n", namespace, "-o",
			`jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}{"\n"}{end}`)
	}
	installed := func() []string {
		return strings.Fields(c.kubectl("get", "-A", "-o", "name", "-l", "app.kubernetes.io/instance="+release,
			"deployments,services,serviceaccounts,poddisruptionbudgets,roles,rolebindings,clusterroles,clusterrolebindings,"+
				"validatingadmissionpolicies,validatingadmissionpolicybindings"))
	}

	BeforeAll(func() {
		c = startCluster()
		c.kubectl("apply", "-f", "config/samples/namespace.yaml")
	})

	It("installs into a restricted namespace, under any name", func(ctx SpecContext) {
		Expect(c.helm("install", release, olderChart(), "-n", namespace)).NotTo(ContainSubstring("PodSecurity"))
		expectImage(c.deployment(namespace), image)
		Expect(installed()).To(ContainElement(HavePrefix("validatingadmissionpolicybinding")))
		Expect(c.WaitForPermissions(ctx, user)).To(Succeed())
		c.kubectl("auth", "can-i", "create", "pods", "-n", "default", account)
		c.kubectl("auth", "can-i", "update", "leases/"+manager, "-n", namespace, account)
	})

	It("refuses a second release in the cluster", func() {
		output, err := tryHelm("install", "second", chart(dist), "-n", "default", "--kubeconfig", c.kubeconfig)
		Expect(err).To(HaveOccurred())
		Expect(output).To(ContainSubstring("cannot be imported into the current release"))
	})

	It("upgrades the CRDs", func() {
		current := schemas(installerObjects(dist))
		Expect(c.schemas()).NotTo(Equal(current))
		c.helm("upgrade", release, chart(dist), "-n", namespace)
		Expect(c.schemas()).To(Equal(current))
	})

	It("applies new values", func() {
		c.helm("upgrade", release, chart(dist), "-n", namespace, "-f", "test/packaging/install/testdata/values.yaml")
		live := c.deployment(namespace)
		expectImage(live, repository+":v2")
		deployment := deploymentIn(live)
		Expect(deployment.Spec.Replicas).To(HaveValue(BeEquivalentTo(2)))
		Expect(deployment.Spec.Template.Labels).To(HaveKeyWithValue("team", "games"))
		Expect(deployment.Spec.Template.Annotations).To(HaveKeyWithValue("example.com/owner", "games"))

		pod := deployment.Spec.Template.Spec
		Expect(pod.ImagePullSecrets).To(ConsistOf(HaveField("Name", "registry")))
		Expect(pod.NodeSelector).To(HaveKeyWithValue("pool", "system"))
		Expect(pod.Tolerations).To(ConsistOf(HaveField("Key", "system")))
		Expect(pod.TopologySpreadConstraints).To(ConsistOf(HaveField("TopologyKey", "zone")))
		Expect(pod.PriorityClassName).To(Equal("system-cluster-critical"))
		Expect(pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution).To(ConsistOf(
			HaveField("TopologyKey", "rack"), HaveField("TopologyKey", corev1.LabelHostname)))

		container := pod.Containers[0]
		Expect(container.ImagePullPolicy).To(Equal(corev1.PullAlways))
		Expect(container.Resources.Limits.Memory().String()).To(Equal("1Gi"))
		Expect(container.Args).To(ContainElements("--leader-elect", "--metrics-bind-address=:8080", "--startup-deadline=10m"))
		Expect(installed()).To(And(ContainElement(HavePrefix("poddisruptionbudget")), Not(ContainElement(HavePrefix("validatingadmission")))))
	})

	It("limits the manager to named namespaces", func(ctx SpecContext) {
		c.helm("upgrade", release, chart(dist), "-n", namespace, "--set", "watchNamespaces={default,"+namespace+"}")
		container := deploymentIn(c.deployment(namespace)).Spec.Template.Spec.Containers[0]
		Expect(container.Args).To(ContainElement("--watch-namespaces=$(WATCH_NAMESPACES)"))
		Expect(container.Env).To(ContainElement(corev1.EnvVar{Name: "WATCH_NAMESPACES", Value: "default," + namespace}))
		// The former cluster-wide permissions must end first, because they would hide a missing new one.
		Eventually(c.kubectl, "1m", "200ms").WithArguments("auth", "can-i", "--list", "-n", "kube-public", account).Should(And(
			ContainSubstring("tokenreviews"), Not(ContainSubstring("persistentvolumeclaims"))))
		Expect(c.WaitForPermissions(ctx, user)).To(Succeed())
		Expect(c.kubectl("auth", "can-i", "--list", "-n", "default", account)).To(ContainSubstring("persistentvolumeclaims"))
	})

	It("keeps the namespace, CRDs, networks and claims when it is uninstalled and installed again", func() {
		c.kubectl("apply", "-k", "config/samples")
		c.kubectl("apply", "-n", namespace, "-f", "test/packaging/install/testdata/claim.yaml")
		before := kept()
		Expect(before).To(And(ContainSubstring("PersistentVolumeClaim survival-0-data"), ContainSubstring("ServerGroup survival")))

		c.helm("uninstall", release, "-n", namespace)
		Expect(installed()).To(BeEmpty())
		Expect(kept()).To(Equal(before))

		c.helm("install", release, chart(dist), "-n", namespace)
		expectImage(c.deployment(namespace), image)
		Expect(kept()).To(Equal(before))
	})

	It("hands the CRDs to a release with another name", func() {
		before := kept()
		c.helm("uninstall", release, "-n", namespace)
		c.helm("install", "renamed", chart(dist), "-n", namespace, "--take-ownership")
		c.helm("upgrade", "renamed", chart(dist), "-n", namespace, "--reset-then-reuse-values")
		Expect(kept()).To(Equal(before))
	})

	It("leaves CRDs that one label selects for deletion", func() {
		c.helm("uninstall", "renamed", "-n", namespace)
		c.kubectl("delete", "crd", "-l", "app.kubernetes.io/name=spawnery-operator", "--wait=false")
		c.waitForCRDDeletion()
		Expect(c.kubectl("get", "crd,pvc", "-A", "-o", "name")).To(Equal("persistentvolumeclaim/survival-0-data\n"))
	})
})
