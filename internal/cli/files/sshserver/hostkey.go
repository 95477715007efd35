// SPDX-License-Identifier: Apache-2.0

package sshserver

import (
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/crypto/ssh"
)

// HostKey returns the user's host key, and creates it at the first call. A client warns of a new one.
func HostKey() (ssh.Signer, error) {
	folder, err := os.UserConfigDir()
	if err != nil {
		return nil, fmt.Errorf("finding a place for the host key: %w", err)
	}
	name := filepath.Join(folder, "spawnery", "sftp_host_key")
	content, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		content, err = createKey(name)
	}
	if err != nil {
		return nil, fmt.Errorf("saving the host key: %w", err)
	}
	key, err := ssh.ParsePrivateKey(content)
	if err != nil {
		return nil, fmt.Errorf("the host key %s is damaged; delete it to get a new one: %w", name, err)
	}
	return key, nil
}

func createKey(name string) ([]byte, error) {
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	block, err := ssh.MarshalPrivateKey(private, "")
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(name), 0o700)); err != nil {
		return nil, err
	}
	content := pem.EncodeToMemory(block)
	return content, os.WriteFile(name, content, 0o600)
}
