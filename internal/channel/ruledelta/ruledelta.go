// SPDX-License-Identifier: Apache-2.0

// Package ruledelta describes a change of a network's JoinRules and private worlds, so that the manager
// need not send the whole list again.
package ruledelta

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// ErrMismatch means that a delta was not made for the list.
var ErrMismatch = errors.New("an incremental update of the JoinRules does not match the previous list of rules")

// item is a pointer to a rule or a world.
type item interface {
	comparable
	proto.Message
	GetName() string
}

// Share returns wanted, with the items of previous where they are equal. If all are, it returns previous.
func Share(previous, wanted *agentv1alpha1.JoinRules) *agentv1alpha1.JoinRules {
	shared := &agentv1alpha1.JoinRules{
		Rules: share(previous.GetRules(), wanted.GetRules()), PrivateWorlds: share(previous.GetPrivateWorlds(), wanted.GetPrivateWorlds()),
	}
	if previous != nil && slices.Equal(previous.GetRules(), shared.GetRules()) && slices.Equal(previous.GetPrivateWorlds(), shared.GetPrivateWorlds()) {
		return previous
	}
	return shared
}

func share[T item](previous, wanted []T) []T {
	var byName map[string]T
	shared := slices.Clone(wanted)
	for i, next := range wanted {
		if i < len(previous) && proto.Equal(previous[i], next) {
			shared[i] = previous[i]
			continue
		}
		if byName == nil {
			byName = make(map[string]T, len(previous))
			for _, old := range previous {
				byName[old.GetName()] = old
			}
		}
		if old := byName[next.GetName()]; proto.Equal(old, next) {
			shared[i] = old
		}
	}
	return shared
}

// Between returns the delta from one list to another. It compares items by identity, so the lists should
// come from Share.
func Between(before, after *agentv1alpha1.JoinRules) *agentv1alpha1.JoinRulesDelta {
	delta := &agentv1alpha1.JoinRulesDelta{}
	delta.RulesEdit, delta.Rules = diff(before.GetRules(), after.GetRules())
	delta.PrivateWorldsEdit, delta.PrivateWorlds = diff(before.GetPrivateWorlds(), after.GetPrivateWorlds())
	return delta
}

// diff needs memory only for the part between the first and the last change.
func diff[T item](before, after []T) (*agentv1alpha1.ListEdit, []T) {
	start := 0
	for start < min(len(before), len(after)) && before[start] == after[start] {
		start++
	}
	for start < min(len(before), len(after)) && before[len(before)-1] == after[len(after)-1] {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	positions := make(map[T]int, len(before)-start)
	for i := start; i < len(before); i++ {
		positions[before[i]] = i
	}
	edit, next := &agentv1alpha1.ListEdit{}, start
	removeUntil := func(end int) {
		for ; next < end; next++ {
			edit.Removed = append(edit.Removed, uint32(next))
		}
	}
	var inserted []T
	for i := start; i < len(after); i++ {
		if old, stays := positions[after[i]]; stays && old >= next {
			removeUntil(old)
			next++
		} else {
			edit.Inserted, inserted = append(edit.Inserted, uint32(i)), append(inserted, after[i])
		}
	}
	removeUntil(len(before))
	return edit, inserted
}

// Apply returns the list after a delta. It does not modify before.
func Apply(before *agentv1alpha1.JoinRules, delta *agentv1alpha1.JoinRulesDelta) (*agentv1alpha1.JoinRules, error) {
	rules, rulesFit := apply(before.GetRules(), delta.GetRulesEdit(), delta.GetRules())
	worlds, worldsFit := apply(before.GetPrivateWorlds(), delta.GetPrivateWorldsEdit(), delta.GetPrivateWorlds())
	if before == nil || !rulesFit || !worldsFit {
		return nil, ErrMismatch
	}
	return &agentv1alpha1.JoinRules{Rules: rules, PrivateWorlds: worlds}, nil
}

func apply[T item](before []T, edit *agentv1alpha1.ListEdit, items []T) ([]T, bool) {
	removed, inserted := edit.GetRemoved(), edit.GetInserted()
	if len(inserted) != len(items) {
		return nil, false
	}
	after := make([]T, 0, len(before)+len(items))
	for next := 0; ; next++ {
		for len(inserted) > 0 && int(inserted[0]) == len(after) {
			after, inserted, items = append(after, items[0]), inserted[1:], items[1:]
		}
		switch {
		case next == len(before):
			return after, len(removed)+len(inserted) == 0
		case len(removed) > 0 && int(removed[0]) == next:
			removed = removed[1:]
		default:
			after = append(after, before[next])
		}
	}
}
