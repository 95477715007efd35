// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// newImage builds an OCI image with a single layer.
func newImage(t tree, arch string, config v1.Config) (v1.Image, error) {
	var content bytes.Buffer
	if err := t.write(&content); err != nil {
		return nil, err
	}
	// Fast compression matters more than size for local builds.
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(content.Bytes())), nil
	}, tarball.WithCompressionLevel(gzip.BestSpeed), tarball.WithCompressedCaching, tarball.WithMediaType(types.OCILayer))
	if err != nil {
		return nil, fmt.Errorf("creating the layer: %w", err)
	}
	plain := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	image, err := mutate.AppendLayers(plain, layer)
	if err != nil {
		return nil, fmt.Errorf("adding the layer: %w", err)
	}
	file, err := image.ConfigFile()
	if err != nil {
		return nil, fmt.Errorf("reading the image's configuration: %w", err)
	}
	file = file.DeepCopy()
	file.OS, file.Architecture, file.Config = "linux", arch, config
	return mutate.ConfigFile(image, file)
}

var architecture = regexp.MustCompile(`^[a-z0-9]+$`)

// newIndex builds an OCI index of one image for each architecture.
func newIndex(architectures []string, build func(arch string) (v1.Image, error)) (v1.ImageIndex, error) {
	var index v1.ImageIndex = empty.Index
	for i, arch := range architectures {
		if !architecture.MatchString(arch) || slices.Contains(architectures[:i], arch) {
			return nil, fmt.Errorf("-index: %q is invalid or repeated; list each architecture once, as in amd64,arm64", arch)
		}
		image, err := build(arch)
		if err != nil {
			return nil, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{
			Add: runnable{image}, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: arch}},
		})
	}
	return index, nil
}

// runnable is an image whose entry in an index has no artifactType. go-containerregistry v0.22.1
// would set one, and then skopeo 1.9.3 refuses to copy the index with --preserve-digests.
type runnable struct{ v1.Image }

func (runnable) ArtifactType() (string, error) { return "", nil }

// writeArchive writes an image or an index under its tag as an OCI archive.
func writeArchive(out, tag string, content mutate.Appendable) error {
	ref, err := name.NewTag(tag, name.StrictValidation)
	if err != nil {
		return fmt.Errorf("parsing the tag: %w", err)
	}
	dir, err := os.MkdirTemp("", "mkimage")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	named := mutate.AppendManifests(empty.Index, mutate.IndexAddendum{
		Add: content,
		Descriptor: v1.Descriptor{Annotations: map[string]string{
			"io.containerd.image.name":          ref.Name(),
			"org.opencontainers.image.ref.name": ref.TagStr(),
		}},
	})
	if _, err := layout.Write(dir, named); err != nil {
		return fmt.Errorf("writing the image: %w", err)
	}
	return archive(dir, out)
}

// archive packs a folder into the file out. It writes atomically, so a reader never sees a partial
// image.
func archive(dir, out string) error {
	file, err := os.CreateTemp(filepath.Dir(out), filepath.Base(out)+".*")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	if err := pack(dir, file); err != nil {
		return fmt.Errorf("packing %s: %w", out, err)
	}
	if err := file.Chmod(0o644); err != nil {
		return err
	}
	if err := file.Close(); err != nil {
		return err
	}
	return os.Rename(file.Name(), out)
}

func pack(dir string, w io.Writer) error {
	t := tree{}
	err := filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		relative, err := filepath.Rel(dir, file)
		if err != nil {
			return err
		}
		t.add(filepath.ToSlash(relative), entry{mode: 0o644, source: file})
		return nil
	})
	if err != nil {
		return err
	}
	return t.write(w)
}
