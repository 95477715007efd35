// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/google/renameio/v2"
)

const (
	// previousSecret is the Secret key that holds the old secret during a rotation.
	previousSecret = "previous"
	// ticketKeyFile is the file under the config directory that holds the key for transfer tickets. It
	// must match mountTicketKey in internal/manager/podspec.
	ticketKeyFile = "tickets/ticket-key"
	// keyringFile is the file in the state directory that holds the secrets across a restart. In a
	// pod, its folder is an in-memory volume, so that no secret reaches the node's disk.
	keyringFile = "secrets/forwarding.json"
)

// Read reads a secret from file, and the previous secret from the file
// "previous" in the same directory, if it exists. Surrounding whitespace is removed.
func Read(file string) ([][]byte, error) {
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

func loadSecrets(stateDir string) ([][]byte, error) {
	if stateDir == "" {
		return nil, nil
	}
	content, err := os.ReadFile(filepath.Join(stateDir, keyringFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the saved secrets: %w", err)
	}
	var secrets [][]byte
	if json.Unmarshal(content, &secrets) != nil {
		// The decoder's error is left out, because it may quote the file.
		return nil, fmt.Errorf("reading the saved secrets: %s has an invalid format", keyringFile)
	}
	return secrets, nil
}

// saveSecrets replaces the file in one step, so that a crash leaves a complete file.
func saveSecrets(stateDir string, secrets [][]byte) error {
	if stateDir == "" {
		return nil
	}
	content, err := json.Marshal(secrets)
	if err != nil {
		return err
	}
	file := filepath.Join(stateDir, keyringFile)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	return renameio.WriteFile(file, content, 0o600)
}
