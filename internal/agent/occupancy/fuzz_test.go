// SPDX-License-Identifier: Apache-2.0

package occupancy

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// FuzzReadSeatRequest fuzzes the decoding of a seat request, which runs after the signature check.
func FuzzReadSeatRequest(f *testing.F) {
	for _, seed := range []string{
		`{"server":"lobby-a","player":{"uuid":"11111111-2222-3333-4444-555555555555","name":"Ada"},"way":"Choice"}`,
		`{"player":{"name":"Ada"},"way":"Named","bypass":true}`,
		`{"player":{"name":"A da"},"way":"Choice"}`,
		`{"player":{"uuid":"1"}}`,
		`null`, `[]`, ``,
	} {
		f.Add(seed, "seat-1")
	}
	f.Fuzz(func(t *testing.T, body, id string) {
		newRequest := func() *http.Request {
			r := httptest.NewRequestWithContext(t.Context(), http.MethodPut, seatrequest.Path, strings.NewReader(body))
			r.SetPathValue("id", id)
			return r
		}
		request, err := Handler{}.readSeatRequest(newRequest())
		if err != nil {
			w := httptest.NewRecorder()
			if (Handler{}).serveSeat(w, newRequest()); w.Code != http.StatusBadRequest {
				t.Fatalf("status = %d, want 400", w.Code)
			}
		} else if !protocol.ValidName(request.Player.Name) || request.Way != seatrequest.ByChoice && request.Way != seatrequest.ByName || len(id) > maxSeatIDLength {
			t.Fatalf("accepted the invalid request %+v", request)
		}
	})
}

func FuzzReadPartyRequest(f *testing.F) {
	f.Add(`{"server":"arena-a","players":[{"name":"Ada"},{"name":"Ben"}],"way":"Choice"}`)
	f.Add(`{"players":[{"name":"Ada"},{"name":"aDA"}],"way":"Named"}`)
	f.Fuzz(func(t *testing.T, body string) {
		request, err := readPartyRequest(httptest.NewRequestWithContext(t.Context(), http.MethodPost, seatrequest.PartyPath, strings.NewReader(body)))
		if err != nil {
			return
		}
		invalid := func(player seatrequest.Player) bool { return !protocol.ValidName(player.Name) }
		if len(request.Players) == 0 || slices.ContainsFunc(request.Players, invalid) {
			t.Errorf("accepted the invalid request %+v", request)
		}
	})
}
