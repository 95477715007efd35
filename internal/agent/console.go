// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/magiconair/properties"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/rcon"
)

const defaultRCONPort = 25575

var errNoRCON = errors.New(`RCON is off; with itzg's image, set ENABLE_RCON to "true" in the group's spec.env; ` +
	`with another image, set enable-rcon to "true" and rcon.password in server.properties`)

// isRCONOff reports whether an error of dial means that the settings do not turn RCON on.
func isRCONOff(err error) bool { return errors.Is(err, errNoRCON) || errors.Is(err, fs.ErrNotExist) }

// console reaches the game over RCON.
type console struct{ host, dataDir, runDir string }

// RunCommand runs a command in the game over RCON on loopback, and returns the answer.
func RunCommand(ctx context.Context, dataDir, runDir, command string) (string, error) {
	return console{"127.0.0.1", dataDir, runDir}.run(ctx, command)
}

func (c console) run(ctx context.Context, command string) (string, error) {
	if err := rcon.ValidateCommand(command); err != nil {
		return "", err
	}
	client, err := c.dial(ctx)
	if err != nil {
		return "", err
	}
	defer client.Close()
	answer, err := session{c, client}.Run(ctx, command)
	if err != nil && !errors.Is(err, rcon.ErrAnswerTooLong) && !errors.Is(err, errConsoleBusy) {
		return "", fmt.Errorf("%w; the command may still have run", err)
	}
	return answer, err
}

// dial reads the settings anew, because itzg's image chooses another password at each start
// (itzg/docker-minecraft-server 00166d0, scripts/start-configuration). It tries again if they were being rewritten.
func (c console) dial(ctx context.Context) (*rcon.Client, error) {
	content, err := readProperties(c.dataDir)
	if err == nil {
		var client *rcon.Client
		if client, err = c.dialWith(ctx, content); err == nil {
			return client, nil
		}
	}
	if settled, readErr := readSettledProperties(ctx, c.dataDir); readErr == nil && !bytes.Equal(settled, content) {
		return c.dialWith(ctx, settled)
	}
	return nil, err
}

// dialWith connects with the settings in the content of server.properties.
func (c console) dialWith(ctx context.Context, content []byte) (*rcon.Client, error) {
	settings, err := parseProperties(content)
	if err != nil {
		return nil, err
	}
	password := c.password(settings)
	if password == "" {
		return nil, errNoRCON
	}
	address := net.JoinHostPort(c.host, strconv.Itoa(settings.GetInt("rcon.port", defaultRCONPort)))
	client, err := rcon.Dial(ctx, address, password)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return nil, fmt.Errorf("nothing listens for RCON on %s; the game may be starting or stopping, or rcon.ip names another address", address)
	case errors.Is(err, rcon.ErrPassword):
		return nil, errors.New("the game refused the RCON password in server.properties; if the file has changed, restart the server")
	}
	return client, err
}

// password returns "" if RCON is off. The game does not start RCON without a password.
func (c console) password(settings *properties.Properties) string {
	password := settings.GetString("rcon.password", "")
	if password == "" && settings.GetBool("enable-rcon", true) {
		// With CF_BASE_DIR, itzg's image writes the properties into a directory that only it knows.
		content, _ := readGameFile(c.dataDir, func(*os.Root) string { return itzg.RCONFile })
		if password, found := strings.CutPrefix(strings.TrimSuffix(string(content), "\n"), "password="); found {
			return password
		}
	}
	if !strings.EqualFold(settings.GetString("enable-rcon", ""), "true") {
		return ""
	}
	return password
}
