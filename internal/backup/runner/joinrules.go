// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// rulesKey on a receipt holds the origin of the JoinRules that are the content of its file.
const rulesKey = "rules"

// receiptContent returns the tags and the content that store the network's JoinRules in a receipt. That needs
// no further snapshot, and keeps the rules as long as the copy of the world.
func (b *backup) receiptContent() ([]string, string, error) {
	origin, err := os.ReadFile(filepath.Join(b.RulesDir, job.RulesOriginFile))
	if b.RulesDir == "" || errors.Is(err, fs.ErrNotExist) {
		return nil, "The snapshot with the same tag \"copy\" is a good copy of the world.\n", nil
	}
	rules, readErr := os.ReadFile(filepath.Join(b.RulesDir, job.RulesFile))
	if err := errors.Join(err, readErr); err != nil {
		return nil, "", fmt.Errorf("reading the copy of the JoinRules: %w", err)
	}
	return []string{rulesKey + "=" + string(origin)}, string(rules), nil
}

// rulesOrigin is empty unless JoinRules are stored with the snapshot.
func (s snapshot) rulesOrigin() string {
	if s.receipt == nil {
		return ""
	}
	return s.receipt.tag(rulesKey)
}

// sendRules sends the newest rules with the origin of the chosen snapshot's, from any group. A world may go back in
// time, but a player who was banned since then stays banned.
func (r *run) sendRules(ctx context.Context, client *fetcher, all catalog, chosen snapshot) (job.Result, error) {
	origin := chosen.rulesOrigin()
	if origin == "" {
		return job.Result{}, fail(job.SnapshotNotFound, "No JoinRules are stored with snapshot %s.", chosen)
	}
	newest := all.filter(func(s snapshot) bool { return s.isReceipt() && s.tag(rulesKey) == origin })[0]
	var rules bytes.Buffer
	if err := r.dump(ctx, newest, "/"+receiptFile, &rules); err != nil {
		return job.Result{}, explainDamage(fmt.Errorf("reading the JoinRules: %w", err))
	}
	sent := job.Result{SnapshotID: chosen.ID, SnapshotTime: newest.Time.UTC(), Files: 1, SizeBytes: int64(rules.Len())}
	return sent, client.sendOnly(&tar.Header{Name: job.RulesFile, ModTime: newest.Time}, rules.Bytes())
}
