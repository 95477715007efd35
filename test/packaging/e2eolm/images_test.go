// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

const (
	// testdata names the first three images.
	olmImage    = "spawnery.test/olm:dev"
	opmImage    = "spawnery.test/opm:dev"
	doubleImage = "spawnery.test/double:dev"
	resticImage = "spawnery.test/restic:dev"
	// shellImage unpacks archives for operator-sdk. `run bundle-upgrade` has no flag for it, so it
	// has the repository and the tag of DefaultInitImage in the SDK's internal/olm/fbcutil.
	shellImage = "spawnery.test/ubi9/ubi:9.8"

	// configsLabel tells opm and operator-sdk where an image has its file-based catalog.
	configsLabel = "operators.operatorframework.io.index.configs.v1"
	configsPath  = "/configs"
)

// toolImages are the images that a cluster with OLM v0 needs, by name.
var toolImages map[string]v1.Image

func buildToolImages(ctx context.Context) {
	GinkgoHelper()
	toolImages = map[string]v1.Image{
		olmImage:   withShell(ctx, inBin("olm-operator")+"=/bin/olm", inBin("catalog-operator")+"=/bin/catalog", inBin("cpb")+"=/bin/cpb"),
		opmImage:   opmWith(ctx),
		shellImage: withShell(ctx),
	}
}

// withShell builds an image with BusyBox. The arguments are those of mkimage.
func withShell(ctx context.Context, args ...string) v1.Image {
	GinkgoHelper()
	busybox, err := exec.LookPath("busybox")
	Expect(err).NotTo(HaveOccurred())
	return buildImage(ctx, slices.Concat([]string{
		"-link=/bin/sh=busybox", "-link=/bin/cat=busybox", "-link=/bin/cp=busybox", "-link=/bin/gzip=busybox", "-link=/bin/tar=busybox",
	}, args, []string{busybox + "=/bin/busybox"})...)
}

// opmWith builds opm's image with further files.
func opmWith(ctx context.Context, files ...string) v1.Image {
	GinkgoHelper()
	return withShell(ctx, append(files, inBin("opm")+"=/bin/opm", inBin("grpc-health-probe")+"=/bin/grpc_health_probe")...)
}

// buildImage builds an image that does not run as root. The arguments are those of mkimage.
func buildImage(ctx context.Context, args ...string) v1.Image {
	GinkgoHelper()
	archive := filepath.Join(newDir(), "image.tar")
	run(newCommand(ctx, inBin("mkimage"), slices.Concat([]string{"-o", archive, "-t=spawnery.test/image:dev", "-user=1000:1000"}, args)...))
	return imageregistry.Read(ctx, GinkgoTB(), archive)
}

// configure returns a copy of an image with a changed configuration.
func configure(image v1.Image, change func(*v1.Config)) v1.Image {
	GinkgoHelper()
	file, err := image.ConfigFile()
	Expect(err).NotTo(HaveOccurred())
	config := file.Config.DeepCopy()
	change(config)
	changed, err := mutate.Config(image, *config)
	Expect(err).NotTo(HaveOccurred())
	return changed
}

// byDigest returns the name of an image in a repository.
func byDigest(repository string, image v1.Image) string {
	GinkgoHelper()
	digest, err := image.Digest()
	Expect(err).NotTo(HaveOccurred())
	return repository + "@" + digest.String()
}

// catalogImage returns an image that serves a catalog.
func catalogImage(ctx context.Context, catalog olmtest.Catalog) v1.Image {
	GinkgoHelper()
	dir := newDir()
	catalog.Write(GinkgoTB(), *binDir, dir)
	return servingImage(ctx, dir)
}

// emptyCatalogImage returns a catalog image without bundles.
func emptyCatalogImage(ctx context.Context) v1.Image {
	GinkgoHelper()
	dir := newDir()
	Expect(os.WriteFile(filepath.Join(dir, "catalog.yaml"), nil, 0o644)).To(Succeed())
	return servingImage(ctx, dir)
}

// servingImage returns an image in which opm serves the catalog in dir.
func servingImage(ctx context.Context, dir string) v1.Image {
	GinkgoHelper()
	return configure(opmWith(ctx, dir+"="+configsPath), func(config *v1.Config) {
		config.Entrypoint = []string{"/bin/opm", "serve", configsPath}
		config.Labels = map[string]string{configsLabel: configsPath}
	})
}
