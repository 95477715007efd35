// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// IsSCCRefusal reports whether OpenShift refused a pod because no security context constraint (SCC)
// allows it. The error has no StatusCause, so only its text identifies it
// (openshift/apiserver-library-go at a8019f39f, pkg/securitycontextconstraints/sccadmission).
func IsSCCRefusal(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "unable to validate against any security context constraint")
}

// WithoutDefaultIDs returns a copy of a server pod without runAsUser, runAsGroup and fsGroup, so
// that a cluster such as OpenShift can assign them. It returns false if the group or the Network
// configures the user. Removing the IDs does not change the digest.
func WithoutDefaultIDs(in Inputs, pod *corev1.Pod) (*corev1.Pod, bool) {
	if in.userConfigured {
		return nil, false
	}
	pod = pod.DeepCopy()
	security := pod.Spec.SecurityContext
	security.RunAsUser, security.RunAsGroup, security.FSGroup = nil, nil, nil
	return pod, true
}
