// SPDX-License-Identifier: Apache-2.0

// Package secret provides the two secrets of a server: the management secret, which protects the
// game's management protocol, and the forwarding secret, which the server shares with the proxies.
package secret

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"path/filepath"
	"regexp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// managementFile is the file that holds the management secret. It is in the volume that the prepare
// and agent containers share.
const managementFile = "management-secret"

// forwardingFile is the file in the same volume that holds the forwarding secret with which the pod
// started.
const forwardingFile = "forwarding-secret"

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

var managementPattern = regexp.MustCompile(fmt.Sprintf("^[A-Za-z0-9]{%d}$", gameconfig.ManagementSecretLength))

// EnsureManagement returns the pod's management secret, and creates it if it does not exist. An
// existing secret is kept, because the prepare container may run more than once in a pod.
func EnsureManagement(runDir string) (string, error) {
	value, err := ReadManagement(runDir)
	if !errors.Is(err, fs.ErrNotExist) {
		return value, err
	}
	value = generate()
	if err := os.WriteFile(filepath.Join(runDir, managementFile), []byte(value), 0o640); err != nil {
		return "", fmt.Errorf("writing the management secret: %w", err)
	}
	return value, nil
}

// ReadManagement returns the pod's management secret. The error wraps fs.ErrNotExist if prepare has
// not created the secret.
func ReadManagement(runDir string) (string, error) {
	content, err := os.ReadFile(filepath.Join(runDir, managementFile))
	if err != nil {
		return "", fmt.Errorf("reading the management secret: %w", err)
	}
	if !managementPattern.Match(content) {
		return "", fmt.Errorf("reading the management secret: %s has an invalid format", filepath.Join(runDir, managementFile))
	}
	return string(content), nil
}

// generate returns a random secret. All characters are equally likely.
func generate() string {
	secret := make([]byte, gameconfig.ManagementSecretLength)
	for i := range secret {
		index, _ := rand.Int(rand.Reader, big.NewInt(int64(len(alphabet)))) // rand.Reader never fails
		secret[i] = alphabet[index.Int64()]
	}
	return string(secret)
}

// EnsureForwarding returns the forwarding secret with which the pod started. The first call copies
// it from the mounted Secret in directory to runDir. The game and a restarted agent therefore agree
// on the secret, even if the Secret has changed in between.
func EnsureForwarding(runDir, directory string) ([]byte, error) {
	file := filepath.Join(runDir, forwardingFile)
	value, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the pod's forwarding secret: %w", err)
	}
	if len(value) > 0 {
		return value, nil
	}
	if value, err = ReadForwarding(directory); err != nil {
		return nil, err
	}
	if err := os.WriteFile(file, value, 0o640); err != nil {
		return nil, fmt.Errorf("saving the pod's forwarding secret: %w", err)
	}
	return value, nil
}

// ReadForwarding returns the forwarding secret that is mounted now. It trims surrounding white space.
func ReadForwarding(directory string) ([]byte, error) {
	current, err := os.ReadFile(filepath.Join(directory, serverspec.ForwardingKey))
	if err != nil {
		return nil, fmt.Errorf("reading the forwarding secret: %w", err)
	}
	current = bytes.TrimSpace(current)
	if len(current) == 0 {
		return nil, fmt.Errorf("the forwarding secret is empty: set key %q of the Secret that the Network references", serverspec.ForwardingKey)
	}
	return current, nil
}
