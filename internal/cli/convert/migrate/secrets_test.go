// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestAChartsValuesReachTheSecretWithoutReservedProperties(t *testing.T) {
	const variables = `{name: BOT, value: hunter2}, {name: CUSTOM_SERVER_PROPERTIES, value: "max-players=9\npvp=false"}, `
	h := newHarness(t, strings.Replace(helmRelease, "env: [", "env: ["+variables, 1), helmRecord, nil)
	if said := h.succeeds(forward); strings.Contains(said+h.result.Manifest, "hunter2") {
		t.Errorf("the value is printed:\n%s%s", said, h.result.Manifest)
	}
	if data := find[corev1.Secret](h, "mc-passwords").Data; string(data["BOT"]) != "hunter2" || string(data["CUSTOM_SERVER_PROPERTIES"]) != "pvp=false" {
		t.Errorf("the Secret has %q", data)
	}
}
