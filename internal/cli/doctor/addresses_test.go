// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestRefusedProxyHeaderIsAWarning(t *testing.T) {
	const text = "proxygroups: [{metadata: {name: edge}, status: {conditions: [{type: ProxyProtocolAccepted, message: a header came from 192.0.2.7}]}}]"
	var namespace Namespace
	if err := yaml.UnmarshalStrict([]byte(text), &namespace); err != nil {
		t.Fatal(err)
	}
	var found findings
	checkAddresses(&Facts{}, &namespace, &found)
	if !slices.ContainsFunc(found, func(f Finding) bool { return f.Result == Warning && strings.Contains(f.Message, "192.0.2.7") }) {
		t.Errorf("found %v, want a warning that names the peer", found)
	}
}
