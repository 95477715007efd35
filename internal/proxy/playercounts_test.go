// SPDX-License-Identifier: Apache-2.0

package proxy

import "testing"

func TestServerListPingIsNotCountedAsWaiting(t *testing.T) {
	n := newNetwork(t)
	n.publish()
	p := n.startProxy()
	for range 20 {
		serverList(t, p, 777)
	}
	if report := p.report().GetReport(); len(report.GetWaiting()) != 0 || len(report.GetRoster()) != 0 {
		t.Errorf("report = %v, want no waiting players and an empty roster", report)
	}
	n.connect(p, "Ada")
	n.eventually("a joining player is reported as waiting", func() bool { return len(p.report().GetReport().GetWaiting()) == 1 })
}
