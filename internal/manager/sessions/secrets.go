// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// triggerForSecrets triggers the Servers that a change of a proxy's secrets concerns: those that the
// proxy starts or ceases to reach, and those that wait for the proxies to get a new secret.
func (s *Store) triggerForSecrets(p *proxy, before *agentv1alpha1.ProxyReport) {
	if slices.Equal(before.GetSecretDigests(), p.report.GetSecretDigests()) && before.GetWithdrawn() == p.report.GetWithdrawn() {
		return
	}
	for srv := range p.namespace.serversOf(p.pod.Network) {
		used := srv.report.GetSecretDigest()
		if used != "" && (used != srv.report.GetMountedSecretDigest() || lacksSecret(before, used) != lacksSecret(p.report, used)) {
			s.triggers.add(Server, srv.pod.Server.Namespace, srv.pod.Server.Name)
		}
	}
}

// lacksSecret reports whether a proxy gets new players and is known to lack a secret.
func lacksSecret(report *agentv1alpha1.ProxyReport, digest string) bool {
	digests := report.GetSecretDigests()
	return !report.GetWithdrawn() && len(digests) > 0 && !slices.Contains(digests, digest)
}
