// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

// configMapPollInterval is the time between two checks of the mounted ConfigMaps.
const configMapPollInterval = 2 * time.Second

// openConfigMaps compares the ConfigMaps before the first report, so that a restarted agent does not
// report a changed ConfigMap as unchanged.
func (a *Agent) openConfigMaps() error {
	tracker, err := configmaps.Open(configmaps.Config{ConfigMaps: a.cfg.Spec.ConfigMaps, Dir: a.cfg.ConfigMapsDir, RunDir: a.cfg.RunDir})
	if err != nil {
		return err
	}
	// watchConfigMaps logs the error if it lasts.
	_ = tracker.Refresh()
	a.configMaps, a.state.configMaps = tracker, tracker.Differences()
	return nil
}

// watchConfigMaps keeps the changed ConfigMaps up to date, until ctx is cancelled.
func (a *Agent) watchConfigMaps(ctx context.Context) {
	if len(a.cfg.Spec.ConfigMaps) == 0 {
		return
	}
	var lastErr error
	for range waiting.Ticks(ctx.Done(), a.clock, configMapPollInterval) {
		err := a.configMaps.Refresh()
		if err != nil && err.Error() != fmt.Sprint(lastErr) {
			a.log.Error(err, "could not check the ConfigMaps for changes")
		}
		lastErr = err
		found := a.configMaps.Differences()
		if s, _ := a.snapshot(); !slices.Equal(s.configMaps.Changed, found.Changed) || !slices.Equal(s.configMaps.Missing, found.Missing) {
			a.log.Info("compared the ConfigMaps with their content at the start", "changed", found.Changed, "missing", found.Missing)
			a.updateState(func(s *state) { s.configMaps = found })
		}
	}
}
