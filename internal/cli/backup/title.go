// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
)

func checkTitle(title string) error {
	if err := requestrules.CheckTitle(title); err != nil {
		return fmt.Errorf("--title: %w", err)
	}
	return nil
}

// ordinalOfTitle returns the ordinal of the private world that --title names. group may be nil.
func (f *follower) ordinalOfTitle(ctx context.Context, name string, group *v1alpha1.ServerGroup, title string) (*int32, error) {
	if err := checkTitle(title); err != nil {
		return nil, err
	}
	if group == nil {
		return nil, fmt.Errorf("ServerGroup %s does not exist, so the ordinal of the world that --title names is unknown; set --ordinal", name)
	}
	world, unknown := cluster.WorldTitled(group, title)
	if unknown == nil {
		return &world.Ordinal, nil
	}
	// An assignment is not in the status while it waits for a restored claim.
	if survey, err := f.survey(ctx, group); err == nil && survey.OrdinalTitled(title) != nil {
		return survey.OrdinalTitled(title), nil
	}
	return nil, unknown
}

// survey reads the claims and the assignments of a group.
func (f *follower) survey(ctx context.Context, group *v1alpha1.ServerGroup) (*claims.Survey, error) {
	var assignments v1alpha1.WorldAssignmentList
	var all corev1.PersistentVolumeClaimList
	for _, list := range []client.ObjectList{&assignments, &all} {
		if err := f.Client.List(ctx, list, client.InNamespace(f.Client.Namespace)); err != nil {
			return nil, fmt.Errorf("reading the worlds of %s: %w", group.Name, explainRefusal(err))
		}
	}
	own := slices.DeleteFunc(assignments.Items, func(a v1alpha1.WorldAssignment) bool { return a.Spec.GroupRef.Name != group.Name })
	return claims.NewSurvey(group, own, all.Items), nil
}

// titleOfOrdinal returns the title of the private world that has an ordinal now, or "". Both may be nil.
// A world without an assignment has its title only in the record of its backups.
func titleOfOrdinal(group *v1alpha1.ServerGroup, ordinal *int32) string {
	if group == nil || ordinal == nil {
		return ""
	}
	for i := range group.Status.Backup.Worlds {
		if record := &group.Status.Backup.Worlds[i]; ptr.Equal(record.Ordinal, ordinal) && record.Title != "" {
			return record.Title
		}
	}
	return claims.WorldStatus(group, *ordinal).Title
}

// hasClaim reports whether a private world has something to back up, or has lost it. A manager before
// 0.4.0 reports only whether the world has run.
func hasClaim(status v1alpha1.WorldStatus) bool {
	return status.Claim != "" || status.LastStartSeconds > 0 || status.FailedAt != nil
}

// withTitle adds the title of a private world to its name.
func withTitle(name, title string) string {
	if title == "" {
		return name
	}
	return name + " (" + title + ")"
}
