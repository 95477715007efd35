// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestParseBefore(t *testing.T) {
	now := time.Date(2026, 10, 9, 17, 0, 0, 0, time.FixedZone("CEST", 2*60*60))
	for text, want := range map[string]string{
		"3h":                   "2026-10-09T12:00:00Z",
		"2d":                   "2026-10-07T15:00:00Z",
		"2026-10-08":           "2026-10-07T22:00:00Z",
		"2026-10-08 04:30":     "2026-10-08T02:30:00Z",
		"2026-10-08 04:30:15":  "2026-10-08T02:30:15Z",
		"2026-10-08T04:30:00Z": "2026-10-08T04:30:00Z",
		"yesterday":            "error",
		"-3h":                  "error",
	} {
		got := "error"
		if before, err := parseBefore(text, now); err == nil {
			got = before.UTC().Format(time.RFC3339)
		}
		if got != want {
			t.Errorf("parseBefore(%q) = %s, want %s", text, got, want)
		}
	}
}

func TestEachLogLineIsShownOnce(t *testing.T) {
	const one, two, three = "2026-10-09T15:00:00.1Z one\n", "2026-10-09T15:00:00.25Z two words\n", "2026-10-09T15:00:01Z three\n"
	var r run
	var got []string
	for _, log := range []string{"", one + two, "unable to retrieve container logs", one + two, two + three, three + "2026-10-09T15:00:04Z three\n"} {
		got = append(got, r.newLines(log)...)
	}
	if diff := cmp.Diff([]string{"one", "two words", "three"}, got); diff != "" {
		t.Errorf("lines (-want +got):\n%s", diff)
	}
}

func TestBackupWithoutItsSnapshotIsNotListedAsSucceeded(t *testing.T) {
	backup := v1alpha1.Backup{Status: v1alpha1.BackupStatus{
		Phase: v1alpha1.RunSucceeded, SnapshotID: "4f1c9a2e", SizeBytes: new(int64(2048)),
		Conditions: []metav1.Condition{{Type: v1alpha1.ConditionSucceeded, Reason: v1alpha1.ReasonSnapshotRemoved, Message: "by keep"}},
	}}
	line := strings.Join(strings.Fields((&listOptions{}).table([]row{rowOf(&backup)}, time.Time{})), " ")
	if want := " Removed - - - SnapshotRemoved: by keep"; !strings.HasSuffix(line, want) {
		t.Errorf("the table is %q, want it to end in %q", line, want)
	}
}

func TestNextStep(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Replicas: new(int32(2))}}
	group.Name, group.Spec.Storage.ExistingClaims = "smp", []v1alpha1.ExistingClaim{{Ordinal: new(int32(1)), Name: "old", SubPath: "it's"}}
	waiting := &v1alpha1.ServerGroup{}
	waiting.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(3)), Name: "new"}}
	resting := group.DeepCopy()
	resting.Name, resting.Spec.StoppedOrdinals = "smp", []int32{1}
	resting.Status.Worlds = []v1alpha1.WorldStatus{{Ordinal: new(int32(0)), State: v1alpha1.WorldAsleep}}
	for name, row := range map[string]struct {
		step nextStep
		want []string
	}{
		"keeps the other entries": {nextStep{group: group, ordinal: new(int32(0))}, []string{
			"    - {ordinal: 0, name: \"new\"}\n    - {ordinal: 1, name: \"old\", subPath: \"it's\"}\n", `"subPath":"it'\''s"`, "Its claim smp-0-data is kept",
		}},
		"replaces the ordinal's entry with its subPath": {nextStep{group: group, ordinal: new(int32(1))}, []string{
			"existingClaims:\n    - {ordinal: 1, name: \"new\"}\n\n", "Its claim old is kept", "would use claim smp-1-data",
		}},
		"does not promise a restart of a sleeping world": {nextStep{group: resting, ordinal: new(int32(0))}, []string{"uses the new claim when it wakes"}},
		"says how to start a stopped world":              {nextStep{group: resting, ordinal: new(int32(1))}, []string{"after kubectl spawnery start smp-1"}},
		"needs no change if the group names the claim":   {nextStep{group: waiting}, []string{"already gives the claim to smp-3"}},
		"explains a stopped ordinal":                     {nextStep{group: group, ordinal: new(int32(2))}, []string{"smp-2 starts when replicas is at least 3"}},
		"does not guess the ordinal":                     {nextStep{group: group}, []string{"{ordinal: ORDINAL, name: \"new\"}"}},
		"warns if the group has to exist":                {nextStep{ordinal: new(int32(0))}, []string{"Add the entries of the group's other worlds"}},
	} {
		t.Run(name, func(t *testing.T) {
			row.step.name, row.step.claim = "smp", "new"
			row.step.command = func(arguments string) string { return "kubectl " + arguments }
			for _, want := range row.want {
				if got := row.step.text(); !strings.Contains(got, want) {
					t.Errorf("the text lacks %q:\n%s", want, got)
				}
			}
		})
	}
}
