// SPDX-License-Identifier: Apache-2.0

// Package worldbackups creates and deletes the Backups and drills of a Persistent ServerGroup, and reports
// what its repository holds of each world.
package worldbackups

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
)

// State is what one reconcile knows about a group's backups. Its objects share memory with the cache.
type State struct {
	*worlds.State

	backups  []v1alpha1.Backup
	restores []v1alpha1.Restore
	// The other fields are empty for a group without spec.backup.
	filesPods                     []corev1.Pod
	repository                    repository
	selection                     podspec.Selection
	schedule, drillSchedule       *cron.Schedule
	invalidBackups, invalidDrills error
	// update is plan.Schedules.Update.
	update int64
	// backupRefusal and drillRefusal are set after the API server has refused a run in this reconcile.
	backupRefusal, drillRefusal string
	search                      search
}

func (s *State) hasPolicy() bool { return s.Group.Spec.Backup.Repository.SecretRef.Name != "" }

// Runs returns the number of the group's Backups and Restores.
func (s *State) Runs() int { return len(s.backups) + len(s.restores) }

// Observe reads the runs of a group. An invalid schedule is reported, and affects nothing else. A group
// without spec.backup can have Backups too, which its rollouts must wait for.
func Observe(ctx context.Context, reader client.Reader, observed *worlds.State) (*State, error) {
	s, group := &State{State: observed}, observed.Group
	var err error
	if s.backups, err = kube.ListBackups(ctx, reader, group.Namespace, kube.RunsOfGroup(group.Name)); err != nil {
		return nil, err
	}
	if !s.hasPolicy() {
		return s, nil
	}
	if s.restores, err = kube.ListRestores(ctx, reader, group.Namespace, kube.RunsOfGroup(group.Name)); err != nil {
		return nil, err
	}
	if s.filesPods, err = kube.ListFilesPods(ctx, reader, group.Namespace); err != nil {
		return nil, err
	}
	policy := &group.Spec.Backup
	if policy.Schedule != "" {
		s.schedule, s.invalidBackups = cron.Parse(policy.Schedule, policy.TimeZone)
	}
	if policy.DrillSchedule != "" {
		s.drillSchedule, s.invalidDrills = cron.Parse(policy.DrillSchedule, policy.TimeZone)
	}
	s.repository, s.selection = s.findRepository(), podspec.SelectionOf(group)
	return s, nil
}

// Fill adds the backups to the input of the plan.
func (s *State) Fill(in *plan.Schedules) {
	histories := s.histories()
	s.update = podspec.UpdateRequest(s.Group)
	if due := s.Group.Status.ScheduledRestart.NextScheduleTime; due != nil && !s.Now.Before(due.Time) {
		// The restart may begin before the status has this time.
		s.update = max(s.update, podspec.ScheduledUpdate(s.Group, due.Time))
	}
	in.Update = s.update
	in.Running, in.Queued = map[string]string{}, map[string]bool{}
	for i := range s.Worlds {
		world := &s.Worlds[i]
		if backup := histories[world.Ordinal].unfinished(); backup != nil {
			in.Running[world.Name], in.Queued[world.Name] = backup.Name, backup.Status.StartedAt == nil
		}
		switch {
		case !s.hasPolicy():
		case world.Exists():
			in.Worlds = append(in.Worlds, s.describe(world, histories[world.Ordinal]))
		case world.Wanted:
			s.addAbsent(in, world, &histories[world.Ordinal].record)
		}
	}
	revision := sha256.Sum256(fmt.Appendf(nil, "%s/%d", s.Group.UID, s.Group.Generation+s.update))
	in.Backup, in.Drill, in.Repository = s.schedule, s.drillSchedule, s.repository.Repository
	in.Revision = hex.EncodeToString(revision[:])[:backups.RevisionLength]
}

// addAbsent adds a wanted world that has no claim to back up.
func (s *State) addAbsent(in *plan.Schedules, world *claims.World, record *backups.Record) {
	if state := s.ClaimState(world); state == v1alpha1.WorldClaimUnusable || state == v1alpha1.WorldClaimLost {
		in.Absent = append(in.Absent, world.Name)
	}
	if record.Claim != "" && (world.Assignment == nil || world.Assignment.Spec.Title == record.Title) {
		in.Suspended = append(in.Suspended, backups.Suspended{Server: world.Name, Record: *record})
	}
}

// history holds the runs of one ordinal by name, whichever world they were made for, and its record.
type history struct {
	backups []*v1alpha1.Backup
	drills  []*v1alpha1.Restore
	record  backups.Record
}

// histories returns the history of each world, by ordinal.
func (s *State) histories() map[int32]*history {
	all, byClaim := make(map[int32]*history, len(s.Worlds)), make(map[string]*history, len(s.Worlds))
	for i := range s.Worlds {
		world, h := &s.Worlds[i], &history{}
		all[world.Ordinal], byClaim[cmp.Or(world.Mounted, world.Next.Claim)] = h, h
	}
	for i := range s.backups {
		backup := &s.backups[i]
		if h := cmp.Or(all[ptr.Deref(backup.Spec.Ordinal, -1)], byClaim[backup.Spec.ClaimName]); h != nil {
			h.backups = append(h.backups, backup)
		}
	}
	for i := range s.restores {
		if ordinal, counts := podspec.DrilledOrdinal(&s.restores[i]); counts && all[ordinal] != nil {
			all[ordinal].drills = append(all[ordinal].drills, &s.restores[i])
		}
	}
	for i := range s.Group.Status.Backup.Worlds {
		if entry := &s.Group.Status.Backup.Worlds[i]; all[ptr.Deref(entry.Ordinal, -1)] != nil {
			all[*entry.Ordinal].record = recordOf(entry)
		}
	}
	readMisses(all, &s.Group.Status.Backup)
	for _, h := range all {
		slices.SortFunc(h.backups, func(a, b *v1alpha1.Backup) int { return cmp.Compare(a.Name, b.Name) })
		slices.SortFunc(h.drills, func(a, b *v1alpha1.Restore) int { return cmp.Compare(a.Name, b.Name) })
	}
	return all
}

// unfinished returns a Backup that has not ended, or nil. One that has started comes first.
func (h *history) unfinished() *v1alpha1.Backup {
	var found *v1alpha1.Backup
	for _, backup := range h.backups {
		if !backup.Status.Phase.Ended() && (found == nil || found.Status.StartedAt == nil) {
			found = backup
		}
	}
	return found
}

// describe returns the input of the plan for a world that exists.
func (s *State) describe(observed *claims.World, h *history) backups.World {
	claim := observed.Claim
	object, server := s.Find(observed.Name)
	world := backups.World{
		Ordinal: int(observed.Ordinal), Server: observed.Name, Record: h.record, Claim: claim.Name, ClaimUID: string(claim.UID),
		Title: observed.Title(), Members: podspec.MembersDigest(observed.Members()), Repository: s.repository.key,
		Selection: s.selection.Digest(observed.Next.SubPath),
		Resting:   claims.MayRest(s.Group, observed.Ordinal) && object == nil,
		StoppedAt: model.FromAPITime(claims.WorldStatus(s.Group, observed.Ordinal).StoppedAt),
		Backups:   s.backupsOf(observed, h), Drills: s.drillsOf(observed, h), Edited: claims.IsEdited(claim.Name, s.filesPods),
	}
	if observed.Mounted != "" {
		world.Pod, world.WasReady = s.podOf(object, server), object != nil && object.Status.ReadySince != nil
	}
	if object != nil && world.Pod != backups.PodCurrent && h.record.Image == "" {
		pod := s.Pods[types.UID(object.Status.PodUID)]
		world.SoftwareEdited = pod != nil && starts.Changes(s.Group, object, pod)
	}
	if claims.IsFromRestore(claim) {
		world.RestoredAt = claim.CreationTimestamp.Time
	} else if observed.Mounted == "" && !observed.Next.Existing && isUnused(claim, object, &world.Record) {
		world.Content = backups.ContentEmpty
	}
	return world
}

// podOf describes the pod of a world. Its Server is nil if the pod has outlived it.
func (s *State) podOf(object *v1alpha1.Server, server *model.Server) backups.Pod {
	switch {
	case object == nil || object.Status.PodUID == "":
	case server.Spec == model.SpecCurrent && s.HasNetwork && !s.lacksUpdate(object):
		return backups.PodCurrent
	case server.Deletion == model.DeletionRequested:
		return backups.PodStopping
	}
	return backups.PodOther
}

// lacksUpdate reports whether a Server's pod was created before the last request for an update.
func (s *State) lacksUpdate(object *v1alpha1.Server) bool {
	pod := s.Pods[types.UID(object.Status.PodUID)]
	return s.update != 0 && (pod == nil || podspec.UpdateOf(pod) < s.update)
}

// isUnused reports whether no game has run on an ordinal's default claim. Either the claim still waits
// for a new volume, or it was created for a Server that has had no pod yet. server may be nil.
func isUnused(claim *corev1.PersistentVolumeClaim, server *v1alpha1.Server, record *backups.Record) bool {
	if spec := &claim.Spec; spec.DataSource != nil || spec.DataSourceRef != nil || spec.Selector != nil {
		return false
	}
	isNew := server != nil && record.Image == "" && !claim.CreationTimestamp.Before(&server.CreationTimestamp)
	return isNew || claim.Spec.VolumeName == ""
}

// countsForGroup reports whether a Backup says something about the group's repository. A copy that came
// with a restored namespace has never run.
func countsForGroup(backup *v1alpha1.Backup) bool {
	condition := apimeta.FindStatusCondition(backup.Status.Conditions, v1alpha1.ConditionSucceeded)
	isCopy := condition != nil && condition.Reason == v1alpha1.ReasonCopiedObject
	return backup.Spec.Repository.SecretRef.Name == "" && !isCopy
}

// backupsOf describes the Backups of an ordinal. A restore chooses the newest snapshot with the world's
// title, so a Backup of another claim hides all earlier ones.
func (s *State) backupsOf(world *claims.World, h *history) []backups.Backup {
	found := make([]backups.Backup, 0, len(h.backups))
	var hiddenUntil time.Time
	for _, object := range h.backups {
		if !countsForGroup(object) {
			continue
		}
		backup := backupOf(object, world.Name)
		backup.Obsolete = !s.repository.wasUsedBy(backuprun.OfBackup(object)) || object.Annotations[v1alpha1.AnnotationWorldTitle] != world.Title()
		if !backup.Obsolete && backup.Phase == v1alpha1.RunSucceeded && backup.Claim != world.Claim.Name {
			hiddenUntil = model.Later(hiddenUntil, backup.CompletedAt)
		}
		backup.Obsolete = backup.Obsolete || object.CreationTimestamp.Before(&world.Claim.CreationTimestamp)
		found = append(found, backup)
	}
	for i := range found {
		found[i].Obsolete = found[i].Obsolete || found[i].CompletedAt.Before(hiddenUntil)
	}
	return found
}

func backupOf(object *v1alpha1.Backup, server string) backups.Backup {
	backup := backups.Backup{
		Name: object.Name, Trigger: backups.TriggerOf(object.Name, server, object.Labels[v1alpha1.LabelBackupTrigger]),
		Phase: object.Status.Phase, Claim: object.Status.ClaimName, Members: object.Annotations[podspec.AnnotationMembers],
		Selection: object.Annotations[podspec.AnnotationSelection],
		StartedAt: model.FromAPITime(object.Status.StartedAt), CompletedAt: model.FromAPITime(object.Status.CompletedAt),
		SnapshotTime: model.FromAPITime(object.Status.SnapshotTime),
		History:      backups.History{RepositoryID: object.Status.RepositoryID, Title: object.Annotations[v1alpha1.AnnotationWorldTitle]},
	}
	if condition := apimeta.FindStatusCondition(object.Status.Conditions, v1alpha1.ConditionSucceeded); condition != nil {
		backup.Reason, backup.Message = condition.Reason, condition.Reason+": "+condition.Message
		if backup.Phase == v1alpha1.RunSucceeded {
			backup.Warning = backups.WarningIn(condition.Message)
		}
	}
	return backup
}
