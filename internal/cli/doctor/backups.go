// SPDX-License-Identifier: Apache-2.0

package doctor

import "github.com/spawnery/spawnery-operator/internal/manager/health"

func checkBackups(facts *Facts, namespace *Namespace, found *findings) {
	if namespace.silentNetwork(facts.Now) != nil {
		found.skip("the manager has stopped reporting, so the status of the backups is stale")
		return
	}
	for i := range namespace.ServerGroups {
		group := &namespace.ServerGroups[i]
		for _, problem := range health.Backups(group, facts.Now) {
			found.reporterFor(problem.Severity)(describe("ServerGroup", group), problem.Reason+": "+sentence(problem.Message),
				"To list its backups, run: kubectl spawnery backups "+group.Name+" -n "+group.Namespace)
		}
	}
}
