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

const modsSeparator = "."

// Software identifies what runs on a world. Other software may convert the world for good.
type Software struct {
	Image string
	// VersionDigest is a hash of the variables that select the game's version, and one of those that list
	// mods. A change to its form makes stopped worlds wait for a backup after an upgrade.
	VersionDigest string
}

// SoftwareOf returns the software of a group. For a variable from a Secret or a ConfigMap, only the
// reference counts, because the manager does not read the value.
func SoftwareOf(spec *v1alpha1.ServerGroupSpec) Software {
	var lines, mods []string
	for _, variable := range spec.Env {
		from := cmp.Or(variable.ValueFrom, &v1alpha1.EnvVarSource{})
		line := func() string {
			return fmt.Sprintf("%q", []string{
				variable.Name, *cmp.Or(variable.Value, new("")),
				from.SecretKeyRef.Name, from.SecretKeyRef.Key, from.ConfigMapKeyRef.Name, from.ConfigMapKeyRef.Key,
			})
		}
		if itzg.ChoosesSoftware(variable.Name) {
			lines = append(lines, line())
		} else if itzg.ListsMods(variable.Name) {
			mods = append(mods, line())
		}
	}
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	software := Software{Image: spec.Image, VersionDigest: hex.EncodeToString(sum[:8])}
	if len(mods) > 0 {
		slices.Sort(mods)
		sum = sha256.Sum256([]byte(strings.Join(mods, "\n")))
		software.VersionDigest += modsSeparator + hex.EncodeToString(sum[:4])
	}
	return software
}

// Continues reports whether a world that has run the recorded software needs no backup for s. A record without
// mods may be from a release that recorded none, and a first mod removes nothing.
func (s Software) Continues(recorded Software) bool {
	withoutMods, _, _ := strings.Cut(s.VersionDigest, modsSeparator)
	return s == recorded || recorded == Software{Image: s.Image, VersionDigest: withoutMods}
}
