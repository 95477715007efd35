// SPDX-License-Identifier: Apache-2.0

package server

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// reportLag sets the Lagging condition. Its message has no figure, so only the start and the end of the
// lag cause a status write.
func reportLag(conditions *status.Conditions, rs *reconcileState) {
	switch report := rs.observed.agent.Report; {
	case rs.decision.Next == v1alpha1.ServerFailed, rs.decision.Next == v1alpha1.ServerTerminating:
	case report == nil:
		conditions.Keep(v1alpha1.ConditionLagging)
	case report.GetLagging():
		conditions.True(v1alpha1.ConditionLagging, v1alpha1.ReasonSustainedLag,
			"Players experience lag: the game has repeatedly logged that it cannot keep up. Check the game's CPU and memory usage.")
	}
}
