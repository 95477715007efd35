// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
)

// identifyBan replaces the ban of a name with one that also has the player's UUID, so that it outlasts a change
// of the name. The manager may not edit a rule.
func (h *Handler) identifyBan(ctx context.Context, sender staffRequest) error {
	id, err := uuid.FromBytes(sender.Cloud.GetBy().GetUuid())
	if err != nil {
		return fmt.Errorf("read the player's UUID: %w", err)
	}
	subject := joinrules.Subject{Kind: v1alpha1.JoinRuleBan, Entry: sender.Cloud.GetBy().GetName()}
	current, err := h.readRules(ctx, sender, subject)
	if err != nil {
		return err
	}
	plan := current.PlanIdentification(subject, id.String())
	if !plan.Create {
		return nil
	}
	if err := h.Client.Create(ctx, plan.Rule, fieldOwner); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create join rule %s: %w", plan.Rule.Name, err)
	}
	old := &plan.Delete[0]
	if err = h.Client.Delete(ctx, old, client.Preconditions{UID: &old.UID}); apierrors.IsNotFound(err) {
		// The ban has just been lifted.
		return kube.DeleteChild(ctx, h.Client, plan.Rule)
	}
	return kube.Wrap(err, "delete join rule %s", old.Name)
}
