// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"archive/tar"
	"cmp"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strconv"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// runKey tags a copy with the rest of a preflight.Run.Summary, besides what softwareKey has. It is escaped in the same way.
const runKey = "run"

// runTags returns that tag, unless the claim has no record of its software.
func (b *backup) runTags() []string {
	last, _ := lastrun.Load(b.layout).Last(b.layout)
	if !last.IsKnown() {
		return nil
	}
	summary := last.Summary()
	summary.Software = serverspec.Software{}
	// Strings can always be encoded.
	encoded, _ := json.Marshal(summary)
	return []string{runKey + "=" + url.QueryEscape(string(encoded))}
}

// state describes a snapshot for the plugin. Whatever the tags lack stays empty.
func (s snapshot) state() preflight.State {
	state := preflight.State{
		Snapshot: s.ID, Time: s.Time.UTC(), Bytes: s.sizes()[bytesKey], BeforeUpdate: slices.Contains(s.Tags, imageChangeTag),
		Group: s.tag("group"), Claim: s.tag("claim"), Title: s.tag(titleKey), KeptAs: s.tag(keptAsKey),
	}
	if ordinal, err := strconv.ParseInt(s.tag("ordinal"), 10, 32); err == nil {
		state.Ordinal = new(int32(ordinal))
	}
	if text, err := url.QueryUnescape(s.tag(runKey)); err != nil || json.Unmarshal([]byte(text), &state.Run) != nil {
		state.Run = preflight.Run{}
	}
	state.Run.Software = s.software()
	state.Run.Game = cmp.Or(protocol.FindVersion(state.Run.Version), state.Run.Game)
	return state
}

// sendStates sends a job.Listing.
func (r *run) sendStates(client *fetcher, all catalog) (job.Result, error) {
	var listing job.Listing
	for _, s := range all {
		if s.receipt != nil && s.tag("namespace") == r.Spec.World.Namespace {
			listing.States = append(listing.States, s.state())
		}
	}
	if chosen, err := r.choose(all); err == nil {
		listing.Chosen = chosen.state()
	} else {
		listing.Problem = r.describe(err).Message
	}
	encoded, err := json.Marshal(listing)
	if err != nil {
		return job.Result{}, err
	}
	return job.Result{Worlds: []job.StoredWorld{}}, client.sendOnly(&tar.Header{Name: job.StatesFile}, encoded)
}

// sendOnly sends an archive with one file, and waits until the client has it.
func (f *fetcher) sendOnly(header *tar.Header, content []byte) error {
	archive := tar.NewWriter(f)
	header.Size, header.Mode = int64(len(content)), 0o644
	headerErr := archive.WriteHeader(header)
	if _, err := archive.Write(content); errors.Join(headerErr, err, archive.Close()) != nil {
		return errNoClient
	}
	return f.awaitEnd()
}
