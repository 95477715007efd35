// SPDX-License-Identifier: Apache-2.0

package installer_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent/installer"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// image is a game's container whose installer writes files, and remembers how it was called.
type image struct {
	installer.Wrapper

	t      *testing.T
	writes filetree.Tree
	err    error
	output strings.Builder
}

func newImage(t *testing.T) *image {
	t.Helper()
	data, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = data.Close() })
	i := &image{t: t, Data: data, Env: itzg.Env{}, Clock: clock.RealClock{}}
	i.Out = &i.output
	return i
}

// call returns the arguments that have reached the installer, or "".
func (i *image) call(line string) (string, error) {
	var reached string
	i.Real = func(_ context.Context, arguments []string) error {
		reached = strings.Join(arguments, " ")
		i.writes.Write(i.t, i.Data.Name())
		return i.err
	}
	err := i.Call(i.t.Context(), strings.Split(line, " "))
	return reached, err
}

func (i *image) expect(line, want string) {
	i.t.Helper()
	if got, err := i.call(line); err != nil || got != want {
		i.t.Fatalf("%q reaches the installer as %q with the error %v, want %q", line, got, err, want)
	}
}

func (i *image) editRecord(edit func(*preflight.Run)) {
	record := lastrun.Load(i.Data.FS())
	edit(&record.Started)
	if err := record.Store(i.Data); err != nil {
		i.t.Fatal(err)
	}
}

func (i *image) requestUpdate() {
	i.editRecord(func(run *preflight.Run) {
		run.Image = "game"
		*run = run.Then(preflight.Run{Software: run.Software, Update: run.Update + 1}, preflight.World{})
	})
}

// The manifests have the fields of itzg/mc-image-helper 1.84.0. %s stands for the build.
var commands = map[string]struct{ line, manifest, results, content, pinned string }{
	"Purpur": {
		"install-purpur --version=26.3 --build=LATEST", "purpur", ".purpur.env",
		`"minecraftVersion":"26.3","build":"%s"`, "install-purpur --version=26.3 --build=7",
	},
	"Fabric": {
		"install-fabric-loader --minecraft-version=LATEST --loader-version=LATEST", "fabric", ".install-fabric.env",
		`"origin":{"@type":"versions","game":"26.3","loader":"%s"}`, "install-fabric-loader --minecraft-version=26.3 --loader-version=7",
	},
	"Forge": {
		"install-forge --minecraft-version=26.3 --force-reinstall=false --forge-version=RECOMMENDED", "forge", ".run-forge.env",
		`"minecraftVersion":"26.3","forgeVersion":"%s"`, "install-forge --force-reinstall=false --minecraft-version=26.3 --forge-version=7",
	},
	"NeoForge": {
		"install-neoforge --minecraft-version=26.3 --neoforge-version=beta", "neoforge", ".run-neoforge.env",
		`"minecraftVersion":"26.3","forgeVersion":"%s"`, "install-neoforge --minecraft-version=26.3 --neoforge-version=7",
	},
	"a CurseForge pack": {
		"install-curseforge --slug=example", "curseforge", ".install-curseforge.env",
		`"slug":"example","minecraftVersion":"26.3","fileId":%s`, "install-curseforge --slug=example --file-id=7",
	},
	"a part of a file's name": {
		"install-curseforge --slug=example --filename-matcher=1.0.", "curseforge", ".install-curseforge.env",
		`"slug":"example","minecraftVersion":"26.3","fileId":%s`, "install-curseforge --slug=example --filename-matcher=1.0. --file-id=7",
	},
	"a wildcard for a Modrinth pack": {
		"install-modrinth-modpack --project=example --version=1.8.*", "modrinth-modpack", ".install-modrinth.env",
		`"projectSlug":"example","dependencies":{"minecraft":"26.3"},"versionId":"%s"`, "install-modrinth-modpack --project=example --version=7",
	},
}

// offer lets the installer leave a build of a command.
func (i *image) offer(command, build string) {
	c := commands[command]
	i.writes = filetree.Tree{
		"." + c.manifest + "-manifest.json": `{"files":["mods/a.jar"],` + fmt.Sprintf(c.content, build) + "}",
		c.results:                           "SERVER=\"run.sh\"\n", "run.sh": build, "mods/a.jar": build,
	}
}

func TestEachCommandKeepsRepeatsAndUpdatesItsRelease(t *testing.T) {
	for name, command := range commands {
		t.Run(name, func(t *testing.T) {
			i := newImage(t)
			i.offer(name, "7")
			if _, err := i.call(command.line); err != nil {
				t.Fatal(err)
			}
			i.expect(command.line, "")
			for _, missing := range []string{"run.sh", command.results, "mods/a.jar"} {
				if err := i.Data.Remove(missing); err != nil {
					t.Fatal(err)
				}
				got, err := i.call(command.line)
				isPack, wantsRepair := strings.Contains(command.line, "example"), missing != "mods/a.jar"
				if repairs := strings.Contains(got, "--force-synchronize=true"); err != nil || repairs != (isPack && wantsRepair) || !strings.HasSuffix(got, "=7") {
					t.Fatalf("without %s, the call reaches the installer as %q with the error %v", missing, got, err)
				}
			}
			before := lastrun.Load(i.Data.FS())
			i.requestUpdate()
			i.offer(name, "8")
			if got, _ := i.call(command.line); got == "" || strings.Contains(got, "=7") {
				t.Fatalf("the update reaches the installer as %q", got)
			}
			i.expect(command.line, "")

			// A rollback brings the record back, and leaves the installer's files.
			i.editRecord(func(run *preflight.Run) { *run = before.Started })
			i.offer(name, "7")
			i.expect(command.line, command.pinned)
		})
	}
}

func TestDerivedStepKeepsEvenAPattern(t *testing.T) {
	for name, command := range commands {
		if name == "NeoForge" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			i := newImage(t)
			i.offer(name, "7")
			i.writes.Write(t, i.Data.Name())
			i.editRecord(func(run *preflight.Run) {
				run.Image = "game"
				*run = installer.Derive(i.Data.Name(), *run, nil, "26.3").Then(*run, preflight.World{})
			})
			i.expect(command.line, "")
		})
	}
}

func TestEditOfAPack(t *testing.T) {
	const first = "install-curseforge --slug=example --file-id=7"
	for line, want := range map[string]string{
		"install-curseforge --slug=example":               "",
		"install-curseforge --slug=example --file-id=8":   "install-curseforge --slug=example --file-id=8",
		"install-curseforge --slug=other":                 "install-curseforge --slug=other",
		"install-curseforge --slug=example --exclude=a":   "install-curseforge --slug=example --exclude=a --file-id=7",
		"install-curseforge --slug=example --force-again": "install-curseforge --slug=example --force-again --file-id=7",
	} {
		i := newImage(t)
		i.offer("a CurseForge pack", "7")
		i.expect(first, first)
		i.expect(line, want)
	}
}

func TestFileThatTheInstallerDoesNotRestoreIsMissedOnce(t *testing.T) {
	const line = "install-curseforge --slug=example --file-id=7"
	i := newImage(t)
	i.offer("a CurseForge pack", "7")
	i.expect(line, line)
	i.writes = nil
	if err := i.Data.Rename("mods/a.jar", "mods/a.jar.disabled"); err != nil {
		t.Fatal(err)
	}
	i.expect(line, "")
	if err := i.Data.RemoveAll("mods"); err != nil {
		t.Fatal(err)
	}
	i.expect(line, line)
	i.expect(line, "")
}

func TestHalfInstalledPackDoesNotStart(t *testing.T) {
	const line = "install-curseforge --slug=example"
	for name, test := range map[string]struct {
		writes filetree.Tree
		starts bool
	}{"nothing has arrived": {nil, true}, "a mod has arrived": {filetree.Tree{"mods/b.jar": "new"}, false}} {
		i := newImage(t)
		i.offer("a CurseForge pack", "7")
		i.expect(line, line)
		i.requestUpdate()
		i.writes, i.err = test.writes, errors.New("exit code 1")
		if _, err := i.call(line); (err == nil) != test.starts {
			t.Errorf("%s: the call ends with %v", name, err)
		}
	}
}

func TestLocalFileThatChangesIsInstalledAgain(t *testing.T) {
	i := newImage(t)
	source := filetree.Tree{"a.jar": "first"}.Write(t, t.TempDir())
	for _, line := range []string{"mcopy --scope=var-list --to=plugins " + source, "mcopy --scope=file-list --to=plugins " + filepath.Join(source, "a.jar")} {
		i.expect(line, line)
		i.expect(line, "")
		filetree.Tree{"a.jar": line}.Write(t, source)
		i.expect(line, line)
	}
}

func TestAddedFileOfCurseForgeLeavesTheOthers(t *testing.T) {
	i := newImage(t)
	i.expect("curseforge-files ", "")
	i.writes = filetree.Tree{".curseforge-files-manifest.json": `{"entries":[{"ids":{"modId":1,"fileId":20},"filePath":"mods/a.jar"}]}`, "mods/a.jar": ""}
	i.expect("curseforge-files jei", "curseforge-files jei")
	i.expect("curseforge-files jei", "")
	i.expect("curseforge-files jei,create", "curseforge-files 1:20\ncreate")
	i.expect("curseforge-files ", "curseforge-files ")
}

func TestEditThatTheInstallerIgnoresIsTriedAgain(t *testing.T) {
	const first, edited = "hangar --projects=a --ignore-failed-upgrades", "hangar --projects=a,b --ignore-failed-upgrades"
	i := newImage(t)
	i.writes = filetree.Tree{".hangar-manifest.json": `{"timestamp":"2027-01-01T00:00:00Z","files":["plugins/a.jar"]}`, "plugins/a.jar": ""}
	i.expect(first, first)
	i.expect(edited, edited)
	i.expect(edited, edited)
}

func TestJavaIsNotStartedForNothing(t *testing.T) {
	i := newImage(t)
	i.expect("java-release", "java-release")
	for release, want := range map[string]string{"25.0.1": "25\n", "1.8.0_312": "8\n"} {
		i.output.Reset()
		i.Env["JAVA_HOME"] = itzg.Value{Text: filetree.Tree{"release": "A=\"b\"\nJAVA_VERSION=\"" + release + "\"\n"}.Write(t, t.TempDir())}
		if i.expect("java-release", ""); i.output.String() != want {
			t.Errorf("Java %s is reported as %q", release, &i.output)
		}
	}
	i.expect("sync-and-interpolate --replace-env-prefix=CFG_ /missing plugins", "")
	present := "sync /missing," + t.TempDir() + " plugins"
	for _, line := range []string{present, "set-properties --definitions /image/a.json server.properties", "mcopy --to=config https://files.test/a"} {
		i.expect(line, line)
	}
}

func TestDefaultFilesAreAskedForOnlyWhileOneIsMissing(t *testing.T) {
	const line = "mcopy --to=config --skip-existing --skip-up-to-date=false --ignore-missing-sources https://files.test/a.yml,https://files.test/b.yml"
	i := newImage(t)
	for _, name := range []string{"config/a.yml", "config/b.yml"} {
		i.writes = filetree.Tree{name: ""}
		i.expect(line, line)
	}
	i.expect(line, "")
}

func TestVariablesRespectTheOwners(t *testing.T) {
	const collector, skip = "UseSerialGC", "SKIP_DOWNLOAD_DEFAULTS='true'"
	for environment, want := range map[string][]string{
		"":                               {collector, skip},
		"JAVA_TOOL_OPTIONS=-XX:+UseZGC":  {skip},
		"PATCH_DEFINITIONS=/patches":     {collector},
		"SKIP_DOWNLOAD_DEFAULTS=false":   {collector},
		"MC_IMAGE_HELPER_OPTS=-Dit's=me": {collector, skip, `-Dit'\''s=me'`},
	} {
		got := installer.Variables(serverspec.Spec{}, preflight.Run{}, itzg.ParseEnv([]string{environment}))
		for _, text := range append([]string{collector, skip}, want...) {
			if strings.Contains(got, text) != slices.Contains(want, text) {
				t.Errorf("with %q, the commands are %q, want only %q", environment, got, want)
			}
		}
	}
}
