// SPDX-License-Identifier: Apache-2.0

package worldbackups

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

func TestMissedWorldsAreReadBackWithTheLatestTime(t *testing.T) {
	first, latest := time.Unix(1000, 0), time.Unix(2000, 0)
	var stored v1alpha1.BackupPolicyStatus
	reportMisses(&stored, []backups.Record{{Ordinal: 0, MissedSince: latest}, {Ordinal: 1}, {Ordinal: 2, MissedSince: first}, {Ordinal: 3, MissedSince: first}})
	histories := map[int32]*history{0: {}, 1: {}, 2: {}}
	readMisses(histories, &stored)
	for ordinal, want := range map[int32]time.Time{0: latest, 1: {}, 2: latest} {
		if got := histories[ordinal].record.MissedSince; !got.Equal(want) {
			t.Errorf("ordinal %d has missed backups since %s, want %s", ordinal, got, want)
		}
	}
}
