// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
)

func TestOwnerOfAServerPacksWorldIsNamed(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root to act as other users")
	}
	for _, file := range []string{"level.dat", "region/r.0.0.mca"} {
		cfg := newConfig(t)
		pack := filepath.Join(cfg.Spec.DataDir, "FeedTheBeast")
		write(t, pack+"/server.properties", "level-name=world\n", 0o644)
		write(t, pack+"/world/"+file, "x", 0o644)
		for _, owned := range []string{cfg.RunDir, cfg.Spec.DataDir, pack} {
			if err := os.Chown(owned, 1234, 1234); err != nil {
				t.Fatal(err)
			}
		}
		asUser(t, 1234, func() {
			const want = "FeedTheBeast/world (owned by user 0"
			if err := prepare.Run(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("with %s, got the error %v, want %q", file, err, want)
			}
		})
	}
}
