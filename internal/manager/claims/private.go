// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// TitleOf returns the title of the private world on a claim, or "".
func TitleOf(claim *corev1.PersistentVolumeClaim) string {
	return claim.Annotations[v1alpha1.AnnotationWorldTitle]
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
		remedy = "holds a private world, and the group has no spec.privateWorlds. Set that field, or open the world to all players by removing the claim's annotation "
	case TitleOf(claim) == "":
		remedy = "holds a world without a title. Use another ordinal, or hand the world over by putting the assignment's title into the claim's annotation "
	default:
		remedy = "holds a world with another title. Use another ordinal, or write the WorldAssignment again with the title in the claim's annotation "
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

// NewPool checks the assignments of a group against the claims of its namespace.
func NewPool(group *v1alpha1.ServerGroup, assignments []v1alpha1.WorldAssignment, all []corev1.PersistentVolumeClaim) Pool {
	byName := make(map[string]*corev1.PersistentVolumeClaim, len(all))
	for i := range all {
		byName[all[i].Name] = &all[i]
	}
	entries := make([]poolEntry, len(assignments))
	for i := range assignments {
		ordinal := ptr.Deref(assignments[i].Spec.Ordinal, 0)
		entries[i] = poolEntry{&assignments[i], ordinal, byName[claimOf(group, ordinal)], Problem{}}
	}
	checkEntries(group, entries)
	slices.SortFunc(entries, func(a, b poolEntry) int { return cmp.Compare(a.ordinal, b.ordinal) })
	var pool Pool
	assigned := make(map[int32]bool, len(entries))
	for _, entry := range entries {
		assigned[entry.ordinal] = true
		if entry.problem.Found() {
			pool.Invalid = append(pool.Invalid, Problem{entry.problem.Reason, "WorldAssignment " + entry.Name + ": " + entry.problem.Message})
		} else {
			pool.Valid = append(pool.Valid, entry.WorldAssignment)
		}
	}
	for ordinal := range replicas(group) {
		switch {
		case assigned[ordinal]:
		case byName[defaultClaim(group.Name, ordinal)] != nil || podspec.ExistingClaimOf(group, &ordinal).Name != "":
			pool.Kept++
		case !slices.Contains(group.Spec.StoppedOrdinals, ordinal):
			pool.Free = append(pool.Free, ordinal)
		}
	}
	return pool
}

// poolEntry is an assignment with the claim of its ordinal, which may be nil.
type poolEntry struct {
	*v1alpha1.WorldAssignment
	ordinal int32
	claim   *corev1.PersistentVolumeClaim
	problem Problem
}

// checkEntries sets the problems. Of several assignments with one title, the one that has a world keeps
// the title, or else the oldest.
func checkEntries(group *v1alpha1.ServerGroup, entries []poolEntry) {
	slices.SortFunc(entries, func(a, b poolEntry) int {
		return cmp.Or(model.FalseFirst(a.claim == nil, b.claim == nil), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.ordinal, b.ordinal))
	})
	holders := make(map[string]string, len(entries))
	for i := range entries {
		entry := &entries[i]
		switch title := entry.Spec.Title; {
		case !group.HasPrivateWorlds():
			entry.problem = Problem{v1alpha1.ReasonNoPrivateWorlds, "it keeps nobody out, because the group has no spec.privateWorlds. Set that field, or delete it"}
		case entry.ordinal >= replicas(group):
			entry.problem = Problem{v1alpha1.ReasonOrdinalOutOfRange, fmt.Sprintf("its ordinal is not below spec.replicas, which is %d. Raise replicas", replicas(group))}
		case CheckTitle(entry.claim, title).Found():
			entry.problem = CheckTitle(entry.claim, title)
		case holders[title] != "":
			entry.problem = Problem{v1alpha1.ReasonDuplicateTitle, "WorldAssignment " + holders[title] + " has the same title. Delete one of them"}
		default:
			holders[title] = entry.Name
		}
	}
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
