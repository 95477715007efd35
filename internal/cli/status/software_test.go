// SPDX-License-Identifier: Apache-2.0

package status

import (
	"encoding/json"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestAGroupShowsItsSoftwareAndItsAge(t *testing.T) {
	view := network(t, func(o *overview.Objects) {
		o.ServerGroups.Items[0].Status.Software = v1alpha1.InstalledSoftware{
			Name: "Paper", Version: "26.3", Build: "104", InstalledAt: new(metav1.NewTime(now.AddDate(0, 0, -41))), SpecHash: "internal",
		}
	})
	encoded, err := json.Marshal(view)
	if err != nil {
		t.Fatal(err)
	}
	for want, got := range map[string]string{
		"── software: Paper 26.3 build 104, 41d old\n":                                                    printer{now: now}.text(view),
		"── software: Paper 26.3 build 104, installed at 2026-08-29T18:00:00Z\n":                          printer{}.text(view),
		`"software":{"name":"Paper","version":"26.3","build":"104","installedAt":"2026-08-29T18:00:00Z"}`: string(encoded),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in:\n%s", want, got)
		}
	}
}
