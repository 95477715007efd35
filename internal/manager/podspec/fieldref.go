// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// withFieldRef adds a variable's fieldRef to its source, which may be nil. In the API, fieldRef is
// beside valueFrom. The released rule of valueFrom allows no third source, and OLM v1 refuses an
// upgrade that changes a rule.
func withFieldRef(source *corev1.EnvVarSource, field v1alpha1.FieldReference) *corev1.EnvVarSource {
	if field.FieldPath == "" {
		return source
	}
	source = cmp.Or(source, &corev1.EnvVarSource{})
	source.FieldRef = podField(field.FieldPath)
	return source
}

// podField sets the version explicitly, so that the selector matches what the API server stores.
func podField(path string) *corev1.ObjectFieldSelector {
	return &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: path}
}

// ValidateEnv returns an error for every variable that has fieldRef and another source.
func ValidateEnv(group *v1alpha1.ServerGroup) error {
	var errs []error
	check := func(prefix string, variable v1alpha1.EnvVar) {
		if variable.FieldRef.FieldPath != "" && (variable.Value != nil || variable.ValueFrom != nil) {
			errs = append(errs, fmt.Errorf("%senv %s: fieldRef cannot be combined with value or valueFrom; keep one of them", prefix, variable.Name))
		}
	}
	for _, variable := range group.Spec.Env {
		check("", variable)
	}
	containers := slices.Concat(group.Spec.InitContainers, group.Spec.Sidecars)
	for i := range containers {
		for _, variable := range containers[i].Env {
			check("container "+containers[i].Name+", ", v1alpha1.EnvVar(variable))
		}
	}
	return errors.Join(errs...)
}
