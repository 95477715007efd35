// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
)

// secretPollInterval is the time between two reads of the mounted forwarding secret.
const secretPollInterval = 2 * time.Second

// watchMountedSecret keeps the digest of the mounted forwarding secret up to date, until ctx is
// cancelled. The kubelet updates the file when the Secret changes.
func (a *Agent) watchMountedSecret(ctx context.Context) {
	if a.cfg.ForwardingDir == "" {
		return
	}
	for range waiting.Ticks(ctx.Done(), a.clock, secretPollInterval) {
		digest := a.readMountedDigest()
		if s, _ := a.snapshot(); s.mountedDigest != digest {
			a.log.Info("the mounted forwarding secret has changed", "usable", digest != "", "usedByGame", digest == s.secretDigest)
			a.updateState(func(s *state) { s.mountedDigest = digest })
		}
	}
}

// readMountedDigest returns the digest of the mounted forwarding secret. It returns "" if the file
// is missing or empty, because no new server could start with that Secret.
func (a *Agent) readMountedDigest() string {
	mounted, err := secret.ReadForwarding(a.cfg.ForwardingDir)
	if err != nil {
		return ""
	}
	return secretdigest.Of(mounted)
}
