// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func (w writer) forOldServices(words ...string) string {
	return w.compose(append(words, each(w.workloads(), func(old setup.Workload) []string { return []string{old.Name} })...)...)
}

// stopOldServices waits longer than Docker's ten seconds, which are too short for a large world.
func (w writer) stopOldServices() string { return w.forOldServices("stop", "--timeout", "300") }

// setRestart changes the policy always, with which a stopped container starts again when Docker does
// (docs.docker.com, "Start containers automatically").
func (w writer) setRestart(policy string) []string {
	return each(w.workloads(), func(old setup.Workload) []string {
		if !slices.Contains(w.AlwaysRestarted, old.Name) {
			return nil
		}
		return []string{ifPrints(w.compose("ps", "--all", "--quiet", old.Name), "docker update --restart="+policy+" $found", "true")}
	})
}

func (w writer) moveFromCompose() List {
	var l List
	l.add("Check that this shell finds the server's files. Run the steps on the Docker host, in this directory.", each(w.Servers, checkFolders)...)
	w.addChecks(&l, ifPrints(w.anywhere("get", "namespace", w.Namespace, "--ignore-not-found"), "true",
		w.anywhere("create", "namespace", w.Namespace)+" && "+w.anywhere("label", "namespace", w.Namespace, naming.LabelPodSecurity+"=restricted")))
	w.addNewObjects(&l)
	l.add("Point the old service names at the Docker host. First set OLD_HOST to a DNS name for the host address on which you published the services' ports.", each(w.Dependencies, func(name string) []string {
		return []string{w.unlessCreated(setup.Ref{Kind: setup.Service, Name: name},
			w.kubectl("create", "service", "externalname", name, asCreator)+` --external-name "${OLD_HOST:?}"`)}
	})...)
	l.add("Apply the manifest, and check that the claim can be mounted. The new server does not start yet.", append([]string{w.anywhere("apply", "-f", manifestFile)},
		each(w.Worlds, func(world translate.World) []string {
			return []string{w.files(world, "rm", "--ignore-not-found", "no-such-file")}
		})...)...)
	l.add("Stop the old server. The downtime starts here. Do not start the old server again with docker compose up, or you will have two different versions of the world.",
		append(w.setRestart("unless-stopped"), w.stopOldServices())...)
	l.add("Archive the world and each additional mount. Keep the archives as your backup. tar may need sudo.", each(w.Worlds, w.packFolders)...)
	w.addStart(&l)
	return l
}

func checkFolders(old *setup.Server) []string {
	var paths []string
	for _, folder := range old.Folders {
		if folder.Path != "" {
			paths = append(paths, folder.Path)
		}
	}
	if len(paths) == 0 {
		return nil
	}
	return []string{"ls -dL " + terminal.Shell(paths...)}
}

// onHost returns the path of one of the old server's folders. A volume is copied there first.
func onHost(world translate.World, index int) string {
	if path := world.Old.Folders[index].Path; path != "" {
		return path
	}
	return fmt.Sprintf("./%s-mount-%d.copy", world.Group.Name, index+1)
}

// fetchVolume removes an earlier copy, into which docker would put the new one.
func (w writer) fetchVolume(world translate.World, index int) string {
	place := onHost(world, index)
	return terminal.Shell("rm", "-rf", place) + " && " + w.compose("cp", world.Old.Name+":"+world.Old.Folders[index].Target, place)
}

func (w writer) packFolders(world translate.World) []string {
	var commands []string
	for i, folder := range world.Old.Folders {
		place, archive := onHost(world, i), fmt.Sprintf("%s-mount-%d.tar", world.Group.Name, i+1)
		if folder.Path == "" {
			commands = append(commands, w.fetchVolume(world, i))
		}
		switch {
		case folder.Target == setup.DataDir:
			commands = append(commands, terminal.Shell("tar", "-cf", archiveOf(world), "-C", place, "."))
		case folder.IsDirectory:
			commands = append(commands, terminal.Shell("tar", "-cf", archive, "-C", place, "."))
		default:
			// Docker follows a link that is the source of a mount.
			commands = append(commands, terminal.Shell("tar", "-chf", archive, "-C", filepath.Dir(place), "./"+filepath.Base(place)))
		}
	}
	return commands
}

// dimensionsOfMounts returns the folders that Bukkit may keep beside the mounted worlds.
func dimensionsOfMounts(world translate.World) []string {
	var names []string
	for _, folder := range world.Old.Folders {
		name, isBelow := strings.CutPrefix(folder.Target, setup.DataDir+"/")
		if isBelow && (folder.IsWorld || name == world.Level) && !slices.Contains(names, name) {
			names = append(names, datadir.WorldFolders(name)[1:]...)
		}
	}
	return names
}

func (w writer) copyFolders(world translate.World) []string {
	// A mount has hidden whatever the archive has in its place.
	var removals, copies []string
	remove := func(target string) string { return w.files(world, "rm", "-r", "--ignore-not-found", target) }
	for i, folder := range world.Old.Folders {
		if target := translate.PlaceOf(folder); folder.Target != setup.DataDir {
			copies = append(copies, remove(target)+" && "+w.files(world, "put", onHost(world, i), target))
		}
	}
	mountOf := func(name string) int {
		return slices.IndexFunc(world.Old.Folders, func(f setup.Folder) bool { return f.Target == path.Join(setup.DataDir, name) })
	}
	// files put refuses a world whose Nether or End is already there, so these follow a world with its own mount.
	for _, name := range dimensionsOfMounts(world) {
		if mountOf(name) >= 0 {
			removals = append(removals, remove(name))
		} else {
			place := onHost(world, mountOf(".")) + "/" + name
			removals, copies = append(removals, ifExists(place, remove(name))), append(copies, ifExists(place, w.files(world, "put", place, name)))
		}
	}
	return each(append(removals, copies...), func(command string) []string { return []string{w.beforeHandOver(world, command)} })
}

func (w writer) finishCompose() List {
	var l List
	l.add("Remove the old containers, and delete them from the Compose file.", w.forOldServices("rm", "--force"))
	return l
}
