// SPDX-License-Identifier: Apache-2.0

// Package expiry decides when an expired ScaleBoost or JoinRule is deleted, and deletes it.
package expiry

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/objects/gitops"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// userRetention is how long an object that a user created is kept after it expires, so that the user
// can inspect or extend it.
const userRetention = 24 * time.Hour

// ShouldDelete reports whether an object can be deleted. The operator's objects are deleted when they
// expire, and those of users userRetention later. An object that a GitOps tool tracks is never
// deleted, because the tool would create it again.
func ShouldDelete(object client.Object, expiresAt *metav1.Time, now time.Time) bool {
	if expiresAt == nil || object.GetDeletionTimestamp() != nil || gitops.Tracks(object) {
		return false
	}
	deleteAt := expiresAt.Time
	if object.GetLabels()[naming.LabelManagedBy] != naming.ManagedBy {
		deleteAt = deleteAt.Add(userRetention)
	}
	return !now.Before(deleteAt)
}

// Delete deletes an object only if it is unchanged, so one that a user has just extended is kept.
// noun names its kind in errors and in the log.
func Delete(ctx context.Context, c client.Writer, object client.Object, noun string, expiresAt time.Time) error {
	err := c.Delete(ctx, object, client.Preconditions{UID: new(object.GetUID()), ResourceVersion: new(object.GetResourceVersion())})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("delete %s %s: %w", noun, client.ObjectKeyFromObject(object), err)
	}
	ctrl.LoggerFrom(ctx).Info("Deleted an expired "+noun, "namespace", object.GetNamespace(), "name", object.GetName(), "expired", expiresAt)
	return nil
}
