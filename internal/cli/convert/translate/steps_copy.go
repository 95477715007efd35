// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func (g *group) archive() string { return g.name + "-world.tar" }

// createClaim is a step and not a part of the manifest, so that deleting the manifest keeps the world.
func (g *group) createClaim(name string) string {
	spec := corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: g.spec.Storage.StorageClassName,
		Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: *g.spec.Storage.Size}},
	}
	// API types have a JSON form.
	encoded, _ := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": map[string]string{"name": name}, "spec": spec})
	return terminal.Shell("printf", "%s", string(encoded)) + " | " + g.kubectl("create", "-f", "-")
}

func (g *group) createClaims() []string {
	if !g.world.isCopied {
		return nil
	}
	commands := []string{g.createClaim(g.world.claim)}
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

// files returns a command of the plugin for the world's directory.
func (g *group) files(verb string, words ...string) string {
	return g.kubectl(append([]string{"spawnery", "files", verb, "pvc/" + g.world.claim}, words...)...)
}

// fillClaim writes only to a claim that is not handed over yet, so that repeated steps cannot overwrite a world.
func (g *group) fillClaim() []string {
	if !g.world.isCopied {
		return nil
	}
	ifUnused := g.kubectl("get", "pvc", "-l", "!"+v1alpha1.LabelWorldOf, "-o", "name") + " | " +
		terminal.Shell("grep", "-qx", "persistentvolumeclaim/"+g.world.claim) + " && "
	commands := []string{ifUnused + g.files("put", "--tar", g.archive(), "/")}
	for _, folder := range g.old.Folders {
		if folder.Target == setup.DataDir {
			continue
		}
		place, fetch := g.onHost(folder)
		// The mount has hidden whatever the archive has in its place.
		commands = append(append(commands, fetch...),
			ifUnused+g.files("rm", "-r", "--ignore-not-found", placeOf(folder))+" && "+g.files("put", place, placeOf(folder)))
	}
	return commands
}

func (g *group) returnArchive() string { return g.name + "-return.tar" }

func (g *group) packClaim() []string {
	if !g.world.isCopied {
		return nil
	}
	// The group gives the copy its user, so it must still exist.
	return []string{g.kubectl("spawnery", "stop", naming.PersistentServerName(g.name, 0), "--yes"), g.files("get", "--tar", "/", g.returnArchive())}
}

// copyBack lets Docker unpack the archive unless the world is one plain folder, because Docker
// writes through all mounts (docker/compose 0bbacf9, pkg/compose/cp.go).
func (g *group) copyBack() []string {
	unpack := terminal.Shell("tar", "-xf", g.returnArchive(), "-C", g.dataFolder().Path)
	if g.dataFolder().Path == "" || slices.ContainsFunc(g.old.Folders, func(f setup.Folder) bool { return isBelow(f.Target, setup.DataDir) }) {
		unpack = g.compose("cp", "--archive", "-", g.old.Name+":"+setup.DataDir) + " < " + g.returnArchive()
	}
	return []string{unpack}
}
