// SPDX-License-Identifier: Apache-2.0

package gamelog

import (
	"slices"
	"strings"
)

// Cause is a common reason for a crash. The values are those of the API's CrashCause.
type Cause string

// The causes that an excerpt can show.
const (
	DiskFull        Cause = "DiskFull"
	OutOfMemory     Cause = "OutOfMemory"
	WrongJava       Cause = "WrongJava"
	BrokenMod       Cause = "BrokenMod"
	DownloadFailed  Cause = "DownloadFailed"
	EULANotAccepted Cause = "EULANotAccepted"
	BrokenDataPack  Cause = "BrokenDataPack"
	UpgradeAborted  Cause = "UpgradeAborted"
	PortUnavailable Cause = "PortUnavailable"
	Watchdog        Cause = "Watchdog"
	TickingEntity   Cause = "TickingEntity"
	SuspectedMod    Cause = "SuspectedMod"
)

const (
	fullHeap = "*java.lang.OutOfMemoryError*"
	// A limit on processes causes this error too (openjdk/jdk, src/hotspot/share/runtime/os.hpp).
	noThread = "*java.lang.OutOfMemoryError: unable to create *native thread*"
	// Fabric treats Java as a mod. NeoForge prints its line below the mod's name (neoforged/FancyModLoader e8c54b8a).
	fabricJava   = "- * requires * (java), but only the wrong version*"
	neoForgeJava = "It requires javaVersion *"
	// PaperMC/Paper 6c8d413, WatchdogThread. A game can survive the warning, so that has no cause.
	paperWatchdog = "*ERROR]*: The server has stopped responding!*"
	paperWarning  = "*ERROR]*: The server has not responded for *"
	// The game's own lines, from public logs.
	vanillaWatchdog = "*]: A single server tick took *"
	bindFailure     = "*]: * FAILED TO BIND TO PORT!"
)

// eulaNotice is the only fatal line that the game logs at the level INFO.
const eulaNotice = "You need to agree to the EULA in order to run the server"

// form is one way in which a program reports a cause.
type form struct {
	cause Cause
	// pattern is the whole line. A * stands for any text.
	pattern string
}

func (f form) matches(line string) bool {
	return matches(f.pattern, line) && (f.pattern != fullHeap || !matches(noThread, line))
}

// forms is ordered. A cause comes before those that it can lead to, because a full disk also fails a
// download. Within a cause, a line that names the culprit comes before a summary.
var forms = []form{
	// AllTheMods/ATM-9, issue 1538, and Brettflan/WorldBorder, issue 120. Go writes the first in lower case.
	{DiskFull, "*o space left on device*"},
	{DiskFull, "*isk quota exceeded*"},

	// FileFixerUpper of Minecraft 26.1, and PaperMC/Paper, issue 14078.
	{UpgradeAborted, "*net.minecraft.util.filefix.AbortedFileFixException*"},
	{UpgradeAborted, "*ERROR]*: Encountered error trying to move world folder*"},

	// MultiMC/Launcher, issue 1446, and itzg/docker-minecraft-server, issue 327.
	{OutOfMemory, fullHeap},
	{OutOfMemory, "Could not reserve enough space for *object heap*"},
	{OutOfMemory, "# There is insufficient memory for the Java Runtime*"},

	// The JVM, CraftBukkit's Main, PaperMC/Paperclip a8c1240, and MinecraftForge/MinecraftForge, issue 5136.
	{WrongJava, "*java.lang.UnsupportedClassVersionError*"},
	{WrongJava, "Unsupported Java detected (*"},
	{WrongJava, "Minecraft * requires running the server with Java *"},
	{WrongJava, "*AppClassLoader cannot be cast to *java.net.URLClassLoader*"},
	{WrongJava, fabricJava},
	{WrongJava, neoForgeJava},

	{PortUnavailable, bindFailure},

	{Watchdog, "java.lang.Error: *Watchdog*"},
	{Watchdog, vanillaWatchdog},
	{Watchdog, paperWatchdog},

	// FabricMC/fabric-loader a16c6d69.
	{BrokenMod, "- * requires *, which is missing!"},
	{BrokenMod, "- * requires *, but only the wrong version*"},
	{BrokenMod, "- * is incompatible with *"},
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
	// FabricMC/Mixin eb2ea63a, MixinProcessor. An optional mixin fails with a warning. Fabric logs FATAL as ERROR.
	{BrokenMod, "*FATAL]*: Mixin apply *failed *"},
	{BrokenMod, "*FATAL]*: Mixin prepare *failed *"},
	{BrokenMod, "*ERROR]*: Mixin apply *failed *"},
	{BrokenMod, "*ERROR]*: Mixin prepare *failed *"},

	// From the same logs. The game logs this fatal error as a warning.
	{BrokenDataPack, "*]: Failed to load datapacks, can't proceed with server load*"},

	// itzg/docker-minecraft-server f61f7219 with its issues 1625, 2331, 2463, 3132 and 3699, and Paperclip.
	{DownloadFailed, "*ReactiveException: java.net.UnknownHostException*"},
	{DownloadFailed, "*ReactiveException: io.netty.channel.ConnectTimeoutException*"},
	// Every command of the installer ends with one of these (itzg/mc-image-helper 1.84.0, ExceptionHandler).
	{DownloadFailed, installerRefused},
	{DownloadFailed, installerFailed},
	{DownloadFailed, "[init]*ERROR*Failed to download*"},
	{DownloadFailed, "[init]*ERROR*Failed to retrieve*"},
	{DownloadFailed, "[init]*ERROR*Failed to *install*"},
	{DownloadFailed, "Caused by: java.net.UnknownHostException: Failed to resolve '*"},
	{DownloadFailed, "Failed to download *"},
	{DownloadFailed, "*Hash check failed for downloaded file *"},

	{EULANotAccepted, "*" + eulaNotice + "*"},
	{EULANotAccepted, "[init]*Please accept the Minecraft EULA*"},

	// These errors explain themselves, and no remedy of a cause fits them.
	{"", noThread},
	// PaperMC/Paper 6c8d413, SerializableChunkData. Paper prints this warning, and exits.
	{"", "*RuntimeException: Server attempted to load chunk saved with newer version*"},
}

// tickingErrors are the descriptions of a crash in an entity, as a report and a log have them.
var tickingErrors = []string{"*: Ticking entity", "*: Ticking block entity", "*: Ticking player"}

// CauseOf returns the cause that a result of ErrorLine shows, or "".
func CauseOf(excerpt string) Cause {
	lines := strings.Split(excerpt, "\n")
	has := func(patterns ...string) bool {
		return slices.ContainsFunc(lines, func(line string) bool { return matchesAny(patterns, line) })
	}
	suspected := has(suspectedMod) || slices.ContainsFunc(lines, func(line string) bool { return ownerOf(line) != "" })
	switch i := slices.IndexFunc(forms, func(f form) bool { return slices.ContainsFunc(lines, f.matches) }); {
	case i >= 0 && forms[i].cause == BrokenDataPack && suspected:
		// The game blames data packs for any exception while it loads them.
		return SuspectedMod
	case i >= 0:
		return forms[i].cause
	case !isFatal(excerpt):
		// Mods and plugins log many exceptions that the game survives.
	case has(tickingErrors...):
		return TickingEntity
	case suspected:
		return SuspectedMod
	}
	return ""
}

func isFatal(excerpt string) bool {
	first, _, _ := strings.Cut(excerpt, "\n")
	return matches(description, first) || isAnnouncement(first)
}

// LedTo reports whether a crash report shows only the consequence of the error in a log. Both are excerpts.
func LedTo(logged, reported string) bool {
	cause := CauseOf(logged)
	return cause == PortUnavailable || CauseOf(reported) == Watchdog && cause != Watchdog && isFatal(logged)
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
