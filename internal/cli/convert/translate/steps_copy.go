// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"encoding/json"
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// CopyImage is the image of the pod that fills a claim.
const CopyImage = "docker.io/library/busybox:1.37"

// copiedDir is the world's directory in that pod.
const copiedDir = "/claim/" + copiedSubPath

func (g *group) copyPod() string { return g.name + "-copy" }
func (g *group) archive() string { return g.name + "-world.tar" }

func (g *group) create(kind, name string, spec any) string {
	// API types have a JSON form.
	encoded, _ := json.Marshal(map[string]any{"apiVersion": "v1", "kind": kind, "metadata": map[string]string{"name": name}, "spec": spec})
	return terminal.Shell("printf", "%s", string(encoded)) + " | " + g.kubectl("create", "-f", "-")
}

// createClaim is a step and not a part of the manifest, so that deleting the manifest keeps the world.
func (g *group) createClaim(name string) string {
	return g.create("PersistentVolumeClaim", name, corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: g.spec.Storage.StorageClassName,
		Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: *g.spec.Storage.Size}},
	})
}

// createPod schedules the pod like the game, because the claim may bind to its node.
func (g *group) createPod() string {
	scheduling := ptr.Deref(g.spec.Scheduling, v1alpha1.Scheduling{})
	return g.create("Pod", g.copyPod(), corev1.PodSpec{
		NodeSelector: scheduling.NodeSelector, Tolerations: scheduling.Tolerations, Affinity: scheduling.Affinity,
		TerminationGracePeriodSeconds: new(int64(1)),
		SecurityContext: &corev1.PodSecurityContext{
			RunAsUser: &g.user.UID, RunAsGroup: &g.user.GID, FSGroup: &g.user.FSGroup, RunAsNonRoot: new(true),
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		Containers: []corev1.Container{{
			Name: "copy", Image: CopyImage, Command: []string{"sleep", "86400"},
			SecurityContext: &corev1.SecurityContext{AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
			VolumeMounts:    []corev1.VolumeMount{{Name: "claim", MountPath: path.Dir(copiedDir)}},
		}},
		Volumes: []corev1.Volume{{Name: "claim", VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: g.world.claim},
		}}},
	})
}

func (g *group) waitForPod() string {
	return g.kubectl("wait", "--for=condition=Ready", "pod/"+g.copyPod(), "--timeout=5m")
}

// createClaims creates no pod for a claim that exists, so that repeated steps cannot overwrite a world.
func (g *group) createClaims() []string {
	if !g.world.isCopied {
		return nil
	}
	commands := []string{g.createClaim(g.world.claim) + " && " + g.createPod(), g.waitForPod()}
	if g.backupClaim != "" {
		commands = append(commands, g.createClaim(g.backupClaim))
	}
	return commands
}

func (g *group) packRunningWorld() []string {
	if !g.world.isCopied || g.Compose != "" {
		return nil
	}
	return []string{g.inOldPod("tar", "-cf", "-", "-C", setup.DataDir, ".") + " > " + g.archive()}
}

// onHost returns the path of a folder, and the command that copies it there if it is a volume.
func (g *group) onHost(folder setup.Folder) (string, []string) {
	if folder.Path != "" {
		return folder.Path, nil
	}
	place := "./" + g.name + "-" + label(folder.Target, 100) + ".copy"
	// If the place exists, docker would copy the folder into it.
	return place, []string{terminal.Shell("rm", "-rf", place) + " && " + g.compose("cp", g.old.Name+":"+folder.Target, place)}
}

func (g *group) dataFolder() setup.Folder {
	return g.old.Folders[slices.IndexFunc(g.old.Folders, func(f setup.Folder) bool { return f.Target == setup.DataDir })]
}

func (g *group) packFolder() []string {
	if g.Compose == "" {
		return nil
	}
	place, commands := g.onHost(g.dataFolder())
	return append(commands, terminal.Shell("tar", "-cf", g.archive(), "-C", place, "."))
}

func (g *group) fillClaim() []string {
	if !g.world.isCopied {
		return nil
	}
	commands := []string{g.kubectl("exec", "-i", g.copyPod(), "--", "sh", "-c", `mkdir -p "$0" && tar -xf - -C "$0"`, copiedDir) + " < " + g.archive()}
	for _, folder := range g.old.Folders {
		if folder.Target == setup.DataDir {
			continue
		}
		place, fetch := g.onHost(folder)
		target := path.Join(copiedDir, placeOf(folder))
		// The mount has hidden whatever the archive has in its place.
		commands = append(append(commands, fetch...),
			g.kubectl("exec", g.copyPod(), "--", "sh", "-c", `rm -rf "$0" && mkdir -p "${0%/*}"`, target), g.kubectl("cp", place, g.copyPod()+":"+target))
	}
	return append(commands, g.kubectl("delete", "pod", g.copyPod()))
}

func (g *group) returnArchive() string { return g.name + "-return.tar" }

func (g *group) packClaim() []string {
	if !g.world.isCopied {
		return nil
	}
	return []string{
		g.createPod(), g.waitForPod(),
		g.kubectl("exec", g.copyPod(), "--", "tar", "-cf", "-", "-C", copiedDir, ".") + " > " + g.returnArchive(),
		g.kubectl("delete", "pod", g.copyPod()),
	}
}

// copyBack lets Docker unpack the archive unless the world is one plain folder, because Docker
// writes through all mounts (docker/compose 0bbacf9, pkg/compose/cp.go).
func (g *group) copyBack() []string {
	unpack := terminal.Shell("tar", "-xf", g.returnArchive(), "-C", g.dataFolder().Path)
	if g.dataFolder().Path == "" || slices.ContainsFunc(g.old.Folders, func(f setup.Folder) bool { return isBelow(f.Target, setup.DataDir) }) {
		unpack = g.compose("cp", "--archive", "-", g.old.Name+":"+setup.DataDir) + " < " + g.returnArchive()
	}
	return append(g.packClaim(), unpack)
}
