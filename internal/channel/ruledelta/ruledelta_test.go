// SPDX-License-Identifier: Apache-2.0

package ruledelta_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/ruledelta"
)

// listOf returns new messages. A number stands for a rule and a world, and its tens for their name.
func listOf(numbers []int) *agentv1alpha1.JoinRules {
	list := &agentv1alpha1.JoinRules{}
	for _, number := range numbers {
		name, players := strconv.Itoa(number/10), []string{strconv.Itoa(number)}
		list.Rules = append(list.Rules, &agentv1alpha1.JoinRule{Name: name, Players: players})
		list.PrivateWorlds = append(list.PrivateWorlds, &agentv1alpha1.PrivateWorld{Name: name, Players: players})
	}
	return list
}

func TestAnyChangeArrivesWhole(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	sent := ruledelta.Share(nil, nil)
	received := proto.CloneOf(sent)
	for range 2000 {
		var numbers []int
		for range random.IntN(8) {
			numbers = append(numbers, 10*random.IntN(6)+random.IntN(2))
		}
		if random.IntN(2) == 0 {
			slices.Sort(numbers)
		}
		next := ruledelta.Share(sent, listOf(numbers))
		got, err := ruledelta.Apply(received, ruledelta.Between(sent, next))
		if err != nil || !proto.Equal(got, listOf(numbers)) {
			t.Fatalf("from %v: got %v, %v, want %v", received, got, err, numbers)
		}
		sent, received = next, got
	}
}

func TestDeltaHasOnlyWhatChanged(t *testing.T) {
	before := listOf([]int{10, 20, 30, 40, 50, 60})
	if ruledelta.Share(before, proto.CloneOf(before)) != before {
		t.Error("an equal list counts as a change")
	}
	delta := ruledelta.Between(before, ruledelta.Share(before, listOf([]int{20, 30, 41, 50, 60, 70})))
	want := listOf([]int{41, 70})
	if got := (&agentv1alpha1.JoinRules{Rules: delta.GetRules(), PrivateWorlds: delta.GetPrivateWorlds()}); !proto.Equal(got, want) {
		t.Errorf("the delta has %v, want %v", got, want)
	}
}

func TestDeltaForAnotherListIsRefused(t *testing.T) {
	rule := []*agentv1alpha1.JoinRule{{}}
	for name, delta := range map[string]*agentv1alpha1.JoinRulesDelta{
		"a removal beyond the end":    {RulesEdit: &agentv1alpha1.ListEdit{Removed: []uint32{1}}},
		"an insertion beyond the end": {RulesEdit: &agentv1alpha1.ListEdit{Inserted: []uint32{2}}, Rules: rule},
		"a rule without a position":   {Rules: rule},
		"a position without a world":  {PrivateWorldsEdit: &agentv1alpha1.ListEdit{Inserted: []uint32{0}}},
	} {
		if _, err := ruledelta.Apply(listOf([]int{10}), delta); !errors.Is(err, ruledelta.ErrMismatch) {
			t.Errorf("%s: got %v, want ErrMismatch", name, err)
		}
	}
	if _, err := ruledelta.Apply(nil, &agentv1alpha1.JoinRulesDelta{}); !errors.Is(err, ruledelta.ErrMismatch) {
		t.Errorf("before the first list: got %v, want ErrMismatch", err)
	}
}
