// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestScheduledBoostsCountOnlyAgainstMaxReplicas(t *testing.T) {
	f := newStaffFixture(t, v1alpha1.GroupEphemeral)
	var group v1alpha1.ServerGroup
	if err := f.handler.Client.Get(t.Context(), client.ObjectKey{Namespace: "one", Name: "lobby"}, &group); err != nil {
		t.Fatal(err)
	}
	for i := range requestrules.MaxStaffBoosts {
		boost := podspec.BuildBoost(&group, "scheduled-"+strconv.Itoa(i), 1, f.handler.Clock.Now().Add(time.Hour))
		boost.Labels[naming.LabelSchedule] = strconv.Itoa(i)
		if err := f.handler.Client.Create(t.Context(), boost); err != nil {
			t.Fatal(err)
		}
	}
	if got := f.handle(startMore(1)); !strings.Contains(got.GetDetail(), "active boosts 33") {
		t.Errorf("response to /cloud start = %v, want a refusal because of maxReplicas", got)
	}
	if got := f.handle(scaleTo(2)); got.GetResult() != agentv1alpha1.Result_RESULT_DONE {
		t.Errorf("response to /cloud scale = %v, want a pin", got)
	}
	f.handle(&agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_StopBoosts{StopBoosts: &agentv1alpha1.GroupName{Group: "lobby"}}})
	if got := f.boosts(); len(got) != 1 || got[0] != "friday Add" {
		t.Errorf("boosts after /cloud stop = %v, want only the user's", got)
	}
}
