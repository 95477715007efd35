// SPDX-License-Identifier: Apache-2.0

package lastrun

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

func TestSoftwareCountsOnceItHasWrittenToTheWorld(t *testing.T) {
	data, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = data.Close() }()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	touch := func(name string) error {
		now = now.Add(time.Minute)
		return data.Chtimes(name, now, now)
	}
	start := func(image string) error {
		last, _ := Load(data.FS()).Last(data.FS())
		return Begin(data.FS(), last, preflight.Run{Image: image}, "world").Store(data)
	}
	write := func(name string) error {
		return errors.Join(data.MkdirAll("world", 0o755), data.WriteFile(name, nil, 0o644), touch(name))
	}
	for _, step := range []struct {
		do         func(string) error
		with, want string
	}{
		{write, "world/level.dat", ""},
		{start, "old", ""},
		{write, "world/level.dat", "old"},
		{start, "mistyped", "old"},
		{write, "world/session.lock", "old"},
		{start, "new", "old"},
		{write, "world/level.dat", "new"},
	} {
		if err, got := step.do(step.with), Read(data.FS()); err != nil || got.Image != step.want {
			t.Fatalf("after %s: image %q, error %v, want %q", step.with, got.Image, err, step.want)
		}
	}
}

func TestDamagedRecordIsUnknown(t *testing.T) {
	for _, content := range []string{
		`{"started":{"image":"a`, `{"started":{"image":"a\nb"}}`, `{"started":{"image":"a","variables":{"A":"` + strings.Repeat("a", 1000) + `"}}}`,
	} {
		if got := Read(fstest.MapFS{serverspec.SoftwareFile: {Data: []byte(content)}}); got.Image != "" {
			t.Errorf("Read(%.40q) = %v, want none", content, got)
		}
	}
}

func TestSavedVersionComesFirst(t *testing.T) {
	const ofMod, ofGame = "\n\x00\x07Version\x08\x00\x04Name\x00\x011\x00", "\n\x00\x07Version\x03\x00\x02Id\x00\x00\x00\x01\x08\x00\x04Name\x00\x061.21.4\x00"
	for level, want := range map[string]string{ofMod + ofGame: "1.21.4", ofMod: "1.8.8", ofGame[:30]: "1.8.8"} {
		var file bytes.Buffer
		packer := gzip.NewWriter(&file)
		_, _ = packer.Write([]byte(level))
		_ = packer.Close()
		if got := WithSavedVersion(fstest.MapFS{"world/level.dat": {Data: file.Bytes()}}, serverspec.Software{Version: "1.8.8"}); got.Version != want {
			t.Errorf("the version of %q is %q, want %q", level, got.Version, want)
		}
	}
}
