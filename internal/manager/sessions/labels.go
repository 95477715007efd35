// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"maps"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// forLabels wakes the directory and the Server after a change of labels. The group does not use them.
func (q *triggerQueue) forLabels(srv *server, before *agentv1alpha1.ServerReport) {
	if !maps.Equal(before.GetLabels(), srv.report.GetLabels()) {
		q.add(Server, srv.pod.Server.Namespace, srv.pod.Server.Name)
		q.add(Network, srv.pod.Server.Namespace, srv.pod.Network)
	}
}

// refuseLabels returns the response to a move by invalid labels, or nil.
func refuseLabels(labels map[string]string) *agentv1alpha1.PluginResponse {
	if err := agentv1alpha1.ValidateLabels(labels); err != nil {
		return newAnswer(agentv1alpha1.Result_RESULT_MALFORMED, err.Error())
	}
	return nil
}
