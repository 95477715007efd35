// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// versionVariable matches the variables that select the game's version, its server software or its
// modpack in itzg/docker-minecraft-server 2026.8.1 (scripts/start-configuration and start-deploy*).
// A change to it, or to the form of the digest, makes stopped worlds wait for a backup after an upgrade.
var versionVariable = regexp.MustCompile(`VERSION|MODPACK|_DOWNLOAD_URL$|^(TYPE|MOD_PLATFORM|CUSTOM_SERVER|GENERIC_PACKS?|PACKWIZ_URL|` +
	`CF_(SLUG|PAGE_URL|FILE_ID|FILENAME_MATCHER|SERVER_MOD))$`)

// Software identifies what runs on a world. Other software may convert the world for good.
type Software struct {
	Image string
	// VersionDigest is a hash of the variables that select the game's version.
	VersionDigest string
}

// SoftwareOf returns the software of a group. For a variable from a Secret or a ConfigMap, only the
// reference counts, because the manager does not read the value.
func SoftwareOf(spec *v1alpha1.ServerGroupSpec) Software {
	var lines []string
	for _, variable := range spec.Env {
		if versionVariable.MatchString(variable.Name) {
			from := cmp.Or(variable.ValueFrom, &v1alpha1.EnvVarSource{})
			lines = append(lines, fmt.Sprintf("%q", []string{
				variable.Name, *cmp.Or(variable.Value, new("")),
				from.SecretKeyRef.Name, from.SecretKeyRef.Key, from.ConfigMapKeyRef.Name, from.ConfigMapKeyRef.Key,
			}))
		}
	}
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return Software{Image: spec.Image, VersionDigest: hex.EncodeToString(sum[:8])}
}
