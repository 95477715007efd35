// SPDX-License-Identifier: Apache-2.0

// Package store manages the released versions. Each version has a record of how it was built.
// The last ones also have their bundle, which is never edited.
package store

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Record describes how a stored bundle was built. It is the file VERSION.json next to the folder
// VERSION, and remains when that folder is deleted.
type Record struct {
	Version string `json:"version"`
	// Commit is the released commit. The image and the bundle can be rebuilt from it.
	Commit string `json:"commit"`
	// Go is the Go version that built the image, such as "go1.26.8".
	Go    string `json:"go"`
	Image Image  `json:"image"`
	// Bundle has the SHA-256 of each file of the bundle, by relative path.
	Bundle map[string]string `json:"bundle"`
}

// ReadRecord reads the record of a version. An unknown field is an error.
func ReadRecord(folder, version string) (*Record, error) {
	file, err := os.Open(filepath.Join(folder, version+".json"))
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	var record Record
	if err := decoder.Decode(&record); err != nil {
		return nil, fmt.Errorf("reading %s: %w", file.Name(), err)
	}
	return &record, nil
}

// Add stores a new version. It copies the bundle and writes the record with the bundle's checksums.
func Add(folder string, record Record, bundle string) error {
	target := filepath.Join(folder, record.Version)
	if _, err := os.Stat(target); !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is already stored and cannot be changed: %w", record.Version, errors.Join(fs.ErrExist, err))
	}
	if err := os.CopyFS(target, os.DirFS(bundle)); err != nil {
		return fmt.Errorf("copying the bundle: %w", err)
	}
	var err error
	if record.Bundle, err = Checksums(target); err != nil {
		return err
	}
	content, err := json.MarshalIndent(record, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(target+".json", append(content, '\n'), 0o644)
}

// Checksums returns the SHA-256 of each file in a folder, by relative path.
func Checksums(folder string) (map[string]string, error) {
	sums := map[string]string{}
	files := os.DirFS(folder)
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := fs.ReadFile(files, name)
		sums[name] = checksum(content)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("computing the checksums of %s: %w", folder, err)
	}
	return sums, nil
}

func checksum(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }
