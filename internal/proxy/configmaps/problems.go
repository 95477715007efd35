// SPDX-License-Identifier: Apache-2.0

package configmaps

import (
	"fmt"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

const (
	// maxProblems and maxReasonBytes limit Content.Problems, because the manager puts the problems
	// into the message of a status condition.
	maxProblems    = 32
	maxReasonBytes = 500
	// maxListedKeys is the maximum number of keys that a reason lists.
	maxListedKeys = 8
)

// newProblem returns a problem that concerns one key, or the whole ConfigMap if key is empty. It
// sanitizes and truncates the reason, which may quote the user's content.
func newProblem(part agentv1alpha1.ConfigPart, key, reason string) *agentv1alpha1.ConfigProblem {
	reason = strings.ToValidUTF8(strings.Join(strings.Fields(reason), " "), "?")
	if len(reason) > maxReasonBytes {
		reason = shorten.Bytes(reason, maxReasonBytes-len("…")) + "…"
	}
	return &agentv1alpha1.ConfigProblem{Part: part, Key: key, Reason: reason}
}

// reading is the content of one ConfigMap at the last reload, and what is wrong with it.
type reading struct {
	part     agentv1alpha1.ConfigPart
	snapshot mount
	problems []*agentv1alpha1.ConfigProblem
}

func (r *reading) addProblem(key, reason string) {
	r.problems = append(r.problems, newProblem(r.part, key, reason))
}

// checkMount reports whether the ConfigMap has keys. It adds a problem if a configured one has none.
func (r *reading) checkMount() bool {
	switch {
	case r.snapshot.readError != "":
		r.addProblem("", "the ConfigMap cannot be read: "+r.snapshot.readError)
	case r.snapshot.exists && len(r.snapshot.files) == 0:
		r.addProblem("", "the ConfigMap does not exist or has no keys; create it in the group's namespace")
	}
	return len(r.snapshot.files) > 0
}

// truncateProblems keeps the first problems and replaces the rest with their count.
func truncateProblems(problems []*agentv1alpha1.ConfigProblem) []*agentv1alpha1.ConfigProblem {
	if len(problems) <= maxProblems {
		return problems
	}
	kept := problems[:maxProblems-1]
	rest := problems[maxProblems-1:]
	return append(kept, newProblem(rest[0].GetPart(), "", fmt.Sprintf("and %d more problems", len(rest))))
}

// joinKeys joins the first keys and appends the count of the rest.
func joinKeys(keys []string) string {
	if more := len(keys) - maxListedKeys; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(keys[:maxListedKeys], ", "), more)
	}
	return strings.Join(keys, ", ")
}
