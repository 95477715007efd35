// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// unknownClaim stands for the UID of a claim that was lost before the group had records.
const unknownClaim = "-"

// observeRecords reads status.integrity. Before a claim counts as gone, it asks the API server, because the
// cache also lacks a claim that has only lost its label.
func (r Observer) observeRecords(ctx context.Context, s *State) error {
	s.records = losses.Load(s.Group.Status.Integrity, string(s.Group.UID), s.replicas())
	suspect := false
	for i := range s.replicas() {
		world, record := &s.Worlds[i], &s.records[i]
		if s.Group.Status.Integrity.GroupUID == "" && claims.WorldStatus(s.Group, world.Ordinal).Claim == v1alpha1.WorldClaimLost && s.isLost(world) {
			*record = losses.Record{Title: titleOf(world), Place: placeOf(world), Claim: unknownClaim}
		}
		suspect = suspect || seemsNewlyGone(world, record)
	}
	if !suspect {
		return nil
	}
	var list corev1.PersistentVolumeClaimList
	if err := r.Live.List(ctx, &list, client.InNamespace(s.Group.Namespace)); err != nil {
		return fmt.Errorf("list the claims of namespace %s: %w", s.Group.Namespace, err)
	}
	s.liveClaims = make(map[string]*corev1.PersistentVolumeClaim, len(list.Items))
	for i := range list.Items {
		s.liveClaims[list.Items[i].Name] = &list.Items[i]
	}
	return nil
}

func (s *State) replicas() int { return int(ptr.Deref(s.Group.Spec.Replicas, 0)) }

// seemsNewlyGone reports whether the cache lacks the claim that a record describes.
func seemsNewlyGone(world *claims.World, record *losses.Record) bool {
	return world.Wanted && world.Claim == nil && record.Claim != "" && record.Loss != v1alpha1.ReasonClaimLost &&
		(world.Moves() || placeOf(world) == record.Place)
}

// DescribeLosses returns each record with what is known about its world. backups has the last Backup that
// has measured each claim, by its name.
func (s *State) DescribeLosses(backups map[string]*v1alpha1.Backup) []losses.Observed {
	acknowledged := map[int]bool{}
	for _, loss := range s.Group.Status.Integrity.Losses {
		acknowledged[int(ptr.Deref(loss.Ordinal, -1))] = losses.IsAcknowledged(s.Group.Annotations, loss)
	}
	env := podspec.EnvOf(&s.Group.Spec)
	resets, mods := env.ResetsWorld() || s.Group.Annotations[v1alpha1.AnnotationWorldResets] == "true", serverspec.ModsOf(env).Digest()
	ordinals := make([]losses.Observed, len(s.records))
	for i, record := range s.records {
		o := &ordinals[i]
		if o.Record, o.Use = record, s.useOf(i); o.Use == losses.Wanted {
			o.World = s.describeForLosses(&s.Worlds[i], backups)
			// The cache lacks a claim that has only lost its label.
			if s.liveClaims[s.Worlds[i].Next.Claim] == nil {
				o.World.Earlier = s.survey.Earlier(&s.Worlds[i], record)
			}
		}
		o.World.Acknowledged, o.World.Resets, o.World.Mods = acknowledged[i], resets, mods
	}
	return ordinals
}

func (s *State) useOf(ordinal int) losses.Use {
	switch {
	case s.Group.HasPrivateWorlds() && !s.assignmentsKnown:
		return losses.Undecided
	case ordinal >= s.replicas():
		return losses.AboveReplicas
	case !s.Worlds[ordinal].Wanted:
		return losses.Unwanted
	case s.Worlds[ordinal].Problem.Reason == v1alpha1.ReasonNewerWorldExists:
		return losses.Undecided
	}
	return losses.Wanted
}

func titleOf(world *claims.World) string {
	if world.Assignment == nil {
		return ""
	}
	return worldmark.Digest(world.Assignment.Spec.Title)
}

func placeOf(world *claims.World) string {
	if world.Moves() {
		return ""
	}
	return worldmark.Digest(path.Join(world.Next.Claim, world.Next.SubPath))
}

func (s *State) describeForLosses(world *claims.World, backups map[string]*v1alpha1.Backup) losses.World {
	seen := losses.World{Title: titleOf(world), Place: placeOf(world), Chosen: world.Next.Existing}
	claim := cmp.Or(world.Claim, s.liveClaims[cmp.Or(world.Mounted, world.Next.Claim)])
	if claim == nil {
		return seen
	}
	seen.State, seen.Claim, seen.CreatedAt = stateOf(claim, world), worldmark.Digest(string(claim.UID)), claim.CreationTimestamp.Time
	// Without its pod, a Server may describe a claim that has since been replaced.
	if object, server := s.Find(world.Name); object != nil && s.Pods[types.UID(object.Status.PodUID)] != nil {
		seen.Running, seen.Outdated = object.Status.Content, world.Next.Existing && server.Spec == model.SpecOld
		seen.Pod, seen.OffClaim = worldmark.Digest(object.Status.PodUID), server.Disk.OffClaim
		if podstatus.Finished(s.Pods[types.UID(object.Status.PodUID)]) {
			seen.Pod = ""
		}
		if seen.State == losses.Blank && object.Status.Phase == v1alpha1.ServerReady {
			seen.State = losses.InUse
		}
		if object.Status.ReadySince != nil {
			seen.ReadyServerAt = object.CreationTimestamp.Time
		}
	}
	if backup := backups[claim.Name]; backup != nil && !backup.Status.StartedAt.Before(&claim.CreationTimestamp) {
		seen.BackedUp, seen.BackupAt = backup.Status.Content, backup.Status.StartedAt.Time
		seen.EarlierTerrain, seen.GroupCreatedAt = backup.Status.EarlierTerrainBytes, s.Group.CreationTimestamp.Time
	}
	return seen
}

func stateOf(claim *corev1.PersistentVolumeClaim, world *claims.World) losses.ClaimState {
	switch {
	case claim.Status.Phase == corev1.ClaimLost, claim.DeletionTimestamp != nil && world.Mounted == "":
		return losses.Gone
	case claims.IsRestoring(claim):
		return losses.Blank
	case claims.IsFromRestore(claim):
		return losses.Restored
	case claim.Status.Phase == corev1.ClaimBound:
		return losses.InUse
	}
	return losses.Blank
}

// reportLosses sets the condition WorldsIntact, and returns status.integrity.
func (s *State) reportLosses(conditions *status.Conditions, records []losses.Record) v1alpha1.WorldIntegrity {
	integrity := losses.Status(records, string(s.Group.UID))
	lost := losses.Reported(s.Group, integrity.Losses)
	if len(lost) == 0 {
		s.reportUnusedClaims(conditions)
		return integrity
	}
	// The oldest loss gives the reason, so that a further one does not look like its end.
	first := slices.MinFunc(lost, func(a, b v1alpha1.WorldLoss) int { return a.Time.Compare(b.Time.Time) })
	message := claims.DescribeLoss(s.Group, first)
	if earlier := s.survey.CheckEarlier(&s.Worlds[*first.Ordinal], records[*first.Ordinal]); earlier.Found() {
		message = earlier.Message
		if first.Reason == v1alpha1.ReasonClaimLost {
			message = "a claim was deleted or replaced (noticed at " + model.FormatTime(first.Time.Time) + "). " + message
		}
	}
	if len(lost) > 1 {
		names := make([]string, len(lost))
		for i, loss := range lost {
			names[i] = naming.PersistentServerName(s.Group.Name, *loss.Ordinal)
		}
		message = fmt.Sprintf("%d worlds are lost (%s). First, %s", len(names), shorten.Join(names, maxListedServers), message)
	}
	conditions.False(v1alpha1.ConditionWorldsIntact, first.Reason, message)
	return integrity
}

// reportUnusedClaims names the worlds whose games keep their data somewhere else.
func (s *State) reportUnusedClaims(conditions *status.Conditions) {
	var names []string
	for i := range s.Servers {
		if s.Servers[i].Disk.OffClaim {
			names = append(names, s.Servers[i].Name)
		}
	}
	if len(names) > 0 {
		conditions.False(v1alpha1.ConditionWorldsIntact, v1alpha1.ReasonWorldNotOnClaim, fmt.Sprintf(
			"the game of %s has written nothing to its claim, so only its pod has its world, and the operator does not replace that pod. Copy the world "+
				"out of it: kubectl cp -n %s -c server %s:FOLDER world. Then set server.dataDir to the folder in which the game runs, and restart the "+
				"server with --force-stop. If the game keeps no world, annotate the group with %s=true",
			shorten.Join(names, maxListedServers), s.Group.Namespace, names[0], v1alpha1.AnnotationWorldResets))
	}
}
