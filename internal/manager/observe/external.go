// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// NameHolder describes the object that has the name of an ExternalServer or of its server, or returns
// "". Groups and their servers always keep a name, whichever is older, so that a group can take over
// from an ExternalServer.
func NameHolder(name string, groups []v1alpha1.ServerGroup, externals []v1alpha1.ExternalServer, isServer func(name string) bool) string {
	for i := range groups {
		group := &groups[i]
		if group.Name == name || group.Name == podspec.ExternalName(name) {
			return "ServerGroup " + group.Name
		}
		if isWorldOf(group, name) {
			return "a world of ServerGroup " + group.Name
		}
	}
	for i := range externals {
		if podspec.ExternalName(externals[i].Name) == name {
			return "the server of ExternalServer " + externals[i].Name
		}
	}
	if isServer(name) {
		return "Server " + name
	}
	return ""
}

// isWorldOf does not depend on replicas, so that scaling a group takes no name away.
func isWorldOf(group *v1alpha1.ServerGroup, name string) bool {
	suffix, found := strings.CutPrefix(name, group.Name+"-")
	ordinal, err := strconv.ParseInt(suffix, 10, 32)
	return found && err == nil && group.Spec.Type == v1alpha1.GroupPersistent && podspec.PersistentServerName(group.Name, int32(ordinal)) == name
}
