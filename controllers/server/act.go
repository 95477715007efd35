// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// shortRetryDelay is the delay for states that pass quickly, such as a stale cache.
	shortRetryDelay = time.Second
)

// steps returns the steps of a reconcile, in order.
func (r *Reconciler) steps() []result.Step[*reconcileState] {
	return []result.Step[*reconcileState]{
		{Name: "send settings to the agent", Do: r.sendSettings},
		{Name: "record a crash", Do: r.recordCrash},
		{Name: "release the server", Do: r.release},
		{Name: "anchor the pod", Do: r.anchorPod},
		{Name: "delete the pod", Do: r.deletePod},
		{Name: "stop the world before its disk is full", Do: r.stopForFullDisk},
		{Name: "accept the server", Do: r.accept},
		{Name: "reconcile the claim", Do: r.reconcileClaim},
		{Name: "unpin an image that cannot be pulled", Do: r.unpinImage},
		{Name: "create the pod", Do: r.createPod},
	}
}

// sendSettings sends the agent the settings that can change without a restart. If the pod is gone, it
// removes the pod's reports from the session store instead.
func (r *Reconciler) sendSettings(_ context.Context, rs *reconcileState) result.Outcome {
	uid := types.UID(rs.server.Status.PodUID)
	rs.podName, rs.podUID = rs.server.Status.PodName, uid
	if pod := rs.observed.pod; pod != nil {
		// Use the pod's values, because the reconcile that created the pod may have ended before it
		// wrote the status.
		rs.podName, rs.podUID, uid = pod.Name, pod.UID, pod.UID
	}
	if uid == "" {
		return result.Continue()
	}
	if rs.observed.podState == phase.PodAbsent {
		r.Sessions.Forget(uid)
		return result.Continue()
	}
	if group := rs.observed.group; group != nil {
		settings := buildSettings(rs.server, group)
		settings.PrivateWorld = rs.observed.privateWorld
		if rs.lifecycle.AdmitsReturning(rs.server) {
			settings.Closing, settings.ReturningOnly = 0, true
		}
		standing := observe.StandingOf(rs.server, group, rs.observed.podHash)
		settings.Outdated, settings.Superseded, settings.Retiring = standing.Outdated, standing.Superseded, standing.Retiring
		r.Sessions.SetServerSettings(uid, settings)
	}
	return result.Continue()
}

func buildSettings(server *v1alpha1.Server, group *v1alpha1.ServerGroup) *agentv1alpha1.ServerSettings {
	settings := &agentv1alpha1.ServerSettings{
		Server:      server.Name,
		Group:       group.Name,
		DisplayName: cmp.Or(group.Spec.DisplayName, group.Name),
		MaxPlayers:  group.Spec.MaxPlayers,
		Closing:     observe.Closing(server),

		EnforcePlayableSlots: ptr.Deref(group.Spec.EnforcePlayableSlots, false),
	}
	if group.Spec.PlayableSlots > 0 {
		settings.PlayableSlots = new(group.Spec.PlayableSlots)
	}
	if server.GameAuthenticates() {
		settings.DrainDeadline = observe.DrainDeadline(&server.Status)
		if restart := &group.Status.ScheduledRestart; restart.AnnouncedTime != nil && restart.AnnouncedServer == server.Name {
			settings.RestartTime = timestamppb.New(restart.AnnouncedTime.Time)
		}
	}
	return settings
}

// release deletes a Server whose pod is gone, and then removes its finalizer. In this order, a
// Server that is not being deleted always has the finalizer.
func (r *Reconciler) release(ctx context.Context, rs *reconcileState) result.Outcome {
	if !rs.decision.Effects.Has(phase.Release) {
		return result.Continue()
	}
	if rs.server.DeletionTimestamp == nil {
		if err := kube.DeleteChild(ctx, r.Client, rs.server); err != nil {
			return result.Retry(err)
		}
	}
	r.Sessions.Forget(rs.podUID)
	rs.released = true
	before := rs.server.DeepCopy()
	if !controllerutil.RemoveFinalizer(rs.server, v1alpha1.FinalizerDrain) {
		return result.Block("", "")
	}
	// The optimistic lock keeps the patch from removing another controller's finalizer.
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	err := r.Client.Patch(ctx, rs.server, patch, fieldOwner)
	switch {
	case apierrors.IsConflict(err):
		return result.Wait(shortRetryDelay, "", "")
	case client.IgnoreNotFound(err) != nil:
		return result.Retry(fmt.Errorf("remove the finalizer: %w", err))
	}
	return result.Block("", "")
}

// accept stops the reconcile if the Server is being deleted, lacks its group or an accepted
// Network, or has a duplicate ordinal.
func (r *Reconciler) accept(_ context.Context, rs *reconcileState) result.Outcome {
	switch {
	case rs.server.DeletionTimestamp != nil:
		return result.Block("", "")
	case rs.observed.group == nil:
		return result.Block(v1alpha1.ReasonGroupNotFound, fmt.Sprintf("ServerGroup %s no longer exists", rs.server.Spec.GroupRef.Name))
	case rs.observed.Unreadable != "":
		return result.Block(v1alpha1.ReasonPodRefused, rs.observed.Unreadable)
	case rs.observed.Network == nil:
		return result.Block(v1alpha1.ReasonNetworkNotFound, fmt.Sprintf(
			"Network %s is missing or not accepted in namespace %s", rs.server.Spec.NetworkRef.Name, rs.server.Namespace))
	case rs.observed.duplicate != "":
		return result.Wait(kube.RejectedRetryDelay, v1alpha1.ReasonDuplicateOrdinal, fmt.Sprintf(
			"Server %s also has ordinal %d, and only one server can use a world; delete one of the two",
			rs.observed.duplicate, *rs.server.Spec.Ordinal))
	}
	return result.Continue()
}

// needsPod reports whether the Server may still get its claim and its pod. A world that has failed without a
// pod has nothing to keep for diagnosis, so it keeps trying during its retention.
func (rs *reconcileState) needsPod() bool {
	next := rs.decision.Next
	return next == v1alpha1.ServerPending || next == v1alpha1.ServerFailed && rs.server.Spec.Ordinal != nil && rs.podUID == ""
}

// evictionKey names what outlives an evicted Server: its world, or else its group.
func evictionKey(server *v1alpha1.Server) client.ObjectKey {
	if server.Spec.Ordinal != nil {
		return client.ObjectKeyFromObject(server)
	}
	return client.ObjectKey{Namespace: server.Namespace, Name: server.Spec.GroupRef.Name}
}

func (r *Reconciler) createPod(ctx context.Context, rs *reconcileState) result.Outcome {
	if hold := rs.observed.startHold; hold.Found() {
		return result.Block(starts.Reason(hold), starts.Describe(rs.server, hold, rs.observed.now))
	}
	if prepared, running := rs.observed.preparingFor(); running && prepared < copyAfter {
		rs.recheckIn(copyAfter)
	}
	if !rs.needsPod() {
		return result.Continue()
	}
	switch rs.observed.podState {
	case phase.PodNameTerminating, phase.PodNameTaken:
		return waitForName(rs.observed)
	case phase.PodNotCreated:
		if rs.observed.evicted.Stops() {
			return rs.observed.evicted
		}
		return r.createPodOnFreeClaim(ctx, rs)
	case phase.PodClaimUnavailable, phase.PodNotObserved, phase.PodWaiting, phase.PodRunning, phase.PodReady, phase.PodFinished, phase.PodGameExited,
		phase.PodOutOfMemory, phase.PodPrepareFailed, phase.PodEvicted, phase.PodTerminating, phase.PodAbsent:
	}
	return result.Continue()
}

// nameConflictPollInterval is the polling interval while another pod has the Server's name. Polling
// is needed because that pod may not be in the cache.
const nameConflictPollInterval = 5 * time.Second

func (r *Reconciler) buildAndCreatePod(ctx context.Context, rs *reconcileState) result.Outcome {
	if err := r.syncPodHash(ctx, rs); err != nil {
		return result.Retry(err)
	}
	inputs := podspec.ResolveServer(rs.observed.Network.DeepCopy(), rs.observed.group.DeepCopy())
	pod, err := podspec.BuildServerPod(inputs, r.runtime(rs))
	if err != nil {
		return result.Block(v1alpha1.ReasonPodRefused, err.Error())
	}
	pod.Annotations[naming.AnnotationPodHash] = rs.observed.podHash
	r.anchorNewPod(ctx, pod)
	outcome, err := r.createWithAllowedUser(ctx, inputs, pod)
	if err != nil {
		return kube.OutcomeOfCreate(err)
	}
	if outcome == kube.NameTaken {
		rs.observed.conflictingPod, rs.observed.podState = pod, nameConflictState(pod)
		return waitForName(rs.observed)
	}
	rs.podName, rs.podUID = pod.Name, pod.UID
	return result.Continue()
}

// waitForName reports the other pod that has the Server's name.
func waitForName(observed observation) result.Outcome {
	holder := observed.conflictingPod
	if observed.podState != phase.PodNameTerminating {
		return result.Wait(nameConflictPollInterval, v1alpha1.ReasonPodNameConflict,
			fmt.Sprintf("pod %s exists and does not belong to this Server; delete the pod, or wait until it is gone", holder.Name))
	}
	return result.Wait(nameConflictPollInterval, v1alpha1.ReasonPodNameTerminating, fmt.Sprintf(
		"pod %s is still terminating on node %q. If that node is permanently gone, run: kubectl delete pod "+
			"%s -n %s --force --grace-period=0. If the node is only unreachable, the game server may still be running and using the volume",
		holder.Name, holder.Spec.NodeName, holder.Name, holder.Namespace))
}

// syncPodHash updates spec.podHash and spec.claimName if the group was edited between the creation of
// the Server and the creation of its pod. If the pod already exists and is only missing from the
// cache, nothing is changed, because that pod has the old spec.
func (r *Reconciler) syncPodHash(ctx context.Context, rs *reconcileState) error {
	claim := podspec.ExistingClaimOf(rs.observed.group, rs.server.Spec.Ordinal).Name
	if rs.server.Spec.PodHash == rs.observed.podHash && rs.server.Spec.ClaimName == claim {
		return nil
	}
	if existing, err := r.readPod(ctx, r.Live, rs.server); err != nil || existing != nil {
		return err
	}
	spec := map[string]any{"podHash": rs.observed.podHash, "groupGeneration": rs.observed.group.Generation, "claimName": nil}
	if claim != "" {
		spec["claimName"] = claim
	}
	patch := kube.MergePatch{"metadata": map[string]any{"uid": rs.server.UID}, "spec": spec}
	target := rs.server.DeepCopy()
	if err := r.Client.Patch(ctx, target, patch, fieldOwner); err != nil {
		return fmt.Errorf("patch podHash: %w", err)
	}
	rs.server.Spec, rs.server.ResourceVersion = target.Spec, target.ResourceVersion
	return nil
}

// runtime returns the inputs for building the pod that do not come from the user's spec.
func (r *Reconciler) runtime(rs *reconcileState) podspec.Runtime {
	proxies := r.Sessions.ProxiesOf(client.ObjectKeyFromObject(rs.observed.group))
	install, image := rs.install(proxies)
	return podspec.Runtime{
		Server: rs.server, OperatorImage: r.Image, StopToken: r.NewStopToken(), Title: rs.observed.privateWorld.GetTitle(),
		Safeguard: rs.safeguard(proxies), Install: install, PinnedImage: image,
		ExistingClaim: podspec.ExistingClaimOf(rs.observed.group, rs.server.Spec.Ordinal),
	}
}
