// SPDX-License-Identifier: Apache-2.0

package joinable

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Allow returns the next status.allowedVersion of a group. It holds a change of VERSION to a version that
// no proxy admits. The first value of a group is always allowed, so an upgrade stops no world.
func Allow(group *v1alpha1.ServerGroup, proxies Proxies) v1alpha1.AllowedVersion {
	if group.IsEphemeral() {
		return v1alpha1.AllowedVersion{}
	}
	record, wanted := group.Status.AllowedVersion, podspec.VersionOf(group)
	safe := []string{record.Value, record.Previous, group.Status.Game.Version, group.Annotations[v1alpha1.AnnotationConfirmVersion]}
	// A hold does not end just because the proxies are not connected.
	admitted := group.GameAuthenticates() || proxies.releases().Has(wanted) && (len(proxies) > 0 || record.Held != wanted)
	if record.SpecHash == "" || !IsLiteral(wanted) || slices.Contains(safe, wanted) || admitted {
		if wanted != record.Value {
			record.Previous = record.Value
		}
		return v1alpha1.AllowedVersion{Value: wanted, Previous: record.Previous, SpecHash: specHash(group)}
	}
	record.Held = wanted
	return record
}

// IsLiteral reports whether a value of VERSION names one Minecraft version, unlike LATEST.
func IsLiteral(value string) bool { return value != "" && protocol.FindVersion(value) == value }

func specHash(group *v1alpha1.ServerGroup) string {
	return podspec.Digest(podspec.ResolveServer(&v1alpha1.Network{}, &v1alpha1.ServerGroup{Spec: group.Spec}))
}

// InEffect returns the group from which pods are built. During a hold, that is a copy with the allowed
// VERSION, so that worlds keep starting. If other pod settings have changed too, they may need the new
// version. The group is then returned as it is, and MayStart is false for it.
func InEffect(group *v1alpha1.ServerGroup, record v1alpha1.AllowedVersion) *v1alpha1.ServerGroup {
	if record.Held != "" && record.Held == podspec.VersionOf(group) {
		if earlier := podspec.WithVersion(group, record.Value); specHash(earlier) == record.SpecHash {
			return earlier
		}
	}
	return group
}

// MayStart reports whether a world may start with the VERSION of a group.
func MayStart(group *v1alpha1.ServerGroup, record v1alpha1.AllowedVersion) bool {
	return record.SpecHash == "" || record.Value == podspec.VersionOf(group)
}

// DescribeHold explains a hold, or returns "" if there is none. group is the result of InEffect.
func DescribeHold(group *v1alpha1.ServerGroup, record v1alpha1.AllowedVersion, proxies Proxies) string {
	if record.Held == "" {
		return ""
	}
	meanwhile := "The worlds keep running and starting with " + cmp.Or(record.Value, "their earlier version")
	if !MayStart(group, record) {
		meanwhile = "Running servers are kept. No world starts, because other settings of the pods have changed too"
	}
	return fmt.Sprintf("the change of VERSION to %s is held, because the proxies admit only %s and the game would convert the worlds for good. %s. "+
		"Undo the change, or upgrade Spawnery and restart the proxies. To go on anyway, for example with ViaBackwards, "+
		"run: kubectl annotate servergroup %s -n %s --overwrite %s=%[1]s",
		record.Held, proxies.releases(), meanwhile, group.Name, group.Namespace, v1alpha1.AnnotationConfirmVersion)
}
