// SPDX-License-Identifier: Apache-2.0

package worldbackups

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// LastMeasured returns the last Backup that has measured the world on each claim, by the claim's name.
func (s *State) LastMeasured() map[string]*v1alpha1.Backup {
	last := map[string]*v1alpha1.Backup{}
	for i := range s.backups {
		status := &s.backups[i].Status
		if status.Content.Folder == "" || status.StartedAt == nil {
			continue
		}
		if other := last[status.ClaimName]; other == nil || other.Status.StartedAt.Before(status.StartedAt) {
			last[status.ClaimName] = &s.backups[i]
		}
	}
	return last
}
