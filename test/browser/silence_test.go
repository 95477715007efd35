// SPDX-License-Identifier: Apache-2.0

//go:build browser

package browser

import (
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
)

func noticesSilence(s scene) {
	const silent = "The manager has been silent since"
	s.populate()
	s.setStatus("Network", "production", "lastHeartbeatTime: "+ago(10*time.Minute))
	c := s.startConsole("viewer")
	for _, page := range []string{"group?name=hub", "proxies?name=edge", "world?name=survival-1", "server?name=hub-b8wn", "external?name=creative", "players", "rules", ""} {
		s.open(c.url + page)
		s.see("#failure", silent)
	}
	s.see("#network-production .title", "Stale data")
	s.seeNo("#problems", silent)
	s.inspect("dead-manager")

	s.open(s.startConsole("admin").url + "rules")
	s.press("#bans", "Ban a player")
	s.fill("dialog[open] [name=name]", "Eve")
	s.see("#preview", "has no effect without it")
	s.see("#preview", "ban Eve")
	s.inspect("dead-manager-ban")
	s.press("dialog[open]", "Ban")
	s.see("#output", "Waiting for the manager")
	s.seeNo("#result", "Done")

	var rules v1alpha1.JoinRuleList
	must(s.t, s.env.Client.List(s.t.Context(), &rules, client.InNamespace(s.namespace)))
	s.setStatus("Network", "production", fmt.Sprintf("lastHeartbeatTime: %s, observedJoinRules: %q", ago(0), joinrules.Digest(rules.Items, "production")))
	s.see("#result", "Done")
	s.seeNo("#failure", silent)
}
