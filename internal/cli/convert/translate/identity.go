// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// defaultID is the user and the group of the image, and of a ServerGroup.
const defaultID = 1000

// findUser follows scripts/start: a container that starts as root changes to UID and GID.
func (g *group) findUser() error {
	pod := ptr.Deref(g.old.Pod.SecurityContext, corev1.PodSecurityContext{})
	own := ptr.Deref(g.old.Game().SecurityContext, corev1.SecurityContext{})
	uid, gid := ptr.Deref(cmp.Or(own.RunAsUser, pod.RunAsUser), 0), ptr.Deref(cmp.Or(own.RunAsGroup, pod.RunAsGroup), defaultID)
	if uid == 0 && !itzg.IsTrue(g.settings.text("SKIP_SUDO")) {
		uid, gid = g.settings.id("UID"), g.settings.id("GID")
	}
	fsGroup := cmp.Or(ptr.Deref(pod.FSGroup, 0), gid)
	g.oldUID, g.oldGID = int(max(uid, 0)), int(max(gid, 0))
	if g.options.User != "" {
		user, group, _ := strings.Cut(g.options.User, ":")
		if uid, gid = int64(setup.Number(user)), int64(setup.Number(group)); uid == 0 || gid == 0 {
			return fmt.Errorf("--user-id is %q; give UID:GID, both above 0, such as 1000:1000", g.options.User)
		}
		fsGroup = cmp.Or(ptr.Deref(pod.FSGroup, 0), gid)
	}
	if uid <= 0 || gid <= 0 {
		return errors.New("the game runs as root, or the input has no numeric user ID, but a group never runs as root; " +
			"specify a user who can write the world's files with --user-id UID:GID")
	}
	g.user = v1alpha1.ServerUser{UID: uid, GID: gid, FSGroup: fsGroup}
	if written := (v1alpha1.ServerUser{UID: unless(uid, defaultID), GID: unless(gid, defaultID), FSGroup: unless(fsGroup, defaultID)}); written != (v1alpha1.ServerUser{}) {
		g.spec.Server.User = &written
	}
	return nil
}

// unless returns the zero value in place of a default.
func unless[T comparable](value, standard T) T {
	if value == standard {
		var zero T
		return zero
	}
	return value
}

// id returns the value of UID or GID, or -1 if it cannot be read.
func (s settings) id(name string) int64 {
	if value := s[name]; value.text == "" && !value.hidden {
		return defaultID
	}
	id, err := strconv.ParseInt(s.text(name), 10, 32)
	if err != nil {
		return -1
	}
	return id
}

// env returns the game's variables after the conversion.
func (g *group) env() itzg.Env {
	env := itzg.Env{}
	for name, value := range g.settings {
		env[name] = itzg.Value{Text: value.text, FromSource: value.hidden}
	}
	// A version that the input hides may be LATEST.
	env[itzg.VersionVariable] = itzg.Value{Text: g.version()}
	return env
}

func (g *group) flavor() v1alpha1.Flavor {
	if g.env().IsDefaultType() && len(g.unreadSources()) == 0 {
		return v1alpha1.FlavorVanilla
	}
	return v1alpha1.Flavor(itzg.TypeOf(g.env().Type()).Flavor)
}

// installedPins says where itzg/mc-image-helper 8bd3adc records the release of a pack.
var installedPins = map[string]string{
	"CF_FILE_ID":       "fileId from /data/.curseforge-manifest.json",
	"MODRINTH_VERSION": "versionId from /data/.modrinth-modpack-manifest.json",
}

func (g *group) warnOfUpgrade() {
	if pin := (itzg.Container{Image: g.spec.Image, Env: g.env()}).CannotKeepRelease(); pin == itzg.VersionVariable {
		g.warnf("the input does not set a fixed VERSION, so a start may upgrade the world, and that cannot be undone. Specify the world's current Minecraft version with --version.")
	} else if pin != "" {
		g.warnf("the input does not set a fixed %s, so a start may upgrade the world, and that cannot be undone. A step below sets that variable.", pin)
		g.Before.Addf("%s: add %s to the manifest's spec.env, or the first start may upgrade the world irreversibly. Set the variable to %s.",
			g.old.Name, pin, cmp.Or(installedPins[pin], "the release that runs now"))
	}
	if old := g.settings.text(itzg.VersionVariable); releaseNumber.MatchString(old) && old != g.version() {
		g.warnf("--version changes Minecraft from %s to %s. The first start copies the world on its claim, and then converts it.", old, g.version())
	}
}

// floatingTag matches the tags that move on to a newer Java (docs/versions/java.md).
var floatingTag = regexp.MustCompile(`^([\w.:/-]+/minecraft-server)(?::latest|:(stable))?$`)

func (g *group) javaImage() string {
	match := floatingTag.FindStringSubmatch(g.spec.Image)
	if match == nil || !itzg.IsImage(g.spec.Image) || g.options.Image != "" {
		return ""
	}
	return match[1] + ":" + strings.TrimPrefix(match[2]+"-java", "-")
}

func (g *group) checkVersion() error {
	if version := g.version(); betaVersion.MatchString(version) || releaseNumber.MatchString(version) && itzg.IsBefore(version, "1.7") {
		return fmt.Errorf("the server runs Minecraft %s, and Spawnery needs 1.7 or later; keep this server where it is, and choose the others with --only", version)
	}
	return nil
}

// chooseSoftware sets the flavor, and decides who logs the players in.
func (g *group) chooseSoftware() error {
	flavor, server := g.flavor(), &g.spec.Server
	server.Flavor, server.Authentication = unless(flavor, v1alpha1.FlavorPaper), v1alpha1.AuthenticationGame
	if flavor == v1alpha1.FlavorVanilla {
		server.Forwarding = v1alpha1.ForwardingNone
	}
	if itzg.TypeOf(g.env().Type()).BreaksManagement {
		server.ManagementServer = v1alpha1.ManagementServerDisabled
	}
	g.warnOfUpgrade()
	proxied, err := g.findOnlineMode()
	switch {
	case err != nil || !proxied:
		return err
	case (flavor == v1alpha1.FlavorPaper || flavor == v1alpha1.FlavorFabric) && proxiesKnow(g.version()):
		server.Authentication = ""
		g.notef("players come through Spawnery's proxy, with a new forwarding secret. An old proxy can no longer reach this server directly.")
	default:
		g.notef("Spawnery's proxy cannot authenticate players for this software or version, so the server authenticates them itself. Players cannot switch to this " +
			"server with /server. Turn off forwarding in the server's mods, in spigot.yml or in config/paper-global.yml.")
	}
	g.wasProxied = true
	g.askToRemoveForwarding()
	return nil
}

var forwardingKey = regexp.MustCompile(`bungeecord|bungee-cord|proxies\.velocity|velocity:`)

// askToRemoveForwarding covers the files that the image applies after the operator has prepared its own.
func (g *group) askToRemoveForwarding() {
	var places []string
	for _, name := range g.ConfigMapsWith(g.old.Pod, forwardingKey) {
		if slices.ContainsFunc(g.spec.Volumes, func(v v1alpha1.Volume) bool { return v.ConfigMap.Name == name }) {
			places = append(places, "the ConfigMap "+name)
		}
	}
	if g.settings.has("PATCH_DEFINITIONS") {
		places = append(places, "the files of PATCH_DEFINITIONS")
	}
	if slices.ContainsFunc(g.old.Folders, func(f setup.Folder) bool { return isBelow(f.Target+"/", "/config") }) {
		places = append(places, "the mount /config")
	}
	if len(places) > 0 {
		g.Before.Addf("%s: remove settings.bungeecord, proxies.bungee-cord, proxies.velocity and online-mode from %s. "+
			"These keys would override Spawnery's forwarding settings, and the game would refuse every player.",
			g.old.Name, strings.Join(places, " and "))
	}
}

func (g *group) version() string { return cmp.Or(g.options.Version, g.settings.text("VERSION")) }

var (
	releaseNumber = regexp.MustCompile(`^\d+\.\d+`)
	betaVersion   = regexp.MustCompile(`^[abc]\d\.\d`)
)

// proxiesKnow is also true for a version that the input does not settle.
func proxiesKnow(version string) bool {
	table, err := protocol.DefaultTable()
	return !releaseNumber.MatchString(version) || err == nil && table.Releases().Has(version)
}

// findOnlineMode reports whether the game stands behind a proxy that logs its players in.
func (g *group) findOnlineMode() (bool, error) {
	const choice = "if the server's players have the UUIDs of their accounts, as behind a Velocity in online mode, add --online-mode=true; " +
		"if anyone can join under any name, add --online-mode=false"
	mode, flag := g.property("ONLINE_MODE", "online-mode"), g.options.OnlineMode
	proxied := g.isBehindProxy(mode)
	switch {
	case flag != nil:
		return proxied || *flag && itzg.IsFalse(mode), g.checkOnlineFlag(mode)
	case proxied:
		return false, errors.New("the input has a proxy, so convert cannot tell whether players have online or offline UUIDs; " + choice)
	case itzg.IsFalse(mode):
		return false, errors.New("online-mode is false, so convert cannot tell whether players have online or offline UUIDs; " + choice)
	case !itzg.IsTrue(mode) && g.hidesOnlineMode():
		return false, errors.New("the input does not show the online mode; " + choice)
	}
	g.assumesOnline = mode == ""
	return false, nil
}

// isBehindProxy reports whether the input's proxy may log in the game's players. A game in online
// mode refuses a proxy, unless it has FabricProxy-Lite.
func (g *group) isBehindProxy(mode string) bool {
	return g.HasProxy && (!itzg.IsTrue(mode) || g.flavor() == v1alpha1.FlavorFabric)
}

// checkOnlineFlag refuses a flag that contradicts the game's own mode.
func (g *group) checkOnlineFlag(mode string) error {
	isVanilla := g.flavor() == v1alpha1.FlavorVanilla
	switch {
	case !g.online && itzg.IsTrue(mode) && !g.isBehindProxy(mode):
		return errors.New("the server runs in online mode, so --online-mode=false would give its players different UUIDs; " +
			"omit that flag, and convert this server separately, with --only")
	case g.online && isVanilla && itzg.IsFalse(mode):
		return errors.New("vanilla has no forwarding of player identities, so its players have offline UUIDs even behind a proxy; use --online-mode=false")
	}
	g.assumesOnline = g.online && !itzg.IsTrue(mode) && (isVanilla || !g.HasProxy && !itzg.IsFalse(mode))
	return nil
}

// hidesOnlineMode reports whether the mode is set somewhere that convert cannot read.
func (g *group) hidesOnlineMode() bool {
	mode := g.settings["ONLINE_MODE"]
	return mode.hidden || mode.text != "" || g.hidesProperties || g.properties == nil && !g.writesProperties()
}

func (g *group) writesProperties() bool {
	return !itzg.IsFalse(g.settings.text("OVERRIDE_SERVER_PROPERTIES")) && !itzg.IsTrue(g.settings.text("SKIP_SERVER_PROPERTIES"))
}

// property returns a key of server.properties as the game sees it, or "" if the input does not
// show it. It follows scripts/start-setupServerProperties.
func (g *group) property(variable, key string) string {
	if !g.writesProperties() {
		return g.properties[key]
	}
	if g.settings[variable].hidden {
		return ""
	}
	return cmp.Or(setup.ParseAssignments(g.settings.text("CUSTOM_SERVER_PROPERTIES"))[key], g.settings.text(variable), g.properties[key])
}
