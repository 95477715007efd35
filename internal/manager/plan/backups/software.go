// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// Software identifies what runs on a world. Other software may convert the world for good.
type Software struct {
	Image string
	// VersionDigest is a hash of the variables that select the game's version. A change to its form
	// makes stopped worlds wait for a backup after an upgrade.
	VersionDigest string
}

// SoftwareOf returns the software of a group. For a variable from a Secret or a ConfigMap, only the
// reference counts, because the manager does not read the value.
func SoftwareOf(spec *v1alpha1.ServerGroupSpec) Software {
	var lines []string
	for _, variable := range spec.Env {
		if itzg.ChoosesSoftware(variable.Name) {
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
