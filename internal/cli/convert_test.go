// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"
)

const composeFile = `services: {mc: {image: itzg/minecraft-server, environment: {ONLINE_MODE: "false"}, labels: {"\e[2J": a}}}`

func TestConvertKeepsTheStepsOutOfTheManifest(t *testing.T) {
	var manifest, steps bytes.Buffer
	line := strings.Fields("convert - -n games --context home --online-mode false --expose nodeport --size 2Gi")
	if err := Run(t.Context(), line, genericiooptions.IOStreams{In: strings.NewReader(composeFile), Out: &manifest, ErrOut: &steps}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"namespace: games", "onlineMode: false", "type: NodePort", "size: 2Gi"} {
		if !strings.Contains(manifest.String(), want) || strings.Contains(manifest.String(), "kubectl") {
			t.Errorf("want %q and no step in:\n%s", want, &manifest)
		}
	}
	if want := "migrate compose.yaml --online-mode=false --expose=nodeport --size=2Gi --yes -n games --context=home"; !strings.Contains(steps.String(), want) || strings.Contains(steps.String(), "\x1b") {
		t.Errorf("want %q and no control character in:\n%s", want, &steps)
	}
}

func TestTheStepsAreFewPlainCommandsThatMigrateAccepts(t *testing.T) {
	t.Chdir("convert/translate/testdata")
	release, err := os.ReadFile("release.yaml")
	if err != nil {
		t.Fatal(err)
	}
	commands := regexp.MustCompile(`(?m)^     (.*)`)
	for file, want := range map[string]int{"router/compose.yaml": 1, "release.yaml": 1, "statefulset.yaml": 1, "-": 2} {
		printed, err := runCommand(t, "convert "+file, string(release))
		_, steps, _ := strings.Cut(printed, "To move in")
		move, _, _ := strings.Cut(steps, "To go back")
		if err != nil || len(commands.FindAllString(move, -1)) != want || regexp.MustCompile(`[|&]|\$\(|; (do|then) `).MatchString(steps) {
			t.Errorf("%s: want %d plain commands to move in, got %v:\n%s", file, want, err, steps)
		}
		for _, command := range commands.FindAllStringSubmatch(steps, -1) {
			if file == "-" {
				break
			}
			_, err := runCommand(t, strings.TrimPrefix(command[1], "kubectl spawnery ")+" --kubeconfig=/dev/null", "")
			if err == nil || !strings.Contains(err.Error(), "no cluster is configured") {
				t.Errorf("%s: %v", command[1], err)
			}
		}
	}
}

func TestConvertSaysThatAFloatingTagGetsItsJavaLocked(t *testing.T) {
	for tag, want := range map[string]bool{"": true, ":stable": true, ":java21": false} {
		printed, err := runCommand(t, "convert -", `services: {mc: {image: "itzg/minecraft-server`+tag+`", environment: {EULA: "true"}}}`)
		if err != nil || strings.Contains(printed, "newest Java") != want {
			t.Errorf("tag %q: want a note on Java: %t, got %v:\n%s", tag, want, err, printed)
		}
	}
}

func TestConvertPrintsNothingIfItStops(t *testing.T) {
	for arguments, want := range map[string]string{
		"":                      "FILE is missing",
		"missing.yaml":          "missing.yaml",
		"-":                     "add --online-mode=true",
		"- --online-mode maybe": `--online-mode is "maybe"; use true or false`,
		"- --expose Ingress":    `--expose is "Ingress"; use one of LoadBalancer, NodePort, ClusterIP`,
		"- --size 10":           `--size is "10"; specify at least 16Mi`,
		"- -n My_Games":         `"My_Games" is not a valid name`,
	} {
		printed, err := runCommand(t, "convert "+arguments, composeFile)
		if err == nil || !strings.Contains(err.Error(), want) || printed != "" {
			t.Errorf("convert %s: output = %q, error = %v\nwant no output and %s", arguments, printed, err, want)
		}
	}
}
