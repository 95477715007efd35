// SPDX-License-Identifier: Apache-2.0

package occupancy

import (
	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

// SetLabels sets the server's labels for future requests. The caller must not modify them afterwards.
func (t *Tracker) SetLabels(labels map[string]string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.labels = labels
}

// checkLabels returns a refusal unless the server has all labels of the selector.
func (t *Tracker) checkLabels(selector map[string]string) *seatrequest.Refusal {
	if agentv1alpha1.MatchLabels(t.labels, selector) {
		return nil
	}
	return &seatrequest.Refusal{Reason: seatrequest.LabelsDiffer, Message: "the server does not have the labels " + agentv1alpha1.FormatLabels(selector)}
}
