// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/hack/release/store"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// A recording is never replaced, so only a release without one has a spec. test/stored describes the archive.
var _ = Describe("The stored data", Label("v0", "record"), func() {
	for _, number := range releases() {
		archive, err := filepath.Abs(filepath.Join(projectRoot, "test/stored/testdata", number+".tar.gz"))
		Expect(err).NotTo(HaveOccurred())
		if _, err := os.Stat(archive); err == nil {
			continue
		}
		It("of "+number+" is recorded", func(ctx SpecContext) {
			buildRelease(ctx, "hack/released.sh", number)
			startPlainCluster(ctx)
			installRelease(ctx, number)
			provideCheapRepository(ctx)
			u := &upgrade{}
			u.network.start(ctx)
			u.storeData(ctx)
			u.network.restore(ctx, u.snapshot)
			restoreEachBackup(ctx)
			callPluginAPI(ctx)
			run(newCommand(ctx, "tar", "--create", "--format=posix", "--gzip", "--sort=name", "--file", archive, "--directory", collect(ctx), "."))
		})
	}
})

// installRelease applies config/default of a release's commit.
func installRelease(ctx context.Context, number string) {
	GinkgoHelper()
	record, err := store.ReadRecord(projectPath("bundles"), number)
	Expect(err).NotTo(HaveOccurred())
	const image = "spawnery.test/operator:released"
	registry.Push(ctx, image, imageregistry.Read(ctx, GinkgoTB(), inBin("released", number, "operator.tar")))
	runStepsIn(ctx, newDir(), fmt.Sprintf(`git -C %q archive %s config | tar --extract
kubectl kustomize config/default | sed 's|: spawnery-operator:latest$|: %s|' | kubectl apply --server-side -f -`, projectPath("."), record.Commit, image))
	kubectl(ctx, "rollout", "status", "deployment/"+framework.Manager, inSystem, timeoutArg)
}

// provideCheapRepository puts an empty repository with a weak key on the claim. With restic's own key, each
// command of the tests would take half a second longer.
func provideCheapRepository(ctx context.Context) {
	GinkgoHelper()
	kubectl(ctx, "create", "namespace", framework.Namespace)
	kubectl(ctx, "apply", "-f", "testdata/repository.yaml")
	kubectl(ctx, "annotate", "pvc/backups", inNetwork, "volume.kubernetes.io/selected-node=node1")
	kubectl(ctx, "wait", "--for=jsonpath={.status.phase}=Bound", "pvc/backups", inNetwork, timeoutArg)
	runStepsIn(ctx, volumes()["backups"], fmt.Sprintf("cp -r %q/. . && chmod -R a+rwX .", projectPath("internal/backup/runner/testdata/repository")))
}

// volumes returns the directory of each claim. The provisioner names it VOLUME_NAMESPACE_CLAIM.
func volumes() map[string]string {
	GinkgoHelper()
	dirs, err := filepath.Glob(inCluster("node1", "volumes", "*_*"))
	Expect(err).NotTo(HaveOccurred())
	byClaim := map[string]string{}
	for _, dir := range dirs {
		byClaim[dir[strings.LastIndex(dir, "_")+1:]] = dir
	}
	return byClaim
}

// restoreEachBackup leaves what the release restores from a Backup on a claim with the Backup's name.
func restoreEachBackup(ctx context.Context) {
	GinkgoHelper()
	for name := range strings.FieldsSeq(kubectl(ctx, "get", "mcbackup", inNetwork, "--output=jsonpath={.items[*].metadata.name}")) {
		group := kubectl(ctx, "get", "mcbackup", name, inNetwork, "--output=jsonpath={.spec.groupRef.name}")
		source := fmt.Sprintf("snapshotID: %q", statusField(ctx, "mcbackup/"+name, "snapshotID"))
		if group == islands {
			source += ", title: " + islandTitle
		}
		apply(ctx, fmt.Sprintf(restoreManifest, name, group, source))
		expectSuccess(ctx, "mcrestore/"+name)
	}
}

// callPluginAPI makes the world's agent save the settings of a plugin.
func callPluginAPI(ctx context.Context) {
	GinkgoHelper()
	address, err := cluster.PortForward(ctx, worldServer, serverspec.LocalPort)
	Expect(err).NotTo(HaveOccurred())
	for _, call := range []struct{ method, path, body string }{
		{http.MethodPut, "/v1/playable-slots", `{"playableSlots": 12}`},
		{http.MethodPut, "/v1/joins", `{"joins": "Closed"}`},
		{http.MethodPatch, "/v1/labels", `{"labels": {"map": "dojo"}}`},
	} {
		request, err := http.NewRequestWithContext(ctx, call.method, "http://"+address+call.path, strings.NewReader(call.body))
		Expect(err).NotTo(HaveOccurred())
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		Expect(err).NotTo(HaveOccurred())
		Expect(response).To(HaveHTTPStatus(http.StatusOK, http.StatusNoContent))
		Expect(response.Body.Close()).To(Succeed())
	}
}

// collect waits until the network is at rest, and copies everything that it stores into a new directory.
func collect(ctx context.Context) string {
	GinkgoHelper()
	Consistently(ctx, cluster.WaitForSize).WithArguments(survival, 1, timeout).WithTimeout(threeResyncs).Should(HaveLen(1))
	dir := newDir()
	kinds, err := installedKinds(ctx)
	Expect(err).NotTo(HaveOccurred())
	objects := kubectl(ctx, "get", strings.Join(kinds, ",")+",pvc,pods,secrets,configmaps", inNetwork, "--output=json")
	Expect(os.WriteFile(filepath.Join(dir, "objects.json"), []byte(objects), 0o644)).To(Succeed())

	sources := map[string]string{}
	for claim, volume := range volumes() {
		sources["claims/"+claim] = volume
	}
	servers, err := cluster.Pods(ctx, naming.RoleServer)
	Expect(err).NotTo(HaveOccurred())
	proxies, err := cluster.Pods(ctx, naming.RoleProxy)
	Expect(err).NotTo(HaveOccurred())
	var world corev1.Pod
	Expect(servers).To(ContainElement(HaveField("Name", worldServer), &world))
	sources["agent"] = inContainer(world, "agent", serverspec.RunDir)
	sources["proxy"] = inContainer(proxies[0], "proxy", admin.ProxyStateDir)
	for target, source := range sources {
		runStepsIn(ctx, dir, fmt.Sprintf("mkdir -p %q && cp -a %q/. %[1]q", target, source))
	}
	return dir
}

// inContainer returns the host's path to a directory of the container that runs a program.
func inContainer(pod corev1.Pod, program, dir string) string {
	GinkgoHelper()
	pid, err := framework.FindProcess(string(pod.UID), program)
	Expect(err).NotTo(HaveOccurred())
	return fmt.Sprintf("/proc/%d/root%s", pid, dir)
}
