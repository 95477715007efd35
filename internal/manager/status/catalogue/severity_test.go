// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestAllKindsClassifyAConditionAlike(t *testing.T) {
	for _, want := range Conditions() {
		got := Lookup(metav1.Condition{Type: want.Type, Status: want.Status, Reason: want.Reason})
		if got.Severity != want.Severity || got.Temporary != want.Temporary {
			t.Errorf("%s and %s classify %s=%s with %s differently", want.Kind, got.Kind, want.Type, want.Status, want.Reason)
		}
	}
}

func TestConditionsOfANewerManagerHaveASeverity(t *testing.T) {
	for condition, want := range map[metav1.Condition]Severity{
		{Type: "Accepted", Status: "False", Reason: "New"}: Error,
		{Type: "Accepted", Status: "True", Reason: "New"}:  None,
		{Type: "BackedUp", Status: "False", Reason: "New"}: Warning,
		{Type: "Joinable", Status: "False", Reason: "New"}: Outage,
		{Type: "New", Status: "False", Reason: "New"}:      Warning,
		{Type: "New", Status: "True", Reason: "New"}:       None,
	} {
		if got := Lookup(condition).Severity; got != want {
			t.Errorf("%s=%s: got %v, want %v", condition.Type, condition.Status, got, want)
		}
	}
}
