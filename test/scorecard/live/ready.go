// SPDX-License-Identifier: Apache-2.0

package live

import (
	"context"
	"errors"
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// waitForReady waits until the group is Ready. It gives up early if an object is Stalled, which means
// that it needs a user's action.
func (r *run) waitForReady(ctx context.Context) error {
	var obstacle error
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		var network v1alpha1.Network
		var group v1alpha1.ServerGroup
		if err := errors.Join(get(ctx, r.networks, &network), get(ctx, r.groups, &group)); err != nil {
			// A request that the deadline cuts off must not hide the last condition.
			if obstacle == nil {
				obstacle = err
			}
			return false, nil
		}
		if group.Status.Phase == v1alpha1.GroupReady {
			return true, nil
		}
		obstacle = explain(&network, &group)
		if isStalled(network.Status.Conditions) || isStalled(group.Status.Conditions) {
			return false, obstacle
		}
		return false, nil
	})
	if err != nil {
		return fmt.Errorf("the ServerGroup did not become Ready: %w", obstacle)
	}
	r.log.WriteString("The ServerGroup is Ready.\n")
	return nil
}

func get(ctx context.Context, client dynamic.ResourceInterface, into any) error {
	object, err := client.Get(ctx, Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	return runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, into)
}

func isStalled(conditions []metav1.Condition) bool {
	return apimeta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled)
}

// explain names the condition that blocks the group. Stalled and Reconciling repeat the reason and
// the message of their cause.
func explain(network *v1alpha1.Network, group *v1alpha1.ServerGroup) error {
	for _, suspect := range []struct {
		kind          string
		conditions    []metav1.Condition
		conditionType string
	}{
		{"Network", network.Status.Conditions, v1alpha1.ConditionStalled},
		{"ServerGroup", group.Status.Conditions, v1alpha1.ConditionStalled},
		{"ServerGroup", group.Status.Conditions, v1alpha1.ConditionReconciling},
	} {
		if found := apimeta.FindStatusCondition(suspect.conditions, suspect.conditionType); found != nil && found.Status == metav1.ConditionTrue {
			return fmt.Errorf("the %s is %s: %s", suspect.kind, found.Type, found.Message)
		}
	}
	if group.Status.Phase == "" {
		return errors.New("it has no status; check that the operator runs and watches this namespace")
	}
	return fmt.Errorf("its phase is %s", group.Status.Phase)
}
