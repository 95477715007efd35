// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// observation is the state that one reconcile of a Server reads. Its objects share memory with the
// cache and must not be modified.
type observation struct {
	now, leaderSince time.Time
	// group has the settings that are in effect. It is nil if the ServerGroup does not exist.
	group    *v1alpha1.ServerGroup
	inEffect authentication.Group
	// hold explains why no world may start with those settings.
	hold claims.Problem
	observe.GroupNetwork
	// pod is the Server's pod, or nil if the cache does not contain it.
	pod *corev1.Pod
	// conflictingPod is another pod that has the Server's name.
	conflictingPod *corev1.Pod
	podState       phase.Pod
	podDetail      string
	game           observe.GameContainer
	// outage is a message that explains how a node that is down blocks a persistent server. It is
	// empty otherwise.
	outage string
	// node is the state of the pod's node. It is only set if the server was retired because of a
	// node drain.
	node     model.NodeState
	presence model.Presence
	agent    sessions.ServerState
	counts   sessions.CountComparison
	// proxySecrets is sorted by name. It is empty if the agent reports no digest of its secret.
	proxySecrets []proxySecrets
	// podHash is the digest of a new pod. It is empty if group or network is nil.
	podHash string
	// mount describes the claim of a persistent server. claimProblem explains why its pod cannot be
	// created on that claim.
	mount        claims.Mount
	claimProblem claims.Problem
	// backedUp is serverspec.Safeguard.BackedUp. It is set until the pod exists.
	backedUp bool
	// privateWorld is nil unless the world is private. It is empty if the world has no valid assignment.
	privateWorld *agentv1alpha1.PrivateWorld
	// duplicate names another Server that has the same ordinal and takes precedence.
	duplicate string
	// prospect says whether a world could come back. It is zero while the game is healthy.
	prospect ordinals.Prospect
	// startHold explains why the pod does not start its game on this world.
	startHold preflight.Hold
	// evicted delays the creation of the pod after repeated evictions.
	evicted result.Outcome
	// awaitsNode is true if the Server has AnnotationStandby and its pod is not scheduled yet. Such
	// a Server waits for a node autoscaler to add a node.
	awaitsNode bool
}

// accepted reports whether the group exists and the Network is accepted.
func (o observation) accepted() bool {
	return o.group != nil && o.Network != nil
}

func (r *Reconciler) observe(ctx context.Context, server *v1alpha1.Server) (observation, error) {
	observed := observation{now: r.Clock.Now(), leaderSince: r.LeaderSince()}
	if err := r.observeParents(ctx, server, &observed); err != nil {
		return observed, err
	}
	if err := r.observeDuplicate(ctx, server, &observed); err != nil {
		return observed, err
	}
	observed.agent = r.Sessions.Server(types.UID(server.Status.PodUID))
	if err := r.observePod(ctx, server, &observed); err != nil {
		return observed, err
	}
	if err := r.observeSidecars(ctx, &observed); err != nil {
		return observed, err
	}
	observed.awaitsNode = server.Annotations[naming.AnnotationStandby] != "" && (observed.pod == nil || observed.pod.Spec.NodeName == "")
	if err := r.observeClaim(ctx, server, &observed); err != nil {
		return observed, err
	}
	if err := r.observeNode(ctx, server, &observed); err != nil {
		return observed, err
	}
	if err := r.observeOutage(ctx, server, &observed); err != nil {
		return observed, err
	}
	pods, err := r.proxies.list(ctx, r.Client, client.ObjectKey{Namespace: server.Namespace, Name: server.Spec.NetworkRef.Name})
	if err != nil {
		return observed, err
	}
	proxies := observe.UIDsOf(pods)
	observed.counts = r.Sessions.CompareCounts(types.UID(server.Status.PodUID), proxies)
	observed.presence = observe.PresenceOf(server, r.Sessions, proxies)
	r.assumeRegistered(server, &observed)
	r.observeProxySecrets(pods, &observed)
	return observed, nil
}

func (r *Reconciler) observeParents(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	var group v1alpha1.ServerGroup
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: server.Namespace, Name: server.Spec.GroupRef.Name}, &group, client.UnsafeDisableDeepCopy)
	switch {
	case err == nil && kube.OwnedBy(server, group.UID):
		observed.inEffect, observed.hold = joinable.ApplyHolds(&group)
		observed.group = observed.inEffect.ServerGroup
	case err != nil && !apierrors.IsNotFound(err):
		return fmt.Errorf("read group %s: %w", server.Spec.GroupRef.Name, err)
	}
	key := client.ObjectKey{Namespace: server.Namespace, Name: server.Spec.NetworkRef.Name}
	observed.GroupNetwork, err = observe.NetworkOf(ctx, r.Client, &group, key, client.UnsafeDisableDeepCopy)
	if observed.accepted() {
		observed.podHash = podspec.ServerDigest(r.digests.Of(observed.Network, observed.group), observed.group, server)
	}
	return err
}

// observeDuplicate looks for another Server with the same ordinal. The Server that is named after
// the ordinal takes precedence. If there is no such Server, the first Server in name order takes
// precedence.
func (r *Reconciler) observeDuplicate(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	if server.Spec.Ordinal == nil || observed.group == nil {
		return nil
	}
	canonical := naming.PersistentServerName(observed.group.Name, *server.Spec.Ordinal)
	if server.Name == canonical {
		return nil
	}
	siblings, err := kube.ListGroupServers(ctx, r.Client, server.Namespace, observed.group.Name)
	if err != nil {
		return err
	}
	for i := range siblings {
		other := &siblings[i]
		same := other.Spec.Ordinal != nil && *other.Spec.Ordinal == *server.Spec.Ordinal && kube.OwnedBy(other, observed.group.UID)
		if same && (other.Name == canonical || other.Name < server.Name) {
			observed.duplicate = other.Name
		}
	}
	return nil
}

// observePod finds the Server's pod, or another pod with the same name. If the pod should exist but
// is not in the cache, it is read from the API server, because a Server whose pod is missing is
// terminated.
func (r *Reconciler) observePod(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	cached, err := r.readPod(ctx, r.Client, server)
	if err != nil {
		return err
	}
	if r.ownsPod(server, cached) {
		observed.pod = cached
		return r.observeGame(ctx, server, observed)
	}
	observed.evicted = r.evictions.Check(evictionKey(server), observed.now)
	created := server.Status.PodUID != ""
	if !created && cached == nil && observe.HoldOf(server) != catalogue.ForName {
		observed.podState = phase.PodNotCreated
		return nil
	}
	live, err := r.readPod(ctx, r.Live, server)
	if err != nil {
		return err
	}
	switch {
	case r.ownsPod(server, live):
		observed.podState = phase.PodNotObserved
	case created:
		observed.podState = phase.PodAbsent
	case live == nil:
		observed.podState = phase.PodNotCreated
	default:
		observed.conflictingPod = live
		observed.podState = nameConflictState(live)
	}
	return nil
}

// observeNode checks whether the node that caused the retirement is still leaving.
func (r *Reconciler) observeNode(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	if server.Spec.RetireReason != v1alpha1.RetireNodeDraining || observed.pod == nil {
		return nil
	}
	view, err := observe.Nodes(ctx, r.Client, r.DrainTaints)
	if err != nil {
		return err
	}
	observed.node = view.StateFor(observed.pod)
	return nil
}

func nameConflictState(holder *corev1.Pod) phase.Pod {
	if holder.DeletionTimestamp != nil {
		return phase.PodNameTerminating
	}
	return phase.PodNameTaken
}

// readPod returns the pod with the Server's name, or nil if there is none.
func (r *Reconciler) readPod(ctx context.Context, reader client.Reader, server *v1alpha1.Server) (*corev1.Pod, error) {
	return observe.Get[corev1.Pod](ctx, reader, "pod", client.ObjectKeyFromObject(server), client.UnsafeDisableDeepCopy)
}

// ownsPod reports whether the pod belongs to the Server. The Server must own it, and status.podUID
// must be empty or match it. If the pod has no controller, for example after a foreground deletion
// (see podspec.IsDetached), status.podUID must match it.
func (r *Reconciler) ownsPod(server *v1alpha1.Server, pod *corev1.Pod) bool {
	if pod != nil && metav1.GetControllerOfNoCopy(pod) == nil {
		return server.Status.PodUID == string(pod.UID) || detachedBeforeRecorded(server, pod)
	}
	if pod == nil || !kube.OwnedBy(pod, server.UID) {
		return false
	}
	return server.Status.PodUID == "" || server.Status.PodUID == string(pod.UID)
}

// buildLifecycle converts the observation into the input of the lifecycle decision.
func (r *Reconciler) buildLifecycle(observed observation) *observe.Lifecycle {
	lifecycle := &observe.Lifecycle{
		Now:             observed.now,
		Group:           observed.group,
		PodHash:         observed.podHash,
		Node:            observed.node,
		AwaitsNode:      observed.awaitsNode,
		Held:            observed.startHold.Found() || observed.copiesWorld() || observed.evicted.Stops(),
		Prospect:        observed.prospect,
		Pod:             observed.podState,
		PodDetail:       observed.podDetail,
		Game:            observed.game,
		Outage:          observed.outage,
		Agent:           observed.agent,
		Presence:        observed.presence,
		LeaderSince:     observed.leaderSince,
		StartupDeadline: r.StartupDeadline,
	}
	if observed.duplicate != "" {
		// A Server with a duplicate ordinal gets no pod. An empty hash marks the Server as not
		// accepted, so its startup deadline does not start.
		lifecycle.PodHash = ""
	}
	if observed.pod != nil && observed.pod.DeletionTimestamp != nil {
		lifecycle.PodGraceEnds = observed.graceEnds()
	}
	return lifecycle
}
