// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// transferTimeout is how long a transferred client may need to regain its seat through another
// proxy.
const transferTimeout = 15 * time.Second

// transfers holds, for each server, the deadline for transferred players to return. No proxy reports a
// player during a transfer, so a retiring server would otherwise look empty and be deleted. The
// deadlines are not kept with the proxy, because the proxy is deleted as soon as it is empty.
type transfers map[types.NamespacedName]time.Time

// record sets a deadline for each server that lost players while their cordoned proxy was
// transferring them to other proxies.
func (t transfers) record(from *proxy, update rosterUpdate, now time.Time) {
	if !from.report.GetWithdrawn() || from.settings.GetTransfer().GetTakers() == 0 {
		return
	}
	for at, change := range update.touched {
		if at.presence().Online < change.before.Online {
			t[types.NamespacedName{Namespace: from.pod.Pod.Namespace, Name: at.name}] = now.Add(transferTimeout)
		}
	}
}

// expire removes the deadlines that have passed, and triggers a reconcile of their Servers.
func (t transfers) expire(triggers *triggerQueue, now time.Time) {
	for server, until := range t {
		if !now.Before(until) {
			delete(t, server)
			triggers.add(Server, server.Namespace, server.Name)
		}
	}
}
