// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// transferTimeout is how long a transferred client may need to regain its seat through another
// proxy.
const transferTimeout = 15 * time.Second

// recordTransfers sets a deadline in transferDeadlines for each server that lost players while
// their cordoned proxy was transferring them to other proxies. No proxy reports a player during a
// transfer, so a retiring server would otherwise look empty and be deleted. The deadline is kept in
// the Store and not with the proxy, because the proxy is deleted as soon as it is empty.
func (s *Store) recordTransfers(from *proxy, update rosterUpdate, now time.Time) {
	if !from.report.GetWithdrawn() || from.settings.GetTransfer().GetTakers() == 0 {
		return
	}
	for at, change := range update.touched {
		if at.presence().Online < change.before.Online {
			s.transferDeadlines[types.NamespacedName{Namespace: from.pod.Pod.Namespace, Name: at.name}] = now.Add(transferTimeout)
		}
	}
}

// expireTransfers removes the transferDeadlines that have passed, and triggers a reconcile of their
// Servers.
func (s *Store) expireTransfers(now time.Time) {
	for server, until := range s.transferDeadlines {
		if !now.Before(until) {
			delete(s.transferDeadlines, server)
			s.triggers.add(Server, server.Namespace, server.Name)
		}
	}
}
