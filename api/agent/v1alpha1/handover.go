// SPDX-License-Identifier: Apache-2.0

package agentv1alpha1

import "time"

// Lifetime returns the time for which a handover applies. A final one must outlast the upstream
// proxy's attempts to reconnect, which follow at once, but not keep out a player who joins again.
func (h *Handover) Lifetime() time.Duration {
	if h.GetFinal() {
		return 3 * time.Second
	}
	return 30 * time.Second
}
