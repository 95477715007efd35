// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// triggerForSecrets triggers a reconcile of the Network's Servers if a proxy's new report can change
// which of them the proxy reaches.
func (s *Store) triggerForSecrets(p *proxy, before *agentv1alpha1.ProxyReport) {
	if slices.Equal(before.GetSecretDigests(), p.report.GetSecretDigests()) && before.GetWithdrawn() == p.report.GetWithdrawn() {
		return
	}
	for _, srv := range s.servers {
		if srv.report.GetSecretDigest() != "" && srv.pod.Server.Namespace == p.pod.Pod.Namespace && srv.pod.Network == p.pod.Network {
			s.triggers.add(Server, srv.pod.Server.Namespace, srv.pod.Server.Name)
		}
	}
}
