// SPDX-License-Identifier: Apache-2.0

// Package causes explains why a server or a proxy does not start or has exited, for its conditions
// and those of its group. It reads only the objects that it is given.
package causes

import (
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/decoding"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// maxQuote is the maximum length of Cause.quote in a message, in bytes. It leaves room for the
// remedy in an event's note.
const maxQuote = 600

// Cause is the reason why one server or proxy does not start. The zero value means that nothing is
// known to be wrong.
type Cause struct {
	// Reason is the reason of the StartBlocked condition.
	Reason string
	// Recheck is the time at which a pod that is still waiting will have waited too long and counts
	// as blocked. It is zero if there is no such time. Until then Reason is empty, and Message
	// describes the wait.
	Recheck time.Time

	// These are the parts of Message. problem says what is wrong with which object, quote is the
	// text from Kubernetes, and remedy says what to do.
	problem, quote, remedy string
	// crashLoop is true if a proxy has exited often, and last ran only briefly.
	crashLoop bool
	// gameExit is zero unless a game has exited. neverReady is true if it ended a first start.
	gameExit   podstatus.Exit
	neverReady bool
}

// Found reports whether there is a cause.
func (c Cause) Found() bool { return c.Reason != "" }

// Or returns the more important of two causes: the first that is found, or else the wait that ends
// first.
func (c Cause) Or(other Cause) Cause {
	switch {
	case c.Found():
		return c
	case other.Found(), c.Recheck.IsZero(), !other.Recheck.IsZero() && other.Recheck.Before(c.Recheck):
		return other
	}
	return c
}

// Degrading returns the cause for a ProxyGroup's Degraded condition, or the zero Cause. Unlike
// StartBlocked, that condition knows only failed pulls and crash loops, and ignores the first crashes.
func (c Cause) Degrading() Cause {
	if c.crashLoop {
		c.Reason = v1alpha1.ReasonCrashLoopBackoff
	} else if c.Reason != v1alpha1.ReasonImagePullFailed {
		return Cause{}
	}
	return c
}

// Message returns the message of the condition.
func (c Cause) Message() string {
	message := c.problem
	if quote := strings.Join(strings.Fields(c.quote), " "); quote != "" {
		if len(quote) > maxQuote {
			quote = shorten.Bytes(quote, maxQuote) + " …"
		}
		message += ": " + strings.TrimSuffix(quote, ".")
	}
	if c.remedy == "" {
		return message
	}
	return message + ". " + c.remedy
}

// OfRejection returns the cause for an Accepted condition with the reason QuotaExceeded or
// PodRefused. For other reasons it returns the zero Cause.
func OfRejection(accepted metav1.Condition) Cause {
	switch accepted.Reason {
	case v1alpha1.ReasonQuotaExceeded:
		return Cause{
			Reason: v1alpha1.ReasonQuotaExceeded, problem: "a ResourceQuota refuses an object", quote: accepted.Message,
			remedy: "Raise the quota, or change the group's resources",
		}
	case v1alpha1.ReasonPodRefused:
		if strings.HasPrefix(accepted.Message, decoding.ProblemPrefix) {
			return Cause{Reason: v1alpha1.ReasonPodRefused, problem: accepted.Message}
		}
		return Cause{
			Reason: v1alpha1.ReasonPodRefused, problem: "the API server refuses an object", quote: accepted.Message,
			remedy: "Change the group, or change the admission policy that rejects the request",
		}
	}
	return Cause{}
}

// OfClaim returns the cause for worlds whose next pods could not mount their claims. The message of a
// claim's problem already has a remedy.
func OfClaim(worlds, message string) Cause {
	return Cause{Reason: v1alpha1.ReasonClaimNotUsable, problem: "the next start of " + worlds + " is blocked: " + message}
}

// Report sets the StartBlocked condition. A wait that may still end by itself is named in the
// message, but leaves the condition False, so that a normal start records no warning.
func Report(conditions *status.Conditions, cause Cause) {
	if !cause.Found() {
		message := "no blocked pod was detected"
		if !cause.Recheck.IsZero() {
			message = "a wait of up to a minute is normal: " + cause.Message()
		}
		conditions.False(v1alpha1.ConditionStartBlocked, v1alpha1.ReasonNotBlocked, message)
		return
	}
	cause.Set(conditions, v1alpha1.ConditionStartBlocked)
}

// Set makes a condition True with this cause.
func (c Cause) Set(conditions *status.Conditions, conditionType string) {
	message := c.Message()
	if previous, _ := conditions.Previous(conditionType); c.repeats(previous) {
		message = previous.Message
	}
	conditions.True(conditionType, c.Reason, message)
}

// repeats reports whether c is the image pull failure that the previous condition already
// describes, so that its message can be kept. It ignores words with digits, because the errors of
// two attempts often differ in a port or a request ID. A back-off message always counts as a
// repeat, because it may not contain the error at all.
func (c Cause) repeats(previous metav1.Condition) bool {
	if c.Reason != v1alpha1.ReasonImagePullFailed || !strings.HasPrefix(previous.Message, c.problem+":") {
		return false
	}
	if strings.HasPrefix(c.remedy, oldSpecRemedy) != strings.Contains(previous.Message, oldSpecRemedy) {
		return false
	}
	return strings.HasPrefix(c.quote, backOffPrefix) || slices.Equal(wordsWithoutDigits(c.Message()), wordsWithoutDigits(previous.Message))
}

func wordsWithoutDigits(text string) []string {
	return slices.DeleteFunc(strings.Fields(text), func(word string) bool { return strings.ContainsAny(word, "0123456789") })
}
