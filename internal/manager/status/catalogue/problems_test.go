// SPDX-License-Identifier: Apache-2.0

package catalogue_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// warnsWhen lists each type of condition under the status that can need a user's attention.
var warnsWhen = map[metav1.ConditionStatus][]string{
	metav1.ConditionTrue: strings.Fields(`
		Accepted BackingOff ChannelDegraded ClientAddressHidden Crashing Degraded FieldsIgnored ForwardingSecretRotating NodeDraining Progressing ScalingLimited StartBlocked`),
	metav1.ConditionFalse: strings.Fields(`
		Accepted AddressAssigned AssignmentsEnforced BackedUp BoostsScheduled ConfigApplied ConfigMapsCurrent CountsAgree DrainProgressing ForwardingActive
		ForwardingSecretCurrent ForwardingSecretReady EntriesReady Joinable JoinRulesEnforced LuckPermsConnected NamespacePrepared OnlineModeSettled Progressing Reachable Ready RestartScheduled
		Restorable RoutesAllowed SidecarsRunning SleepReady StorageResize Succeeded TicketKeyEnforced`),
	never: {"Available", "Reconciling", "Stalled", "TemplateCopied"},
}

const never = "never"

// Unless IsProblem has a case for a type, it takes False for a problem, and True for good news.
func TestEveryConditionWarnsWithTheRightStatus(t *testing.T) {
	actual := map[string]sets.Set[metav1.ConditionStatus]{}
	for _, entry := range catalogue.Conditions() {
		if actual[entry.Type] == nil {
			actual[entry.Type] = sets.New[metav1.ConditionStatus]()
		}
		if status.IsProblem(metav1.Condition{Type: entry.Type, Status: entry.Status, Reason: entry.Reason}) {
			actual[entry.Type].Insert(entry.Status)
		}
	}
	wanted := map[string]sets.Set[metav1.ConditionStatus]{}
	for want, types := range warnsWhen {
		for _, name := range types {
			wanted[name] = sets.New(want).Delete(never).Union(wanted[name])
		}
	}
	for name, want := range wanted {
		if got := actual[name]; !got.Equal(want) {
			t.Errorf("%s is a warning with the statuses %v, want %v; give it a case in IsProblem (status/events.go)", name, sets.List(got), sets.List(want))
		}
		delete(actual, name)
	}
	for name := range actual {
		t.Errorf("add %s to warnsWhen in this test, under the status that needs a user's attention", name)
	}
}
