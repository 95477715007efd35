// SPDX-License-Identifier: Apache-2.0

package live

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// pageSize limits the memory that a list of unrelated pods takes.
const pageSize = 200

// Claim returns a claim, or nil if it does not exist.
func Claim(ctx context.Context, reader client.Reader, namespace, name string) (*corev1.PersistentVolumeClaim, error) {
	return observe.Get[corev1.PersistentVolumeClaim](ctx, reader, "claim", client.ObjectKey{Namespace: namespace, Name: name})
}

// WorldPods returns the pods that may be servers, backups or restores on a mount's claim, except the
// mount's own server. It does not read all server pods of the namespace, because there may be
// thousands. Such a pod has podspec.LabelClaim, or the claim is named after it.
func WorldPods(ctx context.Context, reader client.Reader, mount claims.Mount) ([]corev1.Pod, error) {
	var labelled corev1.PodList
	err := reader.List(ctx, &labelled, client.InNamespace(mount.Namespace),
		client.MatchingLabels{podspec.LabelClaim: podspec.ClaimLabelValue(mount.Claim)})
	if err != nil {
		return nil, fmt.Errorf("list the server pods of claim %s: %w", mount.Claim, err)
	}
	pods := labelled.Items
	if name, found := strings.CutSuffix(mount.Claim, naming.DataClaimName("")); found && name != mount.Server {
		var pod corev1.Pod
		switch err := reader.Get(ctx, client.ObjectKey{Namespace: mount.Namespace, Name: name}, &pod); {
		case err == nil:
			pods = append(pods, pod)
		case !apierrors.IsNotFound(err):
			return nil, fmt.Errorf("read pod %s: %w", name, err)
		}
	}
	return pods, nil
}

// CheckUsers reports a pod that keeps a server from mounting its claim. The reader must not be a
// cache.
func CheckUsers(ctx context.Context, reader client.Reader, mount claims.Mount) (claims.Problem, error) {
	pods, err := WorldPods(ctx, reader, mount)
	if err != nil {
		return claims.Problem{}, err
	}
	if mount.Existing {
		foreign, err := ForeignPods(ctx, reader, mount.Namespace)
		if err != nil {
			return claims.Problem{}, err
		}
		writers, err := Writers(ctx, reader, mount)
		if err != nil {
			return claims.Problem{}, err
		}
		pods = slices.Concat(pods, foreign, writers)
	}
	return cmp.Or(mount.InUseBy(mount.FindUser(pods)), mount.CheckBackups(pods)), nil
}

// Writers returns the server pods that have a mount's claim as a writable volume of their group. The
// reader must not be the manager's cache, whose pods lack their volume mounts.
func Writers(ctx context.Context, reader client.Reader, mount claims.Mount) ([]corev1.Pod, error) {
	var pods corev1.PodList
	if err := reader.List(ctx, &pods, client.InNamespace(mount.Namespace), client.HasLabels{podspec.WriterLabel(mount.Claim)}); err != nil {
		return nil, fmt.Errorf("list the server pods that can write to claim %s: %w", mount.Claim, err)
	}
	return pods.Items, nil
}

// ForeignPods returns the pods of a namespace that mount a claim and are no servers or proxies. The
// reader must not be the manager's cache, which lacks them.
func ForeignPods(ctx context.Context, reader client.Reader, namespace string) ([]corev1.Pod, error) {
	foreign, err := labels.NewRequirement(naming.LabelRole, selection.NotIn, []string{string(naming.RoleServer), string(naming.RoleProxy)})
	if err != nil {
		return nil, fmt.Errorf("build the selector for other pods: %w", err)
	}
	var pods []corev1.Pod
	for next := ""; ; {
		var page corev1.PodList
		err := reader.List(ctx, &page, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: labels.NewSelector().Add(*foreign)},
			client.Limit(pageSize), client.Continue(next))
		if err != nil {
			return nil, fmt.Errorf("list the other pods of namespace %s: %w", namespace, err)
		}
		for i := range page.Items {
			if mountsClaim(&page.Items[i]) {
				pods = append(pods, page.Items[i])
			}
		}
		if next = page.Continue; next == "" {
			return pods, nil
		}
	}
}

func mountsClaim(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool { return volume.PersistentVolumeClaim != nil })
}

// FindMounter returns a pod that has not finished and has a claim in its volumes, or nil. It misses
// servers that only read the claim. The reader must not be a cache.
func FindMounter(ctx context.Context, reader client.Reader, namespace, claim string) (*corev1.Pod, error) {
	mount := claims.Mount{Namespace: namespace, Claim: claim}
	servers, err := WorldPods(ctx, reader, mount)
	if err != nil {
		return nil, err
	}
	writers, err := Writers(ctx, reader, mount)
	if err != nil {
		return nil, err
	}
	foreign, err := ForeignPods(ctx, reader, namespace)
	if err != nil {
		return nil, err
	}
	pods := slices.Concat(servers, writers, foreign)
	for i := range pods {
		if claims.Mounts(&pods[i], claim) {
			return &pods[i], nil
		}
	}
	return nil, nil
}
