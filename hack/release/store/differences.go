// SPDX-License-Identifier: Apache-2.0

package store

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// Differences lists how a rebuilt image differs from the recorded image. If the Go versions differ,
// it ignores the digests and the checksums of the programs. If an index is recorded and a single
// image was rebuilt, it compares that image's platform only.
func (r *Record) Differences(built *Image, goVersion string) []string {
	c := comparison{sameGo: goVersion == r.Go}
	c.values("name", r.Image.Name, built.Name)
	if r.Image.Platforms == nil {
		c.images("", &r.Image, built)
		return c.differences
	}
	if built.Platforms != nil {
		c.digests("digest", &r.Image, built)
		c.values("platforms", sortedKeys(r.Image.Platforms), sortedKeys(built.Platforms))
	}
	rebuilt := built.ByPlatform()
	for _, platform := range sortedKeys(rebuilt) {
		if recorded, ok := r.Image.Platforms[platform]; ok {
			c.images(platform+" ", recorded, rebuilt[platform])
		} else {
			c.differences = append(c.differences, platform+": built, but not recorded")
		}
	}
	return c.differences
}

// comparison collects differences.
type comparison struct {
	sameGo      bool
	differences []string
}

func (c *comparison) values(what string, recorded, built any) {
	if !reflect.DeepEqual(recorded, built) {
		c.differences = append(c.differences, fmt.Sprintf("%s: recorded %v, built %v", what, recorded, built))
	}
}

func (c *comparison) digests(what string, recorded, built *Image) {
	if c.sameGo {
		c.values(what, recorded.Digest, built.Digest)
	}
}

// images compares two single images, and starts each difference with prefix.
func (c *comparison) images(prefix string, recorded, built *Image) {
	c.digests(prefix+"digest", recorded, built)
	c.values(prefix+"configuration", recorded.Config, built.Config)
	c.values(prefix+"files", sortedKeys(recorded.Files), sortedKeys(built.Files))
	for _, name := range sortedKeys(recorded.Files) {
		want := recorded.Files[name]
		got, ok := built.Files[name]
		if !ok {
			continue
		}
		got.Content = nil
		if !c.sameGo && slices.Contains(Programs, name) {
			want.SHA256, got.SHA256 = "", ""
		}
		c.values(prefix+"/"+name, want, got)
	}
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
