// SPDX-License-Identifier: Apache-2.0

package network

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// ticketGrace is how long the tickets of a proxy without the ticket key stay valid after its end.
const ticketGrace = time.Minute

// ticketSigners names the proxies that may sign tickets with the forwarding secret alone.
type ticketSigners struct {
	// unmounted are the pods from earlier releases, which do not mount the ticket key.
	unmounted []string
	// incapable are the pods that mount the Secret, but whose proxy has not announced the key.
	incapable []string
	// silent are the running pods that mount the Secret, and have not connected to this manager.
	silent []string
}

// observeTicketSigner adds a pod to the signers if it belongs there. A terminating proxy counts,
// because it transfers its players.
func (r *Reconciler) observeTicketSigner(pod *corev1.Pod, signers *ticketSigners) {
	if naming.Role(pod.Labels[naming.LabelRole]) != naming.RoleProxy || podstatus.Finished(pod) {
		return
	}
	state := r.Sessions.Proxy(pod.UID)
	switch announced := state.Pod.UID != ""; {
	case !podspec.MountsTicketKey(pod):
		signers.unmounted = append(signers.unmounted, pod.Name)
	case announced && !slices.Contains(state.Capabilities, agentv1alpha1.CapabilityTicketKey):
		signers.incapable = append(signers.incapable, pod.Name)
	case !announced && pod.Status.Phase == corev1.PodRunning:
		signers.silent = append(signers.silent, pod.Name)
	}
}

// ticketPlan says whether the proxies accept tickets that are signed with the forwarding secret.
type ticketPlan struct {
	// reason is the reason of the condition TicketKeyEnforced.
	reason string
	// until is the end of ReasonTicketsExpiring.
	until time.Time
}

// decideTickets continues from the Network's condition, so a restart of the manager changes nothing.
// A silent proxy may have an old image. It therefore delays the protection, but never ends it.
func decideTickets(network *v1alpha1.Network, signers ticketSigners, now time.Time) ticketPlan {
	var reason string
	since := now
	if previous := apimeta.FindStatusCondition(network.Status.Conditions, v1alpha1.ConditionTicketKeyEnforced); previous != nil {
		reason, since = previous.Reason, previous.LastTransitionTime.Time
	}
	switch outdated := reason == v1alpha1.ReasonProxiesOutdated; {
	case len(signers.unmounted)+len(signers.incapable) > 0, outdated && len(signers.silent) > 0:
		return ticketPlan{reason: v1alpha1.ReasonProxiesOutdated}
	case outdated:
		return ticketPlan{reason: v1alpha1.ReasonTicketsExpiring, until: now.Add(ticketGrace)}
	case reason == v1alpha1.ReasonTicketsExpiring && now.Before(since.Add(ticketGrace)):
		return ticketPlan{reason: v1alpha1.ReasonTicketsExpiring, until: since.Add(ticketGrace)}
	}
	return ticketPlan{reason: v1alpha1.ReasonKeyRequired}
}

// reportTickets sets TicketKeyEnforced, from which the ProxyGroups take the setting for their
// proxies. Each reason has another status, so that lastTransitionTime is the start of the reason.
func reportTickets(conditions *status.Conditions, network *v1alpha1.Network, signers ticketSigners, decided ticketPlan) {
	const condition = v1alpha1.ConditionTicketKeyEnforced
	secret := naming.TicketSecretName(network.Name)
	switch decided.reason {
	case v1alpha1.ReasonProxiesOutdated:
		conditions.False(condition, decided.reason, "the proxies accept transfer tickets that are signed with the forwarding secret"+signers.explain(secret))
	case v1alpha1.ReasonTicketsExpiring:
		conditions.Unknown(condition, decided.reason, "all proxies now have the ticket key; transfer tickets that were signed with the forwarding secret "+
			"are accepted for one more minute")
	default:
		conditions.True(condition, decided.reason, "the proxies accept only transfer tickets that are signed with the key in Secret "+secret)
	}
}

// explain returns a sentence for each kind of signer, with its remedy.
func (s ticketSigners) explain(secret string) string {
	const restart = "restart their ProxyGroup with the " + v1alpha1.AnnotationRestartedAt + " annotation"
	var text string
	if len(s.unmounted) > 0 {
		text += fmt.Sprintf(". Some proxies are from an earlier release (%s); %s", summarizeNames(s.unmounted), restart)
	}
	if len(s.incapable) > 0 {
		text += fmt.Sprintf(". Some proxies started without the ticket key (%s); update or remove spec.image, or give Secret %s a random value in the key %q and %s",
			summarizeNames(s.incapable), secret, podspec.TicketSecretKey, restart)
	}
	if len(s.silent) > 0 {
		text += fmt.Sprintf(". Some proxies have not connected to the manager yet (%s)", summarizeNames(s.silent))
	}
	return text
}
