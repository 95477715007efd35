// SPDX-License-Identifier: Apache-2.0

// Package dryrun asks the API server whether it would accept an object. That needs no copy of the rules
// of validation, quotas and admission. The manager and the kubectl plugin share it.
package dryrun

import (
	"context"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// stopToken replaces the random token, so that a refusal that quotes the pod does not change.
const stopToken = "the-token-of-a-pod-that-never-runs"

// Create submits an object without storing it. A taken name is no error, because the API server checks
// the name last (k8s.io/apiserver v0.37.2, pkg/registry/generic/registry).
func Create(ctx context.Context, c client.Writer, object client.Object) error {
	owners := object.GetOwnerReferences()
	for i := range owners {
		// Some clusters require a permission on the owner for this field.
		owners[i].BlockOwnerDeletion = nil
	}
	// The client logs the API server's warnings, which the real request will bring again.
	return client.IgnoreAlreadyExists(c.Create(log.IntoContext(ctx, logr.Discard()), object, client.DryRunAll))
}

// ServerPod submits the pod of a server. Like the real request, it tries again without user IDs if
// OpenShift refuses them.
func ServerPod(ctx context.Context, c client.Writer, inputs podspec.Inputs, runtime podspec.Runtime) error {
	return submitServerPod(inputs, runtime, func(pod *corev1.Pod) error { return Create(ctx, c, pod) })
}

// NextServerPod is ServerPod for a pod that replaces old. See NextPod.
func NextServerPod(ctx context.Context, c client.Writer, inputs podspec.Inputs, runtime podspec.Runtime, old *corev1.Pod) error {
	return submitServerPod(inputs, runtime, func(pod *corev1.Pod) error { return NextPod(ctx, c, pod, old) })
}

// NextPod submits a pod, and returns the error that remains when old is gone. old may be nil.
func NextPod(ctx context.Context, c client.Writer, next, old *corev1.Pod) error {
	err := Create(ctx, c, next.DeepCopy())
	if old != nil && fitsQuotaWithout(err, old) {
		// If the same pod passes in the scopes of the old one, the full quota does not count the old one.
		if probe, differs := inScopesOf(old, next); differs && Create(ctx, c, probe) == nil {
			return err
		}
	}
	return AfterStop(err, old)
}

func submitServerPod(inputs podspec.Inputs, runtime podspec.Runtime, submit func(*corev1.Pod) error) error {
	runtime.StopToken = stopToken
	pod, err := podspec.BuildServerPod(inputs, runtime)
	if err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	if runtime.Server.UID == "" {
		pod.OwnerReferences = nil
	}
	err = submit(pod.DeepCopy())
	if podspec.IsSCCRefusal(err) {
		if withoutIDs, ok := podspec.WithoutDefaultIDs(inputs, pod); ok {
			return submit(withoutIDs)
		}
	}
	return err
}

// IsRefusal reports whether the error of a dry run shows that the real request would fail until someone
// repairs its cause. Any other error says nothing about the object.
func IsRefusal(err error) bool {
	switch {
	case err == nil, IsUnsupported(err):
		return false
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsBadRequest(err), apierrors.IsRequestEntityTooLargeError(err):
		return true
	}
	// A webhook chooses its own status code, and one that is down fails the request with 500.
	return strings.Contains(err.Error(), "admission webhook ") || strings.Contains(err.Error(), "failed calling webhook ")
}

// IsUnsupported reports whether a webhook with side effects has ended a dry run. Only the text shows this
// (k8s.io/apiserver v0.37.2, pkg/admission/plugin/webhook/errors).
func IsUnsupported(err error) bool {
	return apierrors.IsBadRequest(err) && strings.HasSuffix(err.Error(), " does not support dry run")
}

// AfterStop returns what remains of the error of a dry run when the object's predecessor is gone. old is
// that predecessor if it is a pod, and may be nil.
func AfterStop(err error, old *corev1.Pod) error {
	if IsUnsupported(err) || fitsQuotaWithout(err, old) {
		return nil
	}
	return err
}
