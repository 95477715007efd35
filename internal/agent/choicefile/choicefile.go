// SPDX-License-Identifier: Apache-2.0

// Package choicefile passes the owner's settings from the prepare container to the agent,
// which cannot read the overlays or the game's envFrom. The file is in the pod's run directory.
package choicefile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
)

const (
	name = "chosen-properties"
	// maxBytes leaves most of the run directory, which has 1 MiB, to other files.
	maxBytes = 256 << 10
)

// Write records the choices.
func Write(runDir string, choices gameconfig.Choices) error {
	content, err := json.Marshal(choices)
	if err != nil {
		return err
	}
	if len(content) > maxBytes {
		return fmt.Errorf("the values have more than %d KiB", maxBytes>>10)
	}
	return os.WriteFile(filepath.Join(runDir, name), content, 0o640)
}

// Read returns no choices if none were recorded.
func Read(runDir string) (gameconfig.Choices, error) {
	var choices gameconfig.Choices
	content, err := os.ReadFile(filepath.Join(runDir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return choices, nil
	}
	if err == nil {
		err = json.Unmarshal(content, &choices)
	}
	return choices, err
}
