// SPDX-License-Identifier: Apache-2.0

// Package rejection names the reason why the API server has rejected a write. It is apart from package
// kube, so that the kubectl plugin does not link a controller manager.
package rejection

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Reason returns the condition reason for a rejected write, or "" for an error that a
// retry may resolve. Use err.Error() as the condition's message.
func Reason(err error) string {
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
