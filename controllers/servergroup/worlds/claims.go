// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// claimPollInterval is the delay between two checks of a claim that keeps a world from starting. The
	// cache lacks unlabelled claims and foreign pods, so they trigger no reconcile.
	claimPollInterval = 5 * time.Second
	// maxRestingLookups limits the requests for the claims of worlds that do not run. Their answers only
	// tell a missing claim from an unlabelled one, and a condition quotes one problem.
	maxRestingLookups = 1
)

// survey reads the group's claims and assignments. It asks the API server about a next claim that the
// cache lacks, unless the operator would create it.
func (r Observer) survey(ctx context.Context, members Members) (*claims.Survey, error) {
	assignments, all, err := r.Assignments.ListWithClaims(ctx, r.Client, members.Group)
	if err != nil {
		return nil, err
	}
	survey := claims.NewSurvey(members.Group, assignments, all)
	for _, server := range members.Objects {
		survey.AddServer(server)
	}
	for _, pod := range members.Pods {
		survey.AddPod(pod)
	}
	for _, name := range uncachedClaims(members, survey) {
		if claim, err := live.Claim(ctx, r.Live, members.Group.Namespace, name); err != nil {
			return nil, err
		} else if claim != nil {
			survey.AddClaim(claim)
		}
	}
	return survey, nil
}

func uncachedClaims(members Members, survey *claims.Survey) []string {
	var running, resting []string
	for ordinal := range ptr.Deref(members.Group.Spec.Replicas, 0) {
		world := survey.World(ordinal)
		switch server, _ := members.Find(world.Name); {
		case !world.Wanted || world.NextClaim != nil || !world.Next.Existing && !world.Moves():
		case world.Mounted != "":
			running = append(running, world.Next.Claim)
		case server == nil && len(resting) < maxRestingLookups:
			resting = append(resting, world.Next.Claim)
		}
	}
	return append(running, resting...)
}

// observeClaims finds the servers whose ordinal has been given another claim, and the worlds whose next
// pod could not mount its claim. It only avoids downtime. The Server controller makes the check that
// protects a world.
func (r Observer) observeClaims(ctx context.Context, s *State) error {
	var mounts []claims.Mount
	for i := range s.Worlds {
		world := &s.Worlds[i]
		switch object, server := s.Find(world.Name); {
		case object == nil && world.Wanted:
		case object == nil, !required(s.Group, server):
			continue
		case world.Next.Claim != cmp.Or(world.Mounted, podspec.CurrentClaim(object, nil)):
			server.Spec = model.SpecOld
			s.claims.Changed, mounts = append(s.claims.Changed, world.Name), append(mounts, world.Next)
		case world.Next.Existing && s.mayStop(server):
			mounts = append(mounts, world.Next)
		}
		addProblem(&s.claims, world.Name, world.Problem)
	}
	return r.observeClaimUsers(ctx, mounts, &s.claims)
}

// Poll returns the delay until the claims must be checked again, or 0.
func (s *State) Poll() time.Duration {
	if len(s.claims.Problems) == 0 {
		return 0
	}
	return claimPollInterval
}

// required reports whether the group needs a server's ordinal, and the server is bound to a claim.
// A Pending server without a pod is not bound yet, because it follows the group's spec.
func required(group *v1alpha1.ServerGroup, server *model.Server) bool {
	hasPod := server.Pod == model.PodObserved || server.Pod == model.PodNotObserved
	return server.Ordinal >= 0 && group.Spec.Replicas != nil && server.Ordinal < int(*group.Spec.Replicas) &&
		!server.Leaving() && (hasPod || server.Phase != v1alpha1.ServerPending)
}

// mayStop reports whether the plan could stop a server in this reconcile. Only then are the other users
// of its claim looked for, because that calls the API server.
func (s *State) mayStop(server *model.Server) bool {
	return mayUpdate(s.Group, server, s.Now) || server.Node == model.NodeDeparting || server.Resize == model.ResizePending ||
		mayRestartOnSchedule(s.Group, server, s.Now) || s.Group.Sleeps() && server.Counts.KnownEmpty()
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

// observeClaimUsers adds a problem for each next pod whose claim another pod uses. A server that is
// about to change its own claim is no obstacle, so two ordinals can swap their claims.
func (r Observer) observeClaimUsers(ctx context.Context, mounts []claims.Mount, state *ordinals.Claims) error {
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
func (r Observer) listClaimUsers(ctx context.Context, mounts []claims.Mount) ([]corev1.Pod, error) {
	namespace := mounts[0].Namespace
	var servers corev1.PodList
	err := r.Client.List(ctx, &servers, client.InNamespace(namespace),
		client.MatchingLabels{naming.LabelRole: string(naming.RoleServer)}, client.UnsafeDisableDeepCopy)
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
