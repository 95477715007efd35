// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/magiconair/properties"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	maxPropertiesBytes = 1 << 20
	// rewritePause is far longer than the game needs to write server.properties.
	rewritePause = 100 * time.Millisecond
	maxRereads   = 10
)

// readProperties returns the content of server.properties. It may be incomplete, because the game empties the
// file and writes it again, at each start and after commands such as /whitelist on (Settings.store, Minecraft 26.4.1).
func readProperties(dataDir string) ([]byte, error) {
	return readGameFile(dataDir, func(root *os.Root) string { return path.Join(datadir.GameDir(root.FS()), datadir.PropertiesFile) })
}

// readSettledProperties reads server.properties until two readings agree.
func readSettledProperties(ctx context.Context, dataDir string) ([]byte, error) {
	content, err := readProperties(dataDir)
	for range maxRereads {
		if waiting.Sleep(ctx, clock.RealClock{}, rewritePause) != nil {
			break
		}
		previous := content
		if content, err = readProperties(dataDir); bytes.Equal(content, previous) {
			break
		}
	}
	return content, err
}

func parseProperties(content []byte) (*properties.Properties, error) {
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	if !utf8.Valid(content) {
		loader.Encoding = properties.ISO_8859_1
	}
	settings, err := loader.LoadBytes(content)
	if err != nil {
		// The parser's message may quote the password.
		return nil, errors.New("server.properties is not a valid properties file")
	}
	return settings, nil
}

// readGameFile reads the file that locate names. The game controls that file, so a link must not lead
// out of the data directory, and a pipe must not block.
func readGameFile(dataDir string, locate func(*os.Root) string) ([]byte, error) {
	root, err := os.OpenRoot(dataDir)
	if err != nil {
		return nil, fmt.Errorf("opening the data directory: %w", err)
	}
	defer func() { _ = root.Close() }()
	name := locate(root)
	file, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("reading the RCON settings: %w", err)
	}
	defer func() { _ = file.Close() }()
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() || info.Size() > maxPropertiesBytes {
		return nil, fmt.Errorf("%s is not a regular file of at most 1 MiB", name)
	}
	content, err := limited.Limit{Bytes: maxPropertiesBytes}.ReadAll(file)
	if err != nil {
		return nil, fmt.Errorf("reading the RCON settings: %w", err)
	}
	return content, nil
}

// hostQuery returns what the agent's pings and logins must append to the host. Both are repeated after a failure.
func (a *Agent) hostQuery() string {
	// Without the file, the game requires nothing.
	content, _ := readProperties(a.cfg.Spec.DataDir)
	settings, err := parseProperties(content)
	if err != nil {
		return ""
	}
	return protocol.ConnectionIDQuery(settings.GetString("allowed-connection-ids", ""))
}
