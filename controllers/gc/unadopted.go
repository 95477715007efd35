// SPDX-License-Identifier: Apache-2.0

package gc

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// adoptionWait is how long an object without a controller may wait for an owner that adopts it. It
// gives a restore, or a user who deleted a group with --cascade=orphan, time to create that owner.
const adoptionWait = 5 * time.Minute

// Sessions is the part of the session store that the sweep uses.
type Sessions interface {
	// Presence returns the players that the proxies report on a server.
	Presence(server types.NamespacedName) sessions.Presence
}

// unwantedFunc reports whether no owner that reader shows would adopt an object.
type unwantedFunc func(ctx context.Context, reader client.Reader) (bool, error)

// deleteIfUnadopted deletes an object without a controller that has been unwanted for adoptionWait.
// The API server must confirm it.
func (s *Sweeper) deleteIfUnadopted(ctx context.Context, object client.Object, unwanted unwantedFunc) error {
	if object.GetDeletionTimestamp() != nil {
		return nil
	}
	if is, err := unwanted(ctx, s.Client); err != nil || !is {
		return err
	}
	since, known := s.unwantedBefore[object.GetUID()]
	if !known {
		since = s.Clock.Now()
	}
	s.unwantedSince[object.GetUID()] = since
	if s.Clock.Since(since) < adoptionWait {
		return nil
	}
	if is, err := unwanted(ctx, s.Live); err != nil || !is {
		return err
	}
	ctrl.LoggerFrom(ctx).Info("Deleting an object that no owner has adopted", "namespace", object.GetNamespace(), "name", object.GetName(),
		"uid", object.GetUID())
	return kube.DeleteChild(ctx, s.Client, object)
}

// unwantedServer is true if the Server's group is missing. For a Server with the operator's labels,
// it is also true if the group now has another type or Network.
func unwantedServer(server *v1alpha1.Server) unwantedFunc {
	return func(ctx context.Context, reader client.Reader) (bool, error) {
		var group v1alpha1.ServerGroup
		if found, err := read(ctx, reader, client.ObjectKey{Namespace: server.Namespace, Name: server.Spec.GroupRef.Name}, &group); !found {
			return err == nil, err
		}
		return podspec.FormerGroup(server) == group.Name && !podspec.IsFormerServer(server, &group), nil
	}
}

// unwantedPod is true if a restored pod has no players and no Server, although its group exists. A
// world's pod is kept while it is Pending, because a backup tool may be filling the claim from an
// init container (vmware-tanzu/velero v1.18.1, site/content/docs/main/file-system-backup.md).
func (s *Sweeper) unwantedPod(pod *corev1.Pod) unwantedFunc {
	return func(ctx context.Context, reader client.Reader) (bool, error) {
		key := client.ObjectKeyFromObject(pod)
		var group v1alpha1.ServerGroup
		if found, err := read(ctx, reader, client.ObjectKey{Namespace: pod.Namespace, Name: podspec.FormerGroup(pod)}, &group); !found {
			return false, err
		}
		players := s.Sessions.Presence(key)
		if players.Online+players.Incoming > 0 || (!group.IsEphemeral() && pod.Status.Phase == corev1.PodPending) {
			return false, nil
		}
		found, err := read(ctx, reader, key, &v1alpha1.Server{})
		return !found && err == nil, err
	}
}

// read reads an object and reports whether it exists.
func read(ctx context.Context, reader client.Reader, key client.ObjectKey, object client.Object) (bool, error) {
	err := reader.Get(ctx, key, object)
	if err != nil && !apierrors.IsNotFound(err) {
		return false, fmt.Errorf("get %T %s: %w", object, key, err)
	}
	return err == nil, nil
}
