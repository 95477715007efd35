// SPDX-License-Identifier: Apache-2.0

package listing

import (
	"cmp"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

// maxMOTDLength is also the limit of a ProxyGroup's MOTD.
const maxMOTDLength = 512

// MOTD returns the game's text for the server list, or "" if the spec does not show it. In
// itzg/docker-minecraft-server 2026.8.1, the variable overrides the file (docs/configuration/server-properties.md).
func MOTD(group *v1alpha1.ServerGroup) string {
	var variable string
	for _, entry := range group.Spec.Env {
		if entry.Name == "MOTD" && entry.Value != nil {
			variable = strings.ReplaceAll(*entry.Value, `\n`, "\n")
		}
	}
	return shorten.Runes(cmp.Or(variable, group.Spec.Server.Properties["motd"]), maxMOTDLength)
}
