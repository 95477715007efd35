// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

func isVersion(variable v1alpha1.EnvVar) bool { return variable.Name == itzg.VersionVariable }

// VersionOf returns the value of VERSION in a group's spec.env. It returns "" if there is none, or if it
// is too long for a version.
func VersionOf(group *v1alpha1.ServerGroup) string {
	for _, variable := range group.Spec.Env {
		if isVersion(variable) && variable.Value != nil && len(*variable.Value) <= v1alpha1.MaxGameVersionLength {
			return *variable.Value
		}
	}
	return ""
}

// WithVersion returns a copy of a group that has a VERSION, with another value for it. An empty value
// removes the variable.
func WithVersion(group *v1alpha1.ServerGroup, value string) *v1alpha1.ServerGroup {
	group = group.DeepCopy()
	if value == "" {
		group.Spec.Env = slices.DeleteFunc(group.Spec.Env, isVersion)
	} else {
		group.Spec.Env[slices.IndexFunc(group.Spec.Env, isVersion)].Value = &value
	}
	return group
}
