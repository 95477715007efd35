// SPDX-License-Identifier: Apache-2.0

//go:build jvms

package gameconfig_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/itzg"
)

var maxHeapSize = regexp.MustCompile(`\sMaxHeapSize\s+:?= (\d+)`)

// The test has no cgroup, so -XX:MaxRAM says what Java finds: the limit, or for Java 8u312 a large node.
func TestRealJavaStartsWithAHeapBelowTheLimit(t *testing.T) {
	image := readItzg(t)
	for _, game := range []struct{ version, java, sees string }{
		{"1.12.2", "1.8.0_312", "64g"}, {"1.20.1", "17.", "1g"}, {"1.21.4", "21.", "1g"}, {"26.1.2", "25.", "1g"},
	} {
		for name, tt := range map[string]struct {
			container itzg.Container
			ownFlags  string
			wantMiB   int
		}{
			"defaults":          {wantMiB: 768},
			"a server pack":     {itzg.Container{Env: itzg.Env{"TYPE": {Text: "CURSEFORGE"}}}, "", 768},
			"envFrom":           {itzg.Container{HasEnvFrom: true}, "", 768},
			"a flag in env":     {itzg.Container{Env: itzg.Env{"JVM_OPTS": {Text: "-Xmx256M"}}}, "-Xmx256M", 256},
			"a flag in envFrom": {itzg.Container{HasEnvFrom: true}, "-Xmx256M", 256},
		} {
			t.Run(game.version+" with "+name, func(t *testing.T) {
				tt.container.Image, tt.container.MemoryLimit = itzg.TypeOf("FORGE").Image(game.version), 1<<30
				_, major, _ := strings.Cut(tt.container.Image, "-java")
				flags := strings.Fields(image.heapFlags(gameEnv(lobby(), tt.container)) + " " + tt.ownFlags)
				java := filepath.Join(os.Getenv("SPAWNERY_TEST_BIN"), "jvms", "java-"+major)
				printed, err := exec.CommandContext(t.Context(), java, append(flags, "-XX:MaxRAM="+game.sees, "-XX:+PrintFlagsFinal", "-version")...).CombinedOutput()
				match := maxHeapSize.FindSubmatch(printed)
				if err != nil || match == nil || !strings.Contains(string(printed), `version "`+game.java) {
					t.Fatalf("Java %s of make test-jvms did not start with %v: %v\n%.500s", game.java, flags, err, printed)
				}
				if got, _ := strconv.Atoi(string(match[1])); got>>20 != tt.wantMiB {
					t.Errorf("%v give a heap of %d MiB, want %d", flags, got>>20, tt.wantMiB)
				}
			})
		}
	}
}
