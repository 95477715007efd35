// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// claimPollInterval is the delay between two checks of a claim that keeps a server from being
// recreated. The cache lacks unlabelled claims and foreign pods, so they trigger no reconcile.
const claimPollInterval = 5 * time.Second

// observeClaims finds the servers whose ordinal has been given another claim, and the servers that
// must keep running because their next pod could not mount its claim. It only avoids downtime. The
// Server controller makes the check that protects a world.
func (r *Reconciler) observeClaims(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	var mounts []claims.Mount
	for i := range observed.objects {
		object, server := &observed.objects[i], &observed.servers[i]
		if group.IsEphemeral() || !required(group, server) {
			continue
		}
		mount := claims.NextMount(group, object)
		if mount.Claim != podspec.CurrentClaim(object, observed.pods[types.UID(object.Status.PodUID)]) {
			server.Spec = model.SpecOld
			observed.claims.Changed = append(observed.claims.Changed, object.Name)
		} else if !mount.Existing || !needsRestart(group, observed, server) {
			continue
		}
		problem, err := r.checkClaim(ctx, mount)
		if err != nil {
			return err
		}
		addProblem(&observed.claims, object.Name, problem)
		mounts = append(mounts, mount)
	}
	return r.observeClaimUsers(ctx, mounts, &observed.claims)
}

// required reports whether the group needs a server's ordinal, and the server is bound to a claim.
// A Pending server without a pod is not bound yet, because it follows the group's spec.
func required(group *v1alpha1.ServerGroup, server *model.Server) bool {
	hasPod := server.Pod == model.PodObserved || server.Pod == model.PodNotObserved
	return server.Ordinal >= 0 && group.Spec.Replicas != nil && server.Ordinal < int(*group.Spec.Replicas) &&
		!server.Leaving() && (hasPod || server.Phase != v1alpha1.ServerPending)
}

func needsRestart(group *v1alpha1.ServerGroup, observed *observation, server *model.Server) bool {
	return mayUpdate(group, server, observed.now) || server.Node == model.NodeDeparting || server.Resize == model.ResizePending ||
		mayRestartOnSchedule(group, server, observed.now)
}

func addProblem(state *ordinals.Claims, server string, problem claims.Problem) {
	if !problem.Found() {
		return
	}
	if state.Problems == nil {
		state.Problems = map[string]string{}
	}
	state.Problems[server] = problem.Message
}

func (r *Reconciler) checkClaim(ctx context.Context, mount claims.Mount) (claims.Problem, error) {
	claim, err := live.Claim(ctx, r.Client, mount.Namespace, mount.Claim)
	if claim == nil && err == nil {
		claim, err = live.Claim(ctx, r.Live, mount.Namespace, mount.Claim)
	}
	return cmp.Or(mount.Check(claim), claims.CheckVolume(claim)), err
}

// observeClaimUsers adds a problem for each next pod whose claim another pod uses. A server that is
// about to change its own claim is no obstacle, so two ordinals can swap their claims.
func (r *Reconciler) observeClaimUsers(ctx context.Context, mounts []claims.Mount, state *ordinals.Claims) error {
	mounts = slices.DeleteFunc(mounts, func(mount claims.Mount) bool { return state.Problems[mount.Server] != "" })
	if len(mounts) == 0 {
		return nil
	}
	pods, err := r.listClaimUsers(ctx, mounts)
	if err != nil {
		return err
	}
	// A server that must keep running may block another one, so repeat until nothing changes.
	for before := 0; before != len(mounts); {
		before = len(mounts)
		staying := slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool {
			return slices.Contains(state.Changed, pod.Name) &&
				slices.ContainsFunc(mounts, func(mount claims.Mount) bool { return mount.Server == pod.Name })
		})
		mounts = slices.DeleteFunc(mounts, func(mount claims.Mount) bool {
			problem := mount.InUseBy(mount.FindUser(staying))
			addProblem(state, mount.Server, problem)
			return problem.Found()
		})
	}
	return nil
}

// listClaimUsers returns the persistent server pods and the foreign pods of the mounts' namespace,
// and the server pods that have one of the claims in their volumes. It asks the API server for the
// latter only if the cache shows one.
func (r *Reconciler) listClaimUsers(ctx context.Context, mounts []claims.Mount) ([]corev1.Pod, error) {
	namespace := mounts[0].Namespace
	var servers corev1.PodList
	err := r.Client.List(ctx, &servers, client.InNamespace(namespace),
		client.MatchingLabels{podspec.LabelRole: string(podspec.RoleServer)}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("list the server pods of namespace %s: %w", namespace, err)
	}
	pods, err := live.ForeignPods(ctx, r.Live, namespace)
	if err != nil {
		return nil, err
	}
	for _, mount := range mounts {
		label := podspec.WriterLabel(mount.Claim)
		if !mount.Existing || !slices.ContainsFunc(servers.Items, func(pod corev1.Pod) bool { return pod.Labels[label] != "" }) {
			continue
		}
		writers, err := live.Writers(ctx, r.Live, mount)
		if err != nil {
			return nil, err
		}
		pods = append(pods, writers...)
	}
	for i := range servers.Items {
		if podspec.WorldClaim(&servers.Items[i]) != "" {
			pods = append(pods, servers.Items[i])
		}
	}
	return pods, nil
}
