// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	testingclock "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestAwakeRequestIsReplacedEndedAndExpires(t *testing.T) {
	clk := testingclock.NewFakeClock(time.Date(2026, 10, 9, 18, 0, 0, 0, time.UTC))
	server := httptest.NewServer(NewServer(t.Context(), newFake(), clk).Handler)
	t.Cleanup(server.Close)
	for i, step := range []struct {
		wait               time.Duration
		method, body, want string
	}{
		{0, "GET", "", `{}`},
		{0, "PUT", `{"for": "1d"}`, `{"until":"2026-10-10T18:00:00Z"}`},
		{time.Millisecond, "PUT", `{"for": "30m"}`, `{"until":"2026-10-09T18:30:01Z"}`},
		{30 * time.Minute, "GET", "", `{"until":"2026-10-09T18:30:01Z"}`},
		{time.Second, "GET", "", `{}`},
		{0, "PUT", `{"for": "1h"}`, `{"until":"2026-10-09T19:30:02Z"}`},
		{0, "DELETE", "", `{}`},
		{0, "GET", "", `{}`},
	} {
		clk.Step(step.wait)
		if status, got := send(t, step.method, server.URL+AwakePath, step.body); status != http.StatusOK || got != step.want {
			t.Errorf("step %d: %s = %d %s, want %s", i, step.method, status, got, step.want)
		}
	}
}

func TestAwakeRequestHasLimits(t *testing.T) {
	base := serve(t, newFake())
	for body, want := range map[string]string{
		`{"for": "24h1s"}`: "from 1s to 24h", `{"for": "0s"}`: "from 1s to 24h", `{"for": "-1h"}`: "from 1s to 24h", `{"for": "ever"}`: "from 1s to 24h",
		`{}`: "for is missing", `{"for": 60}`: "must be a string",
	} {
		if status, got := send(t, "PUT", base+AwakePath, body); status != http.StatusBadRequest || !strings.Contains(got, want) {
			t.Errorf("PUT %s = %d %s, want 400 with %q", body, status, got, want)
		}
	}
}

func TestNetworkListsWorldsWithoutServer(t *testing.T) {
	var view NetworkView
	view.Apply(&agentv1alpha1.Directory{
		Full: true,
		Groups: []*agentv1alpha1.DirectoryGroup{
			{Name: "hub", MaxServers: 2},
			{Name: "isle", MaxServers: 3, Sleeps: true, StoppedOrdinals: []int32{2, 7}},
			{Name: "smp", MaxServers: 2, StoppedOrdinals: []int32{1}},
		},
		Servers: []*agentv1alpha1.DirectoryServer{{Name: "isle-0", Group: "isle"}},
	})
	network, _ := view.Network()
	want := []OfflineWorld{{"isle-1", "isle", Asleep}, {"isle-2", "isle", Stopped}, {"smp-1", "smp", Stopped}}
	if diff := cmp.Diff(want, network.OfflineWorlds); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
