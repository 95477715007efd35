// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/imagetype"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

const seeAuthentication = "See docs/guides/authentication.md."

func checkGames(_ *Facts, namespace *Namespace, found *findings) {
	for i := range namespace.ServerGroups {
		group := &namespace.ServerGroups[i]
		object := describe("ServerGroup", group)
		checkJoinable(object, group.Status.Conditions, found)
		if hold := authentication.DescribeHold(group); hold != "" {
			found.warn(object, "The manager reports that "+hold, seeAuthentication)
		}
		if takesOtherUUIDs(group, namespace.Networks) {
			found.warn(object, "It runs an existing world with forwarding: None. If that world comes from a server in online mode, "+
				"its players get other UUIDs, and seem to lose their inventories.", "Set server.authentication: Game. "+seeAuthentication)
		}
		if followsNewest(group) && !group.GameAuthenticates() {
			found.warn(object, "Each start installs the newest Minecraft, even if no proxy admits it. That converts a world for good.",
				"Set VERSION in spec.env to "+cmp.Or(group.Status.Game.Version, "the version that the servers run now")+".")
		}
	}
	for i := range namespace.Externals {
		checkJoinable(describe("ExternalServer", &namespace.Externals[i]), namespace.Externals[i].Status.Conditions, found)
	}
}

func takesOtherUUIDs(group *v1alpha1.ServerGroup, networks []v1alpha1.Network) bool {
	return len(group.Spec.Storage.ExistingClaims) > 0 && slices.ContainsFunc(networks, func(network v1alpha1.Network) bool {
		return network.Name == group.Spec.NetworkRef.Name && authentication.Record(group, &network) == v1alpha1.IdentityFromName
	})
}

func checkJoinable(object string, conditions []metav1.Condition, found *findings) {
	if problem := apimeta.FindStatusCondition(conditions, v1alpha1.ConditionJoinable); problem != nil && problem.Status == metav1.ConditionFalse {
		found.fail(object, "The manager reports that "+sentence(problem.Message), "See \"Players cannot connect\" in docs/operations/troubleshooting.md.")
	}
	if hold := (group{conditions: conditions}).reported(v1alpha1.ReasonVersionHeld); hold != "" {
		found.warn(object, "The manager reports that "+hold, "See docs/operations/minecraft-versions.md.")
	}
}

// followsNewest reports whether a group installs the newest version. LATEST is the default of
// itzg/docker-minecraft-server f61f721 (Dockerfile and scripts/start-configuration).
func followsNewest(group *v1alpha1.ServerGroup) bool {
	if version := strings.ToUpper(podspec.VersionOf(group)); version != "" {
		return version == "LATEST" || version == "SNAPSHOT"
	}
	selectsVersion := func(variable v1alpha1.EnvVar) bool {
		ownVersion := variable.Name == "TYPE" && variable.Value != nil && (imagetype.IsModpack(*variable.Value) || strings.EqualFold(*variable.Value, "CUSTOM"))
		return ownVersion || slices.Contains([]string{"VERSION", "MODPACK_PLATFORM", "MOD_PLATFORM", "PAPER_CUSTOM_JAR"}, variable.Name)
	}
	return strings.Contains(group.Spec.Image, "itzg/minecraft-server") && len(group.Spec.EnvFrom) == 0 && !slices.ContainsFunc(group.Spec.Env, selectsVersion)
}
