// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// AnnotationMembers on a Backup holds the MembersDigest of the players that its snapshot records.
const AnnotationMembers = naming.Prefix + "members-digest"

// MembersDigest returns a hash of the players of a private world, or "" if there are none.
func MembersDigest(players []string) string {
	if len(players) == 0 {
		return ""
	}
	return shortHash(strings.Join(slices.Sorted(slices.Values(players)), " "))
}

// BuildDrill builds the drill of a world, without a name. The group owns it, and so deletes it when
// newer ones have ended.
func BuildDrill(group *v1alpha1.ServerGroup, ordinal int32, title string) *v1alpha1.Restore {
	drill := &v1alpha1.Restore{ObjectMeta: ownedMeta(KindServerGroup, group, ""), Spec: v1alpha1.RestoreSpec{
		GroupRef: v1alpha1.GroupReference{Name: group.Name}, Source: v1alpha1.RestoreSource{Ordinal: &ordinal, Title: title}, Drill: new(true),
	}}
	drill.Labels = map[string]string{naming.LabelGroup: group.Name}
	return drill
}

// BuildListing builds a drill, without a name, that lists the group's stored worlds from an ordinal on.
func BuildListing(group *v1alpha1.ServerGroup, from int32) *v1alpha1.Restore {
	listing := BuildDrill(group, from, "")
	listing.Spec.ListWorlds = new(true)
	return listing
}

// CheckPrefix returns the start of the names of a group's checks.
func CheckPrefix(group string) string { return group + "-check" }

// IsCheck reports whether a Restore is the listing with which a group checks its repository.
func IsCheck(restore *v1alpha1.Restore) bool {
	return restore.ListsWorlds() && metav1.GetControllerOfNoCopy(restore) != nil && strings.HasPrefix(restore.Name, CheckPrefix(restore.Spec.GroupRef.Name))
}

// DrilledOrdinal returns the ordinal whose newest snapshot a drill tests in the repository of its group.
// It returns false for any other Restore, which does not count for the group's status.
func DrilledOrdinal(restore *v1alpha1.Restore) (int32, bool) {
	source := restore.Spec.Source
	newest := source.Ordinal != nil && source == v1alpha1.RestoreSource{Ordinal: source.Ordinal, Title: source.Title}
	if !newest || !restore.IsDrill() || restore.ListsWorlds() || restore.FetchesFiles() || restore.Spec.Repository.SecretRef.Name != "" {
		return 0, false
	}
	return *source.Ordinal, true
}

// annotationSearch marks the listing with which a group looks for earlier worlds. It holds a digest of the repository.
const annotationSearch = naming.Prefix + "search"

func searchKey(group *v1alpha1.ServerGroup) string {
	return shortHash(string(group.UID) + group.Spec.Backup.Repository.Key())
}

// BuildSearch builds that listing. Its name follows from the ordinal and from an earlier attempt, whose UID may be empty.
func BuildSearch(group *v1alpha1.ServerGroup, from int32, after types.UID) *v1alpha1.Restore {
	search := BuildListing(group, from)
	search.Name = group.Name + "-search-" + shortHash(fmt.Sprint(searchKey(group), from, after))[:8]
	search.Annotations = map[string]string{annotationSearch: searchKey(group)}
	return search
}

// IsSearch reports whether a Restore is a result of BuildSearch.
func IsSearch(restore *v1alpha1.Restore) bool {
	return restore.ListsWorlds() && restore.Annotations[annotationSearch] != ""
}

// IsSearchOf is IsSearch for the present repository of a group.
func IsSearchOf(restore *v1alpha1.Restore, group *v1alpha1.ServerGroup) bool {
	return IsSearch(restore) && restore.Annotations[annotationSearch] == searchKey(group)
}
