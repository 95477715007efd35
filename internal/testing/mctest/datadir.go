// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/magiconair/properties"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
)

// ErrEULA means that the EULA is not accepted in the data directory. A real server logs this and
// exits with code 0.
var ErrEULA = errors.New("you need to agree to the EULA in order to run the server, go to eula.txt for more info")

const (
	propertiesFile = "server.properties"
	eulaFile       = "eula.txt"
	operatorsFile  = "ops.json"
	bansFile       = "banned-players.json"
	whitelistFile  = "whitelist.json"
	paperFile      = "config/paper-global.yml"
	spigotFile     = "spigot.yml"
	bukkitFile     = "bukkit.yml"
	// forwardingVariable is the environment variable that overrides the forwarding secret in
	// paper-global.yml.
	forwardingVariable = "PAPER_VELOCITY_SECRET"
	// SessionServerVariable is the environment variable with the session server's URL. Only the double has it.
	SessionServerVariable = "DOUBLE_SESSION_SERVER"
)

// ReadSettings reads the settings from the data directory and the environment, like a real server.
// It also creates a missing eula.txt and rewrites server.properties with the defaults filled in. It
// returns an error for settings that would prevent a real server from starting.
func ReadSettings(directory string, getenv func(string) string) (Settings, error) {
	if err := checkEULA(directory); err != nil {
		return Settings{}, err
	}
	props, err := readProperties(filepath.Join(directory, propertiesFile))
	if err != nil {
		return Settings{}, err
	}
	settings := Settings{
		Address:    net.JoinHostPort(props.get("server-ip", ""), strconv.Itoa(props.number("server-port", 25565))),
		MaxPlayers: props.number("max-players", 20),
		Directory:  filepath.Join(directory, props.get("level-name", "world")),
		Operators:  filepath.Join(directory, operatorsFile),
		Threshold:  props.number("network-compression-threshold", 256),
		RCON:       props.rcon(),
		Seed:       props.get("level-seed", ""),
	}
	if settings.Threshold == 0 {
		// The thresholds 0 and 1 both compress every packet. Use 1, because 0 selects the default
		// in Settings.
		settings.Threshold = 1
	}
	if props.boolean("online-mode", true) {
		settings.Authentication, settings.SessionServer = Online, getenv(SessionServerVariable)
	}
	if !props.boolean("enable-status", true) {
		settings.Status = IgnoreStatus
	}
	if settings.Management, err = props.management(); err != nil {
		return Settings{}, err
	}
	paper, err := readPaper(directory, getenv("VERSION"))
	if err != nil {
		return Settings{}, err
	}
	settings.ForwardingSecret = paper.forwardingSecret(getenv)
	settings.Admission = paper.admission(settings.ForwardingSecret)
	// The whitelist is on by default since 26.3 (PaperMC/Paper de813c9, DedicatedServerProperties).
	if props.boolean("white-list", !itzg.IsBefore(getenv("VERSION"), "26.3")) {
		settings.Admission.Whitelist = filepath.Join(directory, whitelistFile)
	}
	return settings, props.store()
}

func checkEULA(directory string) error {
	path := filepath.Join(directory, eulaFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		text := "#By changing the setting below to TRUE you are indicating your agreement to our EULA.\neula=false\n"
		if err := os.WriteFile(path, []byte(text), 0o664); err != nil {
			return fmt.Errorf("writing eula.txt: %w", err)
		}
		return ErrEULA
	}
	if err != nil {
		return fmt.Errorf("reading eula.txt: %w", err)
	}
	response, err := parseProperties(data)
	if err != nil {
		return fmt.Errorf("parsing eula.txt: %w", err)
	}
	if agreed, _ := response.Get("eula"); !strings.EqualFold(agreed, "true") {
		return ErrEULA
	}
	return nil
}

// parseProperties parses Java's properties format. Like the game, it falls back to ISO 8859-1 if
// the data is not valid UTF-8.
func parseProperties(data []byte) (*properties.Properties, error) {
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	if !utf8.Valid(data) {
		loader.Encoding = properties.ISO_8859_1
	}
	return loader.LoadBytes(data)
}

// serverProperties is the content of server.properties. Reading a missing key stores its default,
// because the game writes back every key that it reads.
type serverProperties struct {
	path string
	*properties.Properties
}

func readProperties(path string) (*serverProperties, error) {
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading %s: %w", propertiesFile, err)
	}
	parsed, err := parseProperties(data)
	if err != nil {
		return nil, fmt.Errorf("parsing %s: %w", propertiesFile, err)
	}
	return &serverProperties{path: path, Properties: parsed}, nil
}

func (p *serverProperties) get(key, fallback string) string {
	if value, ok := p.Get(key); ok {
		return strings.TrimSpace(value)
	}
	_, _, _ = p.Set(key, fallback)
	return fallback
}

// number returns an integer property. Like the game, it returns the default for an invalid value.
func (p *serverProperties) number(key string, fallback int) int {
	if n, err := strconv.Atoi(p.get(key, strconv.Itoa(fallback))); err == nil {
		return n
	}
	return fallback
}

func (p *serverProperties) boolean(key string, fallback bool) bool {
	return strings.EqualFold(p.get(key, strconv.FormatBool(fallback)), "true")
}

// management returns the management settings, or an error if a real server would not start with
// them. It also rejects TLS, which Server does not support.
func (p *serverProperties) management() (*ManagementSettings, error) {
	enabled := p.boolean("management-server-enabled", false)
	host := p.get("management-server-host", "localhost")
	port := p.number("management-server-port", 0)
	secret := p.get("management-server-secret", "")
	encrypted := p.boolean("management-server-tls-enabled", true)
	keystore := p.get("management-server-tls-keystore", "")
	if secret == "" {
		secret = newSecret()
		_, _, _ = p.Set("management-server-secret", secret)
	}
	switch err := management.ValidateSecret(secret); {
	case !enabled:
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("%s: management-server-secret: %w", propertiesFile, err)
	case encrypted && keystore == "":
		return nil, fmt.Errorf("%s: management-server-tls-enabled is true, but management-server-tls-keystore is empty", propertiesFile)
	case encrypted:
		return nil, fmt.Errorf("%s: management-server-tls-enabled is true, but the double does not support TLS", propertiesFile)
	}
	return &ManagementSettings{Address: net.JoinHostPort(host, strconv.Itoa(port)), Secret: secret}, nil
}

func newSecret() string { return (rand.Text() + rand.Text())[:management.SecretLength] }

// store rewrites server.properties. The real game also rewrites it at every start.
func (p *serverProperties) store() error {
	var b bytes.Buffer
	b.WriteString("#Minecraft server properties\n")
	p.WriteSeparator = "="
	if _, err := p.WriteComment(&b, "#", properties.UTF8); err != nil {
		return fmt.Errorf("writing %s: %w", propertiesFile, err)
	}
	if err := os.WriteFile(p.path, b.Bytes(), 0o664); err != nil {
		return fmt.Errorf("writing %s: %w", propertiesFile, err)
	}
	return nil
}

// paperSettings contains the settings that Server reads from paper-global.yml, spigot.yml and
// bukkit.yml.
type paperSettings struct {
	global struct {
		Version int `json:"_version"`
		Misc    struct {
			ThrottleMillis int `json:"connection-throttle"`
		} `json:"misc"`
		Proxies struct {
			BungeeCord struct {
				Enabled bool `json:"enabled"`
			} `json:"bungee-cord"`
			ProxyProtocol bool `json:"proxy-protocol"`
			Velocity      struct {
				Enabled bool   `json:"enabled"`
				Secret  string `json:"secret"`
			} `json:"velocity"`
		} `json:"proxies"`
	}
	spigot struct {
		Settings struct {
			BungeeCord bool `json:"bungeecord"`
		} `json:"settings"`
	}
	bukkit struct {
		Settings struct {
			ThrottleMillis int `json:"connection-throttle"`
		} `json:"settings"`
	}
}

// readPaper leaves the values that count in global. Since 26.4, those of paper-global.yml win, and the other
// files only fill the gaps of one before version 32 (PaperConfigurationsInitializer in PaperMC/Paper 83ba4d0e86).
// Unlike Paper, it does not move those files away.
func readPaper(directory, version string) (paperSettings, error) {
	const defaultThrottle, mergedVersion = 4000, 32
	var paper paperSettings
	paper.bukkit.Settings.ThrottleMillis = defaultThrottle
	for name, into := range map[string]any{paperFile: &paper.global, spigotFile: &paper.spigot, bukkitFile: &paper.bukkit} {
		if err := readYAML(directory, name, into); err != nil {
			return paperSettings{}, err
		}
	}
	global, isOld := &paper.global, itzg.IsBefore(version, "26.4")
	global.Misc.ThrottleMillis, global.Proxies.BungeeCord.Enabled = defaultThrottle, false
	if isOld || global.Version < mergedVersion {
		global.Misc.ThrottleMillis, global.Proxies.BungeeCord.Enabled = paper.bukkit.Settings.ThrottleMillis, paper.spigot.Settings.BungeeCord
	}
	if isOld {
		return paper, nil
	}
	err := readYAML(directory, paperFile, global)
	return paper, err
}

// readYAML keeps the values that the file lacks. The file may be missing.
func readYAML(directory, name string, into any) error {
	data, err := os.ReadFile(filepath.Join(directory, name))
	if err == nil {
		err = yaml.Unmarshal(data, into)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("reading %s: %w", name, err)
	}
	return nil
}

// forwardingSecret returns "" if forwarding is off. As in Paper, an empty secret turns forwarding
// off.
func (p paperSettings) forwardingSecret(getenv func(string) string) string {
	velocity := p.global.Proxies.Velocity
	if !velocity.Enabled {
		return ""
	}
	return cmp.Or(getenv(forwardingVariable), velocity.Secret)
}

// admission returns the admission rules. The connection throttle applies only if BungeeCord and
// Velocity forwarding are both off, as in CraftServer.getConnectionThrottle of PaperMC/Paper
// 6c8d413.
func (p paperSettings) admission(forwardingSecret string) Admission {
	rules := Admission{BungeeCord: p.global.Proxies.BungeeCord.Enabled, ProxyProtocol: p.global.Proxies.ProxyProtocol}
	if !rules.BungeeCord && forwardingSecret == "" {
		rules.Throttle = time.Duration(max(0, p.global.Misc.ThrottleMillis)) * time.Millisecond
	}
	return rules
}
