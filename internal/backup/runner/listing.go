// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// restic 0.20 lists nothing if it cannot read one snapshot (cmd/restic/cmd_snapshots.go). Earlier versions leave that one out.
const (
	// maxListAttempts covers snapshots that another world's retention removes during a listing without a lock.
	maxListAttempts = 3
	// maxListedIDs keeps a command line short.
	maxListedIDs = 1000
)

// list returns the snapshots that restic's flags select.
func (r *run) list(ctx context.Context, flags ...string) (catalog, error) {
	all, err := r.readSnapshots(ctx, flags)
	for attempt := 1; attempt < maxListAttempts && resticError(err).UnreadableSnapshot != ""; attempt++ {
		all, err = r.readSnapshots(ctx, flags)
	}
	return all.linked(), err
}

// listReadable returns all snapshots that restic can read, so that a damaged one does not block the restore of the others.
func (r *run) listReadable(ctx context.Context) (catalog, error) {
	all, err := r.readSnapshots(ctx, []string{"--no-lock"})
	if resticError(err).UnreadableSnapshot == "" {
		return all.linked(), err
	}
	stored, err := r.command(ctx, "list", "snapshots", "--no-lock")
	if err != nil {
		return nil, err
	}
	for ids := range slices.Chunk(strings.Fields(string(stored)), maxListedIDs) {
		readable, err := r.readEach(ctx, ids)
		if err != nil {
			return nil, err
		}
		all = append(all, readable...)
	}
	return all.linked(), nil
}

// readEach leaves out each snapshot that restic names as unreadable.
func (r *run) readEach(ctx context.Context, ids []string) (catalog, error) {
	for len(ids) > 0 {
		found, err := r.readSnapshots(ctx, append([]string{"--no-lock"}, ids...))
		unreadable := resticError(err).UnreadableSnapshot
		at := slices.IndexFunc(ids, func(id string) bool { return strings.HasPrefix(id, unreadable) })
		if unreadable == "" || at < 0 {
			return found, err
		}
		ids = slices.Delete(ids, at, at+1)
	}
	return nil, nil
}

func (r *run) readSnapshots(ctx context.Context, args []string) (catalog, error) {
	output, err := r.command(ctx, append([]string{"snapshots", "--json"}, args...)...)
	if err != nil {
		return nil, err
	}
	var all catalog
	if err := json.Unmarshal(output, &all); err != nil {
		return nil, fmt.Errorf("reading the list of snapshots: %w", err)
	}
	return all, nil
}
