// SPDX-License-Identifier: Apache-2.0

// Package gc deletes ownerless objects: pods whose owner is gone, and Servers whose
// group is gone. It is a fallback for Kubernetes' garbage collector, which may be disabled and
// needs intact owner references.
package gc

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// minAge is the minimum age of an object that may be deleted. Younger objects are skipped, because
// their owners may not be in the cache yet.
const minAge = 5 * time.Minute

// Sweeper deletes ownerless pods and Servers.
type Sweeper struct {
	// Client lists objects from the cache and deletes them.
	Client client.Client
	// Live is an uncached reader. It confirms that an owner is gone.
	Live     client.Reader
	Sessions Sessions
	Clock    clock.PassiveClock

	// unwantedSince holds the time at which each object was first seen without a possible owner.
	// Each sweep fills it again from unwantedBefore, so that other entries are dropped.
	unwantedSince, unwantedBefore map[types.UID]time.Time
}

// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;delete
// +kubebuilder:rbac:groups=spawnery.cloud,resources=servers,verbs=get;list;watch;delete
// +kubebuilder:rbac:groups=spawnery.cloud,resources=servergroups;proxygroups;backups;restores,verbs=get

// Sweep deletes all ownerless pods and Servers. It continues after an error and returns all errors.
// Calls must not overlap.
func (s *Sweeper) Sweep(ctx context.Context) error {
	s.unwantedBefore, s.unwantedSince = s.unwantedSince, map[types.UID]time.Time{}
	var errs []error
	// The sweep modifies no object, so the cache does not need to copy them.
	var servers v1alpha1.ServerList
	if err := s.Client.List(ctx, &servers, client.UnsafeDisableDeepCopy); err != nil {
		errs = append(errs, fmt.Errorf("list the servers: %w", err))
	}
	for i := range servers.Items {
		errs = append(errs, s.sweepServer(ctx, &servers.Items[i]))
	}
	var pods corev1.PodList
	if err := s.Client.List(ctx, &pods, client.MatchingLabels(naming.ManagedLabels()), client.UnsafeDisableDeepCopy); err != nil {
		errs = append(errs, fmt.Errorf("list the pods: %w", err))
	}
	for i := range pods.Items {
		errs = append(errs, s.sweepPod(ctx, &pods.Items[i]))
	}
	return errors.Join(errs...)
}

func (s *Sweeper) sweepServer(ctx context.Context, server *v1alpha1.Server) error {
	if owner := metav1.GetControllerOf(server); owner != nil {
		return s.deleteIfOwnerless(ctx, server, owner)
	}
	return s.deleteIfUnadopted(ctx, server, unwantedServer(server))
}

// sweepPod needs more than LabelManagedBy to delete a pod, because that label does not prove that
// the operator created the pod.
func (s *Sweeper) sweepPod(ctx context.Context, pod *corev1.Pod) error {
	switch {
	case podspec.IsDetached(pod):
		return s.deleteIfAbandoned(ctx, pod)
	case naming.IsRunPod(pod) && metav1.GetControllerOfNoCopy(pod) == nil:
		// No Backup or Restore adopts a pod.
		return s.deleteIfUnadopted(ctx, pod, func(context.Context, client.Reader) (bool, error) { return true, nil })
	case podspec.IsFormerServerPod(pod, podspec.FormerGroup(pod)):
		return s.deleteIfUnadopted(ctx, pod, s.unwantedPod(pod))
	}
	return s.deleteIfOwnerless(ctx, pod, metav1.GetControllerOf(pod))
}

// deleteIfOwnerless deletes the object if both the cache and the API server show that its owner is gone.
func (s *Sweeper) deleteIfOwnerless(ctx context.Context, object client.Object, owner *metav1.OwnerReference) error {
	tooNew := s.Clock.Since(object.GetCreationTimestamp().Time) < minAge
	if owner == nil || owner.APIVersion != v1alpha1.GroupVersion.String() || tooNew || object.GetDeletionTimestamp() != nil {
		return nil
	}
	for _, reader := range []client.Reader{s.Client, s.Live} {
		if gone, err := ownerGone(ctx, reader, object.GetNamespace(), owner); err != nil || !gone {
			return err
		}
	}
	ctrl.LoggerFrom(ctx).Info("Deleting an object whose owner is gone", "namespace", object.GetNamespace(), "name", object.GetName(),
		"uid", object.GetUID(), "owner", owner.Kind+" "+owner.Name)
	return kube.DeleteChild(ctx, s.Client, object)
}

// deleteIfAbandoned deletes a pod that has lost the owner reference to its Server (see
// podspec.IsDetached). It does so if neither the cache nor the API server shows a Server with the
// pod's UID in status.podUID. This happens when a user removes the Server's finalizer. minAge does
// not apply, because a pod becomes detached only when its Server is deleted.
func (s *Sweeper) deleteIfAbandoned(ctx context.Context, pod *corev1.Pod) error {
	if pod.DeletionTimestamp != nil {
		return nil
	}
	for _, reader := range []client.Reader{s.Client, s.Live} {
		var server v1alpha1.Server
		if err := reader.Get(ctx, client.ObjectKeyFromObject(pod), &server); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("get Server %s/%s: %w", pod.Namespace, pod.Name, err)
		}
		if server.Status.PodUID == string(pod.UID) {
			return nil
		}
	}
	ctrl.LoggerFrom(ctx).Info("Deleting a pod whose Server is gone", "namespace", pod.Namespace, "name", pod.Name, "uid", pod.UID)
	return kube.DeleteChild(ctx, s.Client, pod)
}

// ownerGone reports whether the owner does not exist or was re-created with another UID.
func ownerGone(ctx context.Context, reader client.Reader, namespace string, owner *metav1.OwnerReference) (bool, error) {
	object := newObject(owner.Kind)
	if object == nil {
		return false, nil
	}
	err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: owner.Name}, object, client.UnsafeDisableDeepCopy)
	switch {
	case apierrors.IsNotFound(err):
		return true, nil
	case err != nil:
		return false, fmt.Errorf("get %s %s/%s: %w", owner.Kind, namespace, owner.Name, err)
	}
	return object.GetUID() != owner.UID, nil
}

// newObject returns an empty object of the given kind, or nil if that kind owns no pods or Servers.
func newObject(kind string) client.Object {
	switch podspec.Kind(kind) {
	case podspec.KindServer:
		return &v1alpha1.Server{}
	case podspec.KindServerGroup:
		return &v1alpha1.ServerGroup{}
	case podspec.KindProxyGroup:
		return &v1alpha1.ProxyGroup{}
	case podspec.KindBackup:
		return &v1alpha1.Backup{}
	case podspec.KindRestore:
		return &v1alpha1.Restore{}
	case podspec.KindExternalServer:
		// Its controller deletes the pod, and the kind may not be installed.
	}
	return nil
}
