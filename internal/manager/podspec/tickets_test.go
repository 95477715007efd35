// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func TestValidateMountsRefusesTheTicketKey(t *testing.T) {
	const env, envFrom = "env: [{name: KEY, valueFrom: {secretKeyRef: {name: %s, key: a}}}]", "envFrom: [{secretRef: {name: %s}}]"
	for field, spec := range map[string]string{
		"mount /key":               "mounts: [{mountPath: /key, secret: {name: %s}}]",
		"volume key":               "volumes: [{name: key, secret: {secretName: %s}}]",
		"env KEY":                  env,
		"envFrom":                  envFrom,
		"container map, env KEY":   "sidecars: [{name: map, " + env + "}]",
		"container fetch, envFrom": "initContainers: [{name: fetch, " + envFrom + "}]",
	} {
		t.Run(field, func(t *testing.T) {
			validate := func(secret string) error {
				group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{NetworkRef: v1alpha1.NetworkReference{Name: "production"}}}
				if err := yaml.UnmarshalStrict(fmt.Appendf(nil, spec, secret), &group.Spec); err != nil {
					t.Fatal(err)
				}
				return podspec.ValidateMounts(group)
			}
			want := field + ": Secret production-tickets is reserved"
			if err := validate("production-tickets"); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("ValidateMounts() = %v, want %q", err, want)
			}
			if err := validate("support-tickets"); err != nil {
				t.Errorf("ValidateMounts() with another Secret = %v, want nil", err)
			}
		})
	}
}
