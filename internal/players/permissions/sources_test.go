// SPDX-License-Identifier: Apache-2.0

package permissions

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

var (
	ada        = Player{Name: "Ada", Authentication: Authenticated}
	offlineAda = Player{Name: "Ada"}
)

// fakeSource is a Source with a configurable delay.
type fakeSource struct {
	delay     time.Duration
	decisions map[string]Decision
	err       error
	calls     atomic.Int32
}

func (p *fakeSource) Check(ctx context.Context, query Query) (Answer, error) {
	p.calls.Add(1)
	select {
	case <-time.After(p.delay):
		return Answer{Decision: p.decisions[query.Node]}, p.err
	case <-ctx.Done():
		return Answer{}, fmt.Errorf("asking for %s: %w", query.Node, ctx.Err())
	}
}

const never = time.Hour

var commandNodes = []string{CloudRead, CloudScale, Command + "server"}

// fakeNetwork is a Network without a maintenance.
type fakeNetwork struct {
	settings *agentv1alpha1.ProxySettings
	groups   []*agentv1alpha1.DirectoryGroup
}

func (n *fakeNetwork) Settings() *agentv1alpha1.ProxySettings  { return n.settings }
func (n *fakeNetwork) Groups() []*agentv1alpha1.DirectoryGroup { return n.groups }
func (*fakeNetwork) UnderMaintenance(string, time.Time) bool   { return false }

// newTestChecker returns a checker with these sources. The Network's own permissions deny Ada the
// permission "network.denied".
func newTestChecker(t *testing.T, log logr.Logger, list ...Source) *Checker {
	t.Helper()
	network := &fakeNetwork{settings: &agentv1alpha1.ProxySettings{Permissions: []*agentv1alpha1.PermissionGroup{
		{Name: "all", Players: []string{"Ada"}, Permissions: []string{"-network.denied"}},
	}}}
	sources := NewSources(clock.RealClock{}, log, list...)
	sources.Start(t.Context())
	return &Checker{Network: network, Sources: sources, CommandNodes: commandNodes, Clock: clock.RealClock{}, Log: log}
}

func TestFirstSourceWithResultDecides(t *testing.T) {
	const granted, denied, unknown = Granted, Denied, Unknown
	first := &fakeSource{decisions: map[string]Decision{"network.denied": granted, "a": granted, "b": denied}}
	second := &fakeSource{decisions: map[string]Decision{"a": denied, "b": granted, "c": granted, "d": denied}}
	for name, sources := range map[string][]Source{
		"both respond":       {first, second},
		"the first is slow":  {&fakeSource{delay: lookupTimeout / 2, decisions: first.decisions}, second},
		"the second is slow": {first, &fakeSource{delay: lookupTimeout / 2, decisions: second.decisions}},
	} {
		t.Run(name, func(t *testing.T) {
			for player, want := range map[Player]map[string]Decision{
				ada:        {"network.denied": denied, "a": granted, "b": denied, "c": granted, "d": denied, "e": unknown},
				offlineAda: {"network.denied": denied, "a": denied, "b": denied, "c": unknown, "d": denied, "e": unknown},
			} {
				for node, decision := range want {
					synctest.Test(t, func(t *testing.T) {
						if got := newTestChecker(t, logr.Discard(), sources...).Check(player, node); got != decision {
							t.Errorf("Check(%+v, %s) = %d, want %d", player, node, got, decision)
						}
					})
				}
			}
		})
	}
}

// A player waits at most half a second for any number of checks. While the results are cached, the
// player does not wait again.
func TestLookupsShareOneWaitBudget(t *testing.T) {
	for name, row := range map[string]struct {
		delay time.Duration
		known int // how many of 50 permissions are granted when checked again a second later
	}{
		"a source that hangs": {never, 0},
		"a slow source":       {lookupTimeout / 4, 50},
		"a fast source":       {0, 50},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				source := &fakeSource{delay: row.delay, decisions: map[string]Decision{}}
				var nodes []string
				for i := range 50 {
					nodes = append(nodes, JoinFull+strconv.Itoa(i))
					source.decisions[nodes[i]] = Granted
				}
				checker := newTestChecker(t, logr.Discard(), source)
				start := time.Now()
				for _, node := range nodes {
					checker.Check(ada, node)
				}
				if took := time.Since(start); took > 500*time.Millisecond {
					t.Errorf("the player waited %s", took)
				}
				time.Sleep(time.Second)
				start = time.Now()
				known := 0
				for _, node := range nodes {
					if checker.Has(ada, node) {
						known++
					}
				}
				if took, calls := time.Since(start), int(source.calls.Load()); took != 0 || known != row.known || calls != len(nodes)+len(commandNodes) {
					t.Errorf("after a second %d permissions are granted, want %d; waited %s, %d lookups", known, row.known, took, calls)
				}
			})
		})
	}
}

func TestCachedResultsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := &fakeSource{decisions: map[string]Decision{"a": Granted}}
		checker := newTestChecker(t, logr.Discard(), source)
		if !checker.Has(ada, "a") {
			t.Fatal("not granted")
		}
		synctest.Wait()
		source.decisions = nil
		time.Sleep(cacheTTL - time.Millisecond)
		if !checker.Has(ada, "a") {
			t.Error("the result expired too early")
		}
		time.Sleep(time.Millisecond)
		if checker.Has(ada, "a") {
			t.Error("a revoked permission is still granted")
		}
		time.Sleep(cacheTTL)
		checker.Check(offlineAda, "a")
		if kept := len(checker.Sources.caches); kept != 1 {
			t.Errorf("cached players = %d, want 1", kept)
		}
	})
}

func TestFailureIsLoggedOncePerCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines []string
		log := funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{})
		hangs, refuses := &fakeSource{delay: never}, &fakeSource{err: errors.New("connection refused")}
		checker := newTestChecker(t, log, hangs, refuses)
		for i := range 20 {
			checker.Check(ada, fmt.Sprint("node.", i))
		}
		time.Sleep(time.Second)
		synctest.Wait()
		all := strings.Join(lines, "\n")
		if len(lines) != 2 || !strings.Contains(all, "connection refused") || !strings.Contains(all, "deadline exceeded") {
			t.Errorf("logged:\n%s", all)
		}
		time.Sleep(failureLogInterval)
		checker.Check(ada, "node.0")
		synctest.Wait()
		if len(lines) < 3 {
			t.Error("a lasting failure was not logged again")
		}
	})
}

// Checks must be cheap, because ranking the servers for a player needs many of them.
func TestCheckWithoutSourcesAddsNoAllocations(t *testing.T) {
	checker := newTestChecker(t, logr.Discard())
	rules := checker.currentRules()
	baseline := testing.AllocsPerRun(100, func() { rules.Check(ada, "spawnery.join.full.lobby") })
	if got := testing.AllocsPerRun(100, func() { checker.Check(ada, "spawnery.join.full.lobby") }); got != baseline {
		t.Errorf("allocations = %.0f, want %.0f as for the rules alone", got, baseline)
	}
}

func TestDenialAppliesAfterWaitBudgetIsUsedUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checker := newTestChecker(t, logr.Discard(), &fakeSource{delay: lookupTimeout / 2, decisions: map[string]Decision{"calm": Denied}})
		checker.Network.(*fakeNetwork).groups = []*agentv1alpha1.DirectoryGroup{{
			Name: "calm", JoinPermission: &agentv1alpha1.JoinPermission{Node: "calm", Mode: agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY},
		}}
		for i := range 10 {
			checker.Check(ada, fmt.Sprint("node.", i))
		}
		if checker.MayJoin(ada, "calm") {
			t.Error("MayJoin() = true, want false for a denied group")
		}
	})
}

func TestFirstRefusalLogsHint(t *testing.T) {
	var lines []string
	checker := newTestChecker(t, funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{}))
	checker.Network.(*fakeNetwork).groups = []*agentv1alpha1.DirectoryGroup{{
		Name: "vip", JoinPermission: &agentv1alpha1.JoinPermission{Node: "vip", Mode: agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED},
	}}
	if checker.MayJoin(ada, "vip") || checker.MayJoin(offlineAda, "vip") || len(lines) != 1 || !strings.Contains(lines[0], "cannot see the grants of server plugins") {
		t.Errorf("logged %q", lines)
	}
}

func TestChangedWarningIsLoggedOnce(t *testing.T) {
	var lines []string
	checker := newTestChecker(t, funcr.New(func(_, line string) { lines = append(lines, line) }, funcr.Options{}))
	for _, missing := range []string{"first", "second", "second"} {
		checker.Network.(*fakeNetwork).settings = &agentv1alpha1.ProxySettings{
			Permissions: []*agentv1alpha1.PermissionGroup{{Name: "staff", Inherits: []string{missing}}},
		}
		checker.Has(ada, CloudRead)
	}
	if len(lines) != 2 || !strings.Contains(lines[1], "second") {
		t.Errorf("logged %q, want one warning for each missing group", lines)
	}
}
