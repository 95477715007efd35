// SPDX-License-Identifier: Apache-2.0

// Package velocity writes the part of velocity.toml that leads to a ProxyGroup, and compares an
// existing file with the group. Its rules are those of Velocity 3.5.1 (4498f1e, VelocityConfiguration
// and ConnectedPlayer.getNextServerToTry).
package velocity

import (
	"fmt"
	"io"
	"net/netip"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// NewCommand returns the velocity command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var host string
	cmd := &cobra.Command{
		Use:   "velocity PROXYGROUP [--host HOST]",
		Short: "Print the servers of a ProxyGroup for velocity.toml",
		Long: "Prints the [servers] and [forced-hosts] tables for a Velocity proxy in front of a ProxyGroup.\n" +
			"To check an existing file, run kubectl spawnery doctor --velocity-config FILE.",
		Example:           "  kubectl spawnery velocity inner -n minecraft\n  kubectl spawnery velocity inner --host 192.0.2.10",
		Args:              cluster.Arguments("PROXYGROUP"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.ProxyGroup),
		RunE: connection.Run(func(cmd *cobra.Command, c *cluster.Client, args []string) error {
			if _, err := netip.ParseAddr(host); host != "" && err != nil && len(validation.IsDNS1123Subdomain(strings.ToLower(host))) > 0 {
				return fmt.Errorf("--host %q is not a DNS name or an IP address; give it without a port", host)
			}
			found, err := c.Find(cmd.Context(), args[0], cluster.ProxyGroup)
			if err != nil {
				return err
			}
			group, ok := found.(*v1alpha1.ProxyGroup)
			if !ok || !HasUpstream(group) {
				return fmt.Errorf("ProxyGroup %s has no spec.upstream, so it refuses Velocity; create a second ProxyGroup with spec.upstream", found.GetName())
			}
			c.WarnIfStale(cmd, c.Namespace)
			target := Target{Group: group}
			if host != "" && group.Spec.Expose.Type == v1alpha1.ExposeNodePort {
				target.Service = &corev1.Service{}
				if err := c.Get(cmd.Context(), client.ObjectKey{Namespace: group.Namespace, Name: naming.ProxyServiceName(group.Name)}, target.Service); err != nil {
					return fmt.Errorf("reading the node ports: %w", err)
				}
			}
			tables, err := target.tables(host)
			if err == nil {
				_, err = io.WriteString(cmd.OutOrStdout(), tables)
			}
			return err
		}),
	}
	cmd.Flags().StringVar(&host, "host", "", "the address of the load balancer or of a node, for a Velocity outside the cluster; the default is the Service's DNS name")
	return cmd
}
