// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/testing/statespace"
)

type axis = statespace.Axis[ordinals.Input]

// serverStates lists the server states that affect the plan of a group.
var serverStates = map[string]func(*model.Server){
	"ready":          func(*model.Server) {},
	"readyOld":       old,
	"readyResized":   resized,
	"readyDeparting": onLeavingNode,
	"startingOld":    func(s *model.Server) { s.Phase, s.Spec = v1alpha1.ServerStarting, model.SpecOld },
	"starting":       inPhase(v1alpha1.ServerStarting),
	"nameInUseOld":   func(s *model.Server) { nameInUse(s); old(s) },
	"nameInUse":      nameInUse,
	"failedOld":      func(s *model.Server) { failedMinuteAgo(s); old(s) },
	"failed":         failedMinuteAgo,
	"draining":       inPhase(v1alpha1.ServerDraining),
	"deletePending":  deleted,
}

// ordinalAxis returns the states that the test tries for one ordinal: no Server, one Server in each
// of serverStates, or two Servers.
func ordinalAxis(ordinal int) axis {
	a := axis{Name: strconv.Itoa(ordinal)}
	add := func(name string, servers ...model.Server) {
		a.Values = append(a.Values, statespace.Value[ordinals.Input]{Name: name, Set: func(in *ordinals.Input) {
			in.Servers = slices.Concat(in.Servers, servers)
		}})
	}
	add("absent")
	for _, name := range slices.Sorted(maps.Keys(serverStates)) {
		s := server(ordinal, v1alpha1.ServerReady)
		serverStates[name](&s)
		add(name, s)
	}
	duplicate := server(ordinal, v1alpha1.ServerPending)
	duplicate.Name += "-by-hand"
	outdated := server(ordinal, v1alpha1.ServerReady)
	old(&outdated)
	add("duplicate", outdated, duplicate)
	return a
}

// groups returns every combination of the states of three ordinals, 0 to 3 replicas, and the three
// gate states.
func groups() statespace.Space[ordinals.Input] {
	replicas, gates := axis{Name: "replicas"}, axis{Name: "gate"}
	for n := range 4 {
		replicas.Values = append(replicas.Values, statespace.Value[ordinals.Input]{
			Name: strconv.Itoa(n), Set: func(in *ordinals.Input) { in.Replicas = n },
		})
	}
	for name, g := range map[string]model.Gate{"open": {}, "waiting": model.WaitUntil(now.Add(time.Second)), "givenUp": model.GivenUp()} {
		gates.Values = append(gates.Values, statespace.Value[ordinals.Input]{Name: name, Set: gate(g)})
	}
	return statespace.Space[ordinals.Input]{ordinalAxis(0), ordinalAxis(1), ordinalAxis(2), replicas, gates}
}

func leaves(s model.Server) bool { return s.Leaving() }

func named(in ordinals.Input, name string) model.Server {
	return in.Servers[slices.IndexFunc(in.Servers, func(s model.Server) bool { return s.Name == name })]
}

func serversOf(in ordinals.Input, ordinal int) []model.Server {
	return slices.DeleteFunc(slices.Clone(in.Servers), func(s model.Server) bool { return s.Ordinal != ordinal })
}

// skippable reports whether a rollout may continue although this server is not Ready. The server
// must have an old spec, and must be Failed or waiting for its pod name to become free.
func skippable(s model.Server) bool {
	waits := s.Phase == v1alpha1.ServerPending && s.Pod == model.PodNameInUse
	return s.Spec == model.SpecOld && (s.Phase == v1alpha1.ServerFailed || waits)
}

// othersReady reports whether every ordinal below Replicas, apart from except, is Ready or
// skippable.
func othersReady(in ordinals.Input, except int) bool {
	for ordinal := range in.Replicas {
		servers := serversOf(in, ordinal)
		serves := slices.ContainsFunc(servers, func(s model.Server) bool { return s.Phase == v1alpha1.ServerReady })
		passed := len(servers) > 0 && !slices.ContainsFunc(servers, func(s model.Server) bool { return !skippable(s) })
		if ordinal != except && !serves && !passed {
			return false
		}
	}
	return true
}

// invariants must hold for every input. Each function returns a description of the violation, or ""
// if there is none.
var invariants = map[string]func(ordinals.Input, ordinals.Plan) string{
	"no server is deleted while another is leaving": func(in ordinals.Input, plan ordinals.Plan) string {
		if plan.Removal != nil && slices.ContainsFunc(in.Servers, leaves) {
			return plan.Removal.Name
		}
		return ""
	},
	"a duplicate is never deleted": func(in ordinals.Input, plan ordinals.Plan) string {
		if plan.Removal != nil && len(serversOf(in, named(in, plan.Removal.Name).Ordinal)) > 1 {
			return plan.Removal.Name
		}
		return ""
	},
	"the highest surplus ordinal is deleted first": func(in ordinals.Input, plan ordinals.Plan) string {
		if slices.ContainsFunc(in.Servers, leaves) {
			return ""
		}
		for ordinal := 2; ordinal >= in.Replicas; ordinal-- {
			if servers := serversOf(in, ordinal); len(servers) == 1 {
				if plan.Removal == nil || plan.Removal.Name != servers[0].Name {
					return servers[0].Name + " is not deleted"
				}
				return ""
			}
		}
		if plan.Removal != nil && reasonOf(plan.Removal) == v1alpha1.ReasonSurplusOrdinal {
			return plan.Removal.Name + " is not a surplus ordinal"
		}
		return ""
	},
	"a required ordinal is deleted only while the others are Ready": func(in ordinals.Input, plan ordinals.Plan) string {
		if plan.Removal == nil || reasonOf(plan.Removal) == v1alpha1.ReasonSurplusOrdinal {
			return ""
		}
		removed := named(in, plan.Removal.Name)
		fromNode := reasonOf(plan.Removal) == v1alpha1.ReasonNodeDraining // a node drain does not need the others to be Ready
		if in.Gate.State() != model.GateOpen || removed.Ordinal >= in.Replicas || (!fromNode && !othersReady(in, removed.Ordinal)) {
			return removed.Name
		}
		return ""
	},
	"the highest old ordinal is recreated first, then the highest pending resize": func(in ordinals.Input, plan ordinals.Plan) string {
		if plan.Removal != nil && reasonOf(plan.Removal) != v1alpha1.ReasonRollingOut && reasonOf(plan.Removal) != v1alpha1.ReasonStorageResized {
			return ""
		}
		next, reason := "", ""
		for _, s := range in.Servers {
			alone := len(serversOf(in, s.Ordinal)) == 1 && s.Phase == v1alpha1.ServerReady && s.Ordinal < in.Replicas
			switch {
			case alone && s.Spec == model.SpecOld:
				next, reason = s.Name, v1alpha1.ReasonRollingOut
			case alone && s.Resize == model.ResizePending && reason != v1alpha1.ReasonRollingOut:
				next, reason = s.Name, v1alpha1.ReasonStorageResized
			}
		}
		allowed := next != "" && othersReady(in, -1) && in.Gate.State() == model.GateOpen && !slices.ContainsFunc(in.Servers, leaves)
		if removed := plan.Removal; removed == nil && allowed {
			return next + " is not deleted"
		} else if removed != nil && (removed.Name != next || reasonOf(removed) != reason) {
			return fmt.Sprintf("deleted %s for %s, want %s for %s", removed.Name, reasonOf(removed), next, reason)
		}
		return ""
	},
	"exactly the missing ordinals are created or waiting": func(in ordinals.Input, plan ordinals.Plan) string {
		for ordinal := range in.Replicas {
			planned := slices.Contains(slices.Concat(plan.CreateOrdinals, plan.Waiting), ordinal)
			if planned == (len(serversOf(in, ordinal)) > 0) {
				return strconv.Itoa(ordinal)
			}
		}
		return ""
	},
	"every ordinal that is not Ready is reported": func(in ordinals.Input, plan ordinals.Plan) string {
		missing := 0
		for ordinal := range in.Replicas {
			if !slices.ContainsFunc(serversOf(in, ordinal), func(s model.Server) bool { return s.Phase == v1alpha1.ServerReady }) {
				missing++
			}
		}
		if len(plan.Unready) != missing {
			return fmt.Sprintf("%d are not ready: %q", missing, plan.Unready)
		}
		return ""
	},
}

func TestInvariantsHoldForAllGroupsOfThreeOrdinals(t *testing.T) {
	for at, in := range groups().Points(group(0, nil)) {
		plan := ordinals.DecidePersistentSize(in)
		for name, broken := range invariants {
			if reason := broken(in, plan); reason != "" {
				t.Fatalf("%s: %s, at %s\n%+v", name, reason, at, plan)
			}
		}
		in = apply(in, plan)
		if again := ordinals.DecidePersistentSize(in); len(again.CreateOrdinals) > 0 || again.Removal != nil {
			t.Fatalf("%+v was followed by %+v, at %s", plan, again, at)
		}
	}
}

func TestAllGroupsOfThreeOrdinalsIgnoreServerOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("the test visits every group of three ordinals")
	}
	for at, in := range groups().Points(group(0, nil)) {
		want := ordinals.DecidePersistentSize(in)
		slices.Reverse(in.Servers)
		if got := ordinals.DecidePersistentSize(in); !cmp.Equal(want, got) {
			t.Fatalf("at %s the plan changed with the order:\n%s", at, cmp.Diff(want, got))
		}
	}
}
