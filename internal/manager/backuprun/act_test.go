// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// failingDeletes is a client whose Delete returns err.
type failingDeletes struct {
	client.Client

	err error
}

func (c failingDeletes) Delete(context.Context, client.Object, ...client.DeleteOption) error {
	return c.err
}

func TestDeletingAPodIsRetriedUntilItIsGone(t *testing.T) {
	pods := corev1.Resource("pods")
	for name, row := range map[string]struct {
		err                    error
		wantRequeue, wantError bool
	}{
		"it is deleted":        {},
		"it is already gone":   {err: apierrors.NewNotFound(pods, "run")},
		"there is a conflict":  {err: apierrors.NewConflict(pods, "run", errors.New("changed")), wantRequeue: true},
		"the API server fails": {err: apierrors.NewInternalError(errors.New("down")), wantError: true},
	} {
		t.Run(name, func(t *testing.T) {
			driver := &Driver{Client: failingDeletes{err: row.err}}
			got, err := driver.deletePod(t.Context(), &corev1.Pod{})
			if (got.RequeueAfter > 0) != row.wantRequeue || (err != nil) != row.wantError {
				t.Errorf("deletePod() = %v, %v, want a requeue: %t, an error: %t", got, err, row.wantRequeue, row.wantError)
			}
		})
	}
}
