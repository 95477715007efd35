// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/choicefile"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	paperGlobal = "config/paper-global.yml"
	// mergedDefaults has the relevant defaults of Paper 26.4 (Shonz1/minecraft-default-configs 96e68a5).
	mergedDefaults = "_version: 32\nmisc:\n  connection-throttle: 4000\nproxies:\n  bungee-cord:\n    enabled: false\n"
	oldBukkit      = "settings:\n  connection-throttle: 4000\n  allow-end: false\n"
	oldSpigot      = "settings:\n  bungeecord: true\n"
)

// downloadDefaults does what itzg's image does after prepare, and reports whether the file was missing.
func downloadDefaults(t *testing.T, cfg prepare.Config) bool {
	t.Helper()
	name := filepath.Join(cfg.Spec.DataDir, paperGlobal)
	if _, err := os.Stat(name); err == nil {
		return false
	}
	write(t, name, mergedDefaults, 0o664)
	return true
}

func admissionOf(t *testing.T, cfg prepare.Config, version string) mctest.Admission {
	t.Helper()
	settings, err := mctest.ReadSettings(cfg.Spec.DataDir, func(name string) string { return map[string]string{"VERSION": version}[name] })
	must(t, err)
	return settings.Admission
}

func reviewOf(t *testing.T, cfg prepare.Config, version string) string {
	t.Helper()
	choices, err := choicefile.Read(cfg.RunDir)
	must(t, err)
	game := gameconfig.RunningGame{Flavor: cfg.Spec.Flavor, Version: version, Paper: datadir.PaperSettings(os.DirFS(cfg.Spec.DataDir))}
	return strings.Join(choices.Review(game).Ignored, " ")
}

func TestEveryPaperAdmitsPlayersWhoShareAnAddress(t *testing.T) {
	claims := map[string]filetree.Tree{
		"a new claim":                   {},
		"a claim of 26.3":               {paperGlobal: "_version: 31\n", "bukkit.yml": oldBukkit, "spigot.yml": oldSpigot},
		"a claim of 26.4":               {paperGlobal: mergedDefaults},
		"a claim from Spigot":           {"bukkit.yml": oldBukkit, "spigot.yml": oldSpigot},
		"a template with a few keys":    {paperGlobal: "_version: 32\n"},
		"a claim from behind Waterfall": {paperGlobal: strings.Replace(mergedDefaults, "false", "true", 1)},
	}
	versions := []struct{ spec, game string }{{"26.3", "26.3"}, {"26.4.1", "26.4.1"}, {"", "26.3"}, {"", "26.4.1"}}
	for name, files := range claims {
		for _, version := range versions {
			for _, forwarding := range []serverspec.Forwarding{serverspec.ForwardingGame, serverspec.ForwardingNone, serverspec.ForwardingVelocity} {
				cfg := newConfig(t)
				cfg.Spec.Ordinal, cfg.Spec.Forwarding = new(int32(0)), forwarding
				cfg.Spec.Software = serverspec.Software{Image: itzgImage, Version: version.spec}
				files.Write(t, cfg.Spec.DataDir)
				must(t, prepare.Run(t.Context(), cfg))
				downloadDefaults(t, cfg)
				if got := admissionOf(t, cfg, version.game); got.Throttle > 0 || got.BungeeCord || reviewOf(t, cfg, version.game) != "" {
					t.Errorf("%s, %+v, forwarding %s: admission %+v, review %q", name, version, forwarding, got, reviewOf(t, cfg, version.game))
				}
			}
		}
	}
}

func TestPaperStillImportsTheOwnersOldSettings(t *testing.T) {
	for name, global := range map[string]filetree.Tree{"from 26.3": {paperGlobal: "_version: 31\n"}, "from Spigot": {}} {
		cfg := newConfig(t)
		cfg.Spec.Forwarding = serverspec.ForwardingGame
		global.Write(t, cfg.Spec.DataDir)
		write(t, filepath.Join(cfg.Spec.DataDir, "bukkit.yml"), oldBukkit, 0o664)
		must(t, prepare.Run(t.Context(), cfg))
		if downloadDefaults(t, cfg); datadir.PaperSettings(os.DirFS(cfg.Spec.DataDir)).Merged {
			t.Errorf("%s: Paper would skip the import", name)
		}
		expectContains(t, name, read(t, filepath.Join(cfg.Spec.DataDir, "bukkit.yml")), "allow-end: false")
	}
}

func TestImportDoesNotTurnOnBungeeCord(t *testing.T) {
	cfg := newConfig(t)
	must(t, prepare.Run(t.Context(), cfg))
	// The image copies the file after prepare.
	write(t, filepath.Join(cfg.Spec.DataDir, "spigot.yml"), oldSpigot, 0o664)
	if admissionOf(t, cfg, "26.4").BungeeCord {
		t.Error("Paper expects BungeeCord")
	}
}

func TestImageKeepsItsOwnPaperFileWhereAShortOneDoesHarm(t *testing.T) {
	for name, edit := range map[string]func(*prepare.Config){
		"a patch or a repository": func(c *prepare.Config) { c.Spec.PaperFileFromImage = true },
		"a mounted spigot.yml":    func(c *prepare.Config) { c.Spec.MountPoints = []string{"spigot.yml"} },
		"a patch from envFrom": func(c *prepare.Config) {
			c.Spec.EnvFrom.Sources, c.Environment = []string{"ConfigMap game"}, []string{serverspec.EnvFromPrefix(0) + "PATCH_DEFINITIONS=/patches"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t)
			cfg.Spec.Forwarding = serverspec.ForwardingGame
			edit(&cfg)
			must(t, prepare.Run(t.Context(), cfg))
			if !downloadDefaults(t, cfg) {
				t.Fatal("prepare has created the file")
			}
			expectContains(t, "the review", reviewOf(t, cfg, "26.4"), "misc.connection-throttle in config/paper-global.yml is not -1")
			must(t, prepare.Run(t.Context(), cfg))
			if review := reviewOf(t, cfg, "26.4"); admissionOf(t, cfg, "26.4").Throttle > 0 || strings.Contains(review, "throttle") {
				t.Errorf("the throttle is on after a restart; the review is %q", review)
			}
		})
	}
}

func TestSettingsThatPaperNoLongerReadsAreReported(t *testing.T) {
	const oldKey, bothKeys = "player-auto-save: {rate: 100}\n", "player-auto-save: {rate: 100}\nplayers: {auto-save: {rate: 100}}\n"
	isSpigot := func(s *serverspec.Spec) { s.Itzg.Bukkit = true }
	for name, test := range map[string]struct {
		path, overlay, version, want string
		edit                         func(*serverspec.Spec)
	}{
		"spigot.yml":            {"spigot.yml", "a: 1", "26.4", "spigot.yml in spec.configOverlay may have no effect", nil},
		"bukkit.yml":            {"bukkit.yml", "a: 1", "26.4.1", "bukkit.yml in spec.configOverlay may have no effect", nil},
		"a hidden version":      {"spigot.yml", "a: 1", "", "spigot.yml in spec.configOverlay", nil},
		"a mount":               {"a.yml", "a: 1", "26.4", "The mount of bukkit.yml", func(s *serverspec.Spec) { s.MountPoints = []string{"bukkit.yml"} }},
		"a renamed key":         {paperGlobal, oldKey, "26.4", "Change it to players.auto-save.rate.", nil},
		"a key with both names": {paperGlobal, bothKeys, "26.4", "", nil},
		"a downgrade":           {"spigot.yml", "a: 1", "26.3", "", nil},
		"Spigot after Paper":    {"spigot.yml", "a: 1", "26.4", "", isSpigot},
		"a Custom game":         {"spigot.yml", "a: 1", "26.4", "", func(s *serverspec.Spec) { s.Flavor = serverspec.FlavorCustom }},
		"a file of old Paper":   {paperGlobal, "_version: 31\n" + oldKey, "", "", nil},
	} {
		cfg := withOverlay(t, test.path, test.overlay)
		if test.edit != nil {
			test.edit(&cfg.Spec)
		}
		downloadDefaults(t, cfg)
		must(t, prepare.Run(t.Context(), cfg))
		if got := reviewOf(t, cfg, test.version); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: the review is %q, want %q", name, got, test.want)
		}
	}
}

func TestOverlaysWithTheKeysOfPaper264Start(t *testing.T) {
	for name, overlay := range map[string]string{
		"the defaults":               mergedDefaults + "players:\n  auto-save: {max-per-tick: -1, rate: -1}\nworld-generators: {}\n",
		"BungeeCord":                 "proxies: {bungee-cord: {enabled: true}}",
		"sections without keys":      "misc:\nproxies:\n  bungee-cord:\n",
		"a key resembling a new one": "commands: {silent-commandblock-console: true}",
	} {
		t.Run(name, func(t *testing.T) {
			cfg := withOverlay(t, paperGlobal, overlay)
			cfg.Spec.Forwarding = serverspec.ForwardingNone
			log := runLogged(t, cfg)
			if got := admissionOf(t, cfg, "26.4"); got.Throttle > 0 || got.BungeeCord {
				t.Errorf("admission %+v", got)
			}
			if strings.Contains(log, "does not recognize") != strings.Contains(name, "resembling") {
				t.Errorf("the log is:\n%s", log)
			}
		})
	}
}
