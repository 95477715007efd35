// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// secretRecheck is the delay between reconciles while a proxy lacks a secret. Polling is needed
// because the removal of that proxy does not trigger a reconcile of the Server.
const secretRecheck = 5 * time.Second

// proxySecrets describes the forwarding secrets of a running proxy.
type proxySecrets struct {
	name string
	// digests is empty if the proxy has not reported yet, or is too old to report them.
	digests  []string
	reported bool
	// cordoned is true if the proxy gets no new players.
	cordoned bool
}

// observeProxySecrets lists the Network's proxies that may serve players. It leaves out pods that
// are being deleted, and pods that are neither ready nor connected.
func (r *Reconciler) observeProxySecrets(pods []corev1.Pod, observed *observation) {
	if observed.agent.Report.GetSecretDigest() == "" {
		return
	}
	observed.proxySecrets = make([]proxySecrets, 0, len(pods))
	for i := range pods {
		pod := &pods[i]
		state := r.Sessions.Proxy(pod.UID)
		if pod.DeletionTimestamp == nil && (podstatus.IsTrue(pod, corev1.PodReady) || state.Connected) {
			observed.proxySecrets = append(observed.proxySecrets, proxySecrets{
				name: pod.Name, digests: state.Report.GetSecretDigests(), reported: state.Report != nil, cordoned: state.Cordoned,
			})
		}
	}
	// The cache returns pods in random order. Sort them so that messages are stable.
	slices.SortFunc(observed.proxySecrets, func(a, b proxySecrets) int { return strings.Compare(a.name, b.name) })
}

// reportSecret sets the condition ForwardingSecretCurrent. Its reason SecretOutdated makes the group
// replace the server. That reason requires every proxy to have the new secret, and it then stays
// until the Secret is changed back, so that a restart of a proxy or the manager does not undo a
// rollout.
func reportSecret(conditions *status.Conditions, rs *reconcileState) {
	const condition = v1alpha1.ConditionForwardingSecretCurrent
	if string(rs.podUID) != rs.server.Status.PodUID {
		// The condition described another pod.
		return
	}
	used, mounted := rs.observed.agent.Report.GetSecretDigest(), rs.observed.agent.Report.GetMountedSecretDigest()
	previous, _ := conditions.Previous(condition)
	behind := slices.IndexFunc(rs.observed.proxySecrets, func(p proxySecrets) bool { return !slices.Contains(p.digests, mounted) })
	switch {
	case used == "":
		conditions.Keep(condition)
	case mounted == "":
		conditions.False(condition, v1alpha1.ReasonSecretMissing, fmt.Sprintf(
			"the key %q of the forwarding Secret is missing or empty, so the server is not replaced; set the key", naming.ForwardingSecretKey))
	case used == mounted:
		conditions.True(condition, v1alpha1.ReasonSecretInUse, "the server uses the value that the forwarding Secret holds")
	case behind < 0 || previous.Reason == v1alpha1.ReasonSecretOutdated:
		conditions.False(condition, v1alpha1.ReasonSecretOutdated, "the forwarding Secret has changed since the server started, so the group "+
			"replaces the server")
	default:
		rs.recheckIn(secretRecheck)
		conditions.False(condition, v1alpha1.ReasonWaitingForProxies, rs.observed.proxySecrets[behind].waitMessage())
	}
}

func (p proxySecrets) waitMessage() string {
	const changed = "the forwarding Secret has changed, and the server will be replaced when every proxy has the new value. "
	switch {
	case !p.reported:
		return changed + fmt.Sprintf("Proxy %s has not reported to the manager yet", p.name)
	case len(p.digests) == 0:
		return changed + fmt.Sprintf("Proxy %s is too old to reload the Secret; put the old value into the key \"previous\" of the Secret, and "+
			"set the annotation %s on the proxy's ProxyGroup", p.name, v1alpha1.AnnotationRestartedAt)
	}
	return changed + fmt.Sprintf("Proxy %s does not have the new value yet; the kubelet usually updates a pod's files within two minutes", p.name)
}

// reportSecretMismatch sets ForwardingActive to False if a proxy that gets new players is known to
// lack the server's secret. It reports whether it did.
func reportSecretMismatch(conditions *status.Conditions, rs *reconcileState) bool {
	used := rs.observed.agent.Report.GetSecretDigest()
	i := slices.IndexFunc(rs.observed.proxySecrets, func(p proxySecrets) bool {
		return !p.cordoned && len(p.digests) > 0 && !slices.Contains(p.digests, used)
	})
	if i < 0 {
		return false
	}
	rs.recheckIn(secretRecheck)
	conditions.False(v1alpha1.ConditionForwardingActive, v1alpha1.ReasonSecretMismatch, fmt.Sprintf(
		"proxy %s does not have the forwarding secret that this server started with, so the server's seats are not counted as free; "+
			"wait for the rotation to end, or put the server's secret into the key \"previous\" of the Secret", rs.observed.proxySecrets[i].name))
	return true
}
