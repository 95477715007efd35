// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

const (
	// maxSamples limits the samples of a group, and maxAge the time that a chart shows.
	maxSamples = 400
	maxAge     = 24 * time.Hour
	// unknown stands for a count that the status lacks, or that could not be read.
	unknown = -1
)

// counts are the numbers of a group at one time.
type counts struct{ players, seats, ready int32 }

// sample holds counts that apply until the next sample.
type sample struct {
	at time.Time
	counts
}

// absorb merges a later sample of the same step. The one with more players counts, so that peaks survive.
func (s *sample) absorb(later sample) {
	if later.players >= s.players {
		s.counts = later.counts
	}
}

// span is the time in which a boost existed.
type span struct {
	label    string
	from, to time.Time
}

// series is the past of one group.
type series struct {
	samples []sample
	// step is the time within which samples are merged. It doubles when there are too many.
	step   time.Duration
	boosts map[string]span
}

// history records the groups while the console runs, because the cluster keeps only their present.
type history struct {
	mu     sync.Mutex
	groups map[target]*series
}

func newHistory() *history { return &history{groups: map[target]*series{}} }

func (h *history) record(s *snapshot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s.failure != nil {
		for _, past := range h.groups {
			past.add(s.now, counts{unknown, unknown, unknown})
		}
		return
	}
	existing := map[target]*series{}
	add := func(id target, now counts) *series {
		if existing[id] = h.groups[id]; existing[id] == nil {
			existing[id] = &series{step: time.Second, boosts: map[string]span{}}
		}
		existing[id].add(s.now, now)
		return existing[id]
	}
	known := func(count *int32) int32 { return ptr.Deref(count, unknown) }
	for _, network := range s.view.Networks {
		for _, group := range network.ProxyGroups {
			add(target{cluster.ProxyGroup, group.Name}, counts{known(group.Players), unknown, known(group.ReadyReplicas)})
		}
		for _, external := range network.ExternalServers {
			now := counts{known(external.Players), external.Slots, 0}
			if external.Ready {
				now.ready = 1
			}
			add(target{cluster.ExternalServer, external.Name}, now)
		}
		for _, group := range network.ServerGroups {
			past := add(target{cluster.ServerGroup, group.Name}, counts{known(group.Players), known(seatsOf(group).Total), known(group.ReadyReplicas)})
			past.addBoosts(s, group.Boosts)
		}
	}
	h.groups = existing
}

func (s *series) add(now time.Time, values counts) {
	for len(s.samples) > 1 && now.Sub(s.samples[1].at) > maxAge {
		s.samples = s.samples[1:]
	}
	switch last := len(s.samples) - 1; {
	case last >= 0 && s.samples[last].counts == values:
	case last >= 1 && now.Sub(s.samples[last-1].at) < 2*s.step:
		s.samples[last-1].absorb(s.samples[last])
		s.samples[last] = sample{now, values}
	default:
		s.samples = append(s.samples, sample{now, values})
	}
	for len(s.samples) > maxSamples {
		s.thin()
	}
}

// thin doubles the step. The newest sample always stays.
func (s *series) thin() {
	s.step *= 2
	newest := s.samples[len(s.samples)-1]
	kept := []sample{s.samples[0]}
	for _, next := range s.samples[1 : len(s.samples)-1] {
		if last := &kept[len(kept)-1]; next.at.Sub(last.at) >= s.step {
			kept = append(kept, next)
		} else {
			last.absorb(next)
		}
	}
	s.samples = append(kept, newest)
}

func (s *series) addBoosts(now *snapshot, boosts []overview.Boost) {
	maps.DeleteFunc(s.boosts, func(_ string, old span) bool { return now.now.Sub(old.to) > maxAge })
	for _, boost := range boosts {
		label := "+" + number(boost.Replicas)
		if boost.Mode == v1alpha1.BoostExact {
			label = "=" + number(boost.Replicas)
		}
		s.boosts[boost.Name] = span{label, named(now.objects.Boosts.Items, boost.Name).CreationTimestamp.Time, now.now}
	}
}

// of returns copies of a group's samples and boosts.
func (h *history) of(group target) ([]sample, []span) {
	h.mu.Lock()
	defer h.mu.Unlock()
	past := h.groups[group]
	if past == nil {
		return nil, nil
	}
	var spans []span
	for _, name := range slices.Sorted(maps.Keys(past.boosts)) {
		spans = append(spans, past.boosts[name])
	}
	return slices.Clone(past.samples), spans
}
