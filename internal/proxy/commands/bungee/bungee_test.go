// SPDX-License-Identifier: Apache-2.0

package bungee

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// encodeStrings encodes strings in the format of Java's DataOutputStream.
func encodeStrings(words ...string) []byte {
	w := protocol.NewWriter()
	for _, word := range words {
		w.JavaString(word)
	}
	return w.Bytes()
}

func TestParse(t *testing.T) {
	payload := []byte("\x00\x02my\x00\x03abc")
	for name, tt := range map[string]struct {
		data []byte
		want Request
	}{
		"ForwardToPlayer": {append(encodeStrings("ForwardToPlayer", "Ada"), payload...), Request{Subchannel: ForwardToPlayer, Player: "Ada", Payload: payload}},
		"Forward":         {append(encodeStrings("Forward", "ALL"), payload...), Request{Subchannel: Forward, Target: All, Payload: payload}},
		"Connect":         {encodeStrings("Connect", "lobby"), Request{Subchannel: Connect, Target: "lobby"}},
		"ConnectOther":    {encodeStrings("ConnectOther", "Ada", "lobby"), Request{Subchannel: ConnectOther, Player: "Ada", Target: "lobby"}},
		"IP":              {encodeStrings("IP"), Request{Subchannel: IP}},
		"IPOther":         {encodeStrings("IPOther", "Ada"), Request{Subchannel: IPOther, Player: "Ada"}},
		"PlayerCount":     {encodeStrings("PlayerCount", "ALL"), Request{Subchannel: PlayerCount, Target: All}},
		"PlayerList":      {encodeStrings("PlayerList", "lobby"), Request{Subchannel: PlayerList, Target: "lobby"}},
		"GetServers":      {encodeStrings("GetServers"), Request{Subchannel: GetServers}},
		"GetServer":       {encodeStrings("GetServer"), Request{Subchannel: GetServer}},
		"Message":         {encodeStrings("Message", "ALL", "§chi"), Request{Subchannel: Message, Player: All, Text: "§chi"}},
		"MessageRaw":      {encodeStrings("MessageRaw", "Ada", `{"text":"hi"}`), Request{Subchannel: MessageRaw, Player: "Ada", Text: `{"text":"hi"}`}},
		"UUID":            {encodeStrings("UUID"), Request{Subchannel: UUID}},
		"UUIDOther":       {encodeStrings("UUIDOther", "Ada"), Request{Subchannel: UUIDOther, Player: "Ada"}},
		"ServerIP":        {encodeStrings("ServerIP", "lobby"), Request{Subchannel: ServerIP, Target: "lobby"}},
		"KickPlayer":      {encodeStrings("KickPlayer", "Ada", "out"), Request{Subchannel: KickPlayer, Player: "Ada", Text: "out"}},
		"KickPlayerRaw":   {encodeStrings("KickPlayerRaw", "Ada", `"out"`), Request{Subchannel: KickPlayerRaw, Player: "Ada", Text: `"out"`}},
		"GetPlayerServer": {encodeStrings("GetPlayerServer", "Ada"), Request{Subchannel: GetPlayerServer, Player: "Ada"}},
		"trailing bytes":  {encodeStrings("IP", "and more"), Request{Subchannel: IP}},
		"modified UTF-8":  {[]byte("\x00\x07Connect\x00\x08\xc0\x80\xed\xa0\xb4\xed\xb4\x9e"), Request{Subchannel: Connect, Target: "\x00𝄞"}},
		"empty name":      {encodeStrings("Connect", ""), Request{Subchannel: Connect}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := Parse(tt.data)
			if diff := cmp.Diff(tt.want, got); diff != "" || err != nil {
				t.Errorf("%v %s", err, diff)
			}
		})
	}
}

func TestParseRejectsInvalidMessages(t *testing.T) {
	for name, tt := range map[string]struct {
		data     []byte
		want     error
		wantText string
	}{
		"empty message":          {nil, protocol.ErrMalformed, "reading the subchannel"},
		"truncated length":       {[]byte{0}, protocol.ErrMalformed, "reading the subchannel"},
		"truncated subchannel":   {[]byte("\x00\x09Connec"), protocol.ErrMalformed, "reading the subchannel"},
		"missing field":          {encodeStrings("ConnectOther", "Ada"), protocol.ErrMalformed, "reading ConnectOther"},
		"truncated field":        {append(encodeStrings("Connect"), 0, 9, 'x'), protocol.ErrMalformed, "reading Connect"},
		"wrong case":             {encodeStrings("connect", "lobby"), ErrUnknown, `"connect"`},
		"unknown subchannel":     {encodeStrings("GetWeather", "Ada"), ErrUnknown, `no such subchannel: "GetWeather"`},
		"name of the zero value": {encodeStrings("unknown"), ErrUnknown, `"unknown"`},
		"too large":              {append(encodeStrings("Forward", "ALL"), make([]byte, maxRequest)...), protocol.ErrMalformed, "at most 163840"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := Parse(tt.data); !errors.Is(err, tt.want) || !strings.Contains(err.Error(), tt.wantText) {
				t.Errorf("Parse() = %v, want %v with %q", err, tt.want, tt.wantText)
			}
		})
	}
}

func TestResponsesMatchBungeeCordAndVelocity(t *testing.T) {
	id := uuid.MustParse("01234567-89ab-cdef-0123-456789abcdef")
	from := netip.MustParseAddrPort("203.0.113.7:54321")
	for name, tt := range map[string]struct {
		got  []byte
		want string
	}{
		"IP":                    {IPResponse(from), "\x00\x02IP\x00\x0b203.0.113.7\x00\x00\xd4\x31"},
		"IP without an address": {IPResponse(netip.AddrPort{}), "\x00\x02IP\x00\x00\x00\x00\x00\x00"},
		"IPOther":               {IPOtherResponse("Ada", from), "\x00\x07IPOther\x00\x03Ada\x00\x0b203.0.113.7\x00\x00\xd4\x31"},
		"PlayerCount":           {PlayerCountResponse("ALL", 258), "\x00\x0bPlayerCount\x00\x03ALL\x00\x00\x01\x02"},
		"PlayerList":            {PlayerListResponse("lobby", []string{"Ada", "Ben"}), "\x00\x0aPlayerList\x00\x05lobby\x00\x08Ada, Ben"},
		"PlayerList, empty":     {PlayerListResponse("lobby", nil), "\x00\x0aPlayerList\x00\x05lobby\x00\x00"},
		"GetServers":            {GetServersResponse([]string{"a", "b"}), "\x00\x0aGetServers\x00\x04a, b"},
		"GetServer":             {GetServerResponse("a"), "\x00\x09GetServer\x00\x01a"},
		"UUID without dashes":   {UUIDResponse(id), "\x00\x04UUID\x00\x200123456789abcdef0123456789abcdef"},
		"UUIDOther":             {UUIDOtherResponse("Ada", id), "\x00\x09UUIDOther\x00\x03Ada\x00\x200123456789abcdef0123456789abcdef"},
		"ServerIP":              {ServerIPResponse("a", "10.0.0.1", 25565), "\x00\x08ServerIP\x00\x01a\x00\x0810.0.0.1\x63\xdd"},
	} {
		if string(tt.got) != tt.want {
			t.Errorf("%s: %q, want %q", name, tt.got, tt.want)
		}
	}
}

// A list must fit into MaxMessage, because a server disconnects a player whose connection carries a
// longer message.
func TestLongListsAreTruncated(t *testing.T) {
	var names []string
	for i := range 5000 {
		names = append(names, fmt.Sprintf("player_number_%d", i))
	}
	for kind, got := range map[string][]byte{"players": PlayerListResponse(All, names), "servers": GetServersResponse(names)} {
		if len(got) > MaxMessage || len(got) < MaxMessage-40 {
			t.Errorf("%s: %d bytes", kind, len(got))
		}
		r := protocol.NewReader(got)
		r.JavaString()
		list := r.JavaString()
		if kind == "players" {
			list = r.JavaString()
		}
		last := list[strings.LastIndex(list, " ")+1:]
		if r.Err() != nil || r.Len() != 0 || !strings.HasPrefix(list, "player_number_0, player_number_1, ") || !strings.HasPrefix(last, "player_number_") {
			t.Errorf("%s: %v, ends with %q", kind, r.Err(), last)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range Subchannels() {
		f.Add(encodeStrings(s.String(), "Ada", "lobby", "more"))
		f.Add(encodeStrings(s.String()))
	}
	f.Add([]byte("\x00\x07Connect\x00\x02\xc0\xed"))
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := Parse(data)
		if err != nil {
			if !errors.Is(err, ErrUnknown) && !errors.Is(err, protocol.ErrMalformed) {
				t.Errorf("unexpected error type: %v", err)
			}
			return
		}
		if r.Subchannel == Unknown || len(r.Payload) > len(data) || len(r.Payload) > 0 && !strings.HasSuffix(string(data), string(r.Payload)) {
			t.Errorf("unexpected request %+v for %q", r, data)
		}
	})
}
