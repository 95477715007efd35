// SPDX-License-Identifier: Apache-2.0

package status

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

const (
	// WritePatience is how long the writes for an object may fail before that is reported. It is also the
	// shortest time between two messages, because an error can differ on every attempt.
	WritePatience = 15 * time.Second
	// maxQuotedError is the maximum number of bytes that is quoted from the errors of a reconcile.
	maxQuotedError = 1000
)

// FailingWrites reports the errors of one object that a retry should resolve, and does not. An example is
// an admission webhook that is down. The zero value is ready to use.
type FailingWrites struct {
	// due is the time of the next report. It is zero unless the last reconcile has failed.
	due time.Time
}

// Report sets the condition Synced. err is the error of the reconcile's writes, or nil.
func (w *FailingWrites) Report(conditions *Conditions, err error) {
	if err == nil {
		w.due = time.Time{}
		return
	}
	if w.due.IsZero() {
		w.due = conditions.now.Add(WritePatience)
	}
	if conditions.now.Before(w.due) {
		conditions.Keep(v1alpha1.ConditionSynced)
		return
	}
	message := "a write keeps failing, and the manager keeps trying: " + shorten.Bytes(err.Error(), maxQuotedError) +
		". If the error names an admission webhook, repair or remove that webhook. Otherwise, check the API server"
	conditions.False(v1alpha1.ConditionSynced, v1alpha1.ReasonWriteFailing, message)
	// The status write may be postponed or fail, so the next wait starts only when there is a stored message.
	if _, stored := conditions.Previous(v1alpha1.ConditionSynced); stored {
		w.due = conditions.now.Add(WritePatience)
	}
}
