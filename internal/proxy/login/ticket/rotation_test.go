// SPDX-License-Identifier: Apache-2.0

package ticket

import (
	"errors"
	"testing"

	clocktesting "k8s.io/utils/clock/testing"
)

func TestRetiredSecretSignsButIsNotAccepted(t *testing.T) {
	clk := clocktesting.NewFakeClock(start)
	rotated, behind := newTestAuthority(t, clk, nil, "old"), newTestAuthority(t, clk, nil, "old")
	if err := rotated.SetSecrets([][]byte{[]byte("new")}, [][]byte{[]byte("old")}); err != nil {
		t.Fatal(err)
	}
	for name, receiver := range map[string]*Authority{"old": behind, "new": newTestAuthority(t, clk, nil, "new")} {
		if _, err := receiver.Redeem(t.Context(), seal(t, rotated, adaTicket()), adaBearer()); err != nil {
			t.Errorf("Redeem() with the %s secret = %v, want nil", name, err)
		}
	}
	if _, err := rotated.Redeem(t.Context(), seal(t, behind, adaTicket()), adaBearer()); !errors.Is(err, ErrForged) {
		t.Errorf("Redeem() of a ticket with the retired secret = %v, want ErrForged", err)
	}
}

// A ticket has room for four signatures, and proxies of earlier releases refuse one with more.
func TestBothSecretsRotateAtOnce(t *testing.T) {
	clk := clocktesting.NewFakeClock(start)
	withKeys := func(a *Authority, current, retired [][]byte) *Authority {
		if err := a.SetTicketKeys(current, retired); err != nil {
			t.Fatal(err)
		}
		return a
	}
	issuer := withKeys(newTestAuthority(t, clk, nil, "new", "old"), [][]byte{[]byte("new key"), []byte("old key")}, [][]byte{[]byte("oldest key")})
	for name, receiver := range map[string]*Authority{
		"the old forwarding secret": newTestAuthority(t, clk, nil, "old"),
		"the old ticket key":        withKeys(newTestAuthority(t, clk, nil, "other"), [][]byte{[]byte("old key")}, nil),
	} {
		if _, err := receiver.Redeem(t.Context(), seal(t, issuer, adaTicket()), adaBearer()); err != nil {
			t.Errorf("Redeem() with %s = %v, want nil", name, err)
		}
	}
}
