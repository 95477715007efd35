// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	olderStays = agentv1alpha1.Precedence_PRECEDENCE_OLDER_STAYS
	newestWins = agentv1alpha1.Precedence_PRECEDENCE_NEWEST_WINS

	free      = agentv1alpha1.LoginClaimResult_LOGIN_CLAIM_RESULT_FREE
	trying    = agentv1alpha1.LoginClaimResult_LOGIN_CLAIM_RESULT_TRYING
	taken     = agentv1alpha1.LoginClaimResult_LOGIN_CLAIM_RESULT_TAKEN
	overtaken = agentv1alpha1.LoginClaimResult_LOGIN_CLAIM_RESULT_OVERTAKEN
)

// proxyFixture is a fixture with several proxies. The proxy "elsewhere" belongs to another network.
type proxyFixture struct {
	*fixture
	proxies map[string]*ProxySession
}

func newProxyFixture(t *testing.T, proxies ...string) *proxyFixture {
	t.Helper()
	d := &proxyFixture{fixture: newFixture(t), proxies: map[string]*ProxySession{}}
	for _, name := range proxies {
		d.open(name)
	}
	return d
}

func (d *proxyFixture) open(name string) {
	d.Helper()
	pod := proxyPod(types.UID(name))
	if name == "elsewhere" {
		pod.Network = "another"
	}
	d.proxies[name] = d.OpenProxy(pod, currentProxy)
	d.proxyReport(d.proxies[name], &agentv1alpha1.ProxyReport{})
	d.orders(name)
}

// orders takes the pending orders of a proxy and returns them as text. A EvictSession order (disconnect
// this player's other session) becomes "evict <name>". A LoginClaimResponse (the result of the proxy's
// own login check) becomes "<id>: <result>".
func (d *proxyFixture) orders(name string) []string {
	d.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	var list []string
	for {
		order, _ := d.proxies[name].pick(d.clock.Now())
		switch {
		case order == nil:
			return list
		case order.GetEvictSession() != nil:
			list = append(list, "evict "+order.GetEvictSession().GetPlayer().GetName())
		case order.GetLoginClaimResponse() != nil:
			response := order.GetLoginClaimResponse()
			list = append(list, strings.TrimSpace(response.GetId()+": "+response.GetResult().String()+" "+response.GetName()))
		}
	}
}

func (d *proxyFixture) claim(proxy, id, name string, rule agentv1alpha1.Precedence) {
	d.Helper()
	err := d.proxies[proxy].Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_LoginClaim{LoginClaim: &agentv1alpha1.LoginClaim{
		Id: id, Player: &agentv1alpha1.Player{Uuid: []byte(strings.ToLower(name)), Name: name}, Precedence: rule,
	}}})
	if err != nil {
		d.Fatal(err)
	}
}

// respond sends a EvictSessionResponse from proxy. It answers the EvictSession order that proxy received when
// the proxy named other asked to log a player in with the given id.
func (d *proxyFixture) respond(proxy, other, id string, way agentv1alpha1.LoginClaimResult, name string) {
	d.Helper()
	err := d.proxies[proxy].Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_EvictSessionResponse{EvictSessionResponse: &agentv1alpha1.EvictSessionResponse{
		Id: string(d.proxies[other].proxy.pod.UID) + "/" + id, Result: way, Name: name,
	}}})
	if err != nil {
		d.Fatal(err)
	}
}

func (d *proxyFixture) want(proxy string, want ...string) {
	d.Helper()
	if diff := cmp.Diff(want, d.orders(proxy)); diff != "" {
		d.Errorf("orders of proxy %s (-want +got):\n%s", proxy, diff)
	}
}

func TestLoginClaimWaitsForAllOtherProxies(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*proxyFixture)
		want   []string
	}{
		"no proxy has the player": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.want("a")
			d.respond("c", "a", "1", free, "")
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
		"the duplicate session is evicted": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.respond("c", "a", "1", trying, "")
			d.clock.Step(5 * time.Second)
			d.want("a")
			d.respond("c", "a", "1", free, "")
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
		"the duplicate session stays": {func(d *proxyFixture) {
			d.respond("c", "a", "1", trying, "")
			d.respond("c", "a", "1", taken, "Ada")
		}, []string{"1: LOGIN_CLAIM_RESULT_TAKEN Ada"}},
		"a proxy that does not respond times out": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.clock.Step(firstResponseTimeout)
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
		"a proxy that just reported the player gets more time": {func(d *proxyFixture) {
			d.proxyReport(d.proxies["c"], &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{playerOn("ada", "lobby-a", "")}})
			d.claim("a", "2", "Ada", olderStays)
			d.orders("b")
			d.respond("b", "a", "2", free, "")
			d.clock.Step(firstResponseTimeout)
			d.want("a")
			d.clock.Step(busyResponseTimeout - firstResponseTimeout)
		}, []string{"2: LOGIN_CLAIM_RESULT_FREE"}},
		"an eviction that does not finish times out": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.respond("c", "a", "1", trying, "")
			d.clock.Step(evictionTimeout)
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
		"a proxy disconnects": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.respond("c", "a", "1", trying, "")
			d.proxies["c"].Close()
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
		"a proxy's pod is deleted": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.Forget(d.proxies["c"].proxy.pod.UID)
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
		"a repeated claim gets the response again": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.respond("c", "a", "1", free, "")
			d.orders("a")
			d.claim("a", "1", "Ada", olderStays)
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
		"a renewed session gets the response": {func(d *proxyFixture) {
			d.respond("b", "a", "1", free, "")
			d.respond("c", "a", "1", free, "")
			d.renew("a")
		}, []string{"1: LOGIN_CLAIM_RESULT_FREE"}},
	} {
		t.Run(name, func(t *testing.T) {
			d := newProxyFixture(t, "a", "b", "c", "elsewhere")
			d.claim("a", "1", "Ada", olderStays)
			d.want("a")
			d.want("b", "evict Ada")
			d.want("c", "evict Ada")
			d.want("elsewhere")
			row.change(d)
			d.want("a", row.want...)
			d.want("b")
		})
	}
}

func TestOnlyOneConcurrentClaimSucceeds(t *testing.T) {
	for name, row := range map[string]struct {
		rule agentv1alpha1.Precedence
		a, b []string
	}{
		"the newest authenticated login wins":   {newestWins, []string{"1: LOGIN_CLAIM_RESULT_OVERTAKEN", "evict ada"}, []string{"evict Ada"}},
		"the older unauthenticated login stays": {olderStays, nil, []string{"evict Ada", "2: LOGIN_CLAIM_RESULT_TAKEN Ada"}},
	} {
		t.Run(name, func(t *testing.T) {
			d := newProxyFixture(t, "a", "b")
			d.claim("a", "1", "Ada", row.rule)
			d.claim("b", "2", "ada", row.rule)
			d.want("a", row.a...)
			d.want("b", row.b...)
			d.respond("b", "a", "1", free, "")
			d.respond("a", "b", "2", free, "")
			if row.rule == newestWins {
				d.want("b", "2: LOGIN_CLAIM_RESULT_FREE")
				return
			}
			d.want("a", "1: LOGIN_CLAIM_RESULT_FREE")
			d.want("b")
		})
	}
}

// A EvictSession order tells a proxy to disconnect a player's other session. It must not be resent when
// it is no longer needed, because the player may have logged in to that proxy in the meantime.
func TestEvictionIsResentOnlyWhilePending(t *testing.T) {
	for name, row := range map[string]struct {
		again func(*proxyFixture) // replaces the session of proxy b
		lost  func(*proxyFixture) // runs first, and may send b's response
		want  []string
	}{
		"not after a response and a renewal": {
			func(d *proxyFixture) { d.renew("b") }, func(d *proxyFixture) { d.respond("b", "a", "1", free, "") }, nil,
		},
		"not after a reconnect": {
			func(d *proxyFixture) { d.proxies["b"].Close(); d.open("b") }, func(*proxyFixture) {}, nil,
		},
		"not after the order has expired": {
			func(d *proxyFixture) { d.clock.Step(claimRetention); d.renew("b") }, func(*proxyFixture) {}, nil,
		},
		"after a renewal without a response": {
			func(d *proxyFixture) { d.renew("b") }, func(*proxyFixture) {}, []string{"evict Ada"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newProxyFixture(t, "a", "b")
			d.claim("a", "1", "Ada", newestWins)
			d.want("b", "evict Ada")
			row.lost(d)
			row.again(d)
			d.want("b", row.want...)
		})
	}
}

// renew replaces a proxy's session without disconnecting the proxy.
func (d *proxyFixture) renew(name string) {
	d.Helper()
	before := d.proxies[name]
	d.proxies[name] = d.OpenProxy(before.proxy.pod, currentProxy)
	before.Close()
}

func TestClaimResponsePrecedesLaterEviction(t *testing.T) {
	d := newProxyFixture(t, "a", "b")
	d.claim("a", "1", "Ada", newestWins)
	d.respond("b", "a", "1", free, "")
	d.claim("b", "2", "Ada", newestWins)
	d.want("a", "1: LOGIN_CLAIM_RESULT_FREE", "evict Ada")
}

func TestRetriedLoginReplacesPendingClaim(t *testing.T) {
	d := newProxyFixture(t, "a", "b")
	d.claim("a", "1", "Ada", olderStays)
	d.respond("b", "a", "1", trying, "")
	d.claim("a", "2", "Ada", olderStays)
	d.respond("b", "a", "1", taken, "Ada")
	d.respond("b", "a", "2", free, "")
	d.want("a", "2: LOGIN_CLAIM_RESULT_FREE")
}

func TestInvalidClaimIDEndsSession(t *testing.T) {
	d := newProxyFixture(t, "a")
	for _, id := range []string{"", strings.Repeat("x", maxClaimIDLength+1)} {
		message := &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_LoginClaim{LoginClaim: &agentv1alpha1.LoginClaim{Id: id}}}
		if err := d.proxies["a"].Receive(message); err == nil {
			t.Errorf("an ID of %d bytes was accepted, want an error", len(id))
		}
	}
}

func TestLoginClaimsExpire(t *testing.T) {
	d := newProxyFixture(t, "a", "b")
	for range 50 {
		d.claim("a", d.clock.Now().Format(time.RFC3339), "Ada", olderStays)
		d.clock.Step(firstResponseTimeout)
		d.orders("a")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if a, b := len(d.proxies["a"].proxy.claims.byID), len(d.proxies["b"].proxy.outbox.list); a > 13 || b > 13 {
		t.Errorf("stored claims = %d, stored orders = %d, want at most 13 each", a, b)
	}
}

// The time to handle a login claim (a proxy's request to admit a player) must not grow with the
// number of claims that the store still remembers.
func BenchmarkLoginClaimFlood(b *testing.B) {
	for _, kept := range []int{0, 12_000} {
		b.Run(strconv.Itoa(kept), func(b *testing.B) {
			d := newFlood(b, time.Duration(kept)*time.Millisecond)
			b.ResetTimer()
			for range b.N {
				d.claim(b)
			}
		})
	}
}

// flood simulates a flood of logins. Every millisecond, proxy a asks to admit a player with a new
// name, and the manager checks with proxy b.
type flood struct {
	store *Store
	clock *clocktesting.FakeClock
	a, b  *ProxySession
	count int
}

func newFlood(b *testing.B, since time.Duration) *flood {
	b.Helper()
	f := &flood{clock: clocktesting.NewFakeClock(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))}
	f.store = New(Config{Version: "1.2.3", Clock: f.clock})
	f.a, f.b = f.store.OpenProxy(proxyPod("a"), currentProxy), f.store.OpenProxy(proxyPod("b"), currentProxy)
	for began := f.clock.Now(); f.clock.Since(began) < since; {
		f.claim(b)
	}
	return f
}

func (f *flood) claim(b *testing.B) {
	b.Helper()
	f.clock.Step(time.Millisecond)
	f.count++
	name := strconv.Itoa(f.count)
	f.receive(b, f.a, &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_LoginClaim{LoginClaim: &agentv1alpha1.LoginClaim{
		Id: name, Player: &agentv1alpha1.Player{Uuid: []byte(name), Name: name}, Precedence: olderStays,
	}}})
	f.orders(b, f.b)
	f.orders(b, f.a)
}

func (f *flood) receive(b *testing.B, by *ProxySession, message *agentv1alpha1.ProxyMessage) {
	b.Helper()
	if err := by.Receive(message); err != nil {
		b.Fatal(err)
	}
}

// orders reads all pending orders of a proxy. It answers each EvictSession order with WAY_FREE, which
// means that the proxy does not have the player.
func (f *flood) orders(b *testing.B, session *ProxySession) {
	b.Helper()
	for {
		f.store.mu.Lock()
		order, _ := session.pick(f.clock.Now())
		f.store.mu.Unlock()
		if order == nil {
			return
		}
		if request := order.GetEvictSession(); request != nil {
			f.receive(b, session, &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_EvictSessionResponse{
				EvictSessionResponse: &agentv1alpha1.EvictSessionResponse{Id: request.GetId(), Result: free},
			}})
		}
	}
}
