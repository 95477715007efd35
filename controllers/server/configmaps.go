// SPDX-License-Identifier: Apache-2.0

package server

import (
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// maxListedConfigMaps is the number of ConfigMaps that a message names.
const maxListedConfigMaps = 5

// reportConfigMaps sets the condition ConfigMapsCurrent. Its reason ConfigMapChanged makes the group
// replace the server, and the group repeats that message. Only a report changes the condition, so a
// restart of the manager does not undo a rollout.
func reportConfigMaps(conditions *status.Conditions, rs *reconcileState) {
	const condition = v1alpha1.ConditionConfigMapsCurrent
	if string(rs.podUID) != rs.server.Status.PodUID {
		// The condition described another pod.
		return
	}
	report := rs.observed.agent.Report
	if report == nil || rs.observed.pod == nil {
		conditions.Keep(condition)
		return
	}
	followed := podspec.FollowedConfigMaps(rs.observed.pod)
	changed, missing := among(followed, report.GetChangedConfigMaps()), among(followed, report.GetMissingConfigMaps())
	switch {
	case len(followed) == 0:
	case len(missing) > 0:
		conditions.False(condition, v1alpha1.ReasonConfigMapIncomplete, "this server is not replaced to apply ConfigMap changes, because a new "+
			"pod would fail to start; restore the keys that the group uses in "+nameConfigMaps(missing))
	case len(changed) > 0:
		conditions.False(condition, v1alpha1.ReasonConfigMapChanged, nameConfigMaps(changed)+" "+english.PluralWord(len(changed), "has", "have")+" changed")
	default:
		conditions.True(condition, v1alpha1.ReasonConfigMapsUnchanged, "the content of the ConfigMaps is the same as when the server started")
	}
}

// among returns the followed ConfigMaps that were reported. A report is untrusted, so its other names
// must not reach a message.
func among(followed, reported []string) []string {
	return slices.DeleteFunc(slices.Clone(followed), func(name string) bool { return !slices.Contains(reported, name) })
}

func nameConfigMaps(names []string) string {
	return english.PluralWord(len(names), "ConfigMap", "") + " " + shorten.Join(names, maxListedConfigMaps)
}
