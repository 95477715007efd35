// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// maxListedReferences limits the problems in the condition, because each has a remedy.
const maxListedReferences = 5

// reportReferences sets the condition ReferencesResolved if a name refers to no group. The names in
// JoinRules and in a ProxyGroup's routing have their own reports.
func reportReferences(conditions *status.Conditions, network *v1alpha1.Network, observed observation) {
	if problems := slices.Concat(missingParents(network), missingServerGroups(observed)); len(problems) > 0 {
		conditions.False(v1alpha1.ConditionReferencesResolved, v1alpha1.ReasonGroupNotFound, strings.Join(shorten.List(problems, maxListedReferences), "; "))
	}
}

func missingParents(network *v1alpha1.Network) []string {
	defined := sets.New[string]()
	for _, group := range network.Spec.Permissions {
		defined.Insert(group.Name)
	}
	var problems []string
	for _, group := range network.Spec.Permissions {
		if missing := namesExcept(group.Inherits, defined); missing != "" {
			problems = append(problems, fmt.Sprintf("the permission group %s inherits nothing from %s, which spec.permissions does not define. "+
				"Correct its inherits, or add the missing group", group.Name, missing))
		}
	}
	return problems
}

func missingServerGroups(observed observation) []string {
	defined := sets.New[string]()
	for i := range observed.serverGroups {
		defined.Insert(observed.serverGroups[i].Name)
	}
	var problems []string
	for i := range observed.serverGroups {
		group := &observed.serverGroups[i]
		if missing := namesExcept(group.Spec.PrivateWorlds.AssignedBy, defined); missing != "" && group.HasPrivateWorlds() {
			problems = append(problems, fmt.Sprintf("spec.privateWorlds.assignedBy of ServerGroup %s names %s, but this Network has no such ServerGroup. "+
				"Correct the field, because only the plugins of the listed groups can assign worlds", group.Name, missing))
		}
	}
	if missing := namesExcept(observed.assignedGroups, defined); missing != "" {
		problems = append(problems, "WorldAssignments name "+missing+" in spec.groupRef, but this Network has no such ServerGroup. "+
			"Create the group, or delete its assignments")
	}
	return problems
}

// namesExcept lists the names that are not defined. It returns "" if there are none.
func namesExcept(names []string, defined sets.Set[string]) string {
	return summarizeNames(slices.DeleteFunc(slices.Clone(names), defined.Has))
}
