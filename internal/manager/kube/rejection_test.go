// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"errors"
	"fmt"
	"net/url"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/leaderfence"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
)

func forbidden(message string) error {
	return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "lobby-abcd", errors.New(message))
}

func TestRejectionReason(t *testing.T) {
	terminating := apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "lobby-abcd", errors.New("namespace is being terminated"))
	terminating.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}
	tests := map[string]struct {
		err  error
		want string
	}{
		"quota":                  {forbidden("exceeded quota: small, requested: pods=1, used: pods=10, limited: pods=10"), v1alpha1.ReasonQuotaExceeded},
		"quota needs limits":     {forbidden("failed quota: small: must specify limits.memory"), v1alpha1.ReasonQuotaExceeded},
		"pod security":           {forbidden(`violates PodSecurity "restricted:latest": runAsNonRoot`), v1alpha1.ReasonPodRefused},
		"missing ServiceAccount": {forbidden("error looking up service account minecraft/spawnery-server: not found"), v1alpha1.ReasonNamespaceNotPrepared},
		"terminating namespace":  {terminating, v1alpha1.ReasonNamespaceTerminating},
		"no permission": {
			forbidden(`User "system:serviceaccount:spawnery-system:spawnery-manager" cannot create resource "pods" in API group ""`),
			v1alpha1.ReasonPermissionDenied,
		},
		"wrapped":          {fmt.Errorf("create pod: %w", forbidden("exceeded quota: small")), v1alpha1.ReasonQuotaExceeded},
		"another error":    {apierrors.NewInternalError(errors.New("etcd is slow")), ""},
		"not an API error": {errors.New("connection refused"), ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got := rejection.Reason(test.err); got != test.want {
				t.Errorf("reason = %q, want %q", got, test.want)
			}
		})
	}
}

func TestIsRejectedOnlyWhenWriteHadNoEffect(t *testing.T) {
	tests := map[string]struct {
		err  error
		want bool
	}{
		"forbidden":         {fmt.Errorf("create pod: %w", forbidden("exceeded quota: small")), true},
		"the name is taken": {apierrors.NewAlreadyExists(schema.GroupResource{Resource: "pods"}, "lobby-abcd"), true},
		"internal error":    {apierrors.NewInternalError(errors.New("etcd is slow")), false},
		"timeout":           {apierrors.NewTimeoutError("no answer", 1), false},
		"server timeout":    {apierrors.NewServerTimeout(schema.GroupResource{Resource: "pods"}, "create", 1), false},
		"never sent":        {&url.Error{Op: "Post", Err: fmt.Errorf("%w: it has no lease yet", leaderfence.ErrNotLeading)}, true},
		"no response":       {errors.New("connection reset by peer"), false},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got := IsRejected(test.err); got != test.want {
				t.Errorf("IsRejected() = %t, want %t", got, test.want)
			}
		})
	}
}
