// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// wayBack leads from a group's software to the one that last ran a world.
type wayBack struct {
	group *v1alpha1.ServerGroup
	// now is the group's software, and last is the snapshot's. then is what the group's must become.
	now, last, then serverspec.Software
	// unknown names what the owner must set, because the snapshot does not record it.
	unknown []string
}

// findWayBack returns nil unless a group is known to have other software. The group may be nil.
func findWayBack(group *v1alpha1.ServerGroup, last v1alpha1.WorldSoftware) *wayBack {
	if group == nil {
		return nil
	}
	way := &wayBack{group: group, now: podspec.SoftwareOfGroup(group), last: serverspec.Software(last), then: serverspec.Software(last)}
	way.now.Version = cmp.Or(way.now.Version, group.Status.Game.Version)
	if last.Image == "" {
		way.then.Image, way.then.Variables = way.now.Image, way.now.Variables
	}
	if isVersion(last.Version) && !isVersion(last.Variables[itzg.VersionVariable]) {
		way.pinVersion()
	}
	for _, name := range way.changed() {
		if serverspec.IsHidden(way.then.Variables[name]) {
			way.unknown = append(way.unknown, name)
		}
	}
	if len(way.unknown) == 0 && way.then.SameSettings(way.now) {
		return nil
	}
	return way
}

func isVersion(text string) bool { return text != "" && protocol.FindVersion(text) == text }

// pinVersion sets VERSION for a world whose version came from LATEST or from elsewhere. The old value
// would not bring the old version back.
func (w *wayBack) pinVersion() {
	env := itzg.Env{}
	for name, value := range w.then.Variables {
		env[name] = itzg.Value{Text: value, FromSource: serverspec.IsHidden(value)}
	}
	same, moved := w.then.SameSettings(w.now), w.now.Version != "" && w.now.Version != w.then.Version
	switch {
	case same && !moved, !env.Has(itzg.VersionVariable) && !itzg.IsImage(w.then.Image):
	case !itzg.TypeOf(env.Type()).Modpack:
		pinned := map[string]string{}
		maps.Copy(pinned, w.then.Variables)
		pinned[itzg.VersionVariable] = w.then.Version
		w.then.Variables = pinned
	case same || env.Unpinned() != "":
		w.unknown = append(w.unknown, cmp.Or(env.Unpinned(), "the modpack's version"))
	}
}

// changed returns the sorted names of the variables that get another value, or are added.
func (w *wayBack) changed() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(w.then.Variables)), func(name string) bool {
		value, found := w.now.Variables[name]
		return found && value == w.then.Variables[name]
	})
}

// removed returns the sorted names of the variables that the world did not have.
func (w *wayBack) removed() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(w.now.Variables)), func(name string) bool {
		_, found := w.then.Variables[name]
		return found
	})
}

// confirmation returns the version that the manager might hold, or "". During a hold, the world would
// start on its restored claim with the newer version.
func (w *wayBack) confirmation() string {
	version, allowed := w.then.Variables[itzg.VersionVariable], &w.group.Status.AllowedVersion
	if !isVersion(version) || authentication.InEffect(w.group).RunsAnyVersion() || version == allowed.Value || version == allowed.Previous {
		return ""
	}
	return version
}

// hasOtherWorlds reports whether the group's software also runs other worlds than that of an ordinal.
func (w *wayBack) hasOtherWorlds(ordinal int32) bool {
	return ordinal > 0 || ptr.Deref(w.group.Spec.Replicas, 0) > 1
}

// notice says that the software differs.
func (w *wayBack) notice() string {
	return fmt.Sprintf("ServerGroup %s runs different software from the snapshot. A newer version converts a world irreversibly.\n"+
		"  snapshot: %s\n  group:    %s\n\n", w.group.Name, describeSoftware(w.last), describeSoftware(w.now))
}

func describeSoftware(software serverspec.Software) string {
	parts := []string{"Minecraft " + cmp.Or(software.Version, "of unknown version"), "image " + cmp.Or(software.Image, "unknown")}
	for _, name := range slices.Sorted(maps.Keys(software.Variables)) {
		parts = append(parts, name+"="+software.Variables[name])
	}
	return strings.Join(parts, ", ")
}
