// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

const seeAuthentication = `See "Choose how players are authenticated" in the manual.`

func checkGames(_ *Facts, namespace *Namespace, found *findings) {
	for i := range namespace.ServerGroups {
		group := &namespace.ServerGroups[i]
		object := describe("ServerGroup", group)
		checkJoinable(object, group.Status.Conditions, found)
		if hold := authentication.InEffect(group).Hold; hold != "" {
			found.warn(object, "The manager reports that "+hold, seeAuthentication)
		}
		if takesOtherUUIDs(group, namespace.Networks) {
			found.warn(object, "The group runs an existing world with forwarding: None. If that world comes from a server in online mode, "+
				"its players get different UUIDs, and seem to lose their inventories.", "Set server.authentication: Game. "+seeAuthentication)
		}
		checkSoftware(group, podspec.GameOf(overview.NetworkOf(group, namespace.Networks), group), found)
	}
	for i := range namespace.Externals {
		checkJoinable(describe("ExternalServer", &namespace.Externals[i]), namespace.Externals[i].Status.Conditions, found)
	}
}

func takesOtherUUIDs(group *v1alpha1.ServerGroup, networks []v1alpha1.Network) bool {
	return len(group.Spec.Storage.ExistingClaims) > 0 && slices.ContainsFunc(networks, func(network v1alpha1.Network) bool {
		return network.Name == group.Spec.NetworkRef.Name && authentication.IsOnline(&network) &&
			authentication.InEffect(group).OnlineSource() == v1alpha1.IdentityFromName
	})
}

func checkJoinable(object string, conditions []metav1.Condition, found *findings) {
	if problem := apimeta.FindStatusCondition(conditions, v1alpha1.ConditionJoinable); problem != nil && problem.Status == metav1.ConditionFalse {
		found.fail(object, "The manager reports that "+sentence(problem.Message), `See "Players cannot connect" in the manual.`)
	}
	if hold := (group{conditions: conditions}).reported(v1alpha1.ReasonVersionHeld); hold != "" {
		found.warn(object, "The manager reports that "+hold, `See "Change the Minecraft version" in the manual.`)
	}
}

func checkSoftware(group *v1alpha1.ServerGroup, game itzg.Container, found *findings) {
	const seeModpacks = `See "Run a modpack or an old version" in the manual.`
	object := describe("ServerGroup", group)
	if pin := game.CannotKeepRelease(); pin == itzg.VersionVariable {
		found.warn(object, "Each start installs the newest Minecraft, without a backup and even if no proxy supports that version. A newer Minecraft version converts the world data irreversibly.",
			"Set VERSION in spec.env to "+cmp.Or(group.Status.Game.Version, "the version that the servers run now")+".")
	} else if pin != "" {
		found.warn(object, "Each start installs the newest release of the group's modpack or server software, without a backup. That can remove mods from a world.",
			"Set "+pin+" in spec.env to the release that runs now. "+seeModpacks)
	}
	if problem := game.HeapProblem(); problem != "" {
		found.fail(object, problem, "You can also remove the heap size from spec.env. The heap then gets 75% of the memory limit.")
	}
	if fixed := game.FixedImage(); fixed != "" {
		found.warn(object, "The Java in image "+game.Image+" has a critical security flaw, CVE-2026-114938.",
			"Set spec.image to "+fixed+". That restarts the group's servers.")
	}
	if game.LosesProperties() {
		found.warn(object, "With this old image, a modpack overwrites spec.server.properties, including the whitelist.",
			"Set spec.image to release "+itzg.EnvFileSince+" or a later one. "+seeModpacks)
	}
	// MinecraftForge/MinecraftForge d3f0184 (1.12.2) does not correct the game's bug MC-72390.
	if group.Spec.Backup.Repository.SecretRef.Name != "" && itzg.IsBefore(cmp.Or(group.Status.Game.Version, game.Env.Version()), "1.13") {
		found.warn(object, "A backup of the running world can crash the game, because Minecraft 1.12.2 and older run RCON commands outside their main thread.",
			"Back up the world while it is stopped or asleep, unless your server or a mod fixes MC-72390. "+seeModpacks)
	}
}
