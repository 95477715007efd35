// SPDX-License-Identifier: Apache-2.0

package starts

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// Predict returns the verdict for the next pod of a world, as far as the spec and the running pod show it. It is zero
// unless the pod's game has been Ready, because only then has it written to its world. group has the VERSION that
// is in effect, and pod may be nil.
func Predict(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) preflight.Verdict {
	if pod == nil || server.Status.ReadySince == nil || podspec.CurrentClaim(server, pod) != podspec.NextClaim(group, server) {
		return preflight.Verdict{}
	}
	facts := factsOf(group, server, pod)
	// The manager makes a backup only for a change that the spec shows.
	facts.BackedUp = facts.BackedUp && (facts.LostMods == "" || Changes(group, server, pod))
	return preflight.Check(facts)
}

// Obstacle explains why the next pod of a world would not start, or returns "". The old game then keeps running.
// An update that has no room is no obstacle, because the world starts without it.
func Obstacle(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod, now time.Time) string {
	// Most rollouts meet no hold, and this spares them the pod's spec.
	if pod == nil || !lacksRoom(server) && podspec.StartOf(pod).Version == podspec.VersionOf(group) {
		return ""
	}
	if hold := Predict(group, server, pod).Hold; hold.Subject != preflight.AnUpdate {
		return Describe(server, hold, now)
	}
	return ""
}

// Changes reports whether the next pod may alter a world for good, even if this pod has never been Ready.
func Changes(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) bool {
	facts := factsOf(group, server, pod)
	// A hold would end the check before it has found the change.
	facts.World, facts.Room, facts.LostMods = preflight.World{}, preflight.Room{}, ""
	return preflight.Check(facts).Change != ""
}

// lacksRoom is false while a larger file system may need the restart.
func lacksRoom(server *v1alpha1.Server) bool {
	return ptr.Deref(server.Status.Disk.LacksRoomForCopy, false) && !ptr.Deref(server.Status.StorageResizePending, false)
}

func factsOf(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) preflight.Facts {
	running, next, installed := podspec.SpecOf(pod), podspec.NextSpec(group, server), &server.Status.Software
	last := preflight.Asked(running)
	if running.Safeguard.Guardians == "" {
		// A pod from before 0.8.0 does not list its mods.
		last.Mods = nil
	}
	last.Game, last.Used = cmp.Or(installed.Version, literal(podspec.StartOf(pod).Version), server.Status.Game.Version), installed.UsedConfirmations
	last.Installer, last.Steps = installed.Name, map[string]preflight.Step{installed.Name: {Name: installed.Name}}
	world := preflight.World{Folder: folderOf(next), Mounts: next.GameMounts(), Replaced: folderOf(next) != folderOf(running)}
	if !world.Replaced {
		world.Exists, world.Version = last.Game != "", last.Game
	}
	room := preflight.Room{LacksCopy: lacksRoom(server)}
	for _, copied := range server.Status.Disk.Copies {
		room.Copies = append(room.Copies, CopyOf(copied))
	}
	return preflight.Facts{
		Last: last, Next: last.Then(preflight.Asked(next), world), World: world, Room: room, LostMods: server.Status.Disk.LostMods,
		BackedUp: group.Spec.Backup.GuardsChanges(), Confirmed: Confirmations(group),
	}
}

func literal(version string) string {
	if protocol.FindVersion(version) != version {
		return ""
	}
	return version
}

// folderOf returns the folder of the main world as far as a spec names it.
func folderOf(spec serverspec.Spec) string {
	return path.Join(spec.WorldDir, cmp.Or(spec.Level, spec.Properties["level-name"], gameconfig.LevelName(nil)))
}

// PredictReturn returns the verdict for the first start of a world that has gone back to an earlier state.
func PredictReturn(group *v1alpha1.ServerGroup, ordinal int32, state preflight.State) preflight.Verdict {
	server := &v1alpha1.Server{Name: naming.PersistentServerName(group.Name, ordinal), Spec: v1alpha1.ServerSpec{Ordinal: &ordinal}}
	last, asked := state.Run, preflight.Asked(podspec.NextSpec(group, server))
	if last.Origin = preflight.FromSnapshot; last.SpecMods == asked.SpecMods {
		// The other mods are listed in a Secret or a ConfigMap, which only the pod can read.
		last.Mods = nil
	}
	last.Mods = slices.DeleteFunc(slices.Clone(last.Mods), func(mod string) bool { return strings.HasPrefix(mod, serverspec.SourceMark) })
	world := preflight.World{Exists: last.Game != "", Version: last.Game}
	return preflight.Check(preflight.Facts{Last: last, Next: last.Then(asked, world), World: world})
}
