// SPDX-License-Identifier: Apache-2.0

// Package imagetype knows the values of the variable TYPE, in any letter case. It follows
// scripts/start-configuration of itzg/docker-minecraft-server f61f721.
package imagetype

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Flavor returns the flavor of a type. It is Custom for a type whose files the agent does not know.
func Flavor(serverType string) v1alpha1.Flavor {
	switch strings.ToUpper(serverType) {
	case "PAPER", "PURPUR", "FOLIA", "PUFFERFISH", "LEAF":
		return v1alpha1.FlavorPaper
	case "FABRIC":
		return v1alpha1.FlavorFabric
	case "VANILLA":
		return v1alpha1.FlavorVanilla
	}
	return v1alpha1.FlavorCustom
}

// IsModpack reports whether a type installs a modpack, which decides the software and its version.
func IsModpack(serverType string) bool {
	return slices.Contains([]string{"AUTO_CURSEFORGE", "CURSEFORGE", "FTB", "FTBA", "GTNH", "MODRINTH"}, strings.ToUpper(serverType))
}
