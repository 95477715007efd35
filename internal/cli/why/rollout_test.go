// SPDX-License-Identifier: Apache-2.0

package why

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestWaitingRollout(t *testing.T) {
	check(t, target{overview.KindServerGroup, "mc", "hub"}, map[string]situation{
		"deferred": {
			group: `spec: {type: Persistent, replicas: 1, deferUpdate: {until: Empty}},
				status: {updateDeferredSince: "2026-10-09T17:00:00Z", decision: {outcome: ""}, lastDecision: "replicas 1: nothing to do; update: hub-0 keeps its old spec until it is empty",
				conditions: [{type: Progressing, status: "True", reason: UpdateDeferred, message: "0 of 1"}]}`,
			want:    []string{"update deferred", "until it is empty", "has been deferred since", "Remove spec.deferUpdate"},
			wantNot: []string{"rolling out", "Problems"},
		},
		"the progress comes from the counts, whatever the message says": {
			group: `status: {updatedReplicas: 1, conditions: [{type: Progressing, status: "True", reason: RollingOut, message: "other; words"}]}`,
			want:  []string{"A rollout is in progress: 1 of 3 servers are up to date."},
		},
		"queued": {
			group:   `status: {conditions: [{type: Progressing, status: "True", reason: RolloutQueued, message: "0 of 1"}]}`,
			want:    []string{"rollout queued", "Raise spec.maxConcurrentRollouts of Network production"},
			wantNot: []string{"rolling out", "Problems"},
		},
	})
}

func TestServerWithChangedConfigMap(t *testing.T) {
	check(t, target{overview.KindServer, "mc", "hub-a"}, map[string]situation{
		"changed": {
			server:  `status: {conditions: [{type: ConfigMapsCurrent, status: "False", reason: ConfigMapChanged, message: "ConfigMap files has changed"}]}`,
			want:    []string{"ConfigMap files has changed since the server started, so the group replaces the server."},
			wantNot: []string{"Problems"},
		},
	})
}
