// SPDX-License-Identifier: Apache-2.0

//go:build jvms

// Package jvms_test starts the Java versions of itzg's image with the heap settings of a pod.
package jvms_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

var maxHeapSize = regexp.MustCompile(`\sMaxHeapSize\s+:?= (\d+)`)

// heapFlags turns a pod's variables into flags, as scripts/start-finalExec of itzg/docker-minecraft-server 2026.8.1 does.
func heapFlags(container itzg.Container) []string {
	names := map[string]struct{ size, percentage string }{
		"INIT_MEMORY": {"-Xms", "-XX:InitialRAMPercentage="}, "MAX_MEMORY": {"-Xmx", "-XX:MaxRAMPercentage="},
	}
	var flags []string
	for _, variable := range gameconfig.Variables(serverspec.Spec{}, container) {
		flag, isHeap := names[variable.Name]
		if number, isPercentage := strings.CutSuffix(variable.Value, "%"); isHeap && isPercentage {
			flags = append(flags, flag.percentage+number)
		} else if isHeap {
			flags = append(flags, flag.size+variable.Value)
		}
	}
	return flags
}

// The test has no cgroup, so -XX:MaxRAM says what Java finds: the limit, or for Java 8u312 a large node.
func TestRealJavaStartsWithAHeapBelowTheLimit(t *testing.T) {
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
				flags := append(heapFlags(tt.container), strings.Fields(tt.ownFlags)...)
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
