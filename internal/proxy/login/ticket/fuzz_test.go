// SPDX-License-Identifier: Apache-2.0

package ticket

import (
	"net/netip"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// FuzzOpen opens arbitrary bytes as a ticket: unsigned, signed with a wrong key, and signed with
// the right key.
func FuzzOpen(f *testing.F) {
	keys, err := deriveKeys([][]byte{[]byte("the secret"), []byte("the one before")})
	if err != nil {
		f.Fatal(err)
	}
	sealed, err := Ticket{
		Profile: protocol.Profile{Name: "Ada", ID: uuid.New()}, Network: "production", Address: netip.MustParseAddr("203.0.113.9"),
		Server: "lobby-a", Groups: []string{"lobby"}, Avoid: []string{"lobby-b"}, Reason: new(protocol.Plain("full")),
		PendingChat: []protocol.Text{protocol.Plain("You were moved")}, ID: uuid.New(), Expires: time.UnixMilli(1),
	}.seal(keys)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(sealed)
	f.Add(sealed[1+2*32:])
	f.Add([]byte(`{"ip":"","why":"{","landing":["[]"]}`))
	f.Add([]byte{255})
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = open(keys, b)
		forged := append([]byte{1}, key("another key").sign(b)...)
		if _, err := open(keys, append(forged, b...)); err == nil {
			t.Fatal("a forged ticket was accepted")
		}
		opened, err := open(keys, append(append([]byte{1}, keys[0].sign(b)...), b...))
		if err != nil {
			return
		}
		_ = opened.belongsTo(Bearer{Name: opened.Profile.Name, Address: opened.Address, Network: opened.Network})
		if again, err := opened.seal(keys); err == nil {
			if _, err := open(keys, again); err != nil {
				t.Fatalf("opening the resealed ticket %+v: %v", opened, err)
			}
		}
	})
}
