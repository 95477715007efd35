// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/leaderfence"
)

// RejectionReason returns the condition reason for a rejected write, or "" for an error that a
// retry may resolve. Use err.Error() as the condition's message.
func RejectionReason(err error) string {
	if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
		return ""
	}
	message := err.Error()
	switch {
	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return v1alpha1.ReasonNamespaceTerminating
	case strings.Contains(message, "exceeded quota"), strings.Contains(message, "failed quota"):
		return v1alpha1.ReasonQuotaExceeded
	// The operator does not create an account that a group chooses.
	case strings.Contains(message, "error looking up service account") && !strings.Contains(message, `serviceaccount "`+v1alpha1.GameAccountPrefix):
		return v1alpha1.ReasonNamespaceNotPrepared
	case isAuthorizationError(message):
		return v1alpha1.ReasonPermissionDenied
	default:
		return v1alpha1.ReasonPodRefused
	}
}

// isAuthorizationError reports whether the message of a 403 response comes from the API server's
// authorizer. Any other 403 response comes from admission control.
func isAuthorizationError(message string) bool {
	return strings.Contains(message, " cannot ") && strings.Contains(message, " resource ")
}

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
