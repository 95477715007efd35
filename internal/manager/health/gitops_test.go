// SPDX-License-Identifier: Apache-2.0

package health

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestAControllerFindsTheOutageOfItsGroup(t *testing.T) {
	ofHub := func(s *scene) Group {
		var servers []*v1alpha1.Server
		for i := range s.Servers {
			servers = append(servers, &s.Servers[i])
		}
		return OfServerGroup(s.hub, servers)
	}
	for name, row := range map[string]struct {
		group       Group
		want        string
		wantRecheck time.Duration
	}{
		"a Ready world":       {ofHub(world().has(9, atMinimum).server("Ready", 9)), "", 0},
		"a sleeping world":    {ofHub(world().has(9, atMinimum)), "", 0},
		"a new Server":        {ofHub(world().has(9, atMinimum).server("", 99)), "", 0},
		"a short freeze":      {ofHub(world().has(1, unavailable).server("Starting", 1).after(v1alpha1.RunUnready)), "", recheckInterval},
		"a long freeze":       {ofHub(world().has(2, unavailable).server("Starting", 2).after(v1alpha1.RunUnready)), ReasonUnavailable, 0},
		"a ready proxy":       {OfProxyGroup(lobby().edge, map[string]bool{"hub": true}), "", 0},
		"a missing fallback":  {OfProxyGroup(lobby().edge, nil), v1alpha1.ReasonGroupNotFound, 0},
		"a proxy that starts": {OfProxyGroup(lobby().noProxy(since(1, unavailable)).edge, map[string]bool{"hub": true}), "", recheckInterval},
	} {
		if got, recheck := row.group.Outage(now).Reason, row.group.Recheck(now); got != row.want || recheck != row.wantRecheck {
			t.Errorf("%s: the outage is %q and the recheck %s, want %q and %s", name, got, recheck, row.want, row.wantRecheck)
		}
	}
}
