// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
)

const testSecret = "0123456789abcdefghijABCDEFGHIJ9876543210"

func dataDirectory(t *testing.T, files map[string]string) string {
	t.Helper()
	directory := t.TempDir()
	for name, content := range files {
		path := filepath.Join(directory, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return directory
}

func emptyEnv(string) string { return "" }

func TestReadSettingsRequiresEULA(t *testing.T) {
	directory := t.TempDir()
	for range 2 {
		if _, err := ReadSettings(directory, emptyEnv); !errors.Is(err, ErrEULA) {
			t.Fatalf("ReadSettings() = %v, want ErrEULA", err)
		}
	}
	if err := os.WriteFile(filepath.Join(directory, eulaFile), []byte("eula=TRUE\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadSettings(directory, emptyEnv); err != nil {
		t.Fatal(err)
	}
}

func TestReadSettingsUsesGameDefaults(t *testing.T) {
	directory := dataDirectory(t, map[string]string{eulaFile: "eula=true"})
	want := Settings{
		Address: ":25565", MaxPlayers: 20, Threshold: 256, Authentication: Online,
		Directory: filepath.Join(directory, "world"), Operators: filepath.Join(directory, operatorsFile),
		Admission: Admission{Whitelist: filepath.Join(directory, whitelistFile), Throttle: 4 * time.Second},
	}
	for range 2 {
		got, err := ReadSettings(directory, emptyEnv)
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Fatalf("ReadSettings() error = %v, diff (-want +got):\n%s", err, diff)
		}
	}
	written, err := readProperties(filepath.Join(directory, propertiesFile))
	if err != nil {
		t.Fatal(err)
	}
	if err := management.ValidateSecret(written.get("management-server-secret", "")); err != nil {
		t.Fatal(err)
	}
	if written.get("server-port", "") != "25565" || written.get("management-server-tls-enabled", "") != "true" {
		t.Fatalf("server.properties = %v, want the defaults filled in", written)
	}
}

func TestReadSettingsParsesServerFiles(t *testing.T) {
	const velocity = "proxies:\n  velocity:\n    enabled: true\n    online-mode: true\n    secret: from file\n"
	for name, tc := range map[string]struct {
		properties, paper, variable string
		want                        func(*Settings)
	}{
		"a server behind a proxy": {
			"server-port=25570\nonline-mode=false\nmax-players=50\nlevel-name=hub\nserver-ip=127.0.0.1\n", velocity, "",
			func(s *Settings) {
				s.Address, s.Authentication, s.MaxPlayers = "127.0.0.1:25570", Offline, 50
				s.Directory, s.ForwardingSecret = "hub", "from file"
			},
		},
		"the variable overrides the file": {"", velocity, "from variable", func(s *Settings) { s.ForwardingSecret = "from variable" }},
		"the variable alone does nothing": {"", "", "from variable", func(*Settings) {}},
		"forwarding without a secret":     {"", "proxies: {velocity: {enabled: true, secret: ''}}", "", func(*Settings) {}},
		"invalid numbers":                 {"max-players=many\nserver-port=", "", "", func(*Settings) {}},
		"everything is compressed":        {"network-compression-threshold=0", "", "", func(s *Settings) { s.Threshold = 1 }},
		"nothing is compressed":           {"network-compression-threshold=-1", "", "", func(s *Settings) { s.Threshold = -1 }},
		"no status":                       {"enable-status=false", "", "", func(s *Settings) { s.Status = IgnoreStatus }},
		"management": {
			"management-server-enabled=true\nmanagement-server-port=25585\nmanagement-server-tls-enabled=false\nmanagement-server-secret=" + testSecret, "", "",
			func(s *Settings) {
				s.Management = &ManagementSettings{Address: "localhost:25585", Secret: testSecret}
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{eulaFile: "eula=true", propertiesFile: tc.properties}
			if tc.paper != "" {
				files[paperFile] = tc.paper
			}
			directory := dataDirectory(t, files)
			want := Settings{Address: ":25565", MaxPlayers: 20, Threshold: 256, Authentication: Online, Directory: "world"}
			tc.want(&want)
			want.Directory, want.Operators = filepath.Join(directory, want.Directory), filepath.Join(directory, operatorsFile)
			want.Admission.Whitelist = filepath.Join(directory, whitelistFile)
			if want.ForwardingSecret == "" {
				want.Admission.Throttle = 4 * time.Second
			}
			got, err := ReadSettings(directory, func(name string) string {
				if name == forwardingVariable {
					return tc.variable
				}
				return ""
			})
			if diff := cmp.Diff(want, got); diff != "" || err != nil {
				t.Fatalf("ReadSettings() error = %v, diff (-want +got):\n%s", err, diff)
			}
		})
	}
}

func TestReadSettingsRejectsInvalidSettings(t *testing.T) {
	const enabled = "management-server-enabled=true\nmanagement-server-tls-enabled=false\nmanagement-server-secret="
	for name, tc := range map[string]struct{ properties, paper, want string }{
		"a short secret":                 {enabled + "abc", "", "has 3 characters, want exactly 40"},
		"a secret with a dash":           {enabled + strings.Replace(testSecret, "a", "-", 1), "", "only letters and digits"},
		"default TLS without a keystore": {"management-server-enabled=true\n", "", "management-server-tls-keystore is empty"},
		"TLS with a keystore":            {"management-server-enabled=true\nmanagement-server-tls-keystore=k.p12\n", "", "does not support TLS"},
		"broken YAML":                    {"", "proxies: [", "reading config/paper-global.yml"},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{eulaFile: "eula=true", propertiesFile: tc.properties}
			if tc.paper != "" {
				files[paperFile] = tc.paper
			}
			if _, err := ReadSettings(dataDirectory(t, files), emptyEnv); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Fatalf("ReadSettings() = %v, want an error with %q", err, tc.want)
			}
		})
	}
}

// The files that the agent prepares must enable forwarding and the management protocol.
func TestPreparedDirectoryStartsTheServer(t *testing.T) {
	spec := serverspec.Spec{
		Server: "lobby-abcde", Group: "lobby", Flavor: serverspec.FlavorPaper, Forwarding: serverspec.ForwardingVelocity,
		Port: 25565, MaxPlayers: 50, OnlineMode: true, AcceptEULA: true,
	}
	files, err := gameconfig.Files(spec, gameconfig.Secrets{Management: testSecret, Forwarding: "f0rward: #ing"}, gameconfig.Overlays{})
	if err != nil {
		t.Fatal(err)
	}
	contents := make(map[string]string)
	for _, file := range files {
		content, err := file.Merge(nil)
		if err != nil {
			t.Fatal(err)
		}
		if content != nil {
			contents[file.Path] = string(content)
		}
	}
	got, err := ReadSettings(dataDirectory(t, contents), emptyEnv)
	if err != nil {
		t.Fatal(err)
	}
	if got.Authentication != Offline || got.MaxPlayers != 50 || got.ForwardingSecret != "f0rward: #ing" || got.Threshold != gameconfig.CompressionThreshold {
		t.Fatalf("settings = %+v, want the prepared values", got)
	}
	if got.Management == nil || got.Management.Secret != testSecret {
		t.Fatalf("Management = %+v, want the prepared secret", got.Management)
	}
}

func TestConsoleRunsCommands(t *testing.T) {
	log := &lockedLog{}
	s := startServer(t, Settings{Log: log})
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "player"})
	waitForServer(t, b)
	for _, line := range []string{"list", "say hello", "kick nobody", "dance", "", "help", "save-all", "kick player"} {
		s.Console(line)
	}
	<-b.Done()
	if lines := strings.Join(b.Lines(), "\n"); !strings.Contains(lines, "[Server] hello") {
		t.Fatalf("chat = %s, want the broadcast", lines)
	}
	s.Console("stop")
	<-s.Done()
	for _, want := range []string{
		"There are 1 of a max of 20 players online: player", noPlayerFound, "Unknown or incomplete command",
		"stop, list", "Saved the game", "player left the game", "Stopping the server",
	} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %q:\n%s", want, log.String())
		}
	}
}
