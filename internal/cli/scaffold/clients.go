// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// newestRelease returns the version that a launcher starts by default.
func newestRelease() string {
	_, release := protocol.NewestBuiltIn()
	return release
}

// defaultVersion returns the version that replaces the flag's default, or "". Only vanilla exists as soon as a release does.
func (s software) defaultVersion() string {
	if s.Flavor == v1alpha1.FlavorVanilla {
		return newestRelease()
	}
	return s.image.Minecraft
}

// ViaVersion reports whether the servers get that plugin, so that the newest client can join until Paper has a stable
// build for it. ViaVersion/ViaVersion 5.13.2 translates from 26.4.1 to 26.3.
func (n network) ViaVersion() bool {
	return n.Software.Type == "PAPER" && n.Version == itzg.NewestStablePaper && n.Version != newestRelease()
}

// clientNote says what players must select in their launcher. It is empty if the default works, or if a modpack decides.
func (n network) clientNote() string {
	switch {
	case n.ViaVersion():
		return fmt.Sprintf("Paper has no stable build for Minecraft %s, so this runs %s with ViaVersion; players must select %[1]s (Latest release) or %[2]s",
			newestRelease(), n.Version)
	case n.Software.image.Modpack || !protocol.IsNewer(newestRelease(), n.Version):
		return ""
	}
	return fmt.Sprintf("players must select Minecraft %s in their launcher, instead of the latest release", n.Version)
}
