// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func archiveOf(world translate.World) string { return world.Group.Name + "-world.tar" }

func returnArchiveOf(world translate.World) string { return world.Group.Name + "-return.tar" }

func (w writer) copiedWorlds() []translate.World {
	return slices.DeleteFunc(slices.Clone(w.Worlds), func(world translate.World) bool { return !world.IsCopied })
}

// files returns a command of the plugin for the world's directory.
func (w writer) files(world translate.World, verb string, words ...string) string {
	return w.kubectl(append([]string{"spawnery", "files", verb, "pvc/" + world.Claim}, words...)...)
}

// findClaim prints the world's claim if it has a label.
func (w writer) findClaim(world translate.World, label string) string {
	return w.kubectl("get", "pvc", "--field-selector", "metadata.name="+world.Claim, "-l", label, "-o", "name")
}

// beforeHandOver keeps repeated steps from overwriting a world.
func (w writer) beforeHandOver(world translate.World, command string) string {
	return ifPrints(w.findClaim(world, v1alpha1.LabelWorldOf), "echo already handed over", command)
}

func (w writer) groupNames() []string {
	return each(w.Worlds, func(world translate.World) []string { return []string{"servergroup/" + world.Group.Name} })
}

// copying marks a claim from the start of a copy until the hand-over.
const copying = v1alpha1.GroupName + "/copying"

// discardCopy lets repeated steps start with an empty claim, because files put does not mix two worlds.
// Without the archive, the claim may have the only copy.
func (w writer) discardCopy(world translate.World) []string {
	return []string{ifExists(archiveOf(world),
		w.kubectl("delete", "pvc", "--field-selector", "metadata.name="+world.Claim, "-l", copying+",!"+v1alpha1.LabelWorldOf+",!"+returned))}
}

func (w writer) copyWorld(world translate.World) []string {
	commands := []string{w.kubectl("label", "pvc", world.Claim, copying+"=true"), w.files(world, "put", "--tar", archiveOf(world), "/")}
	if w.Compose != "" {
		commands = append(commands, "touch -r "+archiveOf(world)+" "+stampOf(world))
	}
	return append([]string{w.beforeHandOver(world, strings.Join(commands, " && "))}, w.copyFolders(world)...)
}

func (w writer) handOver(world translate.World) []string {
	words := naming.HandOver(world.Claim, world.Group.Name)
	if world.IsCopied {
		words = append(words, copying+"-")
	}
	return []string{w.kubectl(words...)}
}

func (w writer) await(group string) []string {
	wait := w.kubectl("wait", group, "--for=jsonpath={.status.phase}=Ready", "--timeout=30s")
	return []string{"for try in $(seq 30); do " + wait + " 2>/dev/null && break; " + w.kubectl("spawnery", "why", group) + " && false; done"}
}

// showAddresses asks the kept Services too, because status shows only the operator's own.
func (w writer) showAddresses() []string {
	commands := []string{w.kubectl("spawnery", "status")}
	if len(w.Services) > 0 {
		commands = append(commands, w.kubectl(append([]string{"get"}, namesOf(w.serviceRefs())...)...))
	}
	return commands
}

// addStart follows the manifest, because the group gives a copy its user and its node.
func (w writer) addStart(l *List) {
	l.add("Copy the world onto the claim.", each(w.copiedWorlds(), w.copyWorld)...)
	l.add("Hand the claim over to Spawnery. This starts the new server.", each(w.Worlds, w.handOver)...)
	l.add("Wait up to 15 minutes for the new server. Every 30 seconds, this command reports why the server is not ready. Ctrl-C does not stop the server.", each(w.groupNames(), w.await)...)
	w.addUpstream(l)
	w.addPlayerLists(l)
	for _, world := range w.copiedWorlds() {
		if group := world.Group; group.Spec.Backup.Schedule == "" && len(world.NewClaims) == 1 {
			l.ask("A job that backs up the old location of " + world.Old.Name + " no longer includes the current world. Set spec.backup, or make that job run the following two commands, which save a zip file and a tar file. " +
				"The zip contains the world, with autosave paused. The tar also contains the settings, plugins and player lists: " +
				w.kubectl("spawnery", "files", "export", group.Name, "FILE.zip") + " && " + w.kubectl("spawnery", "files", "get", group.Name, "--tar", "/", "FILE.tar"))
		}
	}
	for _, task := range w.After {
		l.ask(w.byHand(task))
	}
	l.add("Join the new server as your players do, and check your buildings and your inventory. If something is missing, follow the steps to go back to the old server. This command shows the addresses.", w.showAddresses()...)
}

func (w writer) addUpstream(l *List) {
	for _, proxy := range w.Proxies {
		if secret := proxy.Spec.Upstream.SecretRef.Name; secret != "" {
			l.add(w.byHand("Connect "+w.Upstream+" to the new servers, and restart it. This command prints the server list in Velocity's format. "+
				"Copy the list into that proxy's configuration, and set the forwarding mode to modern (in Gate: velocity). "+
				"The proxy's new forwarding secret is the key "+translate.UpstreamKey+" of the Secret "+secret+". Servers that you have not migrated need the same forwarding mode and secret."),
				w.kubectl("spawnery", "velocity", proxy.Name))
		}
	}
}

// returned marks a claim whose world the owner has taken back. It may have the only copy of that world.
const returned = v1alpha1.GroupName + "/returned"

func (w writer) checkNotReturned(world translate.World) []string {
	return []string{mustNotPrint(w.findClaim(world, returned), ".")}
}

// addPackBack needs the group, which gives the copy its user. A claim that was never handed over has nothing new.
func (w writer) addPackBack(l *List, text string) {
	l.add(text, each(w.copiedWorlds(), func(world translate.World) []string {
		stop := w.kubectl("spawnery", "stop", naming.PersistentServerName(world.Group.Name, 0), "--yes")
		mark, pack := w.kubectl("label", "pvc", world.Claim, returned+"=true"), w.files(world, "get", "--tar", "/", returnArchiveOf(world))
		return []string{ifPrints(w.findClaim(world, v1alpha1.LabelWorldOf), strings.Join([]string{stop, mark, pack}, " && "), "echo nothing to pack")}
	})...)
}

func (w writer) addStopNew(l *List) {
	names := w.groupNames()
	for _, proxy := range w.Proxies {
		names = append(names, "proxygroup/"+proxy.Name)
	}
	takeBack := each(w.Worlds, func(world translate.World) []string {
		return []string{w.kubectl("label", "pvc", world.Claim, naming.LabelManagedBy+"-", v1alpha1.LabelWorldOf+"-")}
	})
	l.add("Stop the new server. This keeps the claim, the Network and the Secrets.",
		append(takeBack, w.kubectl(slices.Concat([]string{"delete"}, names, []string{"--cascade=foreground", "--ignore-not-found"})...))...)
}

func (w writer) addStartOld(l *List, commands ...string) {
	if len(w.Before)+len(w.After) > 0 {
		l.ask("Undo the changes that you made by hand for the migration, in the game's files and in other programs.")
	}
	text := "Start the old server."
	if slices.ContainsFunc(w.Worlds, func(world translate.World) bool { return world.WasProxied }) {
		text += " First undo your changes to the old proxy, and Spawnery's changes to the game's files. Restore the old forwarding secret and forwarding mode in spigot.yml, " +
			"paper-global.yml or the mod's settings. Restore online-mode in server.properties. If online-mode is false and forwarding is off, anyone can join under any name."
	}
	l.add(text, commands...)
}
