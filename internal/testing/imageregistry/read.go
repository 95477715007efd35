// SPDX-License-Identifier: Apache-2.0

package imageregistry

import (
	"context"
	"os/exec"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
)

// Read returns the only image of an OCI archive. It stays readable until the test ends.
func Read(ctx context.Context, t testing.TB, archive string) v1.Image {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("read %s: %v", archive, err)
		}
	}
	dir := t.TempDir()
	check(exec.CommandContext(ctx, "tar", "--extract", "--file", archive, "--directory", dir).Run())
	index, err := layout.ImageIndexFromPath(dir)
	check(err)
	manifest, err := index.IndexManifest()
	if check(err); len(manifest.Manifests) != 1 {
		t.Fatalf("%s has %d images, want 1", archive, len(manifest.Manifests))
	}
	image, err := index.Image(manifest.Manifests[0].Digest)
	check(err)
	return image
}
