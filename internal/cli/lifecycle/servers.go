// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize/english"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// reread returns the current state of a Server. It returns nil if the Server is gone, even if
// another one has its name.
func (o *operation) reread(ctx context.Context, server *v1alpha1.Server) (*v1alpha1.Server, error) {
	current := &v1alpha1.Server{}
	err := o.Client.Get(ctx, client.ObjectKeyFromObject(server), current)
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("reading server %s: %w", server.Name, err)
	}
	if current.UID != server.UID {
		current = nil
	}
	return current, nil
}

func (o *operation) readGroup(ctx context.Context, name string) (*v1alpha1.ServerGroup, error) {
	group := &v1alpha1.ServerGroup{}
	if err := o.Client.Get(ctx, client.ObjectKey{Namespace: o.Client.Namespace, Name: name}, group); err != nil {
		return nil, fmt.Errorf("reading group %s: %w", name, err)
	}
	return group, nil
}

func (o *operation) listServers(ctx context.Context, group string) ([]v1alpha1.Server, error) {
	var list v1alpha1.ServerList
	if err := o.Client.List(ctx, &list, client.InNamespace(o.Client.Namespace), client.MatchingLabels{naming.LabelGroup: group}); err != nil {
		return nil, fmt.Errorf("listing the servers of %s: %w", group, err)
	}
	return list.Items, nil
}

// describeServer returns a Server's phase, its players, and what its drain waits for.
func describeServer(server *v1alpha1.Server) string {
	status := &server.Status
	if status.Phase == "" {
		return server.Name + " is Pending"
	}
	text := fmt.Sprintf("%s is %s", server.Name, status.Phase)
	if n := ptr.Deref(status.Players, 0); n > 0 {
		text += " with " + players(int(n))
	}
	if drain := apimeta.FindStatusCondition(status.Conditions, v1alpha1.ConditionDrainProgressing); drain != nil && drain.Status == metav1.ConditionFalse {
		text += ": " + drain.Message
	}
	return text
}

func isReady(server *v1alpha1.Server) bool {
	return server.Status.Phase == v1alpha1.ServerReady && server.DeletionTimestamp == nil
}

// floorOf returns the number of servers that a group must have.
func floorOf(group *v1alpha1.ServerGroup) int {
	if !group.IsEphemeral() {
		return int(ptr.Deref(group.Spec.Replicas, 0)) - restingWorlds(group)
	}
	boosted := ptr.Deref(group.Spec.Scaling.MinReplicas, 0) + ptr.Deref(group.Status.BoostedReplicas, 0)
	return int(min(ptr.Deref(group.Status.PinnedReplicas, boosted), group.Spec.Scaling.MaxReplicas))
}

// obstacles returns the messages of the conditions that can hold up a group's new pods.
func obstacles(conditions []metav1.Condition) string {
	var text strings.Builder
	for _, kind := range []string{v1alpha1.ConditionScalingLimited, v1alpha1.ConditionStalled} {
		if apimeta.IsStatusConditionTrue(conditions, kind) {
			text.WriteString("; " + apimeta.FindStatusCondition(conditions, kind).Message)
		}
	}
	return text.String()
}

func players(n int) string { return english.Plural(n, "player", "") }
