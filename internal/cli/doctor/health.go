// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"slices"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

const healthCheck = "health"

// checkHealth fails for each Error of the status command.
func checkHealth(facts *Facts, namespace *Namespace, found *findings) {
	if found.skip(namespace.Servers.Gap) {
		return
	}
	var objects overview.Objects
	objects.Networks.Items, objects.ProxyGroups.Items, objects.ServerGroups.Items = namespace.Networks, namespace.ProxyGroups, namespace.ServerGroups
	objects.Servers.Items, objects.Externals.Items, objects.JoinRules.Items = namespace.Servers.Items, namespace.Externals, namespace.JoinRules
	for _, problem := range overview.Build(&objects, facts.Now, cluster.Hints{}).Problems {
		if problem.Severity == overview.Error {
			found.fail(named(problem.Kind, problem.Namespace, problem.Name), problem.Reason+": "+sentence(problem.Message), "For details, run: "+problem.Command)
		}
	}
}

// hasFailed reports whether an earlier, more specific check has failed for the object of a finding.
func (d Diagnosis) hasFailed(finding Finding) bool {
	return finding.Object != "" && slices.ContainsFunc(d.Findings, func(earlier Finding) bool { return earlier.Result == Failed && earlier.Object == finding.Object })
}
