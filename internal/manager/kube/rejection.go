// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/spawnery/spawnery-operator/internal/manager/kube/leaderfence"
)

// IsRejected reports whether a write certainly had no effect, because the API server rejected it or
// it was never sent. After any other error, the write may have been applied.
func IsRejected(err error) bool {
	var status apierrors.APIStatus
	return errors.Is(err, leaderfence.ErrNotLeading) || (errors.As(err, &status) &&
		!apierrors.IsTimeout(err) && !apierrors.IsServerTimeout(err) && !apierrors.IsInternalError(err))
}

// IgnoreStale ignores the errors that mean that an object was deleted, replaced or changed since it
// was read.
func IgnoreStale(err error) error {
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	return err
}

// Wrap puts a description of the failed call before err. It returns nil if err is nil.
func Wrap(err error, format string, args ...any) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), err)
}
