// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

// orphanTotals is the number and total capacity of a group's orphaned claims.
type orphanTotals struct{ claims, bytes int64 }

// collectClaims sends the series about claims. A Persistent group has all of them, even if the value
// is 0. After a group is deleted, the series for its orphaned claims remain as long as such claims
// exist.
func collectClaims(out output, in claims.Input) {
	waiting, orphans := map[types.NamespacedName]int64{}, map[types.NamespacedName]orphanTotals{}
	for i := range in.Groups {
		if group := &in.Groups[i]; !group.IsEphemeral() {
			name := client.ObjectKeyFromObject(group)
			waiting[name], orphans[name] = 0, orphanTotals{}
		}
	}
	inventory := claims.Classify(in)
	for _, wait := range inventory.Waiting {
		waiting[types.NamespacedName{Namespace: wait.Namespace, Name: wait.Group}]++
	}
	for _, claim := range inventory.InState(claims.Orphaned) {
		name := types.NamespacedName{Namespace: claim.Namespace, Name: claim.Group}
		orphans[name] = orphanTotals{orphans[name].claims + 1, orphans[name].bytes + claim.Capacity.Value()}
	}
	for name, ordinals := range waiting {
		out.forObject(name).set(waitingOrdinalsMetric, ordinals)
	}
	for name, found := range orphans {
		out.forObject(name).set(orphansMetric, found.claims)
		out.forObject(name).set(orphanBytesMetric, found.bytes)
	}
}
