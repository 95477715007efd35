// SPDX-License-Identifier: Apache-2.0

// Package archive reads a compressed tar archive for a test.
package archive

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
)

// Read returns the content of each file by its name, without the prefix.
func Read(t testing.TB, path, prefix string) map[string]string {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("reading %s: %v", path, err)
		}
	}
	compressed, err := os.ReadFile(path)
	check(err)
	plain, err := gzip.NewReader(bytes.NewReader(compressed))
	check(err)
	files := map[string]string{}
	for reader := tar.NewReader(plain); ; {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		check(err)
		content, err := io.ReadAll(reader)
		check(err)
		files[strings.TrimPrefix(header.Name, prefix)] = string(content)
	}
}
