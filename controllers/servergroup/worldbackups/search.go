// SPDX-License-Identifier: Apache-2.0

package worldbackups

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// searchRetryDelay is the pause after a listing has failed.
const searchRetryDelay = time.Minute

// search is the next step of the listings that look for the earlier worlds of ordinals without a claim.
type search struct {
	// create may be nil.
	create  *v1alpha1.Restore
	remove  []*v1alpha1.Restore
	retryAt time.Time
}

// Search gives the repository's answer to the ordinals that wait for it, and plans a listing for the others.
func (s *State) Search(ctx context.Context, reader client.Reader, ordinals []losses.Observed) error {
	var waiting []int32
	for i := range ordinals {
		if ordinals[i].NeedsListing() && !claims.IsRecovering(s.Group) {
			waiting = append(waiting, int32(i))
		}
	}
	listings := s.currentListings(waiting)
	if len(waiting) == 0 {
		return nil
	}
	isEmpty, err := s.hasNoVolume(ctx, reader)
	open := slices.DeleteFunc(waiting, func(ordinal int32) bool {
		answer := losses.NotInRepository
		if !isEmpty {
			answer = answerOf(listings, ordinal)
		}
		ordinals[ordinal].World.Earlier = answer
		return answer != losses.Unlisted
	})
	if len(open) > 0 {
		s.planListing(listings, open[0])
	}
	return err
}

// currentListings plans the removal of the others. An answer is kept only until the group's status has it.
func (s *State) currentListings(waiting []int32) []*v1alpha1.Restore {
	var listings []*v1alpha1.Restore
	for i := range s.restores {
		switch restore := &s.restores[i]; {
		case !podspec.IsSearch(restore):
		case len(waiting) > 0 && podspec.IsSearchOf(restore, s.Group):
			listings = append(listings, restore)
		default:
			s.search.remove = append(s.search.remove, restore)
		}
	}
	return listings
}

// hasNoVolume reports whether the repository is on a claim that still waits for a new volume. A listing would
// bind that claim to its own node, where the world may not run.
func (s *State) hasNoVolume(ctx context.Context, reader client.Reader) (bool, error) {
	name := s.Group.Spec.Backup.Repository.ClaimName
	if name == "" {
		return false, nil
	}
	claim, err := live.Claim(ctx, reader, s.Group.Namespace, name)
	return claim != nil && claim.Status.Phase != corev1.ClaimBound && isUnused(claim, nil, nil), err
}

// answerOf reads the pages. Each lists all worlds from its first ordinal to its last one, or is empty at the end.
func answerOf(listings []*v1alpha1.Restore, ordinal int32) losses.Earlier {
	for _, listing := range listings {
		worlds := listing.Status.Worlds
		at := slices.IndexFunc(worlds, func(world v1alpha1.StoredWorld) bool { return *world.Ordinal >= ordinal })
		switch {
		case listing.Status.Phase != v1alpha1.RunSucceeded, *listing.Spec.Source.Ordinal > ordinal, at < 0 && len(worlds) > 0:
		case at >= 0 && *worlds[at].Ordinal == ordinal && worlds[at].Title == "":
			return losses.InRepository
		default:
			return losses.NotInRepository
		}
	}
	return losses.Unlisted
}

// planListing keeps the last failure until the next attempt has ended, so that the Server goes on quoting it.
func (s *State) planListing(listings []*v1alpha1.Restore, from int32) {
	var failed *v1alpha1.Restore
	for _, listing := range listings {
		switch phase := listing.Status.Phase; {
		case !phase.Ended():
			return
		case phase == v1alpha1.RunSucceeded:
		case failed == nil:
			failed = listing
		case failed.Status.CompletedAt.Before(listing.Status.CompletedAt):
			s.search.remove, failed = append(s.search.remove, failed), listing
		default:
			s.search.remove = append(s.search.remove, listing)
		}
	}
	var after types.UID
	if failed != nil {
		after, s.search.retryAt = failed.UID, model.FromAPITime(failed.Status.CompletedAt).Add(searchRetryDelay)
	}
	if !s.Now.Before(s.search.retryAt) {
		s.search.create = podspec.BuildSearch(s.Group, from, after)
	}
}

func (w Writer) actOnSearch(ctx context.Context, s *State) result.Outcome {
	var errs []error
	for _, listing := range s.search.remove {
		errs = append(errs, kube.DeleteChild(ctx, w.Client, listing))
	}
	if listing := s.search.create; listing != nil {
		errs = append(errs, kube.Wrap(client.IgnoreAlreadyExists(w.Client.Create(ctx, listing, w.Owner)), "create Restore %s", listing.Name))
	}
	if err := errors.Join(errs...); err != nil || !s.Now.Before(s.search.retryAt) {
		return result.FromError(err)
	}
	return result.Wait(s.search.retryAt.Sub(s.Now), "", "")
}
