// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"os"
	"time"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

const softwareInterval = 2 * time.Second

// watchSoftware reports the record of the installed software, which changes only while no game runs.
func (a *Agent) watchSoftware(ctx context.Context) {
	isAnswering := func(s state) bool { return s.game.Presence == players.Answering }
	for ctx.Err() == nil {
		before, _ := a.snapshot()
		// As in watchDisk, a volume that hangs must not delay the agent's exit.
		loaded := make(chan lastrun.Record, 1)
		go func() { loaded <- lastrun.Load(os.DirFS(a.cfg.Spec.DataDir)) }()
		select {
		case record := <-loaded:
			if software := softwareOf(record, before); !proto.Equal(software, before.software) {
				a.updateState(func(s *state) { s.software = software })
			}
		case <-ctx.Done():
		}
		if isAnswering(before) {
			a.waitForState(ctx, nil, func(s state) bool { return !isAnswering(s) })
			continue
		}
		timer := a.clock.NewTimer(softwareInterval)
		a.waitForState(ctx, timer.C(), isAnswering)
		timer.Stop()
	}
}

// softwareOf returns nil while there is nothing to report.
func softwareOf(record lastrun.Record, s state) *agentv1alpha1.InstalledSoftware {
	run, server := record.Started, record.Started.Server()
	software := &agentv1alpha1.InstalledSoftware{Change: run.Change, ChangedAt: run.ChangedAt, UsedConfirmations: run.Used}
	if record.Stage == lastrun.Installed || s.game.Presence == players.Answering {
		software.Version, software.UpdatedFor, software.UpdateProblem = cmp.Or(server.Version, run.Game), run.Update, run.UpdateProblem
	}
	if record.Stage == lastrun.Installed && server.Name != "" {
		software.Name, software.Build, software.Selection, software.InstalledAt = server.Name, server.Build, server.Selection(), server.InstalledAt
	}
	if proto.Size(software) == 0 {
		return nil
	}
	return software
}
