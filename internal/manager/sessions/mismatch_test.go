// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// countSample holds the counts of one agent report and one proxy report.
type countSample struct {
	online, pending int32
	on, incoming    int
}

func (c countSample) roster() *agentv1alpha1.ProxyReport {
	report := &agentv1alpha1.ProxyReport{}
	for range c.on {
		report.Roster = append(report.Roster, steveOn("lobby-a", ""))
	}
	for range c.incoming {
		report.Roster = append(report.Roster, steveOn("", "lobby-a"))
	}
	return report
}

func TestOnlyLastingMismatchIsReported(t *testing.T) {
	const reports = int(ComparisonPeriod / ReportInterval)
	repeat := func(sample countSample, times int) []countSample {
		var list []countSample
		for range times {
			list = append(list, sample)
		}
		return list
	}
	tests := map[string]struct {
		samples []countSample
		want    CountComparison
	}{
		"the counts agree":                                     {repeat(countSample{online: 3, on: 3}, reports+1), CountComparison{CountsAgree, 3, 3}},
		"the game counts more":                                 {repeat(countSample{online: 5, on: 3}, reports+1), CountComparison{CountsDiffer, 5, 3}},
		"the proxies count more":                               {repeat(countSample{online: 1, on: 4}, reports+1), CountComparison{CountsDiffer, 1, 4}},
		"the mismatch is too recent":                           {repeat(countSample{online: 5, on: 3}, reports), CountComparison{}},
		"players who are loading the world are not a mismatch": {repeat(countSample{online: 1, pending: 3, on: 4}, reports+1), CountComparison{CountsAgree, 1, 4}},
		"connecting players are not a mismatch":                {repeat(countSample{online: 2, on: 1, incoming: 1}, reports+1), CountComparison{CountsAgree, 2, 1}},
		"a mismatch continues while the numbers change":        {append(repeat(countSample{online: 5, on: 3}, reports-1), countSample{online: 9, on: 1}, countSample{online: 7, on: 6}), CountComparison{CountsDiffer, 7, 6}},
		"a brief agreement restarts the period":                {append(repeat(countSample{online: 5, on: 3}, reports-1), countSample{online: 3, on: 3}, countSample{online: 5, on: 3}), CountComparison{}},
		"a change of direction restarts the period":            {append(repeat(countSample{online: 5, on: 3}, reports-1), countSample{online: 3, on: 5}, countSample{online: 5, on: 3}), CountComparison{}},
		"a brief mismatch makes the result unknown":            {append(repeat(countSample{online: 3, on: 3}, reports+1), countSample{online: 4, on: 3}), CountComparison{}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			agent, proxy := f.OpenServer(serverPod("u"), &agentv1alpha1.Hello{}), f.OpenProxy(proxyPod("1"), currentProxy)
			for i, sample := range test.samples {
				if i > 0 {
					f.clock.Step(ReportInterval)
				}
				f.report(agent, &agentv1alpha1.ServerReport{Online: sample.online, SeatsPending: sample.pending}, 0, 0)
				f.proxyReport(proxy, sample.roster())
				f.sweep()
			}
			if got := f.CompareCounts("u", []types.UID{"1"}); got != test.want {
				t.Errorf("comparison = %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestMissingReportIsNotMismatch(t *testing.T) {
	for name, interrupt := range map[string]func(*fixture) []types.UID{
		"there is no proxy":          func(*fixture) []types.UID { return nil },
		"a proxy has never reported": func(*fixture) []types.UID { return []types.UID{"1", "2"} },
		"a proxy stopped reporting":  func(f *fixture) []types.UID { f.clock.Step(MaxSampleAge + time.Second); return []types.UID{"1"} },
		"the agent lost its session": func(f *fixture) []types.UID { f.servers["u"].connections = nil; return []types.UID{"1"} },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			agent, proxy := f.OpenServer(serverPod("u"), &agentv1alpha1.Hello{}), f.OpenProxy(proxyPod("1"), currentProxy)
			for range 8 {
				f.report(agent, &agentv1alpha1.ServerReport{Online: 2}, 0, 0)
				f.proxyReport(proxy, &agentv1alpha1.ProxyReport{})
				f.sweep()
				f.clock.Step(ReportInterval)
			}
			if got := f.CompareCounts("u", []types.UID{"1"}); got.Agreement != CountsDiffer {
				t.Fatalf("comparison = %+v while all reports are fresh, want a mismatch", got)
			}
			if got := f.CompareCounts("u", interrupt(f)); got != (CountComparison{}) {
				t.Errorf("comparison = %+v, want unknown", got)
			}
		})
	}
}

func TestMismatchTriggersServerOnce(t *testing.T) {
	f := newFixture(t)
	agent, proxy := f.OpenServer(serverPod("u"), &agentv1alpha1.Hello{}), f.OpenProxy(proxyPod("1"), currentProxy)
	triggers := 0
	for i := range 20 {
		f.report(agent, &agentv1alpha1.ServerReport{Online: 2}, 0, 0)
		f.proxyReport(proxy, &agentv1alpha1.ProxyReport{})
		f.takeTriggers()
		f.sweep()
		if _, triggered := f.takeTriggers()[Trigger{Server, objectKey("lobby-a")}]; triggered && i > 0 {
			triggers++
		}
		f.clock.Step(ReportInterval)
	}
	if triggers != 1 {
		t.Errorf("triggers = %d, want 1", triggers)
	}
}
