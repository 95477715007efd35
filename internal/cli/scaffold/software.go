// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// software is what a server type needs in a ServerGroup. An empty field keeps the API's default.
type software struct {
	// Type is the image's variable TYPE.
	Type             string
	Flavor           v1alpha1.Flavor
	Forwarding       v1alpha1.Forwarding
	ManagementServer v1alpha1.ManagementServer
	// Mods are the projects that the image downloads from Modrinth.
	Mods string
	// forwards is set if the proxy can tell the game who a player is.
	forwards bool
	image    itzg.Type
}

func serverTypeNames() []string {
	return strings.Fields(strings.ToLower(strings.Join(itzg.TypeNames(), " ")))
}

func softwareOf(serverType string) (software, error) {
	image := itzg.TypeOf(serverType)
	if !slices.Contains(itzg.TypeNames(), image.Name) {
		return software{}, fmt.Errorf("--type %q is unknown; use one of %s", serverType, strings.Join(serverTypeNames(), ", "))
	}
	found := software{Type: image.Name, Flavor: v1alpha1.Flavor(image.Flavor), image: image}
	switch found.Flavor {
	case v1alpha1.FlavorPaper:
		found.forwards = true
	case v1alpha1.FlavorFabric:
		// The image downloads no dependencies by default, and FabricProxy-Lite 3ac45af depends on Fabric API.
		found.forwards, found.Mods = true, "fabric-api,fabricproxy-lite"
	case v1alpha1.FlavorVanilla:
		found.Forwarding = v1alpha1.ForwardingNone
	case v1alpha1.FlavorCustom:
	}
	if image.BreaksManagement {
		found.ManagementServer = v1alpha1.ManagementServerDisabled
	}
	return found, nil
}

// Unbound returns the variable that the manifest must set to an empty value, or "".
func (s software) Unbound() string { return s.image.Unbound }

// warnings names the variables that only the user can set.
func (s software) warnings() []string {
	var warnings []string
	if len(s.image.Needs) > 0 {
		warnings = append(warnings, "the server starts only after you add "+strings.Join(s.image.Needs, " and ")+" to spec.env")
	}
	if s.image.Modpack {
		warnings = append(warnings, "a modpack may turn the whitelist on; if it does, type whitelist add NAME in kubectl spawnery console")
	}
	return warnings
}

// releases returns the Minecraft releases that the proxy supports, oldest first.
func releases() (protocol.Releases, error) {
	table, err := protocol.DefaultTable()
	if err != nil {
		return nil, fmt.Errorf("reading the supported versions: %w", err)
	}
	return table.Releases(), nil
}

// checkVersion accepts what the image's variable VERSION takes, from Minecraft 1.7 on.
func checkVersion(name string) error {
	if !itzg.IsMoving(name) && protocol.FindVersion(name) != name || name == "" || itzg.IsBefore(name, "1.7") {
		return fmt.Errorf("--version %q is not supported; use version 1.7 or later, such as %s, or latest", name, defaultVersion)
	}
	return nil
}
