// SPDX-License-Identifier: Apache-2.0

package ticket

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/google/uuid"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

var (
	start         = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	playerAddress = netip.MustParseAddr("203.0.113.7")
	nodeA         = netip.MustParseAddr("198.51.100.1")
	nodeB         = netip.MustParseAddr("10.0.0.2")
)

func newTestAuthority(t *testing.T, clk *clocktesting.FakeClock, networkUsed UsedTickets, secrets ...string) *Authority {
	t.Helper()
	var all [][]byte
	for _, secret := range secrets {
		all = append(all, []byte(secret))
	}
	authority, err := NewAuthority(all, clk, networkUsed)
	if err != nil {
		t.Fatal(err)
	}
	return authority
}

func adaTicket() Ticket {
	return Ticket{
		Profile: protocol.Profile{ID: uuid.MustParse("069a79f4-44e9-4726-a5be-fca90e38aaf5"), Name: "Ada", Properties: []protocol.Property{
			{Name: "textures", Value: strings.Repeat("v", 1500), Signature: strings.Repeat("s", 684)},
		}},
		Authentication: permissions.Authenticated, Network: "production", Address: playerAddress,
		Server: "lobby-a", Groups: []string{"survival"}, Avoid: []string{"lobby-b"},
		Reason: new(protocol.Plain("no mods here")), PendingChat: []protocol.Text{{Translate: "spawnery.fallback", Fallback: "from %s", With: []protocol.Text{protocol.Plain("lobby-b")}}},
		Refused: true, Hops: 1, Retries: 2,
		Wake:   &WorldWait{World: "creative-1", Groups: []string{"creative"}, Since: start, Until: start.Add(time.Minute)},
		Return: &WorldWait{World: "survival-0", Since: start, Until: start.Add(time.Hour)},
	}
}

func adaBearer() Bearer {
	return Bearer{
		Name: "Ada", Address: playerAddress, Network: "production", Authentication: permissions.Authenticated,
		Cluster: guard.ParseRanges([]string{"198.51.100.0/24"}),
	}
}

func seal(t *testing.T, authority *Authority, ticket Ticket) []byte {
	t.Helper()
	sealed, err := authority.Seal(ticket)
	if err != nil {
		t.Fatal(err)
	}
	return sealed
}

func TestTicketRoundTrip(t *testing.T) {
	clk := clocktesting.NewFakeClock(start)
	got, err := newTestAuthority(t, clk, nil, "a").Redeem(t.Context(), seal(t, newTestAuthority(t, clk, nil, "a"), adaTicket()), adaBearer())
	if err != nil {
		t.Fatal(err)
	}
	want := adaTicket()
	want.Expires = start.Add(Lifetime)
	if diff := cmp.Diff(&want, got, cmpopts.IgnoreFields(Ticket{}, "ID"), cmp.Comparer(func(a, b netip.Addr) bool { return a == b }),
		cmpopts.EquateApproxTime(0)); diff != "" {
		t.Error(diff)
	}
}

// An older proxy sends no waits, and reads ours as this proxy reads an unknown field.
func TestTicketsOfOtherVersionsAreReadable(t *testing.T) {
	got, err := Decode([]byte(`{"server":"lobby-a","future":{"world":"survival-0"}}`))
	if err != nil || got.Server != "lobby-a" || got.Wake != nil || got.Return != nil {
		t.Errorf("Decode() = %+v, %v, want lobby-a without waits", got, err)
	}
}

func TestRedeemAcceptsOnlyValidTickets(t *testing.T) {
	tests := map[string]struct {
		secrets []string
		change  func(*Ticket)
		tamper  func([]byte) []byte
		bearer  func(*Bearer)
		later   time.Duration
		want    error
	}{
		"valid":                            {},
		"name in different case":           {bearer: func(b *Bearer) { b.Name = "aDA" }},
		"signed with the previous secret":  {secrets: []string{"new", "a"}},
		"only the second secret is known":  {secrets: []string{"b"}},
		"just before expiry":               {later: Lifetime - time.Millisecond},
		"at expiry":                        {later: Lifetime, want: ErrExpired},
		"issuer's clock is ahead":          {later: -maxClockSkew},
		"expires too late":                 {later: -maxClockSkew - time.Millisecond, want: ErrTooLong},
		"unknown secret":                   {secrets: []string{"other"}, want: ErrForged},
		"modified":                         {tamper: func(b []byte) []byte { b[len(b)-2] ^= 1; return b }, want: ErrForged},
		"truncated":                        {tamper: func(b []byte) []byte { return b[:20] }, want: ErrForged},
		"empty":                            {tamper: func([]byte) []byte { return nil }, want: ErrForged},
		"without a signature":              {tamper: func(b []byte) []byte { return append([]byte{0}, b[65:]...) }, want: ErrForged},
		"too large":                        {tamper: func(b []byte) []byte { return append(b, make([]byte, MaxBytes)...) }, want: ErrForged},
		"from another address":             {bearer: func(b *Bearer) { b.Address = netip.MustParseAddr("203.0.113.8") }, want: ErrOtherAddress},
		"forwarded by another node":        {change: func(t *Ticket) { t.Address = nodeA }, bearer: func(b *Bearer) { b.Address = nodeB }},
		"internal ticket, external client": {change: func(t *Ticket) { t.Address = nodeA }, want: ErrOtherAddress},
		"external ticket, internal client": {bearer: func(b *Bearer) { b.Address = nodeB }, want: ErrOtherAddress},
		"another player and address":       {bearer: func(b *Bearer) { b.Name, b.Address = "Eve", nodeB }, want: ErrWrongBearer},
		"from the same IPv6 /64": {
			change: func(t *Ticket) { t.Address = netip.MustParseAddr("2001:db8::1") },
			bearer: func(b *Bearer) { b.Address = netip.MustParseAddr("2001:db8::2") }, want: ErrOtherAddress,
		},
		"another player":                {bearer: func(b *Bearer) { b.Name = "Eve" }, want: ErrWrongBearer},
		"another network":               {bearer: func(b *Bearer) { b.Network = "staging" }, want: ErrWrongBearer},
		"offline ticket in online mode": {change: func(t *Ticket) { t.Authentication = permissions.Unauthenticated }, want: ErrWrongBearer},
		"offline ticket with a wrong UUID": {
			change: func(t *Ticket) { t.Authentication = permissions.Unauthenticated },
			bearer: func(b *Bearer) { b.Authentication = permissions.Unauthenticated }, want: ErrWrongBearer,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			clk := clocktesting.NewFakeClock(start)
			ticket, bearer := adaTicket(), adaBearer()
			if tt.change != nil {
				tt.change(&ticket)
			}
			sealed := seal(t, newTestAuthority(t, clk, nil, "a", "b"), ticket)
			if tt.tamper != nil {
				sealed = tt.tamper(sealed)
			}
			if tt.bearer != nil {
				tt.bearer(&bearer)
			}
			if tt.secrets == nil {
				tt.secrets = []string{"a", "b"}
			}
			clk.Step(tt.later)
			if _, err := newTestAuthority(t, clk, nil, tt.secrets...).Redeem(t.Context(), sealed, bearer); !errors.Is(err, tt.want) {
				t.Errorf("Redeem() error = %v, want %v", err, tt.want)
			}
		})
	}
}

// fakeUsedTickets is a fake of the manager's record of used tickets.
type fakeUsedTickets struct {
	taken map[uuid.UUID]bool
	err   error
}

func (b *fakeUsedTickets) MarkUsed(_ context.Context, id uuid.UUID) (bool, error) {
	if b.err != nil {
		return false, b.err
	}
	first := !b.taken[id]
	b.taken[id] = true
	return first, nil
}

func TestTicketIsRedeemedOnlyOnce(t *testing.T) {
	clk := clocktesting.NewFakeClock(start)
	manager := &fakeUsedTickets{taken: map[uuid.UUID]bool{}}
	proxyA, proxyB := newTestAuthority(t, clk, manager, "a"), newTestAuthority(t, clk, manager, "a")
	sealed := seal(t, proxyA, adaTicket())
	if _, err := proxyA.Redeem(t.Context(), sealed, adaBearer()); err != nil {
		t.Fatal(err)
	}
	for name, authority := range map[string]*Authority{"the same proxy": proxyA, "another proxy": proxyB} {
		if _, err := authority.Redeem(t.Context(), sealed, adaBearer()); !errors.Is(err, ErrUsed) {
			t.Errorf("second use at %s: error = %v, want ErrUsed", name, err)
		}
	}
	manager.err = errors.New("no manager")
	again := seal(t, proxyA, adaTicket())
	if _, err := proxyA.Redeem(t.Context(), again, adaBearer()); err != nil {
		t.Errorf("first use without a manager: error = %v, want nil", err)
	}
	if _, err := proxyA.Redeem(t.Context(), again, adaBearer()); !errors.Is(err, ErrUsed) {
		t.Errorf("second use without a manager: error = %v, want ErrUsed", err)
	}
	clk.Step(Lifetime)
	if _, err := proxyA.Redeem(t.Context(), seal(t, proxyA, adaTicket()), adaBearer()); err != nil {
		t.Fatal(err)
	}
	if len(proxyA.used) != 1 {
		t.Errorf("remembered tickets = %d, want 1", len(proxyA.used))
	}
}

func TestResumeGrantsOnlyWhatTheLoginHasProven(t *testing.T) {
	place, bypass := QueuePlace{Group: "survival", Server: "survival-0", Number: 7, Priority: true}, Bypass{Network: true, Group: "lobby"}
	for name, tt := range map[string]struct {
		mode         permissions.Authentication
		wantPlace    QueuePlace
		wantBypass   Bypass
		wantUnproven bool
		wantAtHome   error
	}{
		"online":  {mode: permissions.Authenticated, wantPlace: place, wantBypass: bypass, wantAtHome: ErrUsed},
		"offline": {mode: permissions.Unauthenticated, wantPlace: QueuePlace{Group: "survival", Server: "survival-0"}, wantUnproven: true},
	} {
		t.Run(name, func(t *testing.T) {
			clk, manager := clocktesting.NewFakeClock(start), &fakeUsedTickets{taken: map[uuid.UUID]bool{}}
			proxyA, proxyB := newTestAuthority(t, clk, manager, "a"), newTestAuthority(t, clk, manager, "a")
			id, issued, home := protocol.OfflineUUID("Ada"), adaTicket(), adaBearer()
			issued.Profile.ID, issued.Queue, issued.Bypass = id, &place, bypass
			issued.Authentication, home.Authentication = tt.mode, tt.mode
			sealed, late, moved := seal(t, proxyA, issued), seal(t, proxyA, issued), home
			moved.Address = playerAddress.Next()

			if _, err := proxyA.Resume(t.Context(), sealed, moved, uuid.New()); !errors.Is(err, ErrWrongBearer) {
				t.Errorf("another account with the same name: error = %v, want ErrWrongBearer", err)
			}
			got, err := proxyA.Resume(t.Context(), sealed, moved, id)
			if err != nil {
				t.Fatal(err)
			}
			want := issued
			want.Queue, want.Bypass, want.Unproven = &tt.wantPlace, tt.wantBypass, tt.wantUnproven
			if tt.wantUnproven {
				want.Return = nil
			}
			if diff := cmp.Diff(&want, got, cmpopts.IgnoreFields(Ticket{}, "ID", "Expires"), cmpopts.EquateComparable(netip.Addr{})); diff != "" {
				t.Error(diff)
			}
			for _, authority := range []*Authority{proxyA, proxyB} {
				if _, err := authority.Resume(t.Context(), sealed, moved, id); !errors.Is(err, ErrUsed) {
					t.Errorf("second use: error = %v, want ErrUsed", err)
				}
			}
			if _, err := proxyB.Redeem(t.Context(), sealed, home); !errors.Is(err, tt.wantAtHome) {
				t.Errorf("use at the ticket's address: error = %v, want %v", err, tt.wantAtHome)
			}
			clk.Step(Lifetime)
			if _, err := proxyA.Resume(t.Context(), late, moved, id); !errors.Is(err, ErrExpired) {
				t.Errorf("after a slow login: error = %v, want ErrExpired", err)
			}
		})
	}
}

func TestOversizedTicketIsShortened(t *testing.T) {
	clk := clocktesting.NewFakeClock(start)
	authority := newTestAuthority(t, clk, nil, "a")
	long := adaTicket()
	long.Reason = new(protocol.Plain(strings.Repeat("w", 8000)))
	for range 20 {
		long.PendingChat = append(long.PendingChat, protocol.Plain(strings.Repeat("é", 1000)))
	}
	long.PendingChat = append(long.PendingChat, protocol.Plain("the last line"))
	sealed := seal(t, authority, long)
	if len(sealed) > MaxBytes {
		t.Fatalf("the sealed ticket has %d bytes, want at most MaxBytes", len(sealed))
	}
	got, err := authority.Redeem(t.Context(), sealed, adaBearer())
	if err != nil {
		t.Fatal(err)
	}
	if last := got.PendingChat[len(got.PendingChat)-1].String(); last != "the last line" || len(got.Profile.Properties) != 1 || got.Server != "lobby-a" {
		t.Errorf("ticket = %+v, want the last line, the profile and the server to be kept", got)
	}
	long.Profile.Properties[0].Value = strings.Repeat("v", MaxBytes)
	if _, err := authority.Seal(long); err == nil {
		t.Error("Seal() accepted a profile that does not fit into a cookie")
	}
}

func FuzzTake(f *testing.F) {
	clk := clocktesting.NewFakeClock(start)
	authority, err := NewAuthority([][]byte{[]byte("a")}, clk, nil)
	if err != nil {
		f.Fatal(err)
	}
	sealed, err := authority.Seal(adaTicket())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(sealed[1:])
	f.Add([]byte{4, 1, 2, 3})
	f.Fuzz(func(t *testing.T, data []byte) {
		if got, err := authority.Redeem(t.Context(), data, adaBearer()); err == nil {
			t.Errorf("%d arbitrary bytes were accepted as a ticket: %+v", len(data), got)
		}
	})
}

func TestOfflineTicketThatWasUsedIsWorthlessElsewhere(t *testing.T) {
	clk, manager := clocktesting.NewFakeClock(start), &fakeUsedTickets{taken: map[uuid.UUID]bool{}}
	proxyA, proxyB := newTestAuthority(t, clk, manager, "a"), newTestAuthority(t, clk, manager, "a")
	id, issued, home := protocol.OfflineUUID("Ada"), adaTicket(), adaBearer()
	issued.Profile.ID = id
	issued.Authentication, home.Authentication = permissions.Unauthenticated, permissions.Unauthenticated
	used, thief := seal(t, proxyA, issued), home
	thief.Address = playerAddress.Next()

	if got, err := proxyA.Redeem(t.Context(), used, home); err != nil || got.Return == nil || got.Unproven {
		t.Fatalf("at the player's address: got %+v, %v, want the whole ticket", got, err)
	}
	for _, authority := range []*Authority{proxyA, proxyB} {
		if _, err := authority.Resume(t.Context(), used, thief, id); !errors.Is(err, ErrUsed) {
			t.Errorf("a replay: error = %v, want ErrUsed", err)
		}
	}
}
