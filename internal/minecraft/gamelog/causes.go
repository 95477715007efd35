// SPDX-License-Identifier: Apache-2.0

package gamelog

import (
	"slices"
	"strings"
)

// Cause is a common reason for a crash. The values are those of the API's CrashCause.
type Cause string

// The causes that a line can show.
const (
	DiskFull        Cause = "DiskFull"
	OutOfMemory     Cause = "OutOfMemory"
	WrongJava       Cause = "WrongJava"
	BrokenMod       Cause = "BrokenMod"
	DownloadFailed  Cause = "DownloadFailed"
	EULANotAccepted Cause = "EULANotAccepted"
)

// eulaNotice is the only fatal line that the game logs at the level INFO.
const eulaNotice = "You need to agree to the EULA in order to run the server"

// form is one way in which a program reports a cause.
type form struct {
	cause Cause
	// pattern is the whole line. A * stands for any text.
	pattern string
}

// forms is ordered. A cause comes before those that it can lead to, because a full disk also fails a
// download. Within a cause, a line that names the culprit comes before a summary.
var forms = []form{
	// AllTheMods/ATM-9, issue 1538, and Brettflan/WorldBorder, issue 120. Go writes the first in lower case.
	{DiskFull, "*o space left on device*"},
	{DiskFull, "*isk quota exceeded*"},

	// MultiMC/Launcher, issue 1446, and itzg/docker-minecraft-server, issue 327.
	{OutOfMemory, "*java.lang.OutOfMemoryError*"},
	{OutOfMemory, "Could not reserve enough space for *object heap*"},
	{OutOfMemory, "# There is insufficient memory for the Java Runtime*"},

	// The JVM, CraftBukkit's Main, PaperMC/Paperclip a8c1240, and MinecraftForge/MinecraftForge, issue 5136.
	{WrongJava, "*java.lang.UnsupportedClassVersionError*"},
	{WrongJava, "Unsupported Java detected (*"},
	{WrongJava, "Minecraft * requires running the server with Java *"},
	{WrongJava, "*AppClassLoader cannot be cast to *java.net.URLClassLoader*"},
	// Fabric treats Java as a mod.
	{WrongJava, "- * requires * (java), but only the wrong version*"},

	// FabricMC/fabric-loader a16c6d69.
	{BrokenMod, "- * requires *, which is missing!"},
	{BrokenMod, "- * requires *, but only the wrong version*"},
	{BrokenMod, "*Could not execute entrypoint stage *"},
	{BrokenMod, "*RuntimeException: Error analyzing *"},
	{BrokenMod, "*ModResolutionException: *"},
	{BrokenMod, "*Incompatible mods found!*"},
	// Older Fabric, Forge, NeoForge and Mixin, from the logs in aternosorg/codex-minecraft 836d80e.
	{BrokenMod, "*Incompatible mod set!*"},
	{BrokenMod, "Failure message: *"},
	{BrokenMod, "Mod ID: '*"},
	{BrokenMod, "*.fml.ModLoadingException: *"},
	{BrokenMod, "*.fml.LoadingFailedException: *"},
	{BrokenMod, "*.fml.common.MissingModsException: *"},
	{BrokenMod, "*.fml.common.LoaderExceptionModCrash: *"},
	{BrokenMod, "*]: Missing mandatory dependencies: *"},
	{BrokenMod, "*]: The mod * requires mods *"},
	{BrokenMod, "*]: Found a duplicate mod *"},
	{BrokenMod, "*]: Wrong Minecraft version for *"},
	{BrokenMod, "*java.lang.module.ResolutionException: *"},
	{BrokenMod, "*.MixinApplyError: *"},
	{BrokenMod, "*.InjectionError: *"},
	{BrokenMod, "*.MixinTransformerError: *"},

	// itzg/docker-minecraft-server f61f7219 with its issues 1625, 2331 and 2463, and Paperclip.
	{DownloadFailed, "*ReactiveException: java.net.UnknownHostException*"},
	{DownloadFailed, "*ReactiveException: io.netty.channel.ConnectTimeoutException*"},
	{DownloadFailed, "[init]*ERROR*Failed to download*"},
	{DownloadFailed, "[init]*ERROR*Failed to retrieve*"},
	{DownloadFailed, "[init]*ERROR*Failed to *install*"},
	{DownloadFailed, "[mc-image-helper]*'get' command failed*"},
	{DownloadFailed, "[mc-image-helper]*'install-*' command failed*"},
	{DownloadFailed, "Caused by: java.net.UnknownHostException: Failed to resolve '*"},
	{DownloadFailed, "Failed to download *"},
	{DownloadFailed, "*Hash check failed for downloaded file *"},

	{EULANotAccepted, "*" + eulaNotice + "*"},
	{EULANotAccepted, "[init]*Please accept the Minecraft EULA*"},
}

// CauseOf returns the cause that a result of ErrorLine shows, or "".
func CauseOf(line string) Cause {
	if i := slices.IndexFunc(forms, func(f form) bool { return matches(f.pattern, line) }); i >= 0 {
		return forms[i].cause
	}
	return ""
}

// matches reports whether a line has a pattern. Regular expressions would cost memory in every agent.
func matches(pattern, line string) bool {
	part, pattern, more := strings.Cut(pattern, "*")
	line, found := strings.CutPrefix(line, part)
	for found && more {
		if part, pattern, more = strings.Cut(pattern, "*"); !more {
			return strings.HasSuffix(line, part)
		}
		_, line, found = strings.Cut(line, part)
	}
	return found && line == ""
}

func matchesAny(patterns []string, line string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool { return matches(pattern, line) })
}
