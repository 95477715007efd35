// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// previousSecret is the Secret key that holds the old secret during a rotation.
const previousSecret = "previous"

// ReadSecrets reads a secret from file, and the previous secret from the file
// "previous" in the same directory, if it exists. Surrounding whitespace is removed.
func ReadSecrets(file string) ([][]byte, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("reading the secret: %w", err)
	}
	current := bytes.TrimSpace(content)
	if len(current) == 0 {
		return nil, fmt.Errorf("reading the secret: %s is empty", file)
	}
	content, err = os.ReadFile(filepath.Join(filepath.Dir(file), previousSecret))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the previous secret: %w", err)
	}
	secrets := [][]byte{current}
	if previous := bytes.TrimSpace(content); len(previous) > 0 {
		secrets = append(secrets, previous)
	}
	return secrets, nil
}
