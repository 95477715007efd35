// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestChangeOfLabelsWakesTheServerAndTheDirectory(t *testing.T) {
	f := newFixture(t)
	session := f.openServer(serverPod("1"))
	report := func(name string) map[Trigger]struct{} {
		f.report(session, &agentv1alpha1.ServerReport{Labels: map[string]string{"map": name}}, 0, 0)
		return f.takeTriggers()
	}
	report("dojo")
	if got := report("dojo"); len(got) != 0 {
		t.Errorf("triggers without a change = %v, want none", got)
	}
	want := map[Trigger]struct{}{{Server, objectKey("lobby-a")}: {}, {Network, objectKey("production")}: {}}
	if diff := cmp.Diff(want, report("ice")); diff != "" {
		t.Errorf("triggers (-want +got):\n%s", diff)
	}
	report("\x1b[2J")
	if got := f.Server("1").Report.GetLabels(); got != nil {
		t.Errorf("labels = %q, want none after an invalid report", got)
	}
}

func TestValidSelectorGoesToTheProxy(t *testing.T) {
	request := connectRequest(&agentv1alpha1.Player{Name: "Ada"}, "duels")
	request.Ask.GetConnect().Labels = map[string]string{"map": "dojo"}

	f := newFixture(t)
	f.populate(currentProxy)
	if pending, response := f.planConnect(request); response != nil || pending.order.GetLabels()["map"] != "dojo" {
		t.Errorf("planConnect() = %v, %v, want an order with the label", pending, response)
	}
	request.Ask.GetConnect().Labels["map"] = "§c"
	if got, _ := f.Connect(t.Context(), request); got.GetResult() != agentv1alpha1.Result_RESULT_MALFORMED {
		t.Errorf("response = %v, want MALFORMED", got)
	}
}
