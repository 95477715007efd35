// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/imagetype"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// imageRelease is the release of itzg/docker-minecraft-server that the project was compared with.
const imageRelease = "docker.io/itzg/minecraft-server:2026.8.1"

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
	// selectedBy names the variables that only the user can set.
	selectedBy string
}

// serverTypes follows scripts/start-configuration of itzg/docker-minecraft-server f61f721. The image
// downloads no dependencies by default, and FabricProxy-Lite 3ac45af depends on Fabric API.
var serverTypes = map[string]software{
	"paper":   {forwards: true},
	"purpur":  {forwards: true},
	"folia":   {forwards: true, ManagementServer: v1alpha1.ManagementServerDisabled},
	"fabric":  {forwards: true, Mods: "fabric-api,fabricproxy-lite"},
	"vanilla": {Forwarding: v1alpha1.ForwardingNone},

	"leaf":       {forwards: true},
	"pufferfish": {forwards: true},

	"auto_curseforge": {selectedBy: "CF_API_KEY and CF_SLUG"},
	"curseforge":      {selectedBy: "CF_SERVER_MOD"},
	"custom":          {selectedBy: "CUSTOM_SERVER"},
	"ftba":            {selectedBy: "FTB_MODPACK_ID"},
	"modrinth":        {selectedBy: "MODRINTH_MODPACK"},

	"arclight": {}, "banner": {}, "bukkit": {}, "crucible": {}, "forge": {}, "gtnh": {}, "ketting": {}, "magma": {},
	"magma_maintained": {}, "mohist": {}, "neoforge": {}, "quilt": {}, "spigot": {}, "spongevanilla": {}, "youer": {},
}

func serverTypeNames() []string { return slices.Sorted(maps.Keys(serverTypes)) }

func softwareOf(serverType string) (software, error) {
	found, ok := serverTypes[strings.ToLower(serverType)]
	if !ok {
		return software{}, fmt.Errorf("--type %q is unknown; use one of %s", serverType, strings.Join(serverTypeNames(), ", "))
	}
	found.Type, found.Flavor = strings.ToUpper(serverType), imagetype.Flavor(serverType)
	return found, nil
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
	if !isMoving(name) && protocol.FindVersion(name) != name || name == "" || isBefore(name, "1.7") {
		return fmt.Errorf("--version %q is not supported; use a version from 1.7 on, such as %s, or latest", name, defaultVersion)
	}
	return nil
}

func isMoving(name string) bool {
	return strings.EqualFold(name, "LATEST") || strings.EqualFold(name, "SNAPSHOT")
}

// isBefore returns false for a name without numbers, such as LATEST.
func isBefore(name, release string) bool {
	parsed, err := version.ParseGeneric(name)
	return err == nil && parsed.LessThan(version.MustParseGeneric(release))
}

// imageFor returns the default image for a Minecraft version. PaperMC/docs 9bca0c0 recommends these versions of
// Java from 1.17 on. Older Forge needs Java 8 (itzg/docker-minecraft-server f61f721, docs/versions/java.md).
func imageFor(name string) string {
	for _, row := range []struct{ before, tag string }{{"1.17", "java8"}, {"1.20.5", "java17"}, {"26.0", "java21"}} {
		if isBefore(name, row.before) {
			return imageRelease + "-" + row.tag
		}
	}
	return imageRelease + "-java25"
}
