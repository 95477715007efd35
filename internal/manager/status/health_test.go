// SPDX-License-Identifier: Apache-2.0

package status

import (
	"os"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// healthWith returns what Flux computes for an object that is well, except for the entry.
func healthWith(t *testing.T, entry catalogue.Entry, progress GroupProgress) kstatus.Status {
	t.Helper()
	conditions := NewConditions(nil, 1, time.Time{})
	conditions.True(v1alpha1.ConditionAvailable, v1alpha1.ReasonMinimumReplicasReady, "")
	conditions.set(entry.Type, entry.Status, entry.Reason, "")
	if strings.HasSuffix(entry.Kind, "Group") {
		conditions.SummarizeGroup(progress)
	} else {
		conditions.Summarize()
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&v1alpha1.ServerGroup{Status: v1alpha1.ServerGroupStatus{Conditions: conditions.List()}})
	if err != nil {
		t.Fatal(err)
	}
	result, err := kstatus.Compute(&unstructured.Unstructured{Object: content})
	if err != nil {
		t.Fatal(err)
	}
	return result.Status
}

func TestNoOutageIsHealthyForFlux(t *testing.T) {
	for _, entry := range catalogue.Conditions() {
		for _, progress := range []GroupProgress{{}, {SpecIsNew: true}, {AwaitsRollout: true}} {
			if entry.Severity == catalogue.Outage && healthWith(t, entry, progress) == kstatus.CurrentStatus {
				t.Errorf("a %s with %s %s is Current, given %+v", entry.Kind, entry.Type, entry.Reason, progress)
			}
		}
	}
	frozen := GroupProgress{Outage: metav1.Condition{Reason: "Unavailable"}}
	if got := healthWith(t, catalogue.Entry{Kind: "ServerGroup", Type: v1alpha1.ConditionAccepted, Status: metav1.ConditionTrue}, frozen); got != kstatus.InProgressStatus {
		t.Errorf("a group with an outage that no condition reports is %s", got)
	}
}

func TestTheManualListsEachErrorThatDoesNotBlockADeployment(t *testing.T) {
	page, err := os.ReadFile("../../../docs/operations/gitops.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## Errors that do not block a deployment")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, entry := range catalogue.Conditions() {
		// A Server has no summary, and a run has a rule of its own.
		if entry.Severity < catalogue.Error || entry.Kind == "Server" || entry.Type == v1alpha1.ConditionSucceeded {
			continue
		}
		passes, listed := healthWith(t, entry, GroupProgress{}) == kstatus.CurrentStatus, strings.Contains(section, "`"+entry.Type+"`")
		if passes != listed && entry.Severity != catalogue.Outage {
			t.Errorf("%s %s %s: kstatus is Current: %t, but gitops.md lists the condition: %t; see catalogue/roles.go", entry.Kind, entry.Type, entry.Reason, passes, listed)
		}
	}
}
