// SPDX-License-Identifier: Apache-2.0

// Package admin defines what the kubectl plugin runs in a pod, and the JSON that it gets back. The
// plugin and the pod may have different versions, so add fields and never change one.
package admin

import "encoding/json"

const (
	// AgentCommand is the agent's subcommand that runs a game command.
	AgentCommand = "rcon"
	// ProxyFlag makes the proxy's program a client of the running proxy. It is a flag, because an
	// older program ignores arguments and would start a second proxy.
	ProxyFlag = "admin"
	// ProxyStateDir is the state directory of a proxy in a pod. It holds the proxy's socket.
	ProxyStateDir = "/var/lib/spawnery"
)

// Verb is an action of a proxy. Each command of package staff is a verb too, which returns its players.
type Verb string

const (
	// ListPlayers returns the proxy's players.
	ListPlayers Verb = "players"
	// SendPlayer moves a player, and returns that player.
	SendPlayer Verb = "send"
	// SendParty moves players of any proxies to one server together, and returns them. It needs the manager.
	SendParty Verb = "send-party"
)

// Request is a request to a proxy.
type Request struct {
	Verb Verb `json:"verb"`
	// Player is a name in any letter case, or a UUID. It is optional for ListPlayers.
	Player string `json:"player,omitempty"`
	// Party holds the UUIDs of the players for SendParty.
	Party []string `json:"party,omitempty"`
	// To is the server or the group that SendPlayer and SendParty move the players to.
	To string `json:"to,omitempty"`
	// Text is the reason or the message of a staff command.
	Text string `json:"text,omitempty"`
	// By names the author of a staff command, for the proxy's log.
	By string `json:"by,omitempty"`
	// Addresses asks for the players' IP addresses.
	Addresses bool `json:"addresses,omitempty"`
}

// String returns the request as JSON, which is the value of ProxyFlag.
func (r Request) String() string {
	// A struct of strings can always be encoded.
	encoded, _ := json.Marshal(r)
	return string(encoded)
}

// Response is what an agent or a proxy prints.
type Response struct {
	// Error says why the request failed, and what to do.
	Error string `json:"error,omitempty"`
	// Answer is the game's answer to a command.
	Answer string `json:"answer,omitempty"`
	// Players is the result of a Request.
	Players []Player `json:"players,omitempty"`
}

// Player says where a player is.
type Player struct {
	Name string `json:"name"`
	UUID string `json:"uuid"`
	// Server is the player's current server, if any, and Group is its group.
	Server string `json:"server,omitempty"`
	Group  string `json:"group,omitempty"`
	// ConnectingTo is the server that the player is logging in to.
	ConnectingTo string `json:"connectingTo,omitempty"`
	// WaitingFor is the group in which the player waits for a seat.
	WaitingFor string `json:"waitingFor,omitempty"`
	// QueuePosition is the player's place in the queue of WaitingFor. It starts at 1, and is 0 if the
	// group has no queue or the place is not known yet.
	QueuePosition int `json:"queuePosition,omitempty"`
	// Spectator is set if the player takes no playable seat, on a server with more players than those seats.
	Spectator bool `json:"spectator,omitempty"`
	// Passed is set if the game has logged the player in. The proxy cannot move them, and knows no UUID.
	Passed bool `json:"passed,omitempty"`
	// Stuck is set if the player must leave Server, but no other server has a free seat.
	Stuck bool `json:"stuck,omitempty"`
	// Problem says why a player of a party did not arrive with the others, or why an announcement did
	// not reach the player.
	Problem string `json:"problem,omitempty"`
	// Address is the player's IP address, if it was requested.
	Address string `json:"address,omitempty"`
}
