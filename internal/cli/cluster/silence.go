// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/objects/heartbeat"
)

// WarnIfStale prints a warning for each Network whose manager is silent. An empty namespace selects all.
// A caller who cannot list the Networks gets no warning.
func (c *Client) WarnIfStale(cmd *cobra.Command, namespace string) {
	var networks v1alpha1.NetworkList
	if c.List(cmd.Context(), &networks, client.InNamespace(namespace)) != nil {
		return
	}
	for i := range networks.Items {
		if network := &networks.Items[i]; heartbeat.IsSilent(network, c.Clock.Now()) {
			cmd.PrintErrf("Warning: %s To check it: %s\n", health.DescribeSilence(network), HintsOf(cmd.Flags()).Command(network.Namespace, "spawnery doctor"))
		}
	}
}
