// SPDX-License-Identifier: Apache-2.0

package itzg

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// parse reads words such as TYPE=PAPER, image=NAME and envFrom. The value ? comes from a Secret.
func parse(words string) Container {
	c := Container{Image: "itzg/minecraft-server", MemoryLimit: 4 << 30, Env: Env{}}
	for word := range strings.FieldsSeq(words) {
		switch name, value, _ := strings.Cut(word, "="); {
		case name == "image":
			c.Image = value
		case name == "envFrom":
			c.HasEnvFrom = true
		case value == "?":
			c.Env[name] = Value{FromSource: true}
		default:
			c.Env[name] = Value{Text: value}
		}
	}
	return c
}

func TestHeapIsInMegabytesOnlyWhereAPercentageFails(t *testing.T) {
	const (
		java8   = "image=itzg/minecraft-server:2026.8.1-java8 "
		percent = "[{INIT_MEMORY 50%} {MAX_MEMORY 75%}]"
		sized   = "[{INIT_MEMORY 2048M} {MAX_MEMORY 3072M}]"
		careful = "[{INIT_MEMORY 128M} {MAX_MEMORY 3072M}]"
	)
	for words, want := range map[string]string{
		java8:                                  sized,
		java8 + "envFrom":                      careful,
		java8 + "JVM_OPTS=?":                   careful,
		java8 + "JVM_OPTS=-Xmx1G":              "[{MEMORY }]",
		java8 + "MEMORY=1G":                    "[]",
		"image=mirror:5000/mc:java11@sha256:0": sized,
		"image=own:1 VERSION=1.12.2":           sized,
		"image=own:1 VERSION=1.17":             percent,
		"image=own:java17 VERSION=1.12.2":      percent,
		"VERSION=1.12.2":                       percent,
		"MOD_PLATFORM=ftb":                     sized,
		"TYPE=CURSEFORGE envFrom":              percent,

		"image=itzg/minecraft-server@sha256:0 VERSION=1.8.8": sized,
		"TYPE=CURSEFORGE USE_MODPACK_START_SCRIPT=false":     percent,
	} {
		if got := fmt.Sprint(parse(words).HeapVariables()); got != want {
			t.Errorf("%s: got %s, want %s", words, got, want)
		}
		if slices.Contains(parse(words).ShadowedByHeap(), "JVM_OPTS") {
			t.Errorf("%s: envFrom may not set JVM_OPTS", words)
		}
	}
}

func TestHeapProblemNamesTheDecidingVariable(t *testing.T) {
	for words, want := range map[string]string{
		"": "", "MEMORY=3G": "", "MEMORY=90%": "", "MEMORY=much": "",
		"MEMORY=8G": "MEMORY", "MEMORY=4096m": "MEMORY", "MEMORY=100%": "MEMORY",
		"MEMORY=1G MAX_MEMORY=5g":      "MAX_MEMORY",
		"MEMORY=8G MAX_MEMORY=?":       "",
		"MEMORY=1G JVM_OPTS=-Xmx8G":    "JVM_OPTS",
		"MEMORY=1G JVM_XX_OPTS=-Xmx8G": "",
		"JAVA_TOOL_OPTIONS=-Xmx8G":     "JAVA_TOOL_OPTIONS",
	} {
		if got, _, _ := strings.Cut(parse(words).HeapProblem(), " "); got != want {
			t.Errorf("%s: got %q, want %q", words, got, want)
		}
	}
}

func TestUnpinned(t *testing.T) {
	for want, cases := range map[string][]string{
		"VERSION":                {"", "VERSION=latest envFrom", "VERSION=SNAPSHOT image=own", "TYPE=FORGE PAPER_CUSTOM_JAR=a.jar"},
		"CF_FILE_ID":             {"TYPE=FORGE MOD_PLATFORM=auto_curseforge VERSION=1.20.1", "TYPE=AUTO_CURSEFORGE CF_PAGE_URL=https://example.com/modpacks/a"},
		"MODRINTH_VERSION":       {"TYPE=MODRINTH MODRINTH_MODPACK=a"},
		"FTB_MODPACK_VERSION_ID": {"TYPE=FTBA FTB_MODPACK_VERSION_ID="},
		"GTNH_PACK_VERSION":      {"TYPE=GTNH", "TYPE=GTNH GTNH_PACK_VERSION=latest-beta"},
		"": {
			"VERSION=26.1", "VERSION=?", "TYPE=?", "envFrom", "image=own", "TYPE=CUSTOM", "TYPE=FTB", "TYPE=PAPER PAPER_CUSTOM_JAR=a.jar",
			"TYPE=AUTO_CURSEFORGE CF_PAGE_URL=https://example.com/modpacks/a/files/1", "TYPE=MODRINTH MODRINTH_MODPACK=/a.mrpack",
			"TYPE=GTNH SKIP_GTNH_UPDATE_CHECK=true", "TYPE=FTBA FTB_MODPACK_VERSION_ID=1 VERSION=LATEST",
		},
	} {
		for _, words := range cases {
			if got := parse(words).Unpinned(); got != want {
				t.Errorf("%s: got %q, want %q", words, got, want)
			}
		}
	}
}

func TestEveryPinChoosesSoftware(t *testing.T) {
	for name, serverType := range types {
		for _, pin := range serverType.pins {
			if !ChoosesSoftware(pin) {
				t.Errorf("%s: a change of %s causes no backup", name, pin)
			}
		}
	}
}

func TestPackHasNoSecret(t *testing.T) {
	env := parse("TYPE=AUTO_CURSEFORGE CF_API_KEY=key CF_SLUG=a CF_FILE_ID=1 CF_MODPACK_ZIP=https://example.com/?token=1").Env
	if got, want := env.Pack(), "CF_SLUG=a CF_FILE_ID=1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestImageFromBeforeTheFixForJavaIsReplaced(t *testing.T) {
	const image, digest = "docker.io/itzg/minecraft-server:", "@sha256:0123"
	for old, want := range map[string]string{
		image + "2026.8.1-java25":                         image + ImageRelease + "-java25",
		image + "2026.11.0-java17-graalvm" + digest:       image + ImageRelease + "-java17-graalvm",
		"mirror.test:5000/itzg/minecraft-server:2025.3.0": "mirror.test:5000/itzg/minecraft-server:" + ImageRelease,

		image + "2026.11.1-java25": "", image + "2027.1.0": "", image + "2026.8.1-java8": "", image + "2026.8.1-java16": "",
		image + "java21": "", "itzg/minecraft-server" + digest: "", "example.com/lobby:2026.8.1": "",
	} {
		if got := (Container{Image: old}).FixedImage(); got != want {
			t.Errorf("%s is replaced by %q, want %q", old, got, want)
		}
	}
}

func TestDefaultImageHasTheFixForJava(t *testing.T) {
	for _, version := range []string{"1.20.1", "1.21.11", NewestStablePaper} {
		if c := (Container{Image: TypeOf("PAPER").Image(version)}); IsBefore(c.tag(), "2026.11.1") {
			t.Errorf("init runs Minecraft %s in %s", version, c.Image)
		}
	}
}
