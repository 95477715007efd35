// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	operatorsv1alpha1 "github.com/operator-framework/api/pkg/operators/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

// install publishes a catalog, and runs the manual's steps that subscribe to it.
func install(ctx context.Context, catalog olmtest.Catalog) {
	GinkgoHelper()
	registry.Push(ctx, imageTagBase+"-catalog:v"+workingVersion(), catalogImage(ctx, catalog))
	steps := olmtest.ManualSteps(GinkgoTB(), olmtest.InstallHeading)
	Expect(steps).To(HaveLen(4), "code blocks under %q", olmtest.InstallHeading)
	// The first step needs Docker, and the last one creates Paper servers.
	runManualSteps(ctx, steps[1:3])
}

func runManualSteps(ctx context.Context, steps []string) {
	GinkgoHelper()
	runStepsIn(ctx, projectPath("."), steps...)
}

func runStepsIn(ctx context.Context, dir string, steps ...string) {
	GinkgoHelper()
	for _, step := range steps {
		command := newCommand(ctx, "bash", "-euc", step)
		command.Dir = dir
		command.Env = append(command.Env, "IMAGE_TAG_BASE="+imageTagBase)
		run(command)
	}
}

// replaceCatalog publishes a catalog, and makes the CatalogSource name it by digest.
func replaceCatalog(ctx context.Context, catalog olmtest.Catalog) {
	GinkgoHelper()
	image := catalogImage(ctx, catalog)
	imageName := byDigest(imageTagBase+"-catalog", image)
	registry.Push(ctx, imageName, image)
	patchSpec(ctx, "catalogsource/spawnery", fmt.Sprintf(`{"image": %q}`, imageName))
}

// patchSpec merges JSON into the spec of an object in the operator's namespace.
func patchSpec(ctx context.Context, object, spec string) {
	GinkgoHelper()
	kubectl(ctx, "patch", object, inSystem, "--type=merge", "--patch", `{"spec": `+spec+`}`)
}

// waitUntilInstalled waits until v is the only installed version, and its manager is the leader.
func waitUntilInstalled(ctx context.Context, v version) {
	GinkgoHelper()
	By("waiting until " + v.csvName + " is installed")
	Eventually(ctx, csvPhases).Should(Equal(map[string]string{v.csvName: "Succeeded"}))
	waitForManager(ctx, v.operatorImage)
}

// waitForManager waits until the only manager has this image, and is the leader.
func waitForManager(ctx context.Context, image string) {
	GinkgoHelper()
	Eventually(ctx, func(g Gomega) {
		pods, err := managerPods(ctx)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(pods).To(HaveLen(1), "pods of the manager")
		g.Expect(pods[0].Spec.Containers[0].Image).To(Equal(image))
		g.Expect(cluster.WaitForLeader(ctx, "", timeout)).To(Equal(pods[0].Name))
	}).Should(Succeed())
}

func managerPods(ctx context.Context) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := cluster.List(ctx, &list, client.InNamespace(framework.SystemNamespace),
		client.MatchingLabels{"app.kubernetes.io/name": olmtest.PackageName, "app.kubernetes.io/component": "manager"})
	return list.Items, err
}

// csvPhases returns the phase of each ClusterServiceVersion, by name.
func csvPhases(ctx context.Context) (map[string]string, error) {
	var list operatorsv1alpha1.ClusterServiceVersionList
	err := olmReader.List(ctx, &list)
	phases := map[string]string{}
	for _, csv := range list.Items {
		phases[csv.Name] = string(csv.Status.Phase)
	}
	return phases, err
}

// installPlan summarizes an InstallPlan.
type installPlan struct {
	Name, CSV, Phase string
}

func installPlans(ctx context.Context) ([]installPlan, error) {
	var list operatorsv1alpha1.InstallPlanList
	err := olmReader.List(ctx, &list)
	plans := make([]installPlan, len(list.Items))
	for i, plan := range list.Items {
		plans[i] = installPlan{plan.Name, strings.Join(plan.Spec.ClusterServiceVersionNames, ","), string(plan.Status.Phase)}
	}
	return plans, err
}
