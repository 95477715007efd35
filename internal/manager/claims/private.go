// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// TitleOf returns the title of the private world on a claim, or "". claim may be nil.
func TitleOf(claim *corev1.PersistentVolumeClaim) string {
	if claim == nil {
		return ""
	}
	return claim.Annotations[v1alpha1.AnnotationWorldTitle]
}

// MembersOf returns the players of an assignment if the claim holds its world. Both may be nil.
func MembersOf(claim *corev1.PersistentVolumeClaim, assignment *v1alpha1.WorldAssignment) []string {
	if assignment == nil || assignment.Spec.Title != TitleOf(claim) {
		return nil
	}
	return assignment.Spec.Players
}

// CheckTitle finds out whether a claim holds another world than the one with the title. The title is ""
// for a world that is not private. claim may be nil. An assignment can be deleted, written again or
// restored from an old backup, so only the claim says whose world it holds.
func CheckTitle(claim *corev1.PersistentVolumeClaim, title string) Problem {
	var remedy string
	switch {
	case claim == nil || TitleOf(claim) == title:
		return Problem{}
	case title == "":
		remedy = "holds a private world, but the group has no spec.privateWorlds. Set that field, or open the world to all players by removing the claim's annotation "
	case TitleOf(claim) == "":
		remedy = "holds a world without a title. Use another ordinal, or, to use this world, copy the WorldAssignment's title to the claim's annotation "
	default:
		remedy = "holds a world whose title differs from the title in the WorldAssignment. Use another ordinal, or recreate the WorldAssignment with the title that is stored in the claim's annotation "
	}
	return Problem{v1alpha1.ReasonClaimOfAnotherWorld, "claim " + claim.Name + " " + remedy + v1alpha1.AnnotationWorldTitle}
}

// Pool is the state of the private worlds of one group. It shares memory with its input.
type Pool struct {
	// Valid has the assignments that give their players a world, by ordinal.
	Valid []*v1alpha1.WorldAssignment
	// Invalid has the problem of each other assignment, by ordinal.
	Invalid []Problem
	// Free has the ordinals that have neither an assignment nor a claim and are not stopped, lowest first.
	Free []int32
	// Kept is the number of ordinals that have a claim and no assignment.
	Kept int
}

// Pool checks the group's assignments.
func (s *Survey) Pool() Pool {
	var pool Pool
	problems := s.checkAssignments()
	for _, ordinal := range slices.Sorted(maps.Keys(s.assignments)) {
		if assignment, problem := s.assignments[ordinal], problems[ordinal]; problem.Found() {
			pool.Invalid = append(pool.Invalid, Problem{problem.Reason, "WorldAssignment " + assignment.Name + ": " + problem.Message})
		} else {
			pool.Valid = append(pool.Valid, assignment)
		}
	}
	for ordinal := range replicas(s.group) {
		if s.assignments[ordinal] != nil {
			continue
		}
		switch next := MountOf(s.group, ordinal); {
		case next.Existing || s.claims[next.Claim] != nil:
			pool.Kept++
		case !slices.Contains(s.group.Spec.StoppedOrdinals, ordinal):
			pool.Free = append(pool.Free, ordinal)
		}
	}
	return pool
}

// checkAssignments returns the problems by ordinal. A world that runs is judged by the claim that it
// runs on, so a wrong entry in storage.existingClaims does not stop it. Of several assignments with one
// title, the one that has a world keeps the title, or else the oldest.
func (s *Survey) checkAssignments() map[int32]Problem {
	worlds := make([]*World, 0, len(s.assignments))
	for ordinal := range s.assignments {
		worlds = append(worlds, new(s.World(ordinal)))
	}
	slices.SortFunc(worlds, func(a, b *World) int {
		return cmp.Or(model.FalseFirst(a.Claim == nil, b.Claim == nil),
			a.Assignment.CreationTimestamp.Compare(b.Assignment.CreationTimestamp.Time), cmp.Compare(a.Ordinal, b.Ordinal))
	})
	problems, holders := map[int32]Problem{}, make(map[string]string, len(worlds))
	for _, w := range worlds {
		if problem := s.checkAssignment(w, holders[w.Assignment.Spec.Title]); problem.Found() {
			problems[w.Ordinal] = problem
		} else {
			holders[w.Assignment.Spec.Title] = w.Assignment.Name
		}
	}
	return problems
}

// checkAssignment takes the name of a valid assignment with the same title, or "".
func (s *Survey) checkAssignment(w *World, holder string) Problem {
	mismatch := CheckTitle(w.Claim, w.Assignment.Spec.Title)
	switch {
	case !s.group.HasPrivateWorlds():
		return Problem{v1alpha1.ReasonNoPrivateWorlds, "the group has no spec.privateWorlds, so the group does not create servers. Set that field, or delete the assignment"}
	case !w.Wanted:
		return Problem{v1alpha1.ReasonOrdinalOutOfRange, fmt.Sprintf("the assignment's ordinal must be less than spec.replicas, which is %d. Raise replicas", replicas(s.group))}
	case holder != "" && !mismatch.Found():
		return Problem{v1alpha1.ReasonDuplicateTitle, "WorldAssignment " + holder + " has the same title. Delete one of the two assignments"}
	case w.Mounted != "", w.Next.Existing && w.NextClaim == nil:
		return mismatch
	}
	return s.checkIdentity(w)
}

// OrdinalTitled returns the ordinal whose assignment has a title, or nil. An assignment on the claim of
// another world does not count. One that only waits for its claim does.
func (s *Survey) OrdinalTitled(title string) *int32 {
	var found *int32
	for _, ordinal := range slices.Sorted(maps.Keys(s.assignments)) {
		if s.assignments[ordinal].Spec.Title != title {
			continue
		}
		if w := s.World(ordinal); w.Title() == title {
			return &ordinal
		} else if w.Claim == nil {
			found = cmp.Or(found, &ordinal)
		}
	}
	return found
}

// Titles returns the titles of the valid assignments, by ordinal.
func (p *Pool) Titles() map[int]string {
	titles := make(map[int]string, len(p.Valid))
	for _, assignment := range p.Valid {
		titles[int(ptr.Deref(assignment.Spec.Ordinal, 0))] = assignment.Spec.Title
	}
	return titles
}

// WorldOf converts an assignment for the channel. The two share the list of players.
func WorldOf(assignment *v1alpha1.WorldAssignment) *agentv1alpha1.PrivateWorld {
	spec := &assignment.Spec
	return &agentv1alpha1.PrivateWorld{Name: assignment.Name, Group: spec.GroupRef.Name, Title: spec.Title, Players: spec.Players}
}
