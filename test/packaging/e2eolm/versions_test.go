// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"bytes"
	"context"
	"os"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	operatorsv1alpha1 "github.com/operator-framework/api/pkg/operators/v1alpha1"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

// imageTagBase is the start of the names of the bundle and catalog images.
const imageTagBase = "spawnery.test/spawnery-operator"

// version is a version of the operator whose images are in the registry.
type version struct {
	// Entry names the bundle's image by digest.
	olmtest.Entry

	csvName string
	// operatorImage is the name of the operator's image, by digest.
	operatorImage string
}

// publish pushes the operator.tar in a folder, and an image of the bundle beside it. The bundle
// names the operator's image by digest. If edit is not nil, it changes the ClusterServiceVersion.
func publish(ctx context.Context, folder string, edit func(csv []byte) []byte) version {
	GinkgoHelper()
	dir := copyDir(filepath.Join(folder, "bundle"))
	content := readFile(filepath.Join(dir, olmtest.CSVFile))
	if edit != nil {
		content = edit(content)
	}
	var csv operatorsv1alpha1.ClusterServiceVersion
	Expect(yaml.Unmarshal(content, &csv)).To(Succeed())

	named := csv.Annotations["containerImage"]
	reference, err := name.ParseReference(named)
	Expect(err).NotTo(HaveOccurred())
	operator := imageregistry.Read(ctx, GinkgoTB(), filepath.Join(folder, "operator.tar"))
	operatorImage := byDigest(reference.Context().Name(), operator)
	registry.Push(ctx, operatorImage, operator)
	content = bytes.ReplaceAll(content, []byte(named), []byte(operatorImage))
	Expect(os.WriteFile(filepath.Join(dir, olmtest.CSVFile), content, 0o644)).To(Succeed())

	bundle := buildBundleImage(ctx, dir)
	bundleImage := byDigest(imageTagBase+"-bundle", bundle)
	registry.Push(ctx, bundleImage, bundle)
	return version{Image: bundleImage, Dir: dir, csvName: csv.Name, operatorImage: operatorImage}
}

// buildBundleImage builds an image with the files and the labels that bundle.Dockerfile gives it.
func buildBundleImage(ctx context.Context, dir string) v1.Image {
	GinkgoHelper()
	var metadata struct{ Annotations map[string]string }
	Expect(yaml.Unmarshal(readFile(filepath.Join(dir, "metadata", "annotations.yaml")), &metadata)).To(Succeed())
	return configure(buildImage(ctx, dir+"=/"), func(config *v1.Config) { config.Labels = metadata.Annotations })
}

func copyDir(source string) string {
	GinkgoHelper()
	dir := newDir()
	Expect(os.CopyFS(dir, os.DirFS(source))).To(Succeed())
	return dir
}

func entries(versions ...version) []olmtest.Entry {
	all := make([]olmtest.Entry, len(versions))
	for i, v := range versions {
		all[i] = v.Entry
	}
	return all
}
