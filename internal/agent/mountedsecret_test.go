// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
)

func TestAgentReportsTheUsedAndTheMountedSecret(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	p := newPod(t)
	p.forwardingDir = t.TempDir()
	manager := p.startManager()
	used, next := secretdigest.Of([]byte(forwardingSecret)), secretdigest.Of([]byte("next"))
	// The agent starts after the Secret has changed, as it does when its container restarts.
	for i, step := range []struct{ mounted, want string }{{"next\n", next}, {"", ""}, {forwardingSecret, used}} {
		if err := os.WriteFile(filepath.Join(p.forwardingDir, "secret"), []byte(step.mounted), 0o600); err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			p.startAgent()
		}
		manager.waitForReport("the digest of "+step.mounted, func(report *agentv1alpha1.ServerReport) bool {
			return report.GetSecretDigest() == used && report.GetMountedSecretDigest() == step.want
		})
	}
	if log := p.log.String(); strings.Contains(log, used) || strings.Contains(log, next) {
		t.Errorf("the log contains a digest:\n%s", log)
	}
}
