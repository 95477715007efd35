// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// The game and prepare read a server.properties in ISO 8859-1, so convert must read it too.
func TestConvertReadsLatin1Properties(t *testing.T) {
	convertWith := func(properties string) (*translate.Result, error) {
		directory := t.TempDir()
		compose := service(`ports: ["25570:25570"], volumes: ["./:/data"], environment: {EULA: "true", VERSION: 1.21.4}`)
		for name, content := range map[string]string{"compose.yaml": compose, "server.properties": properties} {
			if err := os.WriteFile(filepath.Join(directory, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		return convert(t, setup.Input{File: filepath.Join(directory, "compose.yaml")}, translate.Options{})
	}
	for encoding, motd := range map[string]string{"UTF-8": "motd=§6Café\n", "ISO 8859-1": "motd=\xa76Caf\xe9\n"} {
		result, err := convertWith(motd + "max-players=50\nserver-port=25570\nonline-mode=true\n")
		if err != nil {
			t.Fatalf("%s: %v", encoding, err)
		}
		for _, want := range []string{"maxPlayers: 50", "    port: 25570\n"} {
			if !strings.Contains(result.Manifest, want) {
				t.Errorf("%s: the manifest lacks %q", encoding, want)
			}
		}
		if _, err := convertWith(motd + "online-mode=false\n"); err == nil || !strings.Contains(err.Error(), "--online-mode") {
			t.Errorf("%s: with online-mode=false, the error is %v, want a request for --online-mode", encoding, err)
		}
	}
}

func TestConvertNamesSettingsThatItCannotRead(t *testing.T) {
	for name, create := range map[string]func(string) error{
		"a folder":         func(file string) error { return os.Mkdir(file, 0o700) },
		"a huge file":      func(file string) error { return os.WriteFile(file, make([]byte, 2<<20), 0o600) },
		"a link to itself": func(file string) error { return os.Symlink(file, file) },
	} {
		directory := t.TempDir()
		input := filepath.Join(directory, "compose.yaml")
		compose := service(`volumes: ["./:/data"], environment: {EULA: "true", VERSION: 1.21.4}`)
		if err := errors.Join(os.WriteFile(input, []byte(compose), 0o600), create(filepath.Join(directory, "server.properties"))); err != nil {
			t.Fatal(err)
		}
		result, err := convert(t, setup.Input{File: input}, translate.Options{})
		if err != nil || !strings.Contains(strings.Join(result.Warnings, " "), "server.properties") {
			t.Errorf("%s: want a warning that names the file, got the error %v", name, err)
		}
	}
}
