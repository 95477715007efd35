// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
)

// Losses returns the losses of the selected worlds that the group's status lists.
func (s Selection) Losses() []v1alpha1.WorldLoss {
	return slices.DeleteFunc(slices.Clone(s.Group.Status.Integrity.Losses), func(loss v1alpha1.WorldLoss) bool {
		return loss.Ordinal == nil || s.Ordinal != nil && *loss.Ordinal != *s.Ordinal
	})
}

// Acknowledge accepts losses. It keeps the acknowledgements that the manager has not seen yet, and drops the others.
func Acknowledge(ctx context.Context, c client.Client, group *v1alpha1.ServerGroup, accepted []v1alpha1.WorldLoss) error {
	_, err := edit(ctx, c, group, func() error {
		var ids []string
		for _, loss := range group.Status.Integrity.Losses {
			if losses.IsAcknowledged(group.Annotations, loss) || Includes(accepted, loss) {
				ids = append(ids, loss.ID())
			}
		}
		if len(ids) > 0 {
			metav1.SetMetaDataAnnotation(&group.ObjectMeta, v1alpha1.AnnotationAcknowledgeLoss, strings.Join(ids, ","))
		}
		return nil
	})
	return err
}

// Includes reports whether a list has a loss.
func Includes(list []v1alpha1.WorldLoss, loss v1alpha1.WorldLoss) bool {
	id := loss.ID()
	return slices.ContainsFunc(list, func(other v1alpha1.WorldLoss) bool { return other.ID() == id })
}
