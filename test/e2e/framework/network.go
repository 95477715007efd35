// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Group gets a ServerGroup of the network.
func (c *Cluster) Group(ctx context.Context, name string) (*v1alpha1.ServerGroup, error) {
	var group v1alpha1.ServerGroup
	return &group, c.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, &group)
}

// ProxyGroup gets a ProxyGroup of the network.
func (c *Cluster) ProxyGroup(ctx context.Context, name string) (*v1alpha1.ProxyGroup, error) {
	var group v1alpha1.ProxyGroup
	return &group, c.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, &group)
}

// Server gets a Server. It returns nil if the Server does not exist.
func (c *Cluster) Server(ctx context.Context, name string) (*v1alpha1.Server, error) {
	var server v1alpha1.Server
	err := c.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, &server)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return &server, err
}

// Servers lists the Servers of a group, oldest first. An empty group name selects all groups.
func (c *Cluster) Servers(ctx context.Context, group string) ([]v1alpha1.Server, error) {
	var list v1alpha1.ServerList
	if err := c.List(ctx, &list, client.InNamespace(c.namespace)); err != nil {
		return nil, err
	}
	servers := slices.DeleteFunc(list.Items, func(s v1alpha1.Server) bool {
		return group != "" && s.Spec.GroupRef.Name != group
	})
	slices.SortFunc(servers, func(a, b v1alpha1.Server) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return servers, nil
}

// Pods lists the network's pods with the given role.
func (c *Cluster) Pods(ctx context.Context, role naming.Role) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := c.List(ctx, &list, client.InNamespace(c.namespace), client.MatchingLabels{naming.LabelRole: string(role)})
	return list.Items, err
}

// ManagerPods lists the manager's pods.
func (c *Cluster) ManagerPods(ctx context.Context) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := c.List(ctx, &list, client.InNamespace(SystemNamespace))
	return list.Items, err
}

// ReadyNames returns the names of the servers that are Ready and not being deleted.
func ReadyNames(servers []v1alpha1.Server) []string {
	var names []string
	for i := range servers {
		if servers[i].Status.Phase == v1alpha1.ServerReady && servers[i].DeletionTimestamp.IsZero() {
			names = append(names, servers[i].Name)
		}
	}
	return names
}

// FormatPhases returns the names and phases of servers in one line.
func FormatPhases(servers []v1alpha1.Server) string {
	parts := make([]string, 0, len(servers))
	for i := range servers {
		parts = append(parts, servers[i].Name+" "+cmp.Or(string(servers[i].Status.Phase), "new"))
	}
	return cmp.Or(strings.Join(parts, ", "), "no servers")
}

// formatProblems returns the false conditions of the servers that are not Ready.
func formatProblems(servers []v1alpha1.Server) string {
	var all strings.Builder
	for i := range servers {
		if problems := formatFalseConditions(servers[i].Status.Conditions); problems != "" && servers[i].Status.Phase != v1alpha1.ServerReady {
			fmt.Fprintf(&all, "; %s%s", servers[i].Name, problems)
		}
	}
	return all.String()
}

// formatFalseConditions formats the reasons and messages of the false conditions.
func formatFalseConditions(conditions []metav1.Condition) string {
	var all strings.Builder
	for _, condition := range conditions {
		if condition.Status == metav1.ConditionFalse && condition.Message != "" {
			fmt.Fprintf(&all, " (%s: %s)", condition.Reason, condition.Message)
		}
	}
	return all.String()
}

// WaitForServers waits until match accepts the servers of a group, and returns the names of the Ready
// servers. The arguments of match are those names and all servers of the group.
func (c *Cluster) WaitForServers(
	ctx context.Context, group, goal string, timeout time.Duration, match func(ready []string, all []v1alpha1.Server) bool,
) ([]string, error) {
	var ready []string
	problems := ""
	err := c.WaitFor(ctx, goal, timeout, func(ctx context.Context) (string, bool) {
		servers, err := c.Servers(ctx, group)
		if err != nil {
			return err.Error(), false
		}
		ready, problems = ReadyNames(servers), formatProblems(servers)
		return FormatPhases(servers), match(ready, servers)
	})
	if err != nil {
		err = fmt.Errorf("%w%s%s", err, problems, c.formatDecision(ctx, group))
	}
	return ready, err
}

// formatDecision formats a group's last scaling decision and its false conditions.
func (c *Cluster) formatDecision(ctx context.Context, group string) string {
	found, err := c.Group(ctx, group)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("; last decision of %s: %s%s", group, found.Status.LastDecision, formatFalseConditions(found.Status.Conditions))
}

// WaitForSize waits until a group has exactly size servers and all of them are Ready. It returns
// their names.
func (c *Cluster) WaitForSize(ctx context.Context, group string, size int, timeout time.Duration) ([]string, error) {
	goal := fmt.Sprintf("exactly %d servers of %s, all Ready", size, group)
	return c.WaitForServers(ctx, group, goal, timeout, func(ready []string, all []v1alpha1.Server) bool {
		return len(ready) == size && len(all) == size
	})
}

// WaitForAddress waits until a ProxyGroup is Ready, and returns the address that players connect to.
func (c *Cluster) WaitForAddress(ctx context.Context, group string, timeout time.Duration) (string, error) {
	address := ""
	err := c.WaitFor(ctx, "the address of ProxyGroup "+group, timeout, func(ctx context.Context) (string, bool) {
		proxyGroup, err := c.ProxyGroup(ctx, group)
		if err != nil {
			return err.Error(), false
		}
		address = proxyGroup.Status.Address
		state := fmt.Sprintf("phase %s, %d ready, address %q", proxyGroup.Status.Phase, ptr.Deref(proxyGroup.Status.ReadyReplicas, 0), address)
		ready := address != "" && proxyGroup.Status.Phase == v1alpha1.GroupReady
		if !ready {
			state += formatFalseConditions(proxyGroup.Status.Conditions)
		}
		return state, ready
	})
	return address, err
}

// FallbackGroupsArgs returns the kubectl arguments that set a ProxyGroup's fallback groups. Joining
// players are sent to these groups, in this order.
func FallbackGroupsArgs(proxyGroup string, groups ...string) []string {
	patch := fmt.Sprintf(`{"spec":{"routing":{"fallbackGroups":["%s"]}}}`, strings.Join(groups, `","`))
	return []string{"patch", "proxygroup", proxyGroup, "-n", Namespace, "--type=merge", "-p", patch}
}

// WaitForDeletion waits until a Server no longer exists.
func (c *Cluster) WaitForDeletion(ctx context.Context, name string, timeout time.Duration) error {
	return c.waitForServer(ctx, name, "to be deleted", timeout, func(server *v1alpha1.Server) bool { return server == nil })
}

// WaitForNewPod waits until a Server is Ready in a pod whose UID differs from oldUID.
func (c *Cluster) WaitForNewPod(ctx context.Context, name, oldUID string, timeout time.Duration) error {
	return c.waitForServer(ctx, name, "to be Ready in a new pod", timeout, func(server *v1alpha1.Server) bool {
		return server != nil && len(ReadyNames([]v1alpha1.Server{*server})) == 1 && server.Status.PodUID != oldUID
	})
}

// waitForServer waits until match accepts a Server. It passes nil if the Server does not exist.
func (c *Cluster) waitForServer(ctx context.Context, name, goal string, timeout time.Duration, match func(*v1alpha1.Server) bool) error {
	return c.WaitFor(ctx, name+" "+goal, timeout, func(ctx context.Context) (string, bool) {
		server, err := c.Server(ctx, name)
		if err != nil {
			return err.Error(), false
		}
		if server == nil {
			return name + " does not exist", match(nil)
		}
		return FormatPhases([]v1alpha1.Server{*server}), match(server)
	})
}
