// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

const (
	// maxPageBytes leaves room for the rest of the result in a termination message.
	maxPageBytes = 2600
	// listedID is the number of digits of a listed ID. Eight may match two snapshots of a large pool.
	listedID = 16
)

// listWorlds reports the worlds of a group from the job's ordinal on, as far as they fit into a result.
// With a title, it reports only that world, even if its ordinal has since gone to another.
func (r *run) listWorlds(all catalog) job.Result {
	candidates := all.until(r.Spec.Before)
	if r.Spec.World.Title != "" {
		candidates = candidates.ofTitle(r.Spec.World.Title)
	}
	worlds := candidates.worldsOf(r.Spec.World)
	if len(worlds) == 0 && r.Spec.World.Title == "" {
		r.warn("There is no good snapshot of %s/%s. %s", r.Spec.World.Namespace, r.Spec.World.Group, all.overview())
	}
	result := job.Result{Worlds: page(worlds, *cmp.Or(r.Spec.World.Ordinal, new(int32)))}
	if good := candidates.goodInGroup(r.Spec.World); len(good) > 0 {
		result.Software, result.RulesOrigin, result.SnapshotID = good[0].software(), good[0].rulesOrigin(), good[0].ID
	}
	return result
}

// worldsOf returns the newest copy of each ordinal of a group, by ordinal. If several of them have one
// title, only the newest counts, unless it has no members and another has.
func (c catalog) worldsOf(group job.World) []job.StoredWorld {
	var worlds []job.StoredWorld
	seen, byTitle := map[int32]bool{}, map[string]int{}
	for _, s := range c.goodInGroup(group) {
		ordinal, _ := s.ordinalIn(group)
		world := job.StoredWorld{Ordinal: ordinal, SnapshotID: s.ID[:min(len(s.ID), listedID)], Title: s.tag(titleKey), Members: s.members()}
		switch at, repeated := byTitle[world.Title]; {
		case seen[ordinal]:
		case world.Title == "" || !repeated:
			byTitle[world.Title], worlds = len(worlds), append(worlds, world)
		case len(worlds[at].Members) == 0 && len(world.Members) > 0:
			worlds[at] = world
		}
		seen[ordinal] = true
	}
	slices.SortFunc(worlds, func(a, b job.StoredWorld) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	return worlds
}

func (s snapshot) members() []string {
	var members []string
	for _, tag := range s.Tags {
		escaped, found := strings.CutPrefix(tag, memberKey+"=")
		if member, err := url.QueryUnescape(escaped); found && err == nil {
			members = append(members, member)
		}
	}
	return members
}

// page returns the first worlds from an ordinal on. It is never nil, and empty only at the end.
func page(worlds []job.StoredWorld, from int32) []job.StoredWorld {
	listed, size := []job.StoredWorld{}, 0
	for _, world := range worlds {
		if world.Ordinal < from {
			continue
		}
		// A world holds only strings and a number.
		encoded, _ := json.Marshal(world)
		if size += len(encoded) + 1; size > maxPageBytes && len(listed) > 0 {
			break
		}
		listed = append(listed, world)
	}
	return listed
}
