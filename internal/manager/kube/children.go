// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
)

// CreateResult is the result of CreateChild.
type CreateResult int

const (
	// Created means that the object was created.
	Created CreateResult = iota
	// AlreadyOwned means that the object already exists and has the same owner.
	AlreadyOwned
	// NameTaken means that an object with the same name exists, and has a different owner or no
	// owner.
	NameTaken
)

// ErrNameTaken means that the name of a child is already used by an object that the owner does not
// control.
var ErrNameTaken = errors.New("the name is taken")

// RejectedRetryDelay is the delay before a rejected write is retried. A timed retry is needed,
// because a change to a quota, a policy or a permission triggers no reconcile.
const RejectedRetryDelay = 30 * time.Second

// OutcomeOfCreate decides how to retry after creating a pod or a claim. A rejection by the API server
// is reported and retried after a fixed delay, which is short while the namespace is being prepared.
// Other errors are retried with backoff.
func OutcomeOfCreate(err error) result.Outcome {
	switch reason := rejection.Reason(err); reason {
	case "":
		return result.FromError(err)
	case v1alpha1.ReasonNamespaceNotPrepared:
		return result.Wait(time.Second, reason, err.Error())
	default:
		return result.Wait(RejectedRetryDelay, reason, err.Error())
	}
}

// OutcomeOfWrite converts the error from writing a child object into an Outcome. A rejected write
// is retried after RejectedRetryDelay, and a transient error is retried with backoff. The Outcome
// has the given reason if the name is taken, or if validation or admission refused the object. For
// other rejections, such as an exceeded quota, the reason comes from rejection.Reason.
func OutcomeOfWrite(err error, reason string) result.Outcome {
	rejected := rejection.Reason(err)
	switch {
	case errors.Is(err, ErrNameTaken), IsRefused(err):
		return result.Wait(RejectedRetryDelay, reason, err.Error())
	case rejected == "":
		return result.FromError(err)
	}
	return result.Wait(RejectedRetryDelay, rejected, err.Error())
}

// IsRefused reports whether validation or admission has refused an object. A webhook's denial has the
// code 400 unless it sets another (k8s.io/apiserver v0.37.2, pkg/admission/plugin/webhook/errors).
func IsRefused(err error) bool {
	return rejection.Reason(err) == v1alpha1.ReasonPodRefused || apierrors.IsBadRequest(err)
}

// CreateChild creates child. If the name is taken, it reads the existing object into child, using
// the uncached reader live. The result then shows who owns that object.
func CreateChild(ctx context.Context, c client.Writer, live client.Reader, child client.Object) (CreateResult, error) {
	owner := metav1.GetControllerOfNoCopy(child)
	err := c.Create(ctx, child)
	if err == nil {
		return Created, nil
	}
	if !apierrors.IsAlreadyExists(err) {
		return NameTaken, fmt.Errorf("create %s %s: %w", kindOf(child), client.ObjectKeyFromObject(child), err)
	}
	if err := live.Get(ctx, client.ObjectKeyFromObject(child), child); err != nil {
		return NameTaken, fmt.Errorf("read %s %s, whose name is taken: %w", kindOf(child), client.ObjectKeyFromObject(child), err)
	}
	existingOwner := metav1.GetControllerOfNoCopy(child)
	if owner != nil && existingOwner != nil && owner.UID == existingOwner.UID {
		return AlreadyOwned, nil
	}
	return NameTaken, nil
}

// WithNamePattern replaces a generated name in the error's message with its pattern. The name
// differs on every attempt, so the message would otherwise change the status on every reconcile.
func WithNamePattern(err error, name, pattern string) error {
	if err == nil {
		return nil
	}
	return patternError{err, name, pattern}
}

type patternError struct {
	error
	name, pattern string
}

func (d patternError) Error() string { return strings.ReplaceAll(d.error.Error(), d.name, d.pattern) }

func (d patternError) Unwrap() error { return d.error }

// OwnedBy reports whether the object's controller has the given UID.
func OwnedBy(object metav1.Object, owner types.UID) bool {
	ref := metav1.GetControllerOfNoCopy(object)
	return ref != nil && ref.UID == owner
}

// DeleteChild deletes child, but not a newer object with the same name. It succeeds if child no
// longer exists.
func DeleteChild(ctx context.Context, c client.Writer, child client.Object, options ...client.DeleteOption) error {
	uid := child.GetUID()
	options = append(options, client.Preconditions{UID: &uid})
	err := c.Delete(ctx, child, options...)
	return Wrap(IgnoreStale(err), "delete %s %s", kindOf(child), client.ObjectKeyFromObject(child))
}

// kindOf returns the kind for a message, such as Pod. A typed object usually has an empty TypeMeta.
func kindOf(object client.Object) string {
	return cmp.Or(object.GetObjectKind().GroupVersionKind().Kind, reflect.TypeOf(object).Elem().Name())
}
