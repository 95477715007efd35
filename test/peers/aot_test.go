// SPDX-License-Identifier: Apache-2.0

//go:build peers

package peers

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestMinestomUsesItsCacheOnlyIfItFits(t *testing.T) {
	t.Parallel()
	environment := append(os.Environ(), "PATH="+javaFolder(t)+":"+os.Getenv("PATH"),
		"SERVER_IP=127.0.0.1", "SERVER_PORT=0", "FORWARDING_SECRET=test", "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -Xmx256m")
	shell := func(t *testing.T, script string, args ...string) *exec.Cmd {
		command := exec.CommandContext(t.Context(), "sh", append([]string{"-ec", script, "sh"}, args...)...)
		command.Env = environment
		return command
	}
	image := t.TempDir()
	train := shell(t, `cp -r "$2" "$3" "$1"; sh "$1/start.sh" train`, image, tool(t, exampleMinestom), filepath.Join(project, "examples/minestom/start.sh"))
	if output, err := train.CombinedOutput(); err != nil {
		t.Fatalf("training: %v\n%s", err, output)
	}

	const fromCache, fromJar = "shared objects file", "file:"
	for name, tc := range map[string]struct{ change, wantSource string }{
		"it fits":              {"", fromCache},
		"a jar has changed":    {"jar uf app/minestom-servers-1.jar start.sh", fromJar},
		"it is cut short":      {"truncate -s 1000000 app/*.aot", fromJar},
		"the collector is ZGC": {"options=-XX:+UseZGC", fromJar},
		"sharing is off":       {"options=-Xshare:off", fromJar},
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			startMinestom(t, name, shell(t, `cp -a "$1/." "$2"; cd "$2"; chmod u+w app/*; `+tc.change+`
				export JDK_JAVA_OPTIONS="$options -Xlog:class+load:file=classes.log -Dspawnery.api=http://127.0.0.1:1"
				exec sh start.sh`, image, folder)).waitForLog("listens on port ")
			classes, err := os.ReadFile(filepath.Join(folder, "classes.log"))
			if want := "examples.GameServer source: " + tc.wantSource; !strings.Contains(string(classes), want) {
				t.Errorf("Java's log of classes lacks %q: %v", want, err)
			}
		})
	}
}
