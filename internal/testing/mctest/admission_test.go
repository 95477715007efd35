// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// startFrom starts a Server on loopback with the settings in the given files.
func startFrom(t *testing.T, files map[string]string) *Server {
	t.Helper()
	settings, err := ReadSettings(dataDirectory(t, files), emptyEnv)
	if err != nil {
		t.Fatal(err)
	}
	settings.Address, settings.Management = anyPort, nil
	return startServer(t, settings)
}

// joinError joins the server. It returns nil if the player reaches the play phase.
func joinError(t *testing.T, s *Server) error {
	t.Helper()
	b, err := Join(testContext(t), BotSettings{Address: s.Address(), Name: "player"})
	if err != nil {
		return err
	}
	defer b.Leave()
	if _, err := b.WaitServer(testContext(t)); err != nil {
		return errors.Join(err, b.Err())
	}
	return nil
}

// withPrepared merges the agent's configuration for a Paper server into the existing files, and
// returns the result. Velocity forwarding is off in that configuration.
func withPrepared(t *testing.T, existing map[string]string) map[string]string {
	t.Helper()
	spec := serverspec.Spec{
		Server: "lobby-abcde", Flavor: serverspec.FlavorPaper, Forwarding: serverspec.ForwardingNone,
		Port: 25565, MaxPlayers: 50, AcceptEULA: true,
	}
	files, err := gameconfig.Files(spec, gameconfig.Secrets{Management: testSecret}, gameconfig.Overlays{})
	if err != nil {
		t.Fatal(err)
	}
	prepared := maps.Clone(existing)
	for _, file := range files {
		content, err := file.Merge([]byte(existing[file.Path]))
		if err != nil {
			t.Fatal(err)
		}
		prepared[file.Path] = string(content)
	}
	return prepared
}

func TestPreparedFilesTurnOffRefusals(t *testing.T) {
	const open = "online-mode=false\nwhite-list=false\n"
	for name, test := range map[string]struct {
		files map[string]string
		want  string // empty if the connection is closed without a reason
	}{
		"the whitelist is on by default": {map[string]string{propertiesFile: "online-mode=false\n"}, "not whitelisted"},
		"BungeeCord's forwarding is on":  {map[string]string{propertiesFile: open, spigotFile: "settings: {bungeecord: true}"}, "BungeeCord config"},
		"the PROXY protocol is on":       {map[string]string{propertiesFile: open, paperFile: "proxies: {proxy-protocol: true}"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			test.files[eulaFile] = "eula=true"
			if err := joinError(t, startFrom(t, test.files)); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("before prepare: join = %v, want a refusal with %q", err, test.want)
			}
			if err := joinError(t, startFrom(t, withPrepared(t, test.files))); err != nil {
				t.Errorf("after prepare: %v", err)
			}
		})
	}
}

func TestPreparedFilesKeepUserWhitelist(t *testing.T) {
	for listed, wantAdmitted := range map[string]bool{"player": true, "another": false} {
		err := joinError(t, startFrom(t, withPrepared(t, map[string]string{
			propertiesFile: "white-list=true\n",
			whitelistFile:  fmt.Sprintf(`[{"uuid": %q, "name": %q}]`, protocol.OfflineUUID(listed), listed),
		})))
		if (err == nil) != wantAdmitted {
			t.Errorf("with %s on the whitelist: join = %v, want admitted: %t", listed, err, wantAdmitted)
		}
	}
}

// Paper does not throttle loopback addresses, so the test passes another address to checkHandshake.
func TestPreparedFilesTurnOffThrottle(t *testing.T) {
	second := func(files map[string]string) error {
		s := startFrom(t, files)
		if err := s.checkHandshake("192.0.2.1:40000", protocol.Handshake{}); err != nil {
			t.Fatal(err)
		}
		return s.checkHandshake("192.0.2.1:40001", protocol.Handshake{})
	}
	slow := map[string]string{eulaFile: "eula=true", bukkitFile: "settings: {connection-throttle: 3600000}"}
	if err := second(slow); err == nil {
		t.Error("before prepare, the second login was not throttled")
	}
	for _, files := range []map[string]string{slow, {}} {
		if err := second(withPrepared(t, files)); err != nil {
			t.Errorf("after prepare over %v: %v", files, err)
		}
	}
}

func TestRefusedLoginRestartsThrottle(t *testing.T) {
	var limit throttle
	proxy, local := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("127.0.0.1")
	for _, login := range []struct {
		from   netip.Addr
		second int64
		want   bool
	}{{proxy, 0, true}, {proxy, 3, false}, {proxy, 6, false}, {proxy, 10, true}, {local, 10, true}, {local, 10, true}} {
		if got := limit.allows(login.from, time.Unix(login.second, 0), 4*time.Second); got != login.want {
			t.Errorf("allows(%s) at %d s = %t, want %t", login.from, login.second, got, login.want)
		}
	}
}
