// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions/tickets"
)

// useTicket makes a proxy ask the manager whether a transfer ticket was used before. The argument
// use is the request's ID. It returns the responses that the proxy receives.
func (d *proxyFixture) useTicket(proxy, use, ticket string) []string {
	d.Helper()
	if err := d.proxies[proxy].Receive(ticketMessage(use, ticket)); err != nil {
		d.Fatal(err)
	}
	return d.responses(proxy)
}

func ticketMessage(use, ticket string) *agentv1alpha1.ProxyMessage {
	return &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_TicketUse{
		TicketUse: &agentv1alpha1.TicketUse{Id: use, Ticket: []byte(ticket)},
	}}
}

// responses returns the pending ticket responses of a proxy.
func (d *proxyFixture) responses(proxy string) []string {
	d.Helper()
	var list []string
	d.mu.Lock()
	defer d.mu.Unlock()
	for {
		order, _ := d.proxies[proxy].pick(d.clock.Now())
		if order == nil {
			return list
		}
		if response := order.GetTicketResponse(); response != nil {
			list = append(list, response.GetId()+": "+strings.TrimPrefix(response.GetState().String(), "TICKET_STATE_"))
		}
	}
}

func TestTicketIsUsedOncePerNetwork(t *testing.T) {
	for name, row := range map[string]struct {
		before func(*proxyFixture)
		proxy  string
		use    string
		want   string
	}{
		"is rejected on another proxy":                    {nil, "b", "2", "2: USED"},
		"is rejected on another proxy with the same ID":   {nil, "b", "1", "1: USED"},
		"is rejected for another login on the same proxy": {nil, "a", "2", "2: USED"},
		"is accepted again for the same login":            {nil, "a", "1", "1: FIRST"},
		"is accepted in another network":                  {nil, "elsewhere", "2", "2: FIRST"},
		"is remembered until the retention ends":          {func(d *proxyFixture) { d.clock.Step(tickets.Retention - time.Millisecond); d.sweep() }, "b", "2", "2: USED"},
		"is forgotten after the retention":                {func(d *proxyFixture) { d.clock.Step(tickets.Retention); d.sweep() }, "b", "2", "2: FIRST"},
		"is remembered after the first proxy is deleted":  {func(d *proxyFixture) { d.Forget("a") }, "b", "2", "2: USED"},
		"is accepted for the same login after a renewal":  {func(d *proxyFixture) { d.renew("a") }, "a", "1", "1: FIRST"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newProxyFixture(t, "a", "b", "elsewhere")
			if diff := cmp.Diff([]string{"1: FIRST"}, d.useTicket("a", "1", "ticket")); diff != "" {
				t.Fatal(diff)
			}
			if row.before != nil {
				row.before(d)
			}
			got := d.useTicket(row.proxy, row.use, "ticket")
			if len(got) == 0 || got[len(got)-1] != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestInvalidTicketUseEndsSession(t *testing.T) {
	d := newProxyFixture(t, "a")
	long := strings.Repeat("x", tickets.MaxIDLength+1)
	for _, ids := range [][2]string{{"", "ticket"}, {"1", ""}, {long, "ticket"}, {"1", long}} {
		if err := d.proxies["a"].Receive(ticketMessage(ids[0], ids[1])); err == nil {
			t.Errorf("%q was accepted, want an error", ids)
		}
	}
}

func TestTicketsExpire(t *testing.T) {
	d := newProxyFixture(t, "a")
	d.useTicket("a", "1", "ticket")
	d.clock.Step(tickets.Retention)
	d.sweep()
	if len(d.tickets) != 0 {
		t.Errorf("networks with tickets = %d after expiry, want 0", len(d.tickets))
	}
}

// The time to check a transfer ticket must not grow with the number of used tickets that the store
// still remembers.
func BenchmarkAFloodOfTickets(b *testing.B) {
	for _, kept := range []int{0, tickets.MaxUsed} {
		b.Run(strconv.Itoa(kept), func(b *testing.B) {
			clk := clocktesting.NewFakeClock(start)
			store := New(Config{Version: "1.2.3", Clock: clk})
			proxy := store.OpenProxy(proxyPod("a"), currentProxy)
			count := 0
			useTicket := func() {
				count++
				id := strconv.Itoa(count)
				if err := proxy.Receive(ticketMessage(id, id)); err != nil {
					b.Fatal(err)
				}
			}
			for range kept {
				useTicket()
			}
			for b.Loop() {
				useTicket()
			}
		})
	}
}
