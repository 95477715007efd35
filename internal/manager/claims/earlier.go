// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// Earlier returns what the claims and the spec show about an earlier world of an ordinal.
func (s *Survey) Earlier(w *World, record losses.Record) losses.Earlier {
	switch {
	case w.NextClaim != nil || w.Next.Existing || s.group.HasPrivateWorlds():
		return losses.HasClaim
	case s.earlierClaim(w, record) != nil:
		return losses.OnClaim
	case s.group.Spec.Backup.Repository.SecretRef.Name == "":
		return losses.NoRepository
	}
	return losses.Unlisted
}

// earlierClaim returns the unused claim that an ordinal has had, or else the newest one that was meant for it, or nil.
func (s *Survey) earlierClaim(w *World, record losses.Record) *corev1.PersistentVolumeClaim {
	var newest *corev1.PersistentVolumeClaim
	for _, claim := range s.unused {
		if claim.Name == w.Mounted || worldmark.Digest(string(claim.UID)) == record.Claim {
			return claim
		}
		isLeft := record.Unchecked && record.Claim == "" && s.isLeftOver(claim)
		_, _, isDefault := naming.OrdinalOfDataClaim(claim.Name)
		if !isDefault && TitleOf(claim) == "" && s.mayBeFor(claim.Name, w.Ordinal, isLeft) && isNewer(claim, newest) {
			newest = claim
		}
	}
	return newest
}

func isNewer(claim, other *corev1.PersistentVolumeClaim) bool {
	return other == nil || cmp.Or(claim.CreationTimestamp.Compare(other.CreationTimestamp.Time), cmp.Compare(claim.Name, other.Name)) > 0
}

// CheckEarlier keeps an ordinal from getting an empty world while an earlier one is known.
func (s *Survey) CheckEarlier(w *World, record losses.Record) Problem {
	var where, command string
	switch earlier := s.Earlier(w, record); {
	case record.Afresh:
		return Problem{}
	case earlier == losses.OnClaim:
		name := s.earlierClaim(w, record).Name
		where = fmt.Sprintf("claim %s has its earlier world. Put {ordinal: %d, name: %[1]s} into storage.existingClaims of your manifest, "+
			"with the subPath that it may have had", name, w.Ordinal)
		command = "kubectl patch servergroup " + s.group.Name + " " + s.patchWith(v1alpha1.ExistingClaim{Ordinal: &w.Ordinal, Name: name})
	case earlier == losses.Unlisted && record.Stored:
		where, command = "the group's repository has its earlier world", "kubectl spawnery recover "+s.group.Name
	default:
		return Problem{}
	}
	return Problem{v1alpha1.ReasonEarlierWorldExists, fmt.Sprintf("%s does not get an empty world, because %s. To continue with that world, run: %s -n %s; "+
		"to start with an empty one, run: kubectl spawnery acknowledge-loss %[1]s -n %[4]s", w.Next.Server, where, command, s.group.Namespace)}
}

// patchWith returns the quoted patch that adds an entry to storage.existingClaims.
func (s *Survey) patchWith(entry v1alpha1.ExistingClaim) string {
	if len(s.group.Spec.Storage.ExistingClaims) > 0 {
		// Strings and numbers can always be encoded.
		patch, _ := json.Marshal([]any{map[string]any{"op": "add", "path": "/spec/storage/existingClaims/-", "value": entry}})
		return "--type json -p '" + string(patch) + "'"
	}
	patch, _ := json.Marshal(map[string]any{"spec": map[string]any{"storage": map[string]any{"existingClaims": []any{entry}}}})
	return "--type merge -p '" + string(patch) + "'"
}

// AwaitSearch describes the wait of an ordinal for the repository's answer. restores are those of the group.
func AwaitSearch(group *v1alpha1.ServerGroup, server string, restores []v1alpha1.Restore) Problem {
	problem := Problem{v1alpha1.ReasonCheckingRepository, server + " has no claim, so the group's repository is searched for its earlier world"}
	for i := range restores {
		search := &restores[i]
		result := cmp.Or(apimeta.FindStatusCondition(search.Status.Conditions, v1alpha1.ConditionSucceeded), &metav1.Condition{})
		isRoutine := slices.Contains([]string{"", v1alpha1.ReasonQueued, v1alpha1.ReasonPodStarting, v1alpha1.ReasonRunning}, result.Reason)
		if podspec.IsSearchOf(search, group) && !isRoutine && search.Status.Phase != v1alpha1.RunSucceeded {
			problem = Problem{v1alpha1.ReasonRepositoryUnreadable, fmt.Sprintf("%s has no claim, and the repository that may have its earlier world "+
				"cannot be read. %s: %s. The operator keeps trying. To start with an empty world anyway, remove spec.backup until it has started",
				server, result.Reason, strings.TrimSuffix(result.Message, "."))}
		}
	}
	return problem
}
