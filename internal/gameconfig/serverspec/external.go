// SPDX-License-Identifier: Apache-2.0

package serverspec

import (
	"encoding/json"
	"fmt"
	"net"
)

// The contract with the agent of an ExternalServer.
const (
	// ExternalCommand is the agent's subcommand.
	ExternalCommand = "external"
	// RelayPort is the port at which proxies log players in, in place of the server's own.
	RelayPort = 25565
	// ExternalSecretDir holds the server's own forwarding secret, in the file ForwardingKey.
	ExternalSecretDir = "/etc/spawnery/external"
)

// External holds the settings of the agent of an ExternalServer. It takes the place of Spec in Variable.
type External struct {
	// Server is the name under which proxies request seats.
	Server string `json:"server"`
	// Address is the host and port of the server.
	Address    string     `json:"address"`
	Forwarding Forwarding `json:"forwarding"`
	// MaxPlayers applies until the manager has sent the current value.
	MaxPlayers int32 `json:"maxPlayers"`
}

// DecodeExternal parses and validates the JSON of an External.
func DecodeExternal(document []byte) (External, error) {
	var spec External
	if err := json.Unmarshal(document, &spec); err != nil {
		return External{}, fmt.Errorf("reading the external server's spec: %w", err)
	}
	if _, _, err := net.SplitHostPort(spec.Address); err != nil {
		return External{}, fmt.Errorf("reading the external server's spec: %w", err)
	}
	return spec, nil
}
