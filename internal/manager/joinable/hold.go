// SPDX-License-Identifier: Apache-2.0

package joinable

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// Allow returns the next status.allowedVersion of a group. It holds a change of VERSION to a version that
// no proxy admits. The first value of a group without pods is allowed, and IsUnadmitted protects its claims.
func Allow(group authentication.Group, proxies Proxies) v1alpha1.AllowedVersion {
	if group.IsEphemeral() {
		return v1alpha1.AllowedVersion{}
	}
	record, wanted := afterLastStart(group), podspec.VersionOf(group.ServerGroup)
	switch {
	case record.SpecHash == "", !IsLiteral(wanted), wanted == record.Value, isVouchedFor(group, record, wanted), proxies.allow(wanted, record):
		if wanted != record.Value && group.Record.LastStart == (v1alpha1.GameStart{}) {
			// No start is known, so the worlds may have any value that was allowed.
			record.Previous = record.Value
		}
		return v1alpha1.AllowedVersion{Value: wanted, Previous: record.Previous, SpecHash: specHash(group.ServerGroup)}
	case group.RunsAnyVersion():
		// The value is recorded only when its game has started, because the owner can still take the mode back.
		record.Held = ""
	default:
		record.Held = wanted
	}
	return record
}

// IsUnadmitted reports whether no proxy admits the VERSION of a group's next pod, and nothing vouches for it. group is
// the result of InEffect.
func IsUnadmitted(group authentication.Group, proxies Proxies) bool {
	version := podspec.VersionOf(group.ServerGroup)
	return IsLiteral(version) && !group.RunsAnyVersion() && !proxies.releases().Has(version) && !isVouchedFor(group, group.Status.AllowedVersion, version)
}

// Newest returns the value of serverspec.Install.Admitted for a group. The server software may lag several releases behind.
func Newest(group authentication.Group, proxies Proxies) []string {
	const count = 5
	if group.RunsAnyVersion() || IsLiteral(podspec.VersionOf(group.ServerGroup)) {
		return nil
	}
	releases := proxies.releases()
	slices.Reverse(releases)
	return releases[:min(count, len(releases))]
}

// isVouchedFor reports whether a version has run in the group, or is confirmed.
func isVouchedFor(group authentication.Group, record v1alpha1.AllowedVersion, version string) bool {
	return slices.Contains([]string{record.Previous, startedVersion(group), group.Annotations[v1alpha1.AnnotationConfirmVersion]}, version)
}

// startedVersion returns the version of the last game that started. With LATEST, only that game can tell.
func startedVersion(group authentication.Group) string {
	if version := group.Record.LastStart.Version; IsLiteral(version) {
		return version
	}
	return group.Status.Game.Version
}

// allow does not end a hold just because the proxies are not connected.
func (p Proxies) allow(version string, record v1alpha1.AllowedVersion) bool {
	return p.releases().Has(version) && (len(p) > 0 || record.Held != version)
}

// afterLastStart returns status.allowedVersion, updated for a start that the status does not have yet.
func afterLastStart(group authentication.Group) v1alpha1.AllowedVersion {
	record, before, last := group.Status.AllowedVersion, authentication.RecordOf(group.ServerGroup).LastStart, group.Record.LastStart
	if last.Version != before.Version {
		record.Previous = ""
		if before.Authentication == v1alpha1.AuthenticationProxy {
			record.Previous = before.Version
		}
	}
	if last != before && last.Authentication == v1alpha1.AuthenticationGame {
		// A hold must not start an older version on the world that this game has converted.
		record.Value = last.Version
	}
	if record.SpecHash == "" && IsLiteral(last.Version) && IsLiteral(podspec.VersionOf(group.ServerGroup)) {
		// The group was recreated without its status, and has adopted its pods.
		record.Value, record.SpecHash = last.Version, specHash(podspec.WithVersion(group.ServerGroup, last.Version))
	}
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
func InEffect(group authentication.Group, record v1alpha1.AllowedVersion) authentication.Group {
	if record.Held != "" && record.Held == podspec.VersionOf(group.ServerGroup) {
		if earlier := podspec.WithVersion(group.ServerGroup, record.Value); specHash(earlier) == record.SpecHash {
			group.ServerGroup = earlier
		}
	}
	return group
}

// Recorded returns the group in effect by its status alone, and whether a world may start with it. The spec
// and the status come from one object, so a stale cache cannot allow a change.
func Recorded(wanted *v1alpha1.ServerGroup) (authentication.Group, bool) {
	group := InEffect(authentication.InEffect(wanted), wanted.Status.AllowedVersion)
	return group, MayStart(group, wanted.Status.AllowedVersion)
}

// ApplyHolds is Recorded with the reason why no world may start.
func ApplyHolds(wanted *v1alpha1.ServerGroup) (authentication.Group, claims.Problem) {
	group, mayStart := Recorded(wanted)
	switch {
	case mayStart:
		return group, claims.Problem{}
	case group.Refusal != "":
		return group, claims.Problem{Reason: v1alpha1.ReasonAuthenticationUnsupported, Message: group.Refusal}
	}
	return group, claims.Problem{Reason: v1alpha1.ReasonVersionHeld, Message: "ServerGroup " + group.Name +
		" has a new VERSION that is not approved yet; if this persists, see the group's Progressing condition"}
}

// MayStart reports whether a world may start with the authentication and the VERSION of a group.
func MayStart(group authentication.Group, record v1alpha1.AllowedVersion) bool {
	return group.Refusal == "" && (record.SpecHash == "" || record.Value == podspec.VersionOf(group.ServerGroup) || group.RunsAnyVersion())
}

// DescribeHold explains a hold, or returns "" if there is none. group is the result of InEffect.
func DescribeHold(group authentication.Group, record v1alpha1.AllowedVersion, proxies Proxies) string {
	if record.Held == "" {
		return ""
	}
	meanwhile := "The worlds keep running and starting with " + cmp.Or(record.Value, "their earlier version")
	if !MayStart(group, record) {
		meanwhile = "Running servers are kept. No world starts, because other settings of the pods have changed too, and those settings may need the new version"
	}
	return fmt.Sprintf("the change of VERSION to %s is held, because the proxies admit only %s and the game would convert the worlds permanently. %s. "+
		"Undo the change, or upgrade Spawnery and restart the proxies, or use kubectl spawnery add-version. To continue anyway, for example with ViaBackwards, "+
		"run: kubectl annotate servergroup %s -n %s --overwrite %s=%[1]s",
		record.Held, proxies.releases(), meanwhile, group.Name, group.Namespace, v1alpha1.AnnotationConfirmVersion)
}
