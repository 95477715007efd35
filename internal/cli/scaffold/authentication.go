// SPDX-License-Identifier: Apache-2.0

package scaffold

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// chooseAuthentication decides between a network and one server. flag is the value of --authentication. If
// it is empty and forwarding is impossible, the note says so.
func (n *network) chooseAuthentication(flag string) (string, error) {
	supported, err := releases()
	if err != nil {
		return "", err
	}
	var note string
	obstacle := n.versionObstacle(supported)
	isSupported := obstacle == ""
	if isSupported && !n.Software.forwards {
		obstacle = "init cannot configure forwarding for the type " + strings.ToLower(n.Software.Type)
	}
	switch {
	case strings.EqualFold(flag, string(v1alpha1.AuthenticationGame)):
		n.OneServer = true
	case strings.EqualFold(flag, string(v1alpha1.AuthenticationProxy)):
		// Vanilla runs behind the proxy without forwarding.
		if obstacle != "" && (n.Software.Forwarding != v1alpha1.ForwardingNone || !isSupported) {
			return "", fmt.Errorf("--authentication proxy does not work, because %s; use --authentication game", obstacle)
		}
	case flag != "":
		return "", fmt.Errorf("--authentication %q is unknown; use proxy or game", flag)
	case obstacle != "":
		n.OneServer, note = true, "the manifest has one server that authenticates players itself, and no proxy, because "+obstacle
	}
	return note, nil
}

// versionObstacle says why the proxy may not support the version, or returns "". With a current image of itzg,
// LATEST stands for the newest release that the proxies support.
func (n *network) versionObstacle(supported protocol.Releases) string {
	game := itzg.Container{Image: cmp.Or(n.Image, n.Software.image.Image(n.Version)), Env: itzg.Env{itzg.VersionVariable: {Text: n.Version}}}
	switch {
	case n.Version == "LATEST" && itzg.IsImage(game.Image) && game.CannotKeepRelease() == "":
	case itzg.IsMoving(n.Version):
		return n.Version + " can move to a version that the proxy does not support"
	case !supported.Has(n.Version):
		return fmt.Sprintf("the proxy authenticates players only for the Minecraft releases from %s to %s", supported[0], supported[len(supported)-1])
	}
	return ""
}

// whitelistSteps says how players are admitted to one server. It is empty for a network.
func (n *network) whitelistSteps() string {
	add := "  kubectl spawnery allowlist add NAME -n " + n.Namespace + "\n"
	switch {
	case !n.OneServer:
		return ""
	// The game's default is true since 26.3 (PaperMC/Paper de813c9).
	case itzg.IsBefore(n.Version, "26.3"):
		return "Before Minecraft 26.3, the game's whitelist is off by default, so any account can join. When the server is Ready, admit each player, and turn it on:\n\n" +
			add + "  kubectl spawnery allowlist on -n " + n.Namespace + "\n"
	}
	return "The game's whitelist is on by default, so nobody can join at first. When the server is Ready, admit each player:\n\n" + add
}
