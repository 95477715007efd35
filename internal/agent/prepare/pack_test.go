// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// newPack returns the Config of a world whose type comes from envFrom, with these files on its claim.
func newPack(t *testing.T, serverType string, files map[string]string) prepare.Config {
	t.Helper()
	cfg := newConfig(t)
	cfg.Spec.Flavor, cfg.Spec.Ordinal, cfg.Spec.EnvFrom.Sources = serverspec.FlavorCustom, new(int32(0)), []string{"ConfigMap settings"}
	cfg.Spec.Itzg = itzg.Container{HasEnvFrom: true, MemoryLimit: 4 << 30}.Setup()
	cfg.Environment = []string{serverspec.EnvFromPrefix(0) + "TYPE=" + serverType}
	for name, content := range files {
		write(t, filepath.Join(cfg.Spec.DataDir, name), content, 0o644)
	}
	return cfg
}

// expectAfterPack runs prepare, and sources its file as the image does. It checks the properties that the
// image would set after the pack, and the keys kept and heap.
func expectAfterPack(t *testing.T, cfg prepare.Config, want map[string]string, env ...string) {
	t.Helper()
	if err := prepare.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "bash", "-euc", `isTrue() { [[ $1 == true ]]; }
		loadEnvFromFile() { set -a; . "$1"; set +a; }
		loadEnvFromFile "./$0" || exit
		printenv CUSTOM_SERVER_PROPERTIES || true
		echo "kept=$(printenv REMOVE_OLD_CONFIGS_EXCLUDE)"
		echo "heap=$INIT_MEMORY $MAX_MEMORY"`, serverspec.ImageEnvFile)
	cmd.Dir = cfg.Spec.DataDir
	cmd.Env = append([]string{
		"PATH=" + os.Getenv("PATH"), strings.TrimPrefix(cfg.Environment[0], serverspec.EnvFromPrefix(0)),
		"INIT_MEMORY=50%", "MAX_MEMORY=" + cfg.Spec.Itzg.DerivedHeap, itzg.OwnEnvFileVariable + "=$(LOAD_ENV_FROM_FILE)",
	}, env...)
	printed, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, printed)
	}
	for key, value := range want {
		if got := gameconfig.ReadProperties(printed)[key]; got != value {
			t.Errorf("with %q, %s = %q, want %q", env, key, got, value)
		}
	}
}

func TestPropertiesAreSetAfterAPack(t *testing.T) {
	cfg := newPack(t, "GTNH", map[string]string{"own.env": "SEED=7", "files/properties": "difficulty=${SPAWNERY_ORDINAL}"})
	cfg.Spec.Properties = map[string]string{"level-name": "base", "level-seed": "42", "pvp": "false", "motd": "§a\"Ada's\" $(place)\n🎂"}
	expectAfterPack(t, cfg, cfg.Spec.Properties)
	expectAfterPack(t, cfg, map[string]string{"network-compression-threshold": "256", "management-server-secret": "", "white-list": ""})
	expectAfterPack(t, cfg, map[string]string{"pvp": "true", "a": "b", "motd": "", "level-seed": "42"}, "CUSTOM_SERVER_PROPERTIES=pvp=true\na=b", "MOTD=own")
	expectAfterPack(t, cfg, map[string]string{"level-name": ""}, "CF_SET_LEVEL_FROM=OVERRIDES")
	expectAfterPack(t, cfg, map[string]string{"level-seed": "", "pvp": "false"}, itzg.OwnEnvFileVariable+"=./own.env")

	cfg.Spec.Properties["difficulty"], cfg.OverlayDir = "3", cfg.Spec.DataDir
	cfg.Spec.Overlay = []serverspec.OverlayFile{{Directory: "files", Key: "properties", Path: "server.properties"}}
	expectAfterPack(t, cfg, map[string]string{"difficulty": "0"})
}

func TestTheWorldOfAPackStaysUntilTheNameChanges(t *testing.T) {
	cfg := newPack(t, "GTNH", map[string]string{"server.properties": "level-name=World\n", "World/level.dat": ""})
	for _, pod := range []struct{ name, want string }{{"base", "World"}, {"base", "World"}, {"next", "next"}, {"next", "next"}} {
		cfg.Spec.Properties = map[string]string{"level-name": pod.name}
		expectAfterPack(t, cfg, map[string]string{"level-name": pod.want})
		expectContains(t, "server.properties", read(t, filepath.Join(cfg.Spec.DataDir, "server.properties")), "level-name="+pod.want)
	}
}

func TestLevelNameAppliesWithoutAPack(t *testing.T) {
	cfg := newPack(t, "FORGE", map[string]string{"world/level.dat": ""})
	cfg.Spec.Properties = map[string]string{"level-name": "base"}
	expectAfterPack(t, cfg, map[string]string{"level-name": ""})
	expectContains(t, "server.properties", read(t, filepath.Join(cfg.Spec.DataDir, "server.properties")), "level-name=base")
}

func TestAnUpdateOfAPackKeepsTheWorldAndTheWhitelist(t *testing.T) {
	for serverType, dir := range map[string]string{"MODRINTH": "", "CURSEFORGE": "FeedTheBeast/Sky 4/"} {
		cfg := newPack(t, serverType, map[string]string{
			dir + "server.properties": "level-name=sky\rwhite-list : TRUE\r\n", dir + "sky/level.dat": "", dir + "eula.txt": "", dir + "mods/a.jar": "",
		})
		if dir != "" {
			cfg.Spec.Properties = map[string]string{"level-name": "base"}
		}
		expectAfterPack(t, cfg, map[string]string{"level-name": "sky", "white-list": "true"})
	}
}

func TestRemovalOfOldConfigsSparesThePreparedFiles(t *testing.T) {
	cfg := newPack(t, "FORGE", map[string]string{"files/mod": "a = 1"})
	expectAfterPack(t, cfg, map[string]string{"kept": "own.*"}, "REMOVE_OLD_CONFIGS_EXCLUDE=own.*")

	cfg.Spec.Flavor, cfg.OverlayDir = serverspec.FlavorFabric, cfg.Spec.DataDir
	cfg.Spec.Overlay = []serverspec.OverlayFile{{Directory: "files", Key: "mod", Path: "config/mod/a,b.toml"}}
	expectAfterPack(t, cfg, map[string]string{"kept": "FabricProxy-Lite.toml,a?b.toml,own.*"}, "REMOVE_OLD_CONFIGS_EXCLUDE=own.*")

	cfg.Spec.Flavor, cfg.Spec.Overlay = serverspec.FlavorPaper, nil
	cfg.Spec.Itzg = itzg.Container{Env: itzg.Env{"REMOVE_OLD_CONFIGS": {FromSource: true}}}.Setup()
	expectAfterPack(t, cfg, map[string]string{"kept": "paper-global.yml"})
}

func TestAHiddenHeapFlagWinsOverMegabytes(t *testing.T) {
	cfg := newPack(t, "CURSEFORGE", nil)
	expectAfterPack(t, cfg, map[string]string{"heap": "128M 3072M"})
	expectAfterPack(t, cfg, map[string]string{"heap": "512M 1G"}, "JVM_XX_OPTS=-Xmx2G -Xms512M -Xmx1G")
	cfg = newPack(t, "FORGE", nil)
	expectAfterPack(t, cfg, map[string]string{"heap": "50% 75%"}, "JVM_OPTS=-Xmx1G")
	cfg.Spec.Itzg = itzg.Container{Image: "mc:java8", HasEnvFrom: true, MemoryLimit: 4 << 30}.Setup()
	expectAfterPack(t, cfg, map[string]string{"heap": "128M 1G"}, "JAVA_TOOL_OPTIONS=-Xmx1G")
}

func TestSpigotAndHybridsDoNotThrottle(t *testing.T) {
	for serverType, want := range map[string]string{"spigot": "-1", "MOHIST": "-1", "FORGE": "4000"} {
		cfg := newPack(t, serverType, map[string]string{"bukkit.yml": "settings:\n  connection-throttle: 4000\n"})
		expectAfterPack(t, cfg, nil)
		expectContains(t, serverType, read(t, filepath.Join(cfg.Spec.DataDir, "bukkit.yml")), "connection-throttle: "+want)
	}
}
