// SPDX-License-Identifier: Apache-2.0

// Package configmaptest updates the directory of a ConfigMap volume as the kubelet does
// (kubernetes/kubernetes v1.37.2, pkg/volume/util/atomic_writer.go). It omits the link for each key.
package configmaptest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// Write makes data the current version in dir, and removes the previous version. It may be called
// from any goroutine.
func Write(tb testing.TB, dir string, data map[string]string) {
	tb.Helper()
	if err := write(dir, data); err != nil {
		tb.Errorf("writing the ConfigMap volume: %v", err)
	}
}

func write(dir string, data map[string]string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	version, err := os.MkdirTemp(dir, "..version")
	if err != nil {
		return err
	}
	for key, value := range data {
		err = errors.Join(err, os.WriteFile(filepath.Join(version, key), []byte(value), 0o444))
	}
	link := filepath.Join(dir, "..data")
	previous, _ := os.Readlink(link) // The first version has no predecessor.
	err = errors.Join(err, os.Symlink(filepath.Base(version), link+"_tmp"), os.Rename(link+"_tmp", link))
	if previous != "" {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, previous)))
	}
	return err
}
