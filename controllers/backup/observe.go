// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// observation is the state that one reconcile of a Backup reads.
type observation struct {
	*backuprun.Observation
	backup *v1alpha1.Backup
	// mount describes the world.
	mount claims.Mount
	// claim is nil if it does not exist.
	claim *corev1.PersistentVolumeClaim
	// members are the players of the private world on the claim.
	members []string
	// serverPod is the pod of the server on the claim, or nil.
	serverPod *corev1.Pod
	// server is the Server of that pod, or else of the ordinal. It may be nil.
	server *v1alpha1.Server
	// sameClaim are the Backups of the claim. They are read only while a server waits.
	sameClaim []v1alpha1.Backup
	// sameWorld are the Backups whose snapshots the pod looks for. They are read only if that pod
	// exists or the Backup is a scheduled one.
	sameWorld []v1alpha1.Backup
	// annotateErr is set if the Backup's annotations could not be written.
	annotateErr error
}

func (r *Reconciler) observe(ctx context.Context, reader client.Reader, backup *v1alpha1.Backup) (*observation, error) {
	shared, err := r.Observe(ctx, reader, backuprun.OfBackup(backup), backup.Spec.Repository)
	if err != nil {
		return nil, err
	}
	return r.observeWorld(ctx, reader, shared, backup)
}

func (r *Reconciler) observeWorld(ctx context.Context, reader client.Reader, shared *backuprun.Observation, backup *v1alpha1.Backup) (*observation, error) {
	observed := &observation{Observation: shared, backup: backup}
	var err error
	if observed.Claim, err = findClaim(ctx, reader, observed); err != nil || observed.Claim == "" {
		return observed, err
	}
	observed.describeWorld()
	if observed.Pod != nil || observed.trigger() == v1alpha1.TriggerSchedule {
		if observed.sameWorld, err = r.BackupsOfWorld(ctx, shared); err != nil {
			return nil, err
		}
	}
	if observed.claim, err = live.Claim(ctx, reader, backup.Namespace, observed.Claim); err != nil {
		return nil, err
	}
	if err := r.observeMembers(ctx, reader, observed); err != nil {
		return nil, err
	}
	pods, err := live.WorldPods(ctx, reader, observed.mount)
	if err != nil {
		return nil, err
	}
	observed.serverPod = observed.mount.FindServer(pods)
	if err := observeServer(ctx, reader, observed); err != nil || !observed.serverWaits() {
		return observed, err
	}
	observed.sameClaim, err = kube.ListBackups(ctx, r.Client, backup.Namespace, kube.BackupsOfClaim(observed.Claim))
	return observed, err
}

func (r *Reconciler) observeMembers(ctx context.Context, reader client.Reader, observed *observation) error {
	if claims.TitleOf(observed.claim) == "" || observed.Ordinal == nil {
		return nil
	}
	key := client.ObjectKey{Namespace: observed.backup.Namespace, Name: naming.PersistentServerName(observed.Run.Group, *observed.Ordinal)}
	assignment, err := r.Assignments.Get(ctx, reader, key)
	observed.members = claims.MembersOf(observed.claim, assignment)
	return err
}

// findClaim returns the claim to back up. The pod of an ordinal may still mount another claim than the
// group's spec gives it.
func findClaim(ctx context.Context, reader client.Reader, observed *observation) (string, error) {
	backup := observed.backup
	switch {
	case observed.Pod != nil:
		return podspec.RunClaim(observed.Pod), nil
	case observed.Started():
		return backup.Status.ClaimName, nil
	case backup.Spec.Ordinal == nil || observed.Group == nil:
		return backup.Spec.ClaimName, nil
	}
	var pod corev1.Pod
	name := naming.PersistentServerName(observed.Group.Name, *backup.Spec.Ordinal)
	if err := reader.Get(ctx, client.ObjectKey{Namespace: backup.Namespace, Name: name}, &pod); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read pod %s: %w", name, err)
	}
	planned := backuprun.PlannedClaim(backup, observed.Group)
	if pod.Labels[naming.LabelRole] != string(naming.RoleServer) || podstatus.Finished(&pod) {
		return planned, nil
	}
	return cmp.Or(podspec.WorldClaim(&pod), planned), nil
}

// describeWorld sets the mount and the ordinal that the group's spec gives the claim.
func (o *observation) describeWorld() {
	byName, number, isDefault := naming.OrdinalOfDataClaim(o.Claim)
	o.mount = claims.Mount{Namespace: o.backup.Namespace, Group: o.Run.Group, Claim: o.Claim, Existing: !isDefault}
	o.Ordinal = o.backup.Spec.Ordinal
	if o.Group == nil {
		return
	}
	entries := o.Group.Spec.Storage.ExistingClaims
	if at := slices.IndexFunc(entries, func(entry v1alpha1.ExistingClaim) bool { return entry.Name == o.Claim }); at >= 0 {
		o.mount.SubPath, o.mount.Existing, o.Ordinal = entries[at].SubPath, true, cmp.Or(o.Ordinal, entries[at].Ordinal)
	} else if byName == o.Group.Name && podspec.ExistingClaimOf(o.Group, &number).Name == "" {
		o.Ordinal = cmp.Or(o.Ordinal, &number)
	}
}

func observeServer(ctx context.Context, reader client.Reader, observed *observation) error {
	var name string
	switch {
	case observed.serverPod != nil:
		name = observed.serverPod.Name
	case observed.Ordinal != nil:
		name = naming.PersistentServerName(observed.Run.Group, *observed.Ordinal)
	default:
		return nil
	}
	var err error
	observed.server, err = observe.Get[v1alpha1.Server](ctx, reader, "Server", client.ObjectKey{Namespace: observed.backup.Namespace, Name: name})
	return err
}

// serverWaits reports whether a Server has no pod because a backup is reading its claim.
func (o *observation) serverWaits() bool {
	if o.server == nil || o.serverPod != nil {
		return false
	}
	accepted := apimeta.FindStatusCondition(o.server.Status.Conditions, v1alpha1.ConditionAccepted)
	return accepted != nil && accepted.Reason == v1alpha1.ReasonClaimBeingBackedUp
}

// expectsServerPod reports whether the ordinal has no pod, and nothing is known to keep it from
// getting one.
func (o *observation) expectsServerPod() bool {
	switch {
	case o.serverPod != nil, o.Ordinal == nil, o.Group == nil, o.Group.DeletionTimestamp != nil, *o.Ordinal >= ptr.Deref(o.Group.Spec.Replicas, 0):
		return false
	case o.server == nil, isStopping(o.server):
		return !claims.Rests(o.Group, *o.Ordinal) && claims.WorldStatus(o.Group, *o.Ordinal).Delay == ""
	}
	return cmp.Or(o.server.Status.Phase, v1alpha1.ServerPending) == v1alpha1.ServerPending && !isBlocked(o.server)
}

// isBlocked reports whether a Server waits for more than the end of its previous pod.
func isBlocked(server *v1alpha1.Server) bool {
	accepted := apimeta.FindStatusCondition(server.Status.Conditions, v1alpha1.ConditionAccepted)
	return accepted != nil && accepted.Status == metav1.ConditionFalse && accepted.Reason != v1alpha1.ReasonPodNameTerminating
}

// trigger returns why the operator created the Backup, or "" if a user did.
func (o *observation) trigger() v1alpha1.BackupTrigger {
	if o.Ordinal == nil {
		return ""
	}
	return backups.TriggerOf(o.backup.Name, naming.PersistentServerName(o.Run.Group, *o.Ordinal), o.backup.Labels[v1alpha1.LabelBackupTrigger])
}

func (o *observation) beforeImageChange() bool { return o.trigger() == v1alpha1.TriggerImageChange }

// annotations returns those that the Backup must have. They say what its snapshot holds, so they
// do not change after its start.
func (o *observation) annotations() map[string]string {
	wanted := map[string]string{}
	maps.Copy(wanted, o.backup.Annotations)
	wanted[v1alpha1.AnnotationOriginalUID] = cmp.Or(wanted[v1alpha1.AnnotationOriginalUID], string(o.backup.UID))
	if o.Started() || o.claim == nil || wanted[v1alpha1.AnnotationOriginalUID] != string(o.backup.UID) {
		return wanted
	}
	for key, value := range map[string]string{
		v1alpha1.AnnotationWorldTitle: claims.TitleOf(o.claim), podspec.AnnotationMembers: podspec.MembersDigest(o.members),
		podspec.AnnotationSelection: podspec.SelectionOf(o.Group).Digest(o.mount.SubPath),
	} {
		if wanted[key] = value; value == "" {
			delete(wanted, key)
		}
	}
	return wanted
}

func (o *observation) isAnnotated() bool { return maps.Equal(o.annotations(), o.backup.Annotations) }
