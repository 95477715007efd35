// SPDX-License-Identifier: Apache-2.0

package gamelog

import (
	"fmt"
	"strings"
	"testing"
)

// In these texts, « and » enclose each line of the expected excerpt.
var excerpts = map[string]struct {
	cause Cause
	text  string
}{
	"the game's watchdog": {Watchdog, reportTitle + `
«Description: Watching Server»

«java.lang.Error: Watchdog»
	at java.base@21/jdk.internal.misc.Unsafe.park(Native Method)
	«at TRANSFORMER/arena@1/org.example.Arena.fill(Arena.java:7) ~[arena.jar:1]» {re:classloading}

-- Thread Dump --
	at net.other.Timer.run(Timer.java:1)`},
	"Paper's watchdog": {Watchdog, `
«[20:00:00 ERROR]: The server has stopped responding! This is (probably) not a Paper bug.»
[20:00:00 ERROR]: Current Thread: Server thread
[20:00:00 ERROR]: 	Stack:
[20:00:00 ERROR]: 		java.base@21/java.lang.Thread.sleep(Native Method)
[20:00:00 ERROR]: 		«Arena (1).jar//org.example.Arena.fill(Arena.java:7)»
[20:00:00 ERROR]: ------------------------------
[20:00:00 ERROR]: Current Thread: Timer
[20:00:00 ERROR]: 		Other.jar//net.other.Timer.run(Timer.java:1)`},
	"Paper's warning": {"", `
«[20:00:00 ERROR]: The server has not responded for 10 seconds! Creating thread dump»
[20:00:00 ERROR]: Current Thread: Server thread
[20:00:00 ERROR]: 		«org.example.Arena.fill(Arena.java:7)»
[20:00:00 ERROR]: ------------------------------`},
	"a watchdog after a crash": {"", `
«[20:00:00 ERROR]: Encountered an unexpected exception»
«java.lang.NullPointerException»
	at abc.a(SourceFile:7)
	at net.minecraft.Level.md123abc$lambda$tick$0$0(Level.java:1)
[20:01:00 ERROR]: A single server tick took 60.00 seconds
java.lang.Error: Watchdog`},
	"an entity": {TickingEntity, reportTitle + `
«Description: Ticking entity»

«java.lang.NullPointerException»

«Suspected Mod:»
	«Arena (arena), Version: 1»
-- Entity being ticked --
	«Entity Type: arena:guard (org.example.Guard)»
	Entity Name: Ada's guard
	«Entity's Exact location: 1.50, 64.00, -3.50»
-- Affected level --
	All players: 1 total; [Ada]
	«Level dimension: minecraft:the_nether»`},
	"a block": {TickingEntity, reportTitle + `
«Description: Ticking block entity»

«java.lang.StackOverflowError»

Suspected Mods: NONE
-- Block entity being ticked --
	«Name: arena:gate // org.example.Gate»
	«Block location: World: (1,64,3)», Chunk: (at 1,4,3 in 0,0)`},
	"a plugin and a mixin": {SuspectedMod, `
«[20:00:00 ERROR]: Encountered an unexpected exception»
«java.lang.RuntimeException: no arena.yml»
	«at net.minecraft.class_1.handler$zza000$walls$tick(class_1.java:1)»
«Caused by: java.lang.NullPointerException»
	«at Arena.jar//org.example.Arena.fill(Arena.java:7)»
	at Arena.jar//org.example.Arena.tick(Arena.java:9)`},
	"a plugin's error that is not fatal": {"", `
[20:00:00 ERROR]: Could not pass event
«java.lang.NullPointerException»
	«at Arena.jar//org.example.Arena.fill(Arena.java:7)»
[20:00:01 INFO]: Ada issued server command: /login hunter2`},
	"a data pack": {BrokenDataPack, `
«java.lang.IllegalStateException: Failed to parse arena:pit from pack file/arena.zip»
«[20:00:00 WARN]: Failed to load datapacks, can't proceed with server load.»
«java.lang.IllegalStateException: Failed to load registries»`},
	"a mount in the world": {UpgradeAborted, `
«net.minecraft.util.filefix.AbortedFileFixException: java.nio.file.FileSystemException: Invalid cross-device link»`},
	"a port": {PortUnavailable, `
«[20:00:00 WARN]: **** FAILED TO BIND TO PORT!»
[20:00:00 ERROR]: Encountered an unexpected exception`},
	"the installer's reason": {DownloadFailed, `
«[mc-image-helper] 20:00:00.000 ERROR : Invalid parameter provided for 'install-curseforge' command: CF_API_KEY is refused»
[init] [ERROR] Failed to auto-install CurseForge modpack`},
	"a download service that is down": {DownloadFailed, `
«[mc-image-helper] 20:00:00.000 ERROR : 'install-paper' command failed. Version is 1.84.0: HTTP request of https://paper.example/latest failed with 503»
[init] [ERROR] Failed to download paper`},
	"a plugin's URL that is down": {DownloadFailed, `
[mc-image-helper] 20:00:00.000 ERROR : Failed to process source: HTTP request of https://plugins.example/Shop.jar failed with 503
«[mc-image-helper] 20:00:00.000 ERROR : 'mcopy' command failed. Version is 1.84.0: HTTP request of https://plugins.example/Shop.jar failed with 503»`},
	"a plugin without a release": {DownloadFailed, `
«[mc-image-helper] 20:00:00.000 ERROR : Invalid parameter provided for 'modrinth' command: No files are available for the project 'chunky'»`},
	"a later command of the installer, with a stack trace": {DownloadFailed, `
«[mc-image-helper] 20:00:00.000 ERROR : 'hangar' command failed. Version is 1.84.0»
«me.itzg.helpers.errors.GenericException: Downloading Shop»
	at me.itzg.helpers.McImageHelper.main(McImageHelper.java:1)
«Caused by: java.net.ConnectException: Connection refused»`},
	"a full disk behind a failed download": {DiskFull, `
«[mc-image-helper] 20:00:00.000 ERROR : 'mcopy' command failed. Version is 1.84.0: No space left on device»`},
	"mods that exclude each other": {BrokenMod, `
[20:00:00] [main/ERROR]: Incompatible mods found!
	«- Mod 'Arena' (arena) 1 is incompatible with any version of mod 'Walls' (walls)!»
	«- Mod 'Gates' (gates) 1 is incompatible with any version of mod 'Walls' (walls)!»`},
	"Fabric in another language": {BrokenMod, `
«[20:00:00] [main/ERROR]: Incompatible mods found!»
«Weitere Details:»
	«- Mod 'Arena' (arena) 1 benötigt walls!»`},
	"a list of Forge": {BrokenMod, `
«net.minecraftforge.fml.LoadingFailedException: Loading errors encountered: [»
	«Arena has failed»`},
	"a missing mod beside an optional one for a newer Java": {BrokenMod, `
[20:00:00] [main/ERROR]: Incompatible mods found!
A potential solution has been determined, this may resolve your problem:
	«- Install walls, version 2.0 or later.»
More details:
	- Mod 'Natives' (natives) 1 requires version 22 or later of 'OpenJDK' (java), but only the wrong version is present: 21!
	«- Mod 'Arena' (arena) 1 requires version 2.0 or later of walls, which is missing!»`},
	"a missing mod and a Java that must be replaced": {WrongJava, `
	«- Install walls, any version.»
	«- Replace 'OpenJDK' (java) 21 with version 25 or later.»
More details:
	«- Mod 'Arena' (arena) 1 requires any version of walls, which is missing!»
	«- Mod 'Gates' (gates) 1 requires version 25 or later of 'OpenJDK' (java), but only the wrong version is present: 21!»`},
	"an error without a message": {"", `
«[20:00:00] [main/ERROR] [FML/]:»`},
	"problems of several classes": {BrokenMod, `
	«- Replace mod 'Gates' (gates) 1 with any version that is compatible with:»
		«- mod 'Pits' (pits) 1»
More details:
	«- Mod 'Gates' (gates) 1 is incompatible with any version of mod 'Pits' (pits)!»
	«- Mod 'Arena' (arena) 1 requires any version of walls, which is missing!»`},
	"a mod that needs another Java on NeoForge": {WrongJava, reportTitle + `
«Description: Mod loading failures have occurred»

	«Failure message: Arena (arena) is missing a feature it requires to run»
		«It requires javaVersion 21 or above, and below 22 but 25.0.1 is available»

	«Failure message: Mod gates requires walls 2 or above»`},
	"a mod that fails while data packs load": {SuspectedMod, `
«[20:00:00] [main/WARN]: Failed to load datapacks, can't proceed with server load.»
«java.util.concurrent.ExecutionException: java.lang.RuntimeException: invalid dist DEDICATED_SERVER»
	at org.example.launcher.Start.main(Start.java:1)
«Caused by: java.lang.RuntimeException: invalid dist DEDICATED_SERVER»
	at java.lang.ClassLoader.loadClass(ClassLoader.java:1)
	«at net.shiny.Client.reload(Client.java:7) ~[shiny-1.0.jar:?]»`},
	"a data pack that a mod has read": {BrokenDataPack, `
«[20:00:00 WARN]: Failed to load datapacks, can't proceed with server load.»
«java.lang.IllegalStateException: Failed to parse arena:pit from pack file/arena.zip»
	at net.shiny.Packs.read(Packs.java:7)`},
	"an uncaught exception that Forge logs as INFO": {BrokenMod, `
[20:00:00] [main/ERROR] [dist/]: Attempted to load class net/minecraft/client/Minecraft for invalid dist DEDICATED_SERVER
[20:00:01] [main/INFO] [STDERR/]: [java.lang.ThreadGroup:uncaughtException:-1]: «java.lang.RuntimeException: failed»
[20:00:01] [main/INFO] [STDERR/]: [java.lang.Throwable:printStackTrace:-1]: «Caused by: org.spongepowered.InjectionError: PoiMixin from mod arena»`},
	"the same in a layout without loggers": {"", `
[20:00:00] [main/WARN]: No update check
[20:00:01] [main/INFO]: [java.lang.ThreadGroup:uncaughtException:1]: «java.lang.NullPointerException»
[20:00:01] [main/INFO]: [java.lang.ThreadGroup:uncaughtException:1]: 	«at org.example.Arena.fill(Arena.java:7)»`},
	"an uncaught exception that vanilla logs as INFO": {OutOfMemory, `
[20:00:01] [main/INFO]: [STDERR]: «java.lang.OutOfMemoryError: Java heap space»`},
	"a mixin that cannot be applied": {BrokenMod, `
«[20:00:00] [main/FATAL] [mixin/]: Mixin apply for mod arena failed arena.mixins.json:GuardMixin»
«org.spongepowered.asm.mixin.injection.throwables.InvalidInjectionException: Critical injection failure»`},
	"a mixin that cannot be prepared on Fabric": {BrokenMod, `
«[20:00:00] [main/ERROR]: Mixin prepare for mod arena failed preparing GuardMixin in arena.mixins.json»`},
	"an optional mixin": {"", `
[20:00:00] [main/WARN] [mixin/]: Mixin apply for mod arena failed arena.mixins.json:GuardMixin
org.spongepowered.asm.mixin.injection.throwables.InvalidInjectionException: Critical injection failure`},
	"a chunk of a newer version": {"", `
«[20:00:00 WARN]: java.lang.RuntimeException: Server attempted to load chunk saved with newer version of minecraft! 2586 > 2584»
[20:00:01 FATAL]: Failed to schedule load callback for chunk [1, 2]
java.util.concurrent.CompletionException: java.lang.ThreadDeath`},
	"a mixin around the game's task loop": {Watchdog, `
«java.lang.Error: Watchdog»
	«at net.minecraft.class_2.redirect$zza000$walls$find(class_2.java:1)»` + strings.Repeat(`
	at net.minecraft.class_1.method_1(class_1.java:1)`, maxWrapperDepth) + `
	at net.minecraft.server.MinecraftServer.wrapOperation$zzb000$timer$runTasks(MinecraftServer.java:1)`},
	"players with the names of loggers": {"", `
[20:00:00] [Server thread/INFO]: [STDERR]: java.lang.OutOfMemoryError
[20:00:00] [Server thread/INFO]: <Ada> [java.lang.Throwable:printStackTrace:1]: java.lang.OutOfMemoryError`},
	"chat that imitates the game": {"", `
[20:00:00 INFO]: <Ada> ERROR]: The server has stopped responding!
[20:00:00 INFO]: <Ada> ]: Failed to load datapacks, can't proceed with server load`},
}

var unmark = strings.NewReplacer("«", "", "»", "").Replace

func TestExcerptNamesTheCulpritInEverySpelling(t *testing.T) {
	for name, row := range excerpts {
		var lines []string
		for _, marked := range strings.Split(row.text, "«")[1:] {
			line, _, _ := strings.Cut(marked, "»")
			lines = append(lines, line)
		}
		for spelling, spell := range spellings {
			if got, want := ErrorLine(spell(unmark(row.text))), strings.Join(lines, "\n"); got != want || CauseOf(got) != row.cause {
				t.Errorf("%s, %s: got %q (%s), want %q (%s)", name, spelling, got, CauseOf(got), want, row.cause)
			}
		}
	}
}

func TestWatchdogAfterAFullHeapIsAFullHeap(t *testing.T) {
	got := ErrorLine("java.lang.OutOfMemoryError\n[20:00:00 ERROR]: A single server tick took 60.00 seconds")
	if CauseOf(got) != OutOfMemory {
		t.Errorf("got %q (%s), want the full heap", got, CauseOf(got))
	}
}

func TestManyLinesKeepTheAnnouncedErrorOrTheLastOne(t *testing.T) {
	filler := strings.Repeat("x\n", 2*maxEntries)
	for _, text := range []string{filler + null, reportTitle + "\n" + null + "\n\n" + filler} {
		if got, kept := ErrorLine(text), len(lastEntries(text)); got != null || kept > maxEntries {
			t.Errorf("got %q from %d entries, want %q", got, kept, null)
		}
	}
}

func TestLastLineNamesABadFlagOfJava(t *testing.T) {
	const want = "Unrecognized VM option 'Fast'"
	if got := LastLines(want + "\nError: Could not create the Java Virtual Machine.\nError: A fatal exception has occurred. Program will exit.\n"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzExcerptIsBounded(f *testing.F) {
	for _, row := range excerpts {
		f.Add(unmark(row.text))
	}
	for _, width := range []int{1, 1000} {
		var many strings.Builder
		for i := range 50 {
			fmt.Fprintln(&many, "Failure message:", i, strings.Repeat("€", width))
		}
		f.Add(many.String())
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, got := range []string{ErrorLine(text), CleanExcerpt(text)} {
			if len(got) > MaxExcerpt || strings.Count(got, "\n") >= maxExcerptLines || strings.ContainsAny(got, "\x1b\r\x00") {
				t.Errorf("got %q, want a short plain text", got)
			}
		}
	})
}
