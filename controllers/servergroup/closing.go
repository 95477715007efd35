// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// doors tells agents whether to grant seats. An agent's confirmation causes another reconcile.
type doors interface {
	// CloseServer tells the agent in a pod to grant no more seats.
	CloseServer(pod types.UID)
	// ReopenServer cancels CloseServer.
	ReopenServer(pod types.UID)
}

// closeServers closes the named servers, and reopens all others.
func (e *ephemeral) closeServers(names []string) {
	for _, server := range e.observed.objects {
		if pod := types.UID(server.Status.PodUID); slices.Contains(names, server.Name) {
			e.r.Sessions.CloseServer(pod)
		} else {
			e.r.Sessions.ReopenServer(pod)
		}
	}
}
