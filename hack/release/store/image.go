// SPDX-License-Identifier: Apache-2.0

package store

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// Programs are the Go binaries in the image. Another Go version builds different binaries, which
// changes the image digest.
var Programs = []string{"agent", "manager", "proxy"}

// Image describes an OCI image with a single layer, or an index of such images.
type Image struct {
	// Name is the image name, including the tag. The images in an index have none.
	Name   string `json:"name,omitempty"`
	Digest string `json:"digest"`
	Config Config `json:"config,omitzero"`
	// Files has the entries of the layer by path. The path of a folder ends in "/".
	Files map[string]File `json:"files,omitempty"`
	// Platforms has the images of an index by platform, such as "linux/arm64". An index has no Config
	// and no Files.
	Platforms map[string]*Image `json:"platforms,omitempty"`
}

// ByPlatform returns the images of an index, or else the image itself.
func (i *Image) ByPlatform() map[string]*Image {
	if i.Platforms != nil {
		return i.Platforms
	}
	return map[string]*Image{i.Config.platform(): i}
}

// Config is the part of an image configuration that a container runtime uses.
type Config struct {
	OS           string `json:"os"`
	Architecture string `json:"architecture"`
	Config       struct {
		User       string
		Entrypoint []string
		Env        []string
		WorkingDir string
	} `json:"config"`
}

func (c Config) platform() string { return c.OS + "/" + c.Architecture }

// File is one entry of a layer. It has no owner or times, because mkimage always sets them to root
// and the Unix epoch.
type File struct {
	Mode   string `json:"mode"`
	SHA256 string `json:"sha256,omitempty"`
	Link   string `json:"link,omitempty"`
	// Content is set only in an image that was read from an archive.
	Content []byte `json:"-"`
}

// ReadImage reads an OCI archive that mkimage has written.
func ReadImage(archive string) (*Image, error) {
	packed, err := os.Open(archive)
	if err != nil {
		return nil, err
	}
	defer func() { _ = packed.Close() }()
	image, err := readImage(packed)
	if err != nil {
		return nil, fmt.Errorf("reading the image in %s: %w", archive, err)
	}
	return image, nil
}

// descriptor points to a blob of an archive.
type descriptor struct {
	Digest      string            `json:"digest"`
	Annotations map[string]string `json:"annotations"`
}

func readImage(packed io.Reader) (*Image, error) {
	files, err := untar(packed)
	if err != nil {
		return nil, err
	}
	var index struct{ Manifests []descriptor }
	if err := json.Unmarshal(files["index.json"].Content, &index); err != nil {
		return nil, fmt.Errorf("reading the index: %w", err)
	}
	if len(index.Manifests) != 1 {
		return nil, fmt.Errorf("want one image, got %d", len(index.Manifests))
	}
	image, err := blobs(files).image(index.Manifests[0])
	if err != nil {
		return nil, err
	}
	image.Name = index.Manifests[0].Annotations["io.containerd.image.name"]
	return image, nil
}

// blobs holds the files of an archive, in which each blob is named after its digest.
type blobs map[string]File

// image reads the image or the index that d points to.
func (b blobs) image(d descriptor) (*Image, error) {
	var manifest struct {
		Config    descriptor
		Layers    []descriptor
		Manifests []descriptor
	}
	if err := b.decode(d, &manifest); err != nil {
		return nil, err
	}
	if len(manifest.Manifests) > 0 {
		return b.index(d, manifest.Manifests)
	}
	if len(manifest.Layers) != 1 {
		return nil, fmt.Errorf("want one layer, got %d", len(manifest.Layers))
	}
	image := &Image{Digest: d.Digest}
	if err := b.decode(manifest.Config, &image.Config); err != nil {
		return nil, err
	}
	layer, err := b.get(manifest.Layers[0])
	if err != nil {
		return nil, err
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(layer))
	if err != nil {
		return nil, fmt.Errorf("reading the layer: %w", err)
	}
	image.Files, err = untar(unzipped)
	return image, err
}

func (b blobs) index(d descriptor, manifests []descriptor) (*Image, error) {
	index := &Image{Digest: d.Digest, Platforms: map[string]*Image{}}
	for _, manifest := range manifests {
		image, err := b.image(manifest)
		if err != nil {
			return nil, err
		}
		index.Platforms[image.Config.platform()] = image
	}
	return index, nil
}

// get returns a blob. It fails if the blob is missing or does not match its digest.
func (b blobs) get(d descriptor) ([]byte, error) {
	blob, ok := b["blobs/"+strings.Replace(d.Digest, ":", "/", 1)]
	if !ok || "sha256:"+blob.SHA256 != d.Digest {
		return nil, fmt.Errorf("no blob has the digest %q", d.Digest)
	}
	return blob.Content, nil
}

func (b blobs) decode(d descriptor, into any) error {
	content, err := b.get(d)
	if err != nil {
		return err
	}
	return json.Unmarshal(content, into)
}

func untar(packed io.Reader) (map[string]File, error) {
	files := map[string]File{}
	for in := tar.NewReader(packed); ; {
		header, err := in.Next()
		if errors.Is(err, io.EOF) {
			return files, nil
		}
		if err != nil {
			return nil, err
		}
		file := File{Mode: fmt.Sprintf("%04o", header.Mode), Link: header.Linkname}
		if header.Typeflag == tar.TypeReg {
			if file.Content, err = io.ReadAll(in); err != nil {
				return nil, err
			}
			file.SHA256 = checksum(file.Content)
		}
		files[header.Name] = file
	}
}

// Unpack writes the programs for a platform into a folder.
func (i *Image) Unpack(platform, folder string) error {
	image, ok := i.ByPlatform()[platform]
	if !ok {
		return fmt.Errorf("the image is for %v, not for %s", sortedKeys(i.ByPlatform()), platform)
	}
	for _, name := range Programs {
		program, ok := image.Files[name]
		if !ok {
			return fmt.Errorf("the image has no /%s", name)
		}
		if err := os.WriteFile(filepath.Join(folder, name), program.Content, 0o755); err != nil {
			return err
		}
	}
	return nil
}
