// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/rulelist"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// newBanFixture returns a cloudFixture whose manager can create JoinRules.
func newBanFixture(t *testing.T) *cloudFixture {
	t.Helper()
	s := newCloudFixture(t)
	if err := s.kube.Create(s.ctx, &v1alpha1.Network{ObjectMeta: metav1.ObjectMeta{Namespace: "minecraft", Name: "production"}}); err != nil {
		t.Fatal(err)
	}
	return s
}

// changeRules runs a command and waits for its reply. It then sends the rules to the proxies, as the
// Network controller would.
func (s *cloudFixture) changeRules(staff *mctest.Bot, line, reply string) {
	s.t.Helper()
	s.eventually("staff may run /cloud", func() bool { return slices.Contains(staff.Commands(), "cloud") })
	staff.ClearLines()
	s.runCommand(staff, line)
	s.expectChat(staff, reply)
	var stored v1alpha1.JoinRuleList
	if err := s.kube.List(s.ctx, &stored); err != nil {
		s.t.Fatal(err)
	}
	list, _ := rulelist.Build(stored.Items)
	s.setRules(list.GetRules()...)
}

func TestStaffBanAndUnbanAnyName(t *testing.T) {
	s := newBanFixture(t)
	ada, online := s.join(s.a, "Ada"), s.join(s.b, "*Bedrock")
	s.waitForRosterEntry("*Bedrock", "lobby-a")
	s.changeRules(ada, "cloud ban *Bedrock", "*Bedrock is banned.")
	s.expectDisconnect(online, messageBanned)
	s.changeRules(ada, "cloud ban max-m", "max-m is banned.")
	s.changeRules(ada, "cloud ban max-m 3s", "The ban of max-m is permanent")
	s.expectDisconnect(s.connect(s.b, "MAX-M"), messageBanned)
	for _, name := range []string{"*Bedrock", "max-m"} {
		s.changeRules(ada, "cloud unban "+name, name+" is no longer banned.")
		s.join(s.b, name)
	}
}
