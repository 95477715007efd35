// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// endpoint is the content of the Secret.
type endpoint struct {
	url string // without a trailing slash
	key string // empty for an API without authentication
}

// readEndpoint reads the Secret that is mounted at dir.
func readEndpoint(dir string) (endpoint, error) {
	// The kubelet can swap the files between two reads, and a new key must not go to the old address.
	for previous := (endpoint{}); ; {
		current, err := readFiles(dir)
		if err != nil || current == previous {
			return current, err
		}
		previous = current
	}
}

func readFiles(dir string) (endpoint, error) {
	address, err := readKey(dir, "url")
	if err != nil {
		return endpoint{}, err
	}
	key, err := readKey(dir, "key")
	if err != nil {
		return endpoint{}, err
	}
	if strings.ContainsFunc(key, func(r rune) bool { return r <= ' ' || r > '~' || r == ',' }) {
		return endpoint{}, secretError(`"key" must be a single API key of ASCII characters, without spaces or commas`)
	}
	return endpoint{url: strings.TrimRight(address, "/"), key: key}, checkURL(address)
}

// readKey returns the value of a key of the Secret, or "" if it does not exist.
func readKey(dir, key string) (string, error) {
	content, err := os.ReadFile(filepath.Join(dir, key))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", secretError(fmt.Sprintf("%q cannot be read: %v", key, err))
	}
	return strings.TrimSpace(string(content)), nil
}

func checkURL(address string) error {
	parsed, err := url.Parse(address)
	switch {
	case address == "":
		return secretError(`the Secret does not exist, or has no "url"`)
	case err != nil || parsed.Scheme != "http" && parsed.Scheme != "https" || parsed.Hostname() == "":
		return secretError(`"url" must be an address such as http://luckperms:8080`)
	case parsed.User != nil || strings.ContainsAny(address, "?#"):
		return secretError(`"url" must not contain a user, password, query or fragment, and the API key belongs in "key"`)
	}
	return nil
}
