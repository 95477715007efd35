// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/types"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
)

// newLayerBytes is what a node must pull for each update.
const newLayerBytes = 200 << 20

// A quota that has no room for the pod of a trial gives the update without one. The spec asserts no time.
var _ = Describe("The downtime of an update", Label("platforms", slowLabel, ownTargetLabel), func() {
	It("is measured with and without the trial of its image", func(ctx SpecContext) {
		host, err := cluster.HostAddress(ctx)
		Expect(err).NotTo(HaveOccurred())
		registry := imageregistry.Start(GinkgoTB(), host, filepath.Dir(*kubeconfig))
		base := imageregistry.Read(ctx, GinkgoTB(), filepath.Join(filepath.Dir(*kubeconfig), "..", "image", "itzg-minecraft-server-double.tar"))
		site := startDownloadSite(ctx)
		apply(ctx, site.manifests())
		site.waitForSize(ctx, "lobby", 1)
		world := site.waitForSize(ctx, "world", 1)[0]

		var seconds [2][]float64
		for round := range 6 {
			layer, err := random.Layer(newLayerBytes, types.OCILayer)
			Expect(err).NotTo(HaveOccurred())
			image, err := mutate.AppendLayers(base, layer)
			Expect(err).NotTo(HaveOccurred())
			name, pods := fmt.Sprintf("%s-%d", itzgDouble, time.Now().Unix()), 4-round%2
			registry.Push(ctx, name, image)
			apply(ctx, fmt.Sprintf(`{apiVersion: v1, kind: ResourceQuota, metadata: {name: pods, namespace: %s}, spec: {hard: {pods: %d}}}`, downloadsNamespace, pods))
			kubectl(ctx, "wait", "quota/pods", inDownloads, fmt.Sprintf("--for=jsonpath={.status.hard.pods}=%d", pods))
			seconds[round%2] = append(seconds[round%2], site.timeUpdate(ctx, world, name).Seconds())
		}
		with, without := slices.Sorted(slices.Values(seconds[0]))[1], slices.Sorted(slices.Values(seconds[1]))[1]
		AddReportEntry("median seconds of downtime", fmt.Sprintf("with a trial %.1f, without %.1f, ratio %.2f", with, without, with/without))
	})
})

// timeUpdate gives the world an image, and returns the time from the end of its old Server's phase Ready until the new one has it.
func (s downloadSite) timeUpdate(ctx context.Context, world, image string) time.Duration {
	GinkgoHelper()
	old, err := s.Server(ctx, world)
	Expect(err).NotTo(HaveOccurred())
	kubectl(ctx, "patch", "servergroup", "world", inDownloads, "--type=merge", "-p", `{"spec":{"image":"`+image+`"}}`)
	lastReady := time.Now()
	Eventually(ctx, func() bool {
		server, err := s.Server(ctx, world)
		isReady := err == nil && server != nil && server.Status.Phase == v1alpha1.ServerReady
		if isReady && server.UID == old.UID {
			lastReady = time.Now()
		}
		return isReady && server.UID != old.UID
	}).WithPolling(50 * time.Millisecond).Should(BeTrue())
	return time.Since(lastReady)
}
