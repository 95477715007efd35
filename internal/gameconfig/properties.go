// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const (
	serverPropertiesPath = "server.properties"
	managementHostKey    = "management-server-host"
	levelKey             = "level-name"
	defaultLevel         = "world"
)

// CompressionThreshold is the packet size in bytes at which compression starts. Proxies and servers
// use the same value, so that the proxy does not have to compress packets again.
const CompressionThreshold = 256

// setting is a key and its value. Sections of a key are joined by dots.
type setting struct{ key, value string }

// mergeServerProperties builds server.properties from four sources. From lowest to highest
// priority, they are the defaults, the existing file, the user's properties and the operator's
// fixed values.
func mergeServerProperties(spec serverspec.Spec, secrets Secrets, existing []byte) ([]byte, error) {
	if err := CheckProperties(spec.Properties); err != nil {
		return nil, err
	}
	merged, err := parseGameProperties(existing)
	if err != nil {
		return nil, err
	}
	var settings []setting
	for _, s := range defaultProperties(spec) {
		if _, found := merged.get(s.key); !found {
			settings = append(settings, s)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(spec.Properties)) {
		settings = append(settings, setting{key, spec.Properties[key]})
	}
	settings = append(settings, fixedProperties(spec, secrets)...)
	return setProperties(merged, settings)
}

// defaultProperties returns the values for keys that the user has not set.
func defaultProperties(spec serverspec.Spec) []setting {
	defaults := []setting{
		{"motd", spec.Server},
		// Unauthenticated players cannot sign their chat messages.
		{"enforce-secure-profile", strconv.FormatBool(spec.OnlineMode)},
	}
	if spec.Forwarding == serverspec.ForwardingGame {
		// The game chooses white-list, because players may reach it without a proxy. itzg's image turns the
		// whitelist off only in a file that it creates (itzg/docker-minecraft-server f61f721, start-setupServerProperties).
		return defaults
	}
	// The game's default is true since 26.3 (PaperMC/Paper de813c9), and an empty whitelist refuses every player.
	return append(defaults, setting{"white-list", "false"})
}

// fixedProperties returns the values that the network needs in order to work.
func fixedProperties(spec serverspec.Spec, secrets Secrets) []setting {
	return []setting{
		{"server-port", strconv.Itoa(int(spec.Port))},
		{"server-ip", ""},
		{"online-mode", strconv.FormatBool(spec.GameIsOnline())},
		{"max-players", strconv.Itoa(int(spec.MaxPlayers))},
		{"enable-status", "true"},
		{"prevent-proxy-connections", "false"},
		{"accepts-transfers", "false"},
		{"network-compression-threshold", strconv.Itoa(CompressionThreshold)},
		{"management-server-enabled", strconv.FormatBool(!spec.ManagementDisabled)},
		{managementHostKey, managementHost},
		{"management-server-port", strconv.Itoa(int(spec.ManagementPort()))},
		{"management-server-secret", secrets.Management},
		// With TLS and no keystore, the game fails to start. The traffic stays inside the pod.
		{"management-server-tls-enabled", "false"},
	}
}

// CheckProperties returns an error that names each reserved key in the user's properties, and what
// to use instead.
func CheckProperties(properties map[string]string) error {
	var problems []error
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		if strings.TrimSpace(key) == "" {
			problems = append(problems, errors.New("spec.server.properties has an entry without a name"))
		}
		for _, reserved := range ReservedProperties() {
			if reserved.matches(key) {
				problems = append(problems, fmt.Errorf("%s cannot be set in spec.server.properties: %s", key, reserved.Hint))
			}
		}
	}
	return JoinProblems(problems)
}

func (r ReservedKey) matches(name string) bool {
	if prefix, wildcard := strings.CutSuffix(r.Name, "*"); wildcard {
		return strings.HasPrefix(name, prefix)
	}
	return name == r.Name
}

func setProperties(into *propertiesFile, settings []setting) ([]byte, error) {
	for _, s := range settings {
		into.set(propertyLine{setting: s})
	}
	return into.write()
}

// ReadProperties returns the values in the content of a server.properties. An invalid file has none.
func ReadProperties(content []byte) map[string]string {
	file, err := parseProperties(content)
	if err != nil {
		return map[string]string{}
	}
	return file.values()
}

// LevelName returns the directory of the main world, given the content of server.properties. It
// returns the game's default if the file is missing or invalid.
func LevelName(content []byte) string { return cmp.Or(ReadProperties(content)[levelKey], defaultLevel) }

// WithLevelName returns the content of a server.properties with another main world.
func WithLevelName(content []byte, name string) ([]byte, error) {
	file, err := parseGameProperties(content)
	if err != nil {
		return nil, err
	}
	return setProperties(file, []setting{{levelKey, name}})
}

// WithWhitelistOf returns the content of a server.properties with the switches of the whitelist that another has.
func WithWhitelistOf(content, other []byte) ([]byte, error) {
	own, wanted := ReadProperties(content), ReadProperties(other)
	var changed []setting
	for _, key := range []string{"white-list", "enforce-whitelist"} {
		if value, found := wanted[key]; found && value != own[key] {
			changed = append(changed, setting{key, value})
		}
	}
	if len(changed) == 0 {
		return content, nil
	}
	file, err := parseGameProperties(content)
	if err != nil {
		return nil, err
	}
	return setProperties(file, changed)
}

// ChosenProperties returns the properties that the user or the operator has set, without the operator's
// secret. It expects overlays that File.Merge accepts.
func ChosenProperties(spec serverspec.Spec, overlays Overlays) map[string]string {
	chosen := map[string]string{}
	maps.Copy(chosen, spec.Properties)
	maps.Copy(chosen, overlaidProperties(overlays))
	for _, s := range fixedProperties(spec, Secrets{}) {
		chosen[s.key] = s.value
	}
	delete(chosen, "management-server-secret")
	return chosen
}

// overlaidProperties returns the keys that overlays set in server.properties.
func overlaidProperties(overlays Overlays) map[string]string {
	overlaid := map[string]string{}
	for _, overlay := range overlays.Files {
		if overlay.Path == serverPropertiesPath {
			for key, value := range ReadProperties(overlay.Content) {
				overlaid[key], _ = overlays.Values.replace(value)
			}
		}
	}
	return overlaid
}
