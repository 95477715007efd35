// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
)

// stampOf returns a file that is as old as the copy that the new server has started with.
func stampOf(world translate.World) string { return world.Group.Name + ".moved" }

// stageOf returns the folder in which the returning world is prepared.
func stageOf(world translate.World) string { return world.Group.Name + "-return.part" }

func (w writer) backToCompose() List {
	var l List
	l.add("Stop the old server, in case it has started again.", w.stopOldServices())
	for _, world := range w.Worlds {
		l.add("Check that "+world.Old.Name+" has not run since the migration. If this prints files, you have two different worlds, and must choose one in the step that "+
			"copies the world back. To continue, run: touch "+stampOf(world), w.checkUnchanged(world))
	}
	w.addPackBack(&l, "Stop the game, and archive the world.")
	w.addStopNew(&l)
	for _, world := range w.Worlds {
		w.addCopyBack(&l, world)
	}
	w.addStartOld(&l, append(w.setRestart("always"), w.forOldServices("start"))...)
	return l
}

func isInData(folder setup.Folder) bool {
	return strings.HasPrefix(folder.Target+"/", setup.DataDir+"/")
}

func (w writer) checkUnchanged(world translate.World) string {
	var commands, places []string
	for i, folder := range world.Old.Folders {
		if !isInData(folder) {
			continue
		}
		if places = append(places, onHost(world, i)); folder.Path == "" {
			commands = append(commands, w.fetchVolume(world, i))
		}
	}
	commands = append(commands, mustNotPrint("find -H "+terminal.Shell(places...)+" -type f -newer "+stampOf(world), "-m", "20", "."))
	return ifPrints(w.findClaim(world, v1alpha1.LabelWorldOf), strings.Join(commands, " && "), "echo nothing to check")
}

// addCopyBack unpacks each archive only once, because its last command renames the archive.
func (w writer) addCopyBack(l *List, world translate.World) {
	archive, stage, properties := returnArchiveOf(world), stageOf(world), world.Group.Name+"-old.properties"
	way := w.throughDocker(world, properties)
	if folders := slices.DeleteFunc(slices.Clone(world.Old.Folders), func(f setup.Folder) bool { return !isInData(f) }); len(folders) == 1 && folders[0].Path != "" {
		way = intoFolder(world, folders[0].Path, properties)
	}
	// The next commands must not find half a world.
	unpack := fmt.Sprintf("{ tar -xpf %s -C %s || { rm -rf %[2]s; false; }; }", archive, stage)
	// This takes the operator's keys from the old file, and all other lines from the new one.
	merge := fmt.Sprintf(`lines=$(LC_ALL=C awk '($0 ~ /^(%s) *[=:]/) == old' old=0 %s old=1 %s) && printf '%%s\n' "$lines" > %[2]s`,
		reservedPattern(gameconfig.ReservedProperties()), stage+"/server.properties", properties)
	l.add("Copy the world back, and restore the files' old owner. In server.properties, the keys that Spawnery manages get their old values again. "+
		"The replaced files are saved in the folder "+world.Group.Name+"-replaced.*. "+
		way.caveat+" To keep the old server's own world instead, first rename "+archive+".",
		ifExists(archive, "rm -rf "+stage, "mkdir "+stage, unpack, way.saveProperties),
		ifExists(archive, ifExists(properties, merge)),
		ifExists(archive, "kept=$(mktemp -d ./"+world.Group.Name+"-replaced.XXXXXX)", way.install, "mv "+archive+" unpacked-"+archive))
}

// returnPath holds the commands that differ between a folder and other mounts.
type returnPath struct {
	// saveProperties copies the old server.properties.
	saveProperties string
	// install puts the old files into the folder $kept, and the staged ones in their place.
	install string
	caveat  string
}

// intoFolder replaces each entry whole, so that no world is mixed. The folder itself stays, because it may be
// a link, a mount point or the working directory. Its owner is the game's user as the host sees it, unless it is root.
func intoFolder(world translate.World, folder, properties string) returnPath {
	const (
		chown = `chown -hR "$(ls -dnL %[1]s | awk '{print ($3 ? $3 ":" $4 : "%[3]s")}')" %[2]s`
		swap  = `ls -A %[2]s | while IFS= read -r f; do { [ ! -e %[1]s/"$f" ] || mv %[1]s/"$f" "$kept"; } && mv %[2]s/"$f" %[1]s || break; done && rmdir %[2]s`
	)
	old := folder + "/server.properties"
	return returnPath{
		saveProperties: ifExists(old, terminal.Shell("cp", old, properties)),
		install:        fmt.Sprintf(chown+" && "+swap, terminal.Shell(folder), stageOf(world), world.OldOwner),
		caveat:         "Run this as root, unless you own the files.",
	}
}

// throughDocker writes through all mounts (docker/compose f729794, pkg/compose/cp.go). Without --archive, the
// files get the owner that the archive names (moby/moby 086a3fa, daemon/archive_tarcopyoptions_unix.go).
func (w writer) throughDocker(world translate.World, properties string) returnPath {
	data, stage := world.Old.Name+":"+setup.DataDir, stageOf(world)
	user, group, _ := strings.Cut(world.OldOwner, ":")
	return returnPath{
		saveProperties: w.compose("cp", data+"/server.properties", properties),
		install: strings.Join([]string{
			w.compose("cp", data) + ` "$kept"`,
			terminal.Shell("tar", "-cf", stage+".tar", "--numeric-owner", "--owner="+user, "--group="+group, "-C", stage, "."),
			w.compose("cp", "-", data) + " < " + stage + ".tar",
			terminal.Shell("rm", "-rf", stage, stage+".tar"),
		}, " && "),
		caveat: "Copying with Docker does not delete existing files, so outdated files can remain. If the old server has run since the migration, first move its worlds and mods to another folder. Do the same if you have removed, reset or upgraded a world or a mod.",
	}
}
