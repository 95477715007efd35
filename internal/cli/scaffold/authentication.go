// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// chooseAuthentication decides between a network and one server. flag is the value of --authentication. If
// it is empty and forwarding is impossible, the note says so.
func (n *network) chooseAuthentication(flag string) (string, error) {
	supported, err := releases()
	if err != nil {
		return "", err
	}
	var obstacle, note string
	switch {
	case !supported.Has(n.Version):
		obstacle = fmt.Sprintf("the proxy authenticates players only for the Minecraft releases from %s to %s", supported[0], supported[len(supported)-1])
	case !n.Software.forwards:
		obstacle = "init cannot configure forwarding for the type " + strings.ToLower(n.Software.Type)
	}
	switch {
	case strings.EqualFold(flag, string(v1alpha1.AuthenticationGame)):
		n.OneServer = true
	case strings.EqualFold(flag, string(v1alpha1.AuthenticationProxy)):
		// Vanilla runs behind the proxy without forwarding.
		if obstacle != "" && (n.Software.Forwarding != v1alpha1.ForwardingNone || !supported.Has(n.Version)) {
			return "", fmt.Errorf("--authentication proxy does not work, because %s; use --authentication game", obstacle)
		}
	case flag != "":
		return "", fmt.Errorf("--authentication %q is unknown; use proxy or game", flag)
	case obstacle != "":
		n.OneServer, note = true, "the manifest has one server that authenticates players itself, and no proxy, because "+obstacle
	}
	return note, nil
}
