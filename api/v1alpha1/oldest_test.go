// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/discovery"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// quotedValue matches the value that a validation error repeats before its message.
var quotedValue = regexp.MustCompile(`(?m)(Invalid value: )(?:"[^"]*": |-?\d+: )?|(Duplicate value: ).*$`)

// errorOptions returns how to compare validation errors. Kubernetes 1.33, which make
// test-oldest-kubernetes runs, prints a type in place of the value. Only there the value is ignored.
func errorOptions(t *testing.T, env *testenv.Env) cmp.Options {
	t.Helper()
	version, err := discovery.NewDiscoveryClientForConfigOrDie(env.Config).ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	if version.Minor != "33" {
		return nil
	}
	return cmp.Options{cmp.Transformer("withoutValue", func(text string) []byte {
		return quotedValue.ReplaceAll([]byte(text), []byte("$1$2"))
	})}
}
