// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"bytes"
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
	if want := "kubectl apply -f spawnery.yaml --context=home"; !strings.Contains(steps.String(), want) || strings.Contains(steps.String(), "\x1b") {
		t.Errorf("want %q and no control character in:\n%s", want, &steps)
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
