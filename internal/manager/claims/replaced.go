// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func worldsOf(group *v1alpha1.ServerGroup, all []corev1.PersistentVolumeClaim) []World {
	survey := NewSurvey(group, nil, nil)
	for i := range all {
		if all[i].Namespace == group.Namespace {
			survey.AddClaim(&all[i])
		}
	}
	return survey.Worlds()
}

// keepIfNeeded takes a claim off the orphans if it may hold the only copy of a world that its group wants.
func (idx *index) keepIfNeeded(claim *Claim, object *corev1.PersistentVolumeClaim) {
	key := objectKey{claim.Namespace, claim.Group}
	group := idx.groups[key]
	if claim.State != Orphaned || IsRestoring(object) || group == nil || group.IsEphemeral() || claim.Ordinal >= replicas(group) {
		return
	}
	if need := whyNeeded(claim.Ordinal, TitleOf(object), idx.worlds[key]()); need != "" {
		claim.State, claim.Message = InService, claim.Message+"; "+need
	}
}

// whyNeeded explains why no usable claim has replaced that of an ordinal, or returns "". A claim with the
// ordinal -1 may have been that of any ordinal.
func whyNeeded(ordinal int32, title string, worlds []World) string {
	if title != "" {
		if slices.ContainsFunc(worlds, func(w World) bool { return w.Title() == title && !w.Problem.Found() }) {
			return ""
		}
		return "the group has no other usable claim for the world with the title " + title
	}
	for i := range worlds {
		if w := &worlds[i]; (ordinal < 0 || w.Ordinal == ordinal) && w.Next.Existing && w.Problem.Found() {
			return w.Name + " cannot start on claim " + w.Next.Claim
		}
	}
	return ""
}
