// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"regexp"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestAllKindsClassifyAConditionAlike(t *testing.T) {
	for _, want := range Conditions() {
		got := Lookup(metav1.Condition{Type: want.Type, Status: want.Status, Reason: want.Reason})
		other := got.Kind
		if got.Kind, got.Description = want.Kind, want.Description; got != want {
			t.Errorf("%s and %s classify %s=%s with %s differently", want.Kind, other, want.Type, want.Status, want.Reason)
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

func TestEveryEntryThatCanBePostedHasAHeadline(t *testing.T) {
	sentence := regexp.MustCompile(`^[A-Z][A-Za-z ,'-]{10,90}\.$`)
	for _, entry := range Conditions() {
		// Package health makes these Warnings Errors when they last.
		grows := entry.Severity == Warning && (entry.Type == v1alpha1.ConditionBackedUp || entry.Type == v1alpha1.ConditionAddressAssigned)
		if (entry.Severity >= Error || grows || entry.Headline != "") && !sentence.MatchString(entry.Headline) {
			t.Errorf("%s %s %s has the headline %q; put one short, plain sentence into headlines.go, or append .says(…) to the row",
				entry.Kind, entry.Type, entry.Reason, entry.Headline)
		}
	}
}
