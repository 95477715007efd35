// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/test/stage"
)

// The groups of examples/minestom/groups.yaml, and the seats of a round there.
const (
	minestomLobby = "lobby"
	sumo          = "sumo"
	sumoSeats     = 2
)

func TestAMinigameSetsItsSeatsAndTheNextServerIsOrderedBeforeItsRoundStarts(t *testing.T) {
	crowd := gather(t)
	crowd.Version = stage.MinestomVersion
	lobby, first := startMinestomExamples(t)

	joinGroup(t, crowd, "Rita", minestomLobby)
	nora, err := crowd.JoinPeer(t.Context(), soon, "Nora")
	must(t, err)
	rita := crowd.Bot("Rita")
	must(t, rita.Command("play"))
	must(t, crowd.AwaitOn(t.Context(), soon, []string{"Rita"}, []string{first}))
	must(t, awaitPlayers(t.Context(), first, 1))
	if servers, err := cluster.Servers(t.Context(), sumo); err != nil || len(servers) != 1 {
		t.Fatalf("with a free seat left, sumo has %s (%v); want one server", stage.Describe(servers), err)
	}

	_, err = nora.Ask(t.Context(), "play", soon, func(line string) bool { return line == "The round starts in 20 seconds." })
	must(t, err)
	_, err = cluster.AwaitServers(t.Context(), sumo, "the next server", soon, func(_ []string, all []v1alpha1.Server) bool {
		return len(all) > 1
	})
	must(t, err)
	if slices.Contains(nora.Lines(), "Fight!") {
		t.Fatal("the round started before the next server was ordered")
	}

	awaitChat(t, nora, "Fight!")
	awaitJoins(t, first, false)
	crowd.Leave("Rita")
	awaitChat(t, nora, "Nora wins.")
	must(t, crowd.AwaitOn(t.Context(), soon, []string{"Nora"}, []string{lobby}))
	_, err = cluster.AwaitServers(t.Context(), sumo, "a fresh server in place of "+first, soon, func(ready []string, all []v1alpha1.Server) bool {
		return len(ready) > 0 && !slices.ContainsFunc(all, func(server v1alpha1.Server) bool { return server.Name == first })
	})
	must(t, err)
	group, err := cluster.Group(t.Context(), sumo)
	must(t, err)
	if failures := ptr.Deref(group.Status.ConsecutiveFailures, 0); failures != 0 {
		t.Errorf("the end of the round counts as %d failed starts", failures)
	}
}

// startMinestomExamples applies the examples' manifest. It returns a lobby, and
// the minigame's only server once that has set its seats.
func startMinestomExamples(t *testing.T) (string, string) {
	t.Helper()
	deleteGroupsAtEnd(t, minestomLobby, sumo)
	_, err := cluster.Kubectl(t.Context(), "", "apply", "-f", filepath.Join(root, "examples/minestom/groups.yaml"))
	must(t, err)
	// A new group may start one server too many, and the lobby would keep it for five minutes.
	patchGroup(t, minestomLobby, `{"spec":{"scaling":{"maxReplicas":1}}}`)
	lobbies, err := cluster.AwaitSize(t.Context(), minestomLobby, 1, soon)
	must(t, err)
	games, err := cluster.AwaitServers(t.Context(), sumo, "one server that has set its seats", soon, func(ready []string, all []v1alpha1.Server) bool {
		return len(ready) == 1 && len(all) == 1 && ptr.Deref(all[0].Status.PlayableSlots, 0) == sumoSeats
	})
	must(t, err)
	return lobbies[0], games[0]
}

func awaitChat(t *testing.T, player *stage.Peer, line string) {
	t.Helper()
	must(t, cluster.Await(t.Context(), "the chat line "+line, soon, func(context.Context) (string, bool) {
		lines := player.Lines()
		return lines[len(lines)-1], slices.Contains(lines, line)
	}))
}
