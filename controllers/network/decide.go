// SPDX-License-Identifier: Apache-2.0

package network

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

const (
	// volumeWaitTimeout is how long a pod may wait for its volumes before the controller suspects that
	// a Secret is missing.
	volumeWaitTimeout = 30 * time.Second
	// secretRetryInterval is the time between attempts to create the secret while pods wait.
	secretRetryInterval = time.Minute
	// maxListedClaims is the maximum number of claims that a message lists by name.
	maxListedClaims = 3
)

// plan is the result of decide.
type plan struct {
	// winner is the accepted Network's name.
	winner   string
	accepted bool
	// onlineMode is the effective online mode. It is nil until the Network is accepted.
	onlineMode *bool
	// degraded is true if so many agents have stopped reporting that they probably cannot reach the
	// manager.
	degraded bool
	// pendingModeMessage explains why spec.onlineMode is not in effect. It is empty if the spec is in
	// effect.
	pendingModeMessage string
	tickets            ticketPlan
}

// decide selects the accepted Network of the namespace and the effective online mode.
func decide(network *v1alpha1.Network, observed observation) plan {
	winner := elect(observed.networks)
	decided := plan{winner: winner.Name, accepted: winner.UID == network.UID, onlineMode: network.Status.OnlineMode}
	if !decided.accepted {
		return decided
	}
	decided.degraded = observed.channel == model.ChannelDegraded
	decided.tickets = decideTickets(network, observed.signers, observed.now)
	desired := ptr.Deref(network.Spec.OnlineMode, true)
	effective := network.Status.OnlineMode
	confirmed := network.Annotations[v1alpha1.AnnotationConfirmOnlineMode] == strconv.FormatBool(desired)
	if effective == nil || len(observed.claims) == 0 || confirmed {
		decided.onlineMode = &desired
	} else if *effective != desired {
		decided.pendingModeMessage = fmt.Sprintf(
			"onlineMode is %t in the spec, but %t stays in effect until you confirm the change. The change gives every player a new UUID, and "+
				"worlds already exist (%s). To confirm the change, annotate this Network with %s=%t",
			desired, *effective, summarizeNames(observed.claims), v1alpha1.AnnotationConfirmOnlineMode, desired)
	}
	return decided
}

// elect returns the Network to accept, which is the oldest. Networks of the same age are ordered by
// name. Networks that are being deleted come last.
func elect(networks []v1alpha1.Network) v1alpha1.Network {
	if len(networks) == 0 {
		return v1alpha1.Network{}
	}
	return slices.MinFunc(networks, func(a, b v1alpha1.Network) int {
		return cmp.Or(
			model.FalseFirst(a.DeletionTimestamp != nil, b.DeletionTimestamp != nil),
			a.CreationTimestamp.Compare(b.CreationTimestamp.Time),
			strings.Compare(a.Name, b.Name),
		)
	})
}

// summarizeNames sorts the names and joins the first few for a message. The remaining names are
// only counted.
func summarizeNames(names []string) string {
	return shorten.Join(slices.Sorted(slices.Values(names)), maxListedClaims)
}
