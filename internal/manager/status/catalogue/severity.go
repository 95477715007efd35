// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Severity says how much attention a condition needs. A greater value is worse.
type Severity int

// The severities.
const (
	// None means that the condition is part of normal operation.
	None Severity = iota
	// Warning means that something waits, or works with a limit.
	Warning
	// Error means that something does not work.
	Error
	// Outage is an Error that keeps players from joining.
	Outage
)

func (s Severity) String() string { return [...]string{"None", "Warning", "Error", "Outage"}[s] }

// state omits the kind, because all kinds give a state the same severity.
type state struct {
	conditionType string
	status        metav1.ConditionStatus
	reason        string
}

// index also has an entry without a reason for each type and status, with their most common severity.
var index = sync.OnceValue(func() map[state]Entry {
	found, counts := map[state]Entry{}, map[state][Outage + 1]int{}
	for _, entry := range Conditions() {
		found[state{entry.Type, entry.Status, entry.Reason}] = entry
		anyReason := state{entry.Type, entry.Status, ""}
		count := counts[anyReason]
		count[entry.Severity]++
		counts[anyReason] = count
		if count[entry.Severity] >= count[found[anyReason].Severity] {
			found[anyReason] = Entry{Severity: entry.Severity, Explains: entry.Explains}
		}
	}
	return found
})

// Lookup returns the entry of a condition. A newer manager can write one that is not listed. An unknown
// reason gets the usual severity of its type and status, and an unknown type is a Warning if it is False.
func Lookup(condition metav1.Condition) Entry {
	for _, reason := range []string{condition.Reason, ""} {
		if entry, ok := index()[state{condition.Type, condition.Status, reason}]; ok {
			return entry
		}
	}
	if condition.Status == metav1.ConditionFalse {
		return Entry{Severity: Warning}
	}
	return Entry{}
}
