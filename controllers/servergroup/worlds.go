// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// maxOrdinal is the highest ordinal that the API accepts.
const maxOrdinal = 999

func hasBackupPolicy(group *v1alpha1.ServerGroup) bool {
	return group.Spec.Backup.Repository.SecretRef.Name != ""
}

// observeBackups reads the group's Backups. For a group with spec.backup, it also describes each world.
func (r *Reconciler) observeBackups(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	var err error
	if observed.backups, err = kube.ListGroupBackups(ctx, r.Client, group.Namespace, group.Name); err != nil {
		return err
	}
	slices.SortFunc(observed.backups, func(a, b v1alpha1.Backup) int { return cmp.Compare(a.Name, b.Name) })
	observed.schedules.Running = runningBackups(observed)
	if !hasBackupPolicy(group) {
		return nil
	}
	if observed.drills, err = kube.ListGroupDrills(ctx, r.Client, group.Namespace, group.Name); err != nil {
		return err
	}
	var list corev1.PersistentVolumeClaimList
	if err := r.Client.List(ctx, &list, client.InNamespace(group.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list the claims of namespace %s: %w", group.Namespace, err)
	}
	owned := map[string]*corev1.PersistentVolumeClaim{}
	for i := range list.Items {
		if claim := &list.Items[i]; podspec.GroupOfClaim(claim) == group.Name && !claims.IsRestoring(claim) {
			owned[claim.Name] = claim
		}
	}
	for _, ordinal := range possibleOrdinals(group, owned) {
		if world, ok := observed.worldOf(group, ordinal, owned); ok {
			observed.schedules.Worlds = append(observed.schedules.Worlds, world)
		}
	}
	revision := sha256.Sum256(fmt.Appendf(nil, "%s/%d", group.UID, group.Generation))
	observed.schedules.Revision = hex.EncodeToString(revision[:])[:backups.RevisionLength]
	return nil
}

// runningBackups names, by server name, a Backup that has not ended.
func runningBackups(observed *observation) map[string]string {
	running := map[string]string{}
	for i := range observed.backups {
		backup := &observed.backups[i]
		if backup.Status.Phase.Ended() {
			continue
		}
		for j := range observed.objects {
			if server := &observed.objects[j]; isBackupOf(backup, ptr.Deref(server.Spec.Ordinal, -1), podspec.CurrentClaim(server, nil)) {
				running[server.Name] = backup.Name
			}
		}
	}
	return running
}

func isBackupOf(backup *v1alpha1.Backup, ordinal int32, claim string) bool {
	return backup.Spec.ClaimName == claim || ptr.Equal(backup.Spec.Ordinal, &ordinal)
}

// possibleOrdinals returns the sorted ordinals that may have one of the claims.
func possibleOrdinals(group *v1alpha1.ServerGroup, owned map[string]*corev1.PersistentVolumeClaim) []int32 {
	var ordinals []int32
	for name := range owned {
		if owner, ordinal, ok := podspec.OrdinalOfDataClaim(name); ok && owner == group.Name && ordinal <= maxOrdinal {
			ordinals = append(ordinals, ordinal)
		}
	}
	for _, entry := range group.Spec.Storage.ExistingClaims {
		ordinals = append(ordinals, ptr.Deref(entry.Ordinal, 0))
	}
	// A pod may still run on a claim whose entry was removed.
	for _, world := range group.Status.Backup.Worlds {
		ordinals = append(ordinals, ptr.Deref(world.Ordinal, 0))
	}
	slices.Sort(ordinals)
	return slices.Compact(ordinals)
}

// worldOf describes the world of an ordinal. It returns false if the ordinal has no claim.
func (o observation) worldOf(group *v1alpha1.ServerGroup, ordinal int32, owned map[string]*corev1.PersistentVolumeClaim) (backups.World, bool) {
	name := podspec.PersistentServerName(group.Name, ordinal)
	world := backups.World{Ordinal: int(ordinal), Server: name, Record: recordOf(group, ordinal)}
	world.Pod, world.Claim = o.podOf(name)
	existing := podspec.ExistingClaimOf(group, &ordinal).Name
	world.Claim = cmp.Or(world.Claim, existing, podspec.DataClaimName(name))
	claim := owned[world.Claim]
	if claim == nil {
		return world, false
	}
	world.ClaimUID, world.Repository = string(claim.UID), group.Spec.Backup.Repository.Key()
	world.Resting = claims.MayRest(group, ordinal) && o.findServer(name) == nil
	world.StoppedAt = model.FromAPITime(claims.WorldStatus(group, ordinal).StoppedAt)
	if claims.IsFromRestore(claim) {
		world.RestoredAt = claim.CreationTimestamp.Time
	}
	if world.Claim == podspec.DataClaimName(name) && existing == "" && o.isUnused(claim, &world) {
		world.Content = backups.ContentEmpty
	}
	for i := range o.backups {
		if backup := &o.backups[i]; isBackupOf(backup, ordinal, world.Claim) && countsForGroup(backup) {
			world.Backups = append(world.Backups, backupOf(backup, &world, claim))
		}
	}
	world.Drills = o.drillsOf(group, ordinal)
	return world, true
}

// podOf describes the pod of a Server's name, and returns its claim. Such a pod can outlive its Server.
func (o observation) podOf(name string) (backups.Pod, string) {
	state, claim := backups.PodNone, ""
	for _, pod := range o.pods {
		if pod.Name == name {
			state, claim = backups.PodOther, podspec.WorldClaim(pod)
		}
	}
	at := slices.IndexFunc(o.objects, func(s v1alpha1.Server) bool { return s.Name == name && s.Status.PodUID != "" })
	if at < 0 {
		return state, claim
	}
	claim = cmp.Or(claim, podspec.CurrentClaim(&o.objects[at], nil))
	switch server := &o.servers[at]; {
	// Without a Network, there is no digest, and every server counts as current.
	case server.Spec == model.SpecCurrent && o.podHash != "":
		return backups.PodCurrent, claim
	case server.Deletion == model.DeletionRequested:
		return backups.PodStopping, claim
	}
	return backups.PodOther, claim
}

// isUnused reports whether no game has run on an ordinal's default claim. Either the claim still waits
// for a new volume, or it was created for a Server that has had no pod yet.
func (o observation) isUnused(claim *corev1.PersistentVolumeClaim, world *backups.World) bool {
	if world.Pod != backups.PodNone {
		return false
	}
	if spec := &claim.Spec; spec.DataSource != nil || spec.DataSourceRef != nil || spec.Selector != nil {
		return false
	}
	server := o.findServer(world.Server)
	isNew := server != nil && world.Record.Image == "" && !claim.CreationTimestamp.Before(&server.CreationTimestamp)
	return isNew || claim.Spec.VolumeName == ""
}

// countsForGroup reports whether a Backup says something about the group's repository. A copy that came
// with a restored namespace has never run.
func countsForGroup(backup *v1alpha1.Backup) bool {
	condition := apimeta.FindStatusCondition(backup.Status.Conditions, v1alpha1.ConditionSucceeded)
	isCopy := condition != nil && condition.Reason == v1alpha1.ReasonCopiedObject
	return backup.Spec.Repository.SecretRef.Name == "" && !isCopy
}

func backupOf(object *v1alpha1.Backup, world *backups.World, claim *corev1.PersistentVolumeClaim) backups.Backup {
	otherRepository := object.Status.Repository != "" && object.Status.Repository != world.Repository
	backup := backups.Backup{
		Name: object.Name, Trigger: backups.TriggerOf(object.Name, world.Server, object.Labels[v1alpha1.LabelBackupTrigger]),
		Phase: object.Status.Phase, Claim: object.Status.ClaimName,
		Obsolete:  otherRepository || object.CreationTimestamp.Before(&claim.CreationTimestamp),
		StartedAt: model.FromAPITime(object.Status.StartedAt), CompletedAt: model.FromAPITime(object.Status.CompletedAt),
	}
	if condition := apimeta.FindStatusCondition(object.Status.Conditions, v1alpha1.ConditionSucceeded); condition != nil {
		backup.Reason, backup.Message = condition.Reason, condition.Reason+": "+condition.Message
		if backup.Phase == v1alpha1.RunSucceeded {
			// The first sentence describes the snapshot.
			_, backup.Warning, _ = strings.Cut(condition.Message, ". ")
		}
	}
	return backup
}

// recordOf reads a world's entry in the group's status. worldStatus writes it.
func recordOf(group *v1alpha1.ServerGroup, ordinal int32) backups.Record {
	for _, world := range group.Status.Backup.Worlds {
		if ptr.Equal(world.Ordinal, &ordinal) {
			return backups.Record{
				Ordinal: int(ordinal), Claim: world.ClaimName, ClaimUID: world.ClaimUID, Repository: world.Repository,
				Software:    backups.Software{Image: world.Image, VersionDigest: world.VersionDigest},
				LastSuccess: model.FromAPITime(world.LastSuccessfulTime), LastFailure: model.FromAPITime(world.LastFailureTime),
				LastSchedule: model.FromAPITime(world.LastScheduleTime),
				DueSince:     model.FromAPITime(world.DueSince), StoppedAt: model.FromAPITime(world.StoppedAt),
				Drill: drillRecordOf(&world.Drill),
			}
		}
	}
	return backups.Record{}
}

func worldStatus(record *backups.Record) v1alpha1.WorldBackupStatus {
	return v1alpha1.WorldBackupStatus{
		Ordinal: new(int32(record.Ordinal)), ClaimName: record.Claim, ClaimUID: record.ClaimUID, Repository: record.Repository,
		Image: record.Image, VersionDigest: record.VersionDigest,
		LastSuccessfulTime: model.ToAPITime(record.LastSuccess), LastFailureTime: model.ToAPITime(record.LastFailure),
		LastScheduleTime: model.ToAPITime(record.LastSchedule),
		DueSince:         model.ToAPITime(record.DueSince), StoppedAt: model.ToAPITime(record.StoppedAt),
		Drill: drillStatus(&record.Drill),
	}
}
