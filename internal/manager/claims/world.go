// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// MaxOrdinal is the highest ordinal that the API accepts.
const MaxOrdinal = 999

// World is what one ordinal of a Persistent group holds, whether it runs or rests. Only Problem depends on
// the status of the group. It shares memory with its Survey.
type World struct {
	Ordinal int32
	// Name is the name that its Server has.
	Name string
	// Assignment is the ordinal's WorldAssignment, valid or not. It may be nil.
	Assignment *v1alpha1.WorldAssignment
	// Wanted is true for an ordinal below replicas, unless it is private and has no assignment.
	Wanted bool
	// Mounted names the claim of its pod. It is empty without a pod.
	Mounted string
	// Claim is the claim that is mounted, or else NextClaim. It is nil if it does not exist.
	Claim *corev1.PersistentVolumeClaim
	// Next is the mount of its next pod. NextClaim is nil if that claim does not exist.
	Next      Mount
	NextClaim *corev1.PersistentVolumeClaim
	// Problem explains why the next pod could not start on that claim.
	Problem Problem
}

// Title returns the title of the world on Claim, or "".
func (w *World) Title() string { return TitleOf(w.Claim) }

// Members returns the players who may enter the world on Claim, if it is private.
func (w *World) Members() []string { return MembersOf(w.Claim, w.Assignment) }

// Moves reports whether the world runs, and has been given another claim.
func (w *World) Moves() bool { return w.Mounted != "" && w.Mounted != w.Next.Claim }

// Exists reports whether Claim holds the ordinal's world, so that a backup of it is one of that world.
func (w *World) Exists() bool {
	complete := w.Claim != nil && naming.GroupOfClaim(w.Claim) == w.Next.Group && !IsRestoring(w.Claim) &&
		w.Claim.Labels[naming.LabelManagedBy] == naming.ManagedBy
	return complete && (w.Mounted != "" || !w.Next.Existing || w.Problem.Reason != v1alpha1.ReasonClaimOfAnotherWorld)
}

// Survey answers which world each ordinal of a group holds. It shares memory with its input.
type Survey struct {
	group       *v1alpha1.ServerGroup
	claims      map[string]*corev1.PersistentVolumeClaim
	assignments map[int32]*v1alpha1.WorldAssignment
	mounted     map[int32]string
	// titled has the group's newest complete claim of each title.
	titled map[string]*corev1.PersistentVolumeClaim
	// leftOver has the claims that an earlier group with this name may have used, and that no ordinal uses.
	leftOver []*corev1.PersistentVolumeClaim
	// unused has the group's complete claims that no ordinal below replicas gets.
	unused []*corev1.PersistentVolumeClaim
}

// NewSurvey takes the assignments of a group, and claims that may include those of other groups. Add the
// group's Servers before you ask about a world that may run.
func NewSurvey(group *v1alpha1.ServerGroup, assignments []v1alpha1.WorldAssignment, all []corev1.PersistentVolumeClaim) *Survey {
	s := &Survey{
		group: group, claims: make(map[string]*corev1.PersistentVolumeClaim, len(all)), mounted: map[int32]string{},
		assignments: make(map[int32]*v1alpha1.WorldAssignment, len(assignments)), titled: map[string]*corev1.PersistentVolumeClaim{},
	}
	for i := range assignments {
		s.assignments[ptr.Deref(assignments[i].Spec.Ordinal, 0)] = &assignments[i]
	}
	for i := range all {
		s.AddClaim(&all[i])
	}
	return s
}

// AddClaim adds a claim of the group's namespace.
func (s *Survey) AddClaim(claim *corev1.PersistentVolumeClaim) {
	s.claims[claim.Name] = claim
	if s.isLeftOver(claim) {
		s.leftOver = append(s.leftOver, claim)
	}
	if naming.GroupOfClaim(claim) != s.group.Name || IsRestoring(claim) || claim.DeletionTimestamp != nil {
		return
	}
	if ordinal, used := s.ordinalOf(claim.Name); !used || ordinal >= replicas(s.group) {
		s.unused = append(s.unused, claim)
	}
	if title := TitleOf(claim); title != "" && isNewer(claim, s.titled[title]) {
		s.titled[title] = claim
	}
}

// AddServer adds the claim of a Server of the group that has had a pod. It ignores any other Server,
// because one without a pod follows the group's spec.
func (s *Survey) AddServer(server *v1alpha1.Server) {
	if server.Spec.GroupRef.Name == s.group.Name && server.Spec.Ordinal != nil && server.Status.PodUID != "" {
		s.mounted[*server.Spec.Ordinal] = podspec.CurrentClaim(server, nil)
	}
}

// AddPod adds the claim of a server pod, which can outlive its Server. Call it after AddServer.
func (s *Survey) AddPod(pod *corev1.Pod) {
	if group, ordinal, ok := naming.OrdinalOfDataClaim(naming.DataClaimName(pod.Name)); ok && group == s.group.Name {
		s.mounted[ordinal] = cmp.Or(podspec.WorldClaim(pod), s.mounted[ordinal])
	}
}

// ClaimTitled returns the group's newest complete claim with a title, or nil.
func (s *Survey) ClaimTitled(title string) *corev1.PersistentVolumeClaim { return s.titled[title] }

// World describes one ordinal.
func (s *Survey) World(ordinal int32) World {
	w := World{Ordinal: ordinal, Assignment: s.assignments[ordinal], Mounted: s.mounted[ordinal], Next: MountOf(s.group, ordinal)}
	w.Name, w.Wanted = w.Next.Server, ordinal < replicas(s.group) && (w.Assignment != nil || !s.group.HasPrivateWorlds())
	w.Claim, w.NextClaim = s.claims[cmp.Or(w.Mounted, w.Next.Claim)], s.claims[w.Next.Claim]
	w.Problem = cmp.Or(w.Next.Check(w.NextClaim), s.checkIdentity(&w))
	if w.Next.Existing || w.Moves() {
		w.Problem = cmp.Or(w.Problem, CheckVolume(w.NextClaim))
	}
	if w.Wanted && w.Mounted != w.Next.Claim && !w.Problem.Found() {
		w.Problem = s.CheckOthers(&w, cmp.Or(w.Assignment, &v1alpha1.WorldAssignment{}).Spec.Title)
	}
	return w
}

// checkIdentity finds out whether the next pod would run another world than its players expect.
func (s *Survey) checkIdentity(w *World) Problem {
	switch {
	case !s.group.HasPrivateWorlds():
		return CheckTitle(w.NextClaim, "")
	case w.Assignment == nil:
		return Problem{}
	}
	holder := s.titled[w.Assignment.Spec.Title]
	if holder == nil || w.NextClaim != nil && TitleOf(w.NextClaim) == TitleOf(holder) {
		return CheckTitle(w.NextClaim, w.Assignment.Spec.Title)
	}
	remedy := fmt.Sprintf("Put {ordinal: %d, name: %s} into storage.existingClaims", w.Ordinal, holder.Name)
	if ordinal, used := s.ordinalOf(holder.Name); used && ordinal == w.Ordinal {
		remedy = fmt.Sprintf("Remove ordinal %d from storage.existingClaims", ordinal)
	} else if used && s.assignments[ordinal] == nil {
		remedy = fmt.Sprintf("Write the WorldAssignment with ordinal %d", ordinal)
	}
	if w.NextClaim == nil {
		return Problem{v1alpha1.ReasonDuplicateTitle, fmt.Sprintf("claim %s already holds the world with the WorldAssignment's title, so a new world is not created. %s", holder.Name, remedy)}
	}
	return Problem{v1alpha1.ReasonClaimOfAnotherWorld, fmt.Sprintf(
		"claim %s holds another world, and the world with the WorldAssignment's title is on claim %s. %s", w.Next.Claim, holder.Name, remedy)}
}

// ordinalOf returns the ordinal that names a claim in storage.existingClaims, or that it is named after.
func (s *Survey) ordinalOf(claim string) (int32, bool) {
	for _, entry := range s.group.Spec.Storage.ExistingClaims {
		if entry.Name == claim {
			return ptr.Deref(entry.Ordinal, 0), true
		}
	}
	group, ordinal, ok := naming.OrdinalOfDataClaim(claim)
	return ordinal, ok && group == s.group.Name && ordinal <= MaxOrdinal
}

// Worlds describes the ordinals below replicas, and the higher ones that have a claim or a pod, in order.
func (s *Survey) Worlds() []World {
	var ordinals []int32
	for ordinal := range replicas(s.group) {
		ordinals = append(ordinals, ordinal)
	}
	for ordinal := range s.mounted {
		ordinals = append(ordinals, ordinal)
	}
	for name := range s.claims {
		if ordinal, ok := s.ordinalOf(name); ok {
			ordinals = append(ordinals, ordinal)
		}
	}
	slices.Sort(ordinals)
	ordinals = slices.Compact(ordinals)
	worlds := make([]World, len(ordinals))
	for i, ordinal := range ordinals {
		worlds[i] = s.World(ordinal)
	}
	return worlds
}
