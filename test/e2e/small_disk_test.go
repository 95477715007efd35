// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// The kubelet evicts pods when less than 15% of the disk with the images is free (kubernetes/kubernetes v1.37.2,
// pkg/kubelet/eviction/defaults_linux.go).
var _ = Describe("A small disk", Label("platforms", slowLabel, ownTargetLabel), func() {
	It("keeps the kubelet's margin free of copies", func(ctx SpecContext) {
		Expect(kubectl(ctx, "get", "--raw", "/api/v1/nodes/"+onlyNode+"/proxy/configz")).To(ContainSubstring(`"imagefs.available":"15%"`), "run make e2e-small-disk")
		site := startDownloadSite(ctx)
		apply(ctx, strings.Replace(site.manifests(), "storage: {size: 1Gi}", "storage: {size: 1Gi, storageClassName: "+localClass+"}", 1))
		world := site.waitForSize(ctx, "world", 1)[0]
		server := func() (*v1alpha1.Server, error) { return site.Server(ctx, world) }
		expectNoStop := func(action func()) {
			GinkgoHelper()
			before, err := server()
			Expect(err).NotTo(HaveOccurred())
			action()
			// The kubelet looks at the disk every ten seconds.
			Consistently(server).WithTimeout(25 * time.Second).WithPolling(time.Second).Should(
				And(HaveField("Status.PodUID", before.Status.PodUID), HaveField("Status.Phase", v1alpha1.ServerReady)))
		}

		By("refusing an update whose copy would fit, but leave a tenth of the disk")
		expectNoStop(func() {
			size, _ := site.measureDisk(ctx, world)
			site.inGame(ctx, world, fmt.Sprintf("busybox mkdir -p world/region && busybox fallocate -l %d world/region/r.9.9.mca", size*12/100))
			site.fillDisk(ctx, world, 78)
			Eventually(ctx, server).Should(HaveField("Status.Disk.LacksRoomForCopy", HaveValue(BeTrue())))
			Expect(errorOf(spawnery(ctx, "update", "world", "--yes", inDownloads))).To(MatchError(ContainSubstring("room")))
		})

		By("making the copy once it leaves the margin")
		site.fillDisk(ctx, world, 60)
		Eventually(ctx, server).Should(HaveField("Status.Disk.LacksRoomForCopy", BeNil()))
		site.replacePod(ctx, "update")
		mark := serverspec.CopyDir + "/" + worldcopy.ReadyFile
		site.inGame(ctx, world, "until [ -e "+mark+" ]; do busybox sleep 1; done")

		By("keeping the copy while space is short, and removing it when it has expired")
		expectNoStop(func() { site.fillDisk(ctx, world, 82) })
		expectNoStop(func() {
			site.inGame(ctx, world, "busybox touch -c -d 2020-01-01 "+mark+" && [ -e "+mark+" ]")
			Eventually(ctx, kubectl).WithArguments("get", "events", inDownloads, "--field-selector=reason="+v1alpha1.EventCopyRemoved).
				Should(ContainSubstring(serverspec.CopyDir))
		})
		size, free := site.measureDisk(ctx, world)
		Expect(100 * free / size).To(BeNumerically(">", 25))
		Expect(kubectl(ctx, "get", "events", "-A")).NotTo(MatchRegexp("NodeHasDiskPressure|Evict"))
	})
})

// inGame runs a script in the data directory of a server.
func (downloadSite) inGame(ctx context.Context, server, script string) string {
	GinkgoHelper()
	return kubectl(ctx, "exec", server, inDownloads, "-c", naming.ContainerServer, "--", "/bin/sh", "-c", "cd /data && "+script)
}

// measureDisk returns the size of a world's disk, and its free bytes.
func (s downloadSite) measureDisk(ctx context.Context, server string) (int64, int64) {
	GinkgoHelper()
	var block, size, free int64
	Expect(fmt.Sscan(s.inGame(ctx, server, "busybox stat -f -c '%S %b %a' ."), &block, &size, &free)).To(Equal(3))
	return block * size, block * free
}

// fillDisk sizes a file beside the world so that the disk has a use.
func (s downloadSite) fillDisk(ctx context.Context, server string, percent int64) {
	GinkgoHelper()
	s.inGame(ctx, server, "busybox rm -f ballast")
	size, free := s.measureDisk(ctx, server)
	s.inGame(ctx, server, "busybox fallocate -l "+strconv.FormatInt(free-size*(100-percent)/100, 10)+" ballast")
}
