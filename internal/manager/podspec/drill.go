// SPDX-License-Identifier: Apache-2.0

package podspec

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// BuildDrill builds the drill of a world, without a name. The group owns it, and so deletes it when
// newer ones have ended.
func BuildDrill(group *v1alpha1.ServerGroup, ordinal int32) *v1alpha1.Restore {
	drill := &v1alpha1.Restore{ObjectMeta: ownedMeta(KindServerGroup, group, ""), Spec: v1alpha1.RestoreSpec{
		GroupRef: v1alpha1.GroupReference{Name: group.Name}, Source: v1alpha1.RestoreSource{Ordinal: &ordinal}, Drill: new(true),
	}}
	drill.Labels = map[string]string{LabelGroup: group.Name}
	return drill
}

// DrillsWorld reports whether a Restore is a drill of the newest snapshot of an ordinal, in the
// repository of its group. Only such a drill counts for the group's status.
func DrillsWorld(restore *v1alpha1.Restore, ordinal int32) bool {
	source := restore.Spec.Source
	newest := source.Ordinal != nil && *source.Ordinal == ordinal && source == v1alpha1.RestoreSource{Ordinal: source.Ordinal}
	return restore.IsDrill() && newest && restore.Spec.Repository.SecretRef.Name == ""
}
