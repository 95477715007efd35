// SPDX-License-Identifier: Apache-2.0

package losses

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// Earlier is what is known about an earlier world of an ordinal whose next pod would get a new, empty claim.
type Earlier int

const (
	// HasClaim means that the next pod needs no new claim, or that the world is private.
	HasClaim Earlier = iota
	// NoRepository means that no claim has an earlier world, and that the group has no repository.
	NoRepository
	// OnClaim means that another claim has one.
	OnClaim
	// Unlisted means that the repository has not answered since the record was written.
	Unlisted
	// InRepository and NotInRepository are its answers.
	InRepository
	NotInRepository
)

// NeedsListing reports whether an ordinal waits for the repository's answer.
func (o *Observed) NeedsListing() bool {
	return o.World.Earlier == Unlisted && !o.Record.Stored && !o.Record.Afresh && !o.World.Acknowledged
}

// followEarlier reports whether an empty world would take the place of an earlier one.
func (r *Record) followEarlier(w World) bool {
	switch w.Earlier {
	case HasClaim:
		// A claim that is being deleted, or has no volume yet, may still give way to a new one.
		r.Stored, r.Afresh = false, r.Afresh && w.State < InUse
	case NoRepository:
		r.Stored = false
	case InRepository:
		r.Stored = true
	case NotInRepository:
		r.Afresh = true
	case OnClaim, Unlisted:
	}
	return !r.Afresh && (r.Stored || w.Earlier == OnClaim)
}

// FreshStarts returns the ordinals that may get an empty world by a group's status.
func FreshStarts(group *v1alpha1.ServerGroup) []int {
	var ordinals []int
	for ordinal, packed := range group.Status.Integrity.Records {
		if unpack(packed).Afresh {
			ordinals = append(ordinals, ordinal)
		}
	}
	return ordinals
}
