// SPDX-License-Identifier: Apache-2.0

package externalserver

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// abandonAfter is how long after its grace period a pod is removed without its kubelet's confirmation.
// The pod has no data, and on a node that is down it would block its successor for ever.
const abandonAfter = 30 * time.Second

// step is what happens to a pod or a NetworkPolicy.
type step int

const (
	keep step = iota
	// create also reverts an edit of the NetworkPolicy.
	create
	remove
	abandon
)

// plan holds the changes of one reconcile.
type plan struct {
	pod, policy step
	// update is true if only a changed spec removes the pod. The next pod must then pass a dry run.
	update bool
	// recheck is the time at which the plan changes by itself, or zero.
	recheck time.Time
}

func decide(observed observation) plan {
	decided := plan{pod: decidePod(observed), policy: decidePolicy(observed)}
	if pod := observed.pod; pod != nil && pod.DeletionTimestamp != nil {
		decided.pod, decided.recheck = keep, pod.DeletionTimestamp.Add(abandonAfter)
		if !observed.now.Before(decided.recheck) {
			decided.pod = abandon
		}
	} else if decided.pod == keep && isOutdated(observed) {
		decided.pod, decided.update = remove, true
	}
	return decided
}

// decidePod keeps a pod whose Network is missing, because the proxies keep their players too.
func decidePod(observed observation) step {
	pod, accepted := observed.pod, observed.Network != nil && !observed.rival.Holds
	switch {
	case pod == nil && accepted:
		return create
	case pod == nil:
		return keep
	case !observed.owns(pod), observed.rival.Holds, podstatus.Finished(pod):
		return remove
	case accepted && observed.node == nodeLeaving:
		return remove
	}
	return keep
}

func isOutdated(observed observation) bool {
	return observed.pod != nil && observed.Network != nil &&
		observed.pod.Annotations[naming.AnnotationPodHash] != podspec.ExternalDigest(observed.Network, observed.external)
}

func decidePolicy(observed observation) step {
	exists := observed.policy != nil
	switch {
	case exists && !observed.owns(observed.policy):
		return remove
	case observed.Network == nil:
		return keep
	case observed.Network.Spec.NetworkPolicy != v1alpha1.PolicyDisabled:
		return create
	case exists:
		return remove
	}
	return keep
}
