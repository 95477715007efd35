// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// isLeftOver reports whether a claim was restored for, or handed over to, an earlier group with this name,
// and is now without an ordinal.
func (s *Survey) isLeftOver(claim *corev1.PersistentVolumeClaim) bool {
	if claim.Labels[v1alpha1.LabelWorldOf] != s.group.Name || claim.Labels[naming.LabelManagedBy] != naming.ManagedBy || IsRestoring(claim) ||
		claim.DeletionTimestamp != nil || !claim.CreationTimestamp.Before(&s.group.CreationTimestamp) {
		return false
	}
	_, used := s.ordinalOf(claim.Name)
	return !used
}

// CheckOthers finds out whether another claim, or the repository, has a better world than the one that the next pod of an
// ordinal would open. title is that of a private world.
func (s *Survey) CheckOthers(w *World, title string) Problem {
	if w.NextClaim != nil && len(s.leftOver) == 0 {
		return Problem{}
	}
	record := losses.RecordOf(s.group, w.Ordinal)
	return cmp.Or(s.CheckEarlier(w, record), s.checkNewer(w, record, title))
}

// checkNewer keeps a recreated group from opening an older world, because its manifest lacks a later change of
// storage.existingClaims. It applies until the group has a record of the ordinal.
func (s *Survey) checkNewer(w *World, record losses.Record, title string) Problem {
	if record.Claim != "" || record.Afresh || w.Next.Existing && w.Next.Claim == naming.DataClaimName(w.Next.Server) {
		return Problem{}
	}
	var newest *corev1.PersistentVolumeClaim
	for _, claim := range s.leftOver {
		if TitleOf(claim) != title || !s.mayBeFor(claim.Name, w.Ordinal, record.Unchecked) || !mayBeNewer(claim, w) {
			continue
		}
		if isNewer(claim, newest) {
			newest = claim
		}
	}
	if newest == nil {
		return Problem{}
	}
	return Problem{v1alpha1.ReasonNewerWorldExists, describeNewer(w, newest.Name)}
}

// mayBeNewer compares the ages only for a restored claim. One that was handed over may have been created long before its use.
func mayBeNewer(claim *corev1.PersistentVolumeClaim, w *World) bool {
	if !IsFromRestore(claim) || w.NextClaim == nil {
		return !w.Next.Existing
	}
	return !claim.CreationTimestamp.Before(&w.NextClaim.CreationTimestamp)
}

// mayBeFor compares an ordinal with the one in a name such as survival-0-restored-x7k2. A claim that names none
// can only be meant for an ordinal that the group has had from its beginning.
func (s *Survey) mayBeFor(claim string, ordinal int32, fromBeginning bool) bool {
	rest, found := strings.CutPrefix(claim, s.group.Name+"-")
	number, _, _ := strings.Cut(rest, "-")
	if named, err := strconv.ParseInt(number, 10, 32); found && err == nil && named <= MaxOrdinal {
		return int32(named) == ordinal
	}
	return fromBeginning
}

func describeNewer(w *World, newer string) string {
	entry := func(claim string) string {
		return fmt.Sprintf("put {ordinal: %d, name: %s} into storage.existingClaims", w.Ordinal, claim)
	}
	other := entry(w.Next.Claim)
	if w.Next.Existing || w.NextClaim == nil {
		other = fmt.Sprintf("take the other claim from the group: kubectl label pvc %s -n %s %s-", newer, w.Next.Namespace, v1alpha1.LabelWorldOf)
	}
	return fmt.Sprintf("claim %s is left from an earlier group with this name, and may hold a newer world than claim %s, so %s does not start. "+
		"To continue on %[1]s, %[4]s. To start on %[2]s, %[5]s", newer, w.Next.Claim, w.Next.Server, entry(newer), other)
}
