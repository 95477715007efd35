// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions/tickets"
)

var handedOver = []byte("0123456789abcdef")

func putMessage(id string, player []byte, content *agentv1alpha1.Handover) *agentv1alpha1.ProxyMessage {
	return &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_PutHandover{
		PutHandover: &agentv1alpha1.PutHandover{Id: id, Uuid: player, Handover: content},
	}}
}

func (d *proxyFixture) put(id, ticket string, final bool) {
	d.Helper()
	if err := d.proxies["a"].Receive(putMessage(id, handedOver, &agentv1alpha1.Handover{Ticket: []byte(ticket), Final: final})); err != nil {
		d.Fatal(err)
	}
}

// take returns the ticket that a proxy gets for a login.
func (d *proxyFixture) take(proxy, id string) string {
	d.Helper()
	request := &agentv1alpha1.TakeHandover{Id: id, Uuid: handedOver}
	if err := d.proxies[proxy].Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_TakeHandover{TakeHandover: request}}); err != nil {
		d.Fatal(err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for {
		order, _ := d.proxies[proxy].pick(d.clock.Now())
		if order == nil {
			return "no response"
		}
		if response := order.GetHandoverResponse(); response.GetId() == id {
			return string(response.GetHandover().GetTicket())
		}
	}
}

func TestHandoverReachesNextLogin(t *testing.T) {
	for name, row := range map[string]struct {
		final  bool
		before func(*proxyFixture)
		want   string
	}{
		"on another proxy":                     {false, func(*proxyFixture) {}, "first"},
		"after the first proxy is deleted":     {false, func(d *proxyFixture) { d.Forget("a") }, "first"},
		"again for the same login":             {false, func(d *proxyFixture) { d.take("b", "login") }, "first"},
		"after a login in another network":     {false, func(d *proxyFixture) { d.take("elsewhere", "other") }, "first"},
		"not after another login":              {false, func(d *proxyFixture) { d.take("b", "other") }, ""},
		"not again after a repeated request":   {false, func(d *proxyFixture) { d.take("b", "other"); d.put("1", "first", false) }, ""},
		"not after 30 seconds":                 {false, func(d *proxyFixture) { d.clock.Step(30 * time.Second) }, ""},
		"in place of an earlier one":           {true, func(d *proxyFixture) { d.put("2", "second", false) }, "second"},
		"after another login if it is final":   {true, func(d *proxyFixture) { d.take("b", "other") }, "first"},
		"not after 3 seconds when it is final": {true, func(d *proxyFixture) { d.clock.Step(3 * time.Second) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := newProxyFixture(t, "a", "b", "elsewhere")
			d.put("1", "first", row.final)
			row.before(d)
			if got := d.take("b", "login"); got != row.want {
				t.Errorf("ticket = %q, want %q", got, row.want)
			}
			d.clock.Step(30 * time.Second)
			if d.sweep(); len(d.handovers) != 0 {
				t.Errorf("%d handovers are left after a sweep", len(d.handovers))
			}
		})
	}
}

func TestInvalidHandoverEndsSession(t *testing.T) {
	valid := &agentv1alpha1.Handover{Ticket: []byte("ticket")}
	for name, message := range map[string]*agentv1alpha1.ProxyMessage{
		"no ID":          putMessage("", handedOver, valid),
		"a short UUID":   putMessage("1", handedOver[1:], valid),
		"no ticket":      putMessage("1", handedOver, nil),
		"a large ticket": putMessage("1", handedOver, &agentv1alpha1.Handover{Ticket: make([]byte, tickets.MaxHandoverBytes+1)}),
	} {
		if err := newProxyFixture(t, "a").proxies["a"].Receive(message); err == nil {
			t.Errorf("%s: Receive() = nil, want an error", name)
		}
	}
}
