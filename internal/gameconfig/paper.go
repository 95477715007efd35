// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const (
	// paperGlobalPath is the global config file of Paper and its forks since 1.19.
	paperGlobalPath = "config/paper-global.yml"
	spigotPath      = "spigot.yml"
	bukkitPath      = "bukkit.yml"

	paperSecret     = "proxies.velocity.secret"
	paperBungeeCord = "proxies.bungee-cord.enabled"
	paperThrottle   = "misc.connection-throttle"
)

// paperFile holds the operator's values for one of Paper's YAML files.
type paperFile struct {
	// always holds the settings that are written even if the file does not have the key.
	always []setting
	// ifPresent holds the settings that are written only if the file has the key. Their values
	// equal Paper's defaults.
	ifPresent []setting
}

// noThrottle is the bukkit.yml of a game that sees all players come from a few addresses.
var noThrottle = paperFile{always: []setting{{"settings.connection-throttle", "-1"}}}

// paperFiles returns the operator's settings for each of Paper's files, as of PaperMC/Paper 6c8d413
// (26.2). It turns bungeecord and proxy-protocol off, because with either setting Paper refuses
// every login from the proxies. Without forwarding it also turns the connection throttle off,
// because Paper then limits logins per address, and all logins come from a few proxies. The old files
// are written for every version, because only the running game shows which files it reads.
func paperFiles(spec serverspec.Spec, secrets Secrets) map[string]paperFile {
	global := paperFile{ifPresent: []setting{{"proxies.proxy-protocol", "false"}}}
	files := map[string]paperFile{spigotPath: {ifPresent: []setting{{"settings.bungeecord", "false"}}}}
	switch spec.Forwarding {
	case serverspec.ForwardingNone, serverspec.ForwardingGame:
		global.ifPresent = append(global.ifPresent, setting{"proxies.velocity.enabled", "false"})
		files[bukkitPath] = noThrottle
	case serverspec.ForwardingVelocity:
		global.always = []setting{
			{"proxies.velocity.enabled", "true"},
			{"proxies.velocity.online-mode", strconv.FormatBool(spec.OnlineMode)},
			{paperSecret, secrets.Forwarding},
		}
	}
	if addsMergedKeys(spec) {
		global.always = append(global.always, mergedSettings...)
	} else {
		global.ifPresent = append(global.ifPresent, mergedSettings...)
	}
	files[paperGlobalPath] = global
	return files
}

func (f paperFile) fixed() []setting { return slices.Concat(f.always, f.ifPresent) }

// merge sets the operator's values and keeps the rest of the file, including comments.
func (f paperFile) merge(existing []byte) ([]byte, error) {
	document, err := readYAML(existing)
	if err != nil {
		return nil, err
	}
	for _, s := range f.always {
		if err := addKey(document, strings.Split(s.key, ".")); err != nil {
			return nil, err
		}
	}
	if !setPresent(document, f.fixed()) {
		return existing, nil
	}
	return writeYAML(document)
}

// setPresent sets the keys that the document already has, and reports whether any value changed.
// Like Bukkit, it treats the key a.b as the key b in the section a.
func setPresent(document *yaml.Node, settings []setting) bool {
	changed := false
	for _, found := range yamlLeaves(document) {
		value, fixed := valueOf(settings, found.key)
		if !fixed {
			continue
		}
		want := &yaml.Node{Kind: yaml.ScalarNode, Value: value}
		if found.key == paperSecret {
			want.Tag, want.Style = stringTag, yaml.DoubleQuotedStyle
		}
		changed = mergeYAML(found.node, want) || changed
	}
	return changed
}

// addKey ensures that path leads to a single value. It adds missing sections and keys.
func addKey(document *yaml.Node, path []string) error {
	if len(document.Content) == 0 {
		document.Kind, document.Content = yaml.DocumentNode, []*yaml.Node{{Kind: yaml.MappingNode}}
	}
	node := document.Content[0]
	for depth, key := range path {
		if isNull(node) {
			replaceValue(node, &yaml.Node{Kind: yaml.MappingNode})
		}
		if node.Kind != yaml.MappingNode {
			section := cmp.Or(strings.Join(path[:depth], "."), "the file")
			return fmt.Errorf("%s must be a map of settings, but line %d has a list or a single value", section, node.Line)
		}
		node = child(node, key)
	}
	node.Content = nil
	return nil
}

// child returns the value of a key in a mapping. If the key is missing, it is added with an empty
// value.
func child(mapping *yaml.Node, name string) *yaml.Node {
	for key, value := range entries(mapping) {
		if key.Value == name {
			return value
		}
	}
	value := &yaml.Node{Kind: yaml.ScalarNode, Tag: nullTag}
	appendEntry(mapping, &yaml.Node{Kind: yaml.ScalarNode, Tag: stringTag, Value: name}, value)
	return value
}
