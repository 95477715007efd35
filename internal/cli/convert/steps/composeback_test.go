// SPDX-License-Identifier: Apache-2.0

package steps_test

import (
	"os"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
)

// programs keeps the claim in the folder claim, and the container's volume in the folder w.
const programs = `
kubectl() { case "$*" in
  "get pvc"*) cat handed-over;;
  *world-of-*) : > handed-over;;
  *"files get"*) tar -cf mc-return.tar -C claim .;;
esac; }
docker() { echo "$*" >> docker.log; for last; do :; done; case "$*" in
  *" ps "*) echo 1d;;
  *" cp - "*) cat > sent.tar && tar -xf sent.tar -C w;;
  *" cp mc:/data "*) cp -pR w "$last";;
  *" cp "*) cp w/server.properties "$last";;
esac; }`

// moved sets up a world that has changed in the cluster since its move, and returns the commands that go back.
func moved(t *testing.T, volume string) []string {
	t.Helper()
	t.Chdir(t.TempDir())
	shell(t, "mkdir -p w/world claim/world", "printf old > w/world/house", "touch w/world/removed", "printf moved > claim/world/house", "echo pvc > handed-over",
		`printf 'motd=old\naccepts-transfers=true\nprevent-proxy-connections=true' > w/server.properties`,
		`printf 'accepts-transfers=false\nprevent-proxy-connections=false\nmanagement-server-secret=s\nmotd=\247new' > claim/server.properties`,
		"touch -t 202601010000 w/world/* w/server.properties mc.moved", `ln -s w "it's w"`)
	result := translated(t, `services: {mc: {image: itzg/minecraft-server, user: "1234:99", restart: always, volumes: ["`+volume+`:/data"]}}`)
	return append([]string{programs}, commandsOf(steps.For(result, "").Back, "")...)
}

func expectOutput(t *testing.T, command, want string) {
	t.Helper()
	if got := strings.TrimSpace(shell(t, command)); got != want {
		t.Errorf("%s prints %q, want %q", command, got, want)
	}
}

var volumes = map[string]string{"a folder": "./w", "a link": "./it's w", "a volume": "world"}

func TestGoingBackTwiceKeepsTheOldKeysAndWhatWasPlayedSince(t *testing.T) {
	for name, volume := range volumes {
		t.Run(name, func(t *testing.T) {
			back := moved(t, volume)
			shell(t, back...)
			shell(t, "printf ,played >> w/world/house")
			shell(t, back...)
			expectOutput(t, "cat w/world/house", "moved,played")
			expectOutput(t, "cat w/server.properties", "motd=\xa7new\naccepts-transfers=true\nprevent-proxy-connections=true")
			expectOutput(t, "grep -m1 update docker.log", "update --restart=always 1d")
		})
	}
}

func TestGoingBackRefusesAWorldThatHasChangedAndKeepsItIfForced(t *testing.T) {
	for name, volume := range volumes {
		t.Run(name, func(t *testing.T) {
			back := moved(t, volume)
			shell(t, "printf newer > w/world/house")
			if out, err := try(t, back...); err == nil || !strings.Contains(out, "world/house") {
				t.Fatalf("want a refusal that names the file, got %v: %s", err, out)
			}
			expectOutput(t, "grep -o stop docker.log && cat handed-over w/world/house", "stop\npvc\nnewer")
			shell(t, append([]string{"touch mc.moved"}, back...)...)
			expectOutput(t, "cat w/world/house $(find mc-replaced.* -name house)", "movednewer")
		})
	}
}

func TestAnInterruptedReturnIsRepeatedWithoutMixingWorlds(t *testing.T) {
	for _, failing := range []string{"./w/server.properties", "mc-return.part/server.properties", "./w/world", "mc-return.part/world", "mc-return.tar"} {
		t.Run(failing, func(t *testing.T) {
			back := moved(t, "./w")
			if _, err := try(t, append([]string{`mv() { [ "$1" != ` + failing + ` ] && command mv "$@"; }`}, back...)...); err == nil {
				t.Fatal("the steps hide the failure")
			}
			shell(t, back...)
			expectOutput(t, "ls w/world && grep -c =true w/server.properties && cat w/world/house", "house\n2\nmoved")
			expectOutput(t, "cat mc-replaced.*/world/house | grep -o old", "old")
		})
	}
}

func TestTheReturnedWorldBelongsToTheOldGame(t *testing.T) {
	shell(t, moved(t, "world")...)
	expectOutput(t, "tar -tvf sent.tar ./world/house | grep -Ec '1234[/ ]+99 '", "1")

	if os.Getuid() != 0 {
		t.Skip("only root can give files away")
	}
	for folderOwner, want := range map[string]string{"0:0": "1234 99", "1000:1000": "1000 1000"} {
		shell(t, append([]string{"chown " + folderOwner + " w"}, moved(t, "./w")...)...)
		expectOutput(t, "ls -dn w/* w/world/* | awk '{print $3, $4}' | uniq", want)
	}
}
