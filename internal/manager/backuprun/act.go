// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// errOutdated means that the run has changed or is gone since it was read.
var errOutdated = errors.New("the run is outdated")

// Driver reads and writes the objects of runs.
type Driver struct {
	Client client.Client
	// Live is an uncached reader.
	Live   client.Reader
	Events recorder.EventRecorder
	Clock  clock.PassiveClock
	// Image is the operator's image, which contains the agent.
	Image string
	// ResticImage is for repositories that name no image. It may be empty.
	ResticImage string
	// ClaimLocks is shared with the controller of Servers.
	ClaimLocks *claims.Locks
	// Assignments reads the WorldAssignments.
	Assignments kube.Assignments

	heads heads
}

// Lock keeps servers and other runs from creating a pod on a run's claim or repository.
type Lock struct {
	locks  *claims.Locks
	mounts []claims.Mount
	// busyUntil is set if the result of the request that creates the pod is unknown.
	busyUntil time.Time
}

// Lock takes the locks for a run that is about to start. The caller must then ask the API server
// whether it may start, and must call Release in any case. Launch checks that the locks are held.
func (d *Driver) Lock(observed *Observation, decision Decision) *Lock {
	lock := &Lock{locks: d.ClaimLocks}
	for _, mount := range observed.lockedMounts() {
		if decision.Start && d.ClaimLocks.Lock(mount, observed.Now) == "" {
			lock.mounts = append(lock.mounts, mount)
		}
	}
	return lock
}

// lockedMounts returns the keys of a run's locks. That of a repository contains a space, so it is
// not the name of a claim. A drill takes no locks.
func (o *Observation) lockedMounts() []claims.Mount {
	if o.Run.Drill {
		return nil
	}
	return []claims.Mount{
		{Namespace: o.Run.GetNamespace(), Server: o.Run.PodName(), Claim: o.Claim},
		{Namespace: o.Run.GetNamespace(), Server: o.Run.PodName(), Claim: podspec.RepositoryKey(o.Repository)},
	}
}

// Release releases the locks.
func (l *Lock) Release() {
	for _, mount := range l.mounts {
		l.locks.Unlock(mount, l.busyUntil)
	}
}

// Launch creates the run's claim, unless that is nil, and its pod. observed must come from the API
// server. The start is first written to the status, which fails if the cached run is outdated. So a
// run never gets a second pod, and it fails if the manager stops between the two writes.
func (d *Driver) Launch(ctx context.Context, lock *Lock, observed *Observation, objects Objects) (Decision, error) {
	if !slices.Equal(lock.mounts, observed.lockedMounts()) {
		return Queue("waiting, because another pod is being created for claim " + observed.Claim + " or for the repository"), nil
	}
	if name := observed.Repository.ClaimName; name != "" && observed.RepositoryClaim == nil {
		decision := Block(v1alpha1.ReasonClaimNotFound, fmt.Sprintf("claim %s of the repository does not exist; create it", name))
		decision.Recheck = kube.RejectedRetryDelay
		return decision, nil
	}
	run := observed.Run
	objects.Pod.OperatorImage, objects.Pod.ResticImage = d.Image, d.ResticImage
	pod, err := podspec.BuildRunPod(objects.Pod, run.Group)
	if err != nil {
		return Decision{}, err
	}
	intent := run.Status
	intent.StartedAt = timeOf(observed.Now)
	intent.Repository = observed.Repository.Key()
	if run.Kind == podspec.KindBackup {
		intent.ClaimName = observed.Claim
	}
	if err := d.writeStatus(ctx, run, intent); err != nil {
		return Decision{}, err
	}
	if objects.Claim != nil {
		if err := d.Client.Create(ctx, objects.Claim, run.FieldOwner()); err != nil {
			return d.cancelStart(ctx, run, fmt.Errorf("create claim %s: %w", objects.Claim.Name, err))
		}
	}
	switch err := d.createPod(ctx, objects.Pod.Inputs(), pod); {
	case err == nil:
		observed.Pod = pod
		return Start(), nil
	case kube.IsRejected(err):
		return d.cancelStart(ctx, run, err)
	default:
		lock.busyUntil = d.Clock.Now().Add(claims.InFlightTimeout)
		return Start(), err
	}
}

// Objects describes what Launch creates.
type Objects struct {
	Pod   podspec.Run
	Claim *corev1.PersistentVolumeClaim
}

// createPod tries again without the default user IDs if OpenShift refuses them, as for a server.
func (d *Driver) createPod(ctx context.Context, in podspec.Inputs, pod *corev1.Pod) error {
	err := d.Client.Create(ctx, pod)
	if withoutIDs, ok := podspec.WithoutDefaultIDs(in, pod); ok && podspec.IsSCCRefusal(err) {
		*pod = *withoutIDs
		err = d.Client.Create(ctx, pod)
	}
	return kube.Wrap(podspec.SuggestStoragePods(err), "create pod %s", pod.Name)
}

// cancelStart lets a run wait again, after an error that certainly left it without a pod.
func (d *Driver) cancelStart(ctx context.Context, run *Run, cause error) (Decision, error) {
	waiting := run.Status
	waiting.StartedAt = nil
	if err := d.writeStatus(ctx, run, waiting); err != nil {
		return Decision{}, errors.Join(cause, err)
	}
	return BlockAfter(cause)
}

// BlockAfter lets a run that has not started wait after a failed write. It also returns the error if a
// retry may resolve it.
func BlockAfter(cause error) (Decision, error) {
	decision := Block(v1alpha1.ReasonPodRefused, cause.Error())
	switch rejection.Reason(cause) {
	case "":
		return decision, cause
	case v1alpha1.ReasonNamespaceNotPrepared:
		return decision, nil
	case v1alpha1.ReasonQuotaExceeded:
		decision.Reason = v1alpha1.ReasonQuotaExceeded
		decision.Message += ". Raise the quota, or set repository.resources to the values that the quota requires"
	}
	decision.Recheck = kube.RejectedRetryDelay
	return decision, nil
}

// DeletePod deletes the pod of a run that is over. A finished pod would keep its claims from being
// deleted.
func (d *Driver) DeletePod(ctx context.Context, run *Run) (ctrl.Result, error) {
	pod, err := readPod(ctx, d.Client, run)
	if pod == nil || pod.DeletionTimestamp != nil {
		return ctrl.Result{}, err
	}
	return d.deletePod(ctx, pod)
}

// deletePod tries again after a conflict, because nothing else wakes a run that is over.
func (d *Driver) deletePod(ctx context.Context, pod *corev1.Pod) (ctrl.Result, error) {
	switch err := d.Client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID}); {
	case apierrors.IsConflict(err):
		return ctrl.Result{RequeueAfter: result.StaleCacheDelay}, nil
	case client.IgnoreNotFound(err) != nil:
		return ctrl.Result{}, fmt.Errorf("delete pod %s: %w", client.ObjectKeyFromObject(pod), err)
	}
	return ctrl.Result{}, nil
}
