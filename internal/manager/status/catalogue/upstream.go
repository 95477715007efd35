// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

func upstreamEntries(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionEntriesReady,
		isTrue(v1alpha1.ReasonPortsOpen, None, "The proxies listen on the port of each entry in upstream.entries. The condition is present only if upstream.entries is set."),
		isFalse(v1alpha1.ReasonGroupNotFound, Warning, "An entry in upstream.entries names a group that does not exist. The other entries work."),
		isFalse(v1alpha1.ReasonRouteNotAllowed, Warning, "An entry in upstream.entries names a group outside routing.allowedGroups, so the entry's port stays closed. The other entries work."),
		isFalse(v1alpha1.ReasonPortNotOpen, Warning, "A proxy cannot open the port of an entry in upstream.entries, and keeps trying. The other entries work."),
	)
}
