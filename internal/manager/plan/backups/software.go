// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// WorldBackupStatus.VersionDigest has the form VERSION[.MODS][+UPDATE][*], because 1,000 worlds must fit into one object.
const (
	modsSeparator   = "."
	updateSeparator = "+"
	backedUpMark    = "*"
	updateBase      = 36
)

// Software identifies what runs on a world. Other software may convert the world for good.
type Software struct {
	Image string
	// VersionDigest is a hash of the variables that select the game's version, and one of those that list
	// mods. A change to its form makes stopped worlds wait for a backup after an upgrade.
	VersionDigest string
	// Update is the last request for an update, in Unix seconds, or 0.
	Update int64
}

// SoftwareOf returns the software of a group. For a variable from a Secret or a ConfigMap, only the
// reference counts, because the manager does not read the value.
func SoftwareOf(spec *v1alpha1.ServerGroupSpec, update int64) Software {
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
	software := Software{Image: spec.Image, VersionDigest: hex.EncodeToString(sum[:8]), Update: update}
	if len(mods) > 0 {
		slices.Sort(mods)
		sum = sha256.Sum256([]byte(strings.Join(mods, "\n")))
		software.VersionDigest += modsSeparator + hex.EncodeToString(sum[:4])
	}
	return software
}

// allows reports whether the recorded software s lets wanted start. A request that is withdrawn changes nothing.
func (s Software) allows(wanted Software) bool {
	return s.hasSpecOf(wanted) && s.Update >= wanted.Update
}

func (s Software) hasSpecOf(other Software) bool {
	return s.Image == other.Image && s.VersionDigest == other.VersionDigest
}

// Clearance is the software that may start on a world.
type Clearance struct {
	Software

	// BackedUp is true if the world was backed up for it, and no game has been Ready since.
	BackedUp bool
}

// ClearanceOf reads a world's entry in the group's status.
func ClearanceOf(world *v1alpha1.WorldBackupStatus) Clearance {
	packed, backedUp := strings.CutSuffix(world.VersionDigest, backedUpMark)
	digest, request, _ := strings.Cut(packed, updateSeparator)
	// A missing request gives 0.
	update, _ := strconv.ParseInt(request, updateBase, 64)
	return Clearance{Software{world.Image, digest, update}, backedUp}
}

// Packed returns the value of WorldBackupStatus.VersionDigest.
func (c Clearance) Packed() string {
	packed := c.VersionDigest
	if c.Update != 0 {
		packed += updateSeparator + strconv.FormatInt(c.Update, updateBase)
	}
	if c.BackedUp {
		packed += backedUpMark
	}
	return packed
}

// ClearanceFor returns what a group's status records for the claim of an ordinal, and whether wanted may start on it.
// By default, a world whose last software is unknown needs no backup, because its prepare container finds a change.
func ClearanceFor(group *v1alpha1.ServerGroup, ordinal int32, claim string, wanted Software) (Clearance, bool) {
	policy, isKnown := &group.Spec.Backup, false
	if !policy.GuardsChanges() {
		return Clearance{}, true
	}
	for i := range group.Status.Backup.Worlds {
		world := &group.Status.Backup.Worlds[i]
		if recorded := ClearanceOf(world); world.ClaimName == claim && recorded.allows(wanted) {
			return recorded, true
		}
		isKnown = isKnown || world.Image != "" && (world.ClaimName == claim || world.Ordinal != nil && *world.Ordinal == ordinal)
	}
	return Clearance{}, policy.BeforeImageChange == nil && !isKnown
}
