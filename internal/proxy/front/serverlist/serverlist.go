// SPDX-License-Identifier: Apache-2.0

// Package serverlist responds to server list pings from the proxy's own data. It does not contact or
// start any server.
package serverlist

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// Info is the network's entry in a client's server list.
type Info struct {
	// MOTD is the message of the day. It may contain the tags that messages.Markup supports.
	MOTD string
	// Notice replaces the second line of the MOTD, which is the last that clients show. It is optional.
	Notice *protocol.Text
	// Favicon is an optional image as a data URL.
	Favicon string
	// Online is the number of players on the whole network.
	Online int
	// Limit is the displayed maximum number of players.
	Limit int
	// Clients are shown the network as compatible.
	Clients directory.Clients
}

// maxResponse is the longest response that clients accept, in characters.
const maxResponse = 32767

// maxStatusFrame limits the size of status packets, which are tiny.
const maxStatusFrame = 64

// Serve responds to at most one status request and one ping on a connection.
func Serve(conn *protocol.Conn, client int32, getInfo func() Info) error {
	conn.SetMaxFrame(maxStatusFrame)
	var frame protocol.Frame
	responded := false
	for {
		if err := conn.ReadFrame(&frame); err != nil {
			return fmt.Errorf("reading a status request: %w", err)
		}
		payload, err := frame.Payload()
		if err != nil {
			return fmt.Errorf("reading a status request: %w", err)
		}
		switch {
		case frame.ID == protocol.StatusRequest && !responded:
			responded = true
			response := protocol.NewWriter().String(getInfo().json(client))
			if err := conn.WritePacket(protocol.StatusResponse, response.Bytes()); err != nil {
				return fmt.Errorf("sending a status response: %w", err)
			}
		case frame.ID == protocol.StatusPing:
			if err := conn.WritePacket(protocol.StatusPong, payload); err != nil {
				return fmt.Errorf("sending a status pong: %w", err)
			}
			return nil
		default:
			return fmt.Errorf("%w: status packet %#x", protocol.ErrMalformed, frame.ID)
		}
	}
}

// json returns the status response. If it is too long for clients, the favicon is dropped first and
// then the formatting of the MOTD.
func (info Info) json(client int32) string {
	motd := messages.Markup(info.MOTD)
	if info.Notice != nil {
		motd = withNotice(motd, *info.Notice)
	}
	response := info.encode(client, motd)
	if len(response) > maxResponse && info.Favicon != "" {
		info.Favicon = ""
		response = info.encode(client, motd)
	}
	if len(response) > maxResponse {
		return info.encode(client, protocol.Plain(motd.String()))
	}
	return response
}

// withNotice returns the first line of a result of messages.Markup, and the notice below it.
func withNotice(motd, notice protocol.Text) protocol.Text {
	if notice.Translate != "" {
		// Tools that read the server list know no translations.
		notice = protocol.Text{Text: notice.String(), Color: "gray"}
	}
	return protocol.Text{Extra: append(firstLine(motd), protocol.Plain("\n"), notice)}
}

// firstLine returns the parts of a result of messages.Markup up to the first line break.
func firstLine(motd protocol.Text) []protocol.Text {
	var parts []protocol.Text
	for _, part := range append([]protocol.Text{protocol.Plain(motd.Text)}, motd.Extra...) {
		var isLast bool
		part.Text, _, isLast = strings.Cut(part.Text, "\n")
		if parts = append(parts, part); isLast {
			break
		}
	}
	return parts
}

// shownProtocol repeats the client's protocol number if it is accepted. Otherwise it returns the newest
// accepted number, or 0, so that the client's server list shows the network as incompatible.
func (info Info) shownProtocol(client int32) int32 {
	if slices.Contains(info.Clients.Protocols, client) {
		return client
	}
	return slices.Max(append([]int32{0}, info.Clients.Protocols...))
}

// encode encodes the status response as JSON. client is the client's protocol number.
func (info Info) encode(client int32, motd protocol.Text) string {
	type version struct {
		Name     string `json:"name"`
		Protocol int32  `json:"protocol"`
	}
	type players struct {
		Max    int `json:"max"`
		Online int `json:"online"`
	}
	response, err := json.Marshal(struct {
		Version     version         `json:"version"`
		Players     players         `json:"players"`
		Description json.RawMessage `json:"description"`
		Favicon     string          `json:"favicon,omitempty"`
	}{
		Version:     version{Name: info.Clients.Versions, Protocol: info.shownProtocol(client)},
		Players:     players{Max: info.Limit, Online: info.Online},
		Description: json.RawMessage(motd.JSON(client)),
		Favicon:     info.Favicon,
	})
	if err != nil {
		// This is unreachable, because numbers, strings and a text component can always be encoded
		// as JSON.
		return "{}"
	}
	return string(response)
}
