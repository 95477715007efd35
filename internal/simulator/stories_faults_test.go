// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"testing"
	"time"
)

// busyEvening generates the visits of the given number of players, who arrive from 20:32 to 20:37.
// The visits of evening(peak) follow.
func busyEvening(players, peak int) []Visit {
	return mergeVisits(burst(fridayAt(20, 32), players, Range{30 * time.Minute, 90 * time.Minute}), visitsFrom(fridayAt(20, 37), evening(peak)))
}

func TestNodeDrainAtPeak(t *testing.T) {
	story{
		title: `One of three nodes is drained at the peak.

The node's servers no longer count, so replacements are created at once on the other
nodes. The servers are drained one at a time. The proxies move a server's players
when there are enough free seats, so no player is disconnected.`,
		scenario: newScenario(lobbyGroup(), fridayAt(20, 30), fridayAt(22, 0), busyEvening(120, 160),
			Fault{fridayAt(21, 0), func(w *World) { w.DrainNode(0, time.Hour) }}),
		checkpoints: []checkpoint{
			{fridayAt(20, 59), func(t *testing.T, n *narrator) {
				if got := n.serversOnNode(0); got == 0 {
					t.Errorf("servers on the node before the drain = %d, want at least 1", got)
				}
			}},
			{fridayAt(21, 20), func(t *testing.T, n *narrator) {
				if got := n.serversOnNode(0); got > 0 {
					t.Errorf("servers on the drained node after 20 minutes = %d, want 0", got)
				}
			}},
		},
		verify: expectAll(expectNoneDropped, expectLine("node")),
	}.run(t, "node-drain-at-peak")
}

// serversOnNode returns the number of the group's servers on a node.
func (n *narrator) serversOnNode(index int) int {
	count := 0
	for _, s := range n.g.servers {
		if s.pod != nil && !s.pod.gone && s.pod.node == n.g.w.nodes[index] {
			count++
		}
	}
	return count
}

func TestManagerRestartDuringRollout(t *testing.T) {
	story{
		title: `The manager is down for half a minute during a rollout.

Players are not affected. The new leader has no player counts. Until every server has
reported, it creates no server for demand and removes none. Then the rollout
continues.`,
		scenario: newScenario(lobbyGroup(), fridayAt(20, 30), fridayAt(23, 30),
			arrivals(9, []arrivalRate{{fridayAt(20, 32), 240}, {fridayAt(23, 30), 240}}, shortStay, firstGroupOnly),
			rolloutAt(fridayAt(21, 0), "v2"),
			Fault{fridayAt(21, 1), func(w *World) { w.RestartManager(30 * time.Second) }}),
		statusInterval: 30 * time.Minute,
		checkpoints: []checkpoint{{fridayAt(21, 1).Add(-time.Second), func(t *testing.T, n *narrator) {
			if now := n.g.actualState(); now.retiring == 0 || now.outdated == 0 {
				t.Errorf("%d servers are old and %d are retiring, want a rollout in progress", now.outdated, now.retiring)
			}
		}}},
		verify: expectAll(expectNoneDropped, expectLine(waitingForReports), expectUpdated),
	}.run(t, "manager-restart")
}

func TestSilentChannel(t *testing.T) {
	var createdBefore int
	story{
		title: `All agents are unreachable for ten minutes.

One server is created while the player counts become stale one by one. The manager
then treats the silence as a channel outage, and creates and deletes nothing.
Players keep playing. New players get seats, because the proxies request them
directly from the servers. A server that starts during the outage cannot report
that it is ready, and fails. It returns to service when its agent is reachable.`,
		scenario: newScenario(lobbyGroup(), fridayAt(20, 30), fridayAt(21, 30), busyEvening(100, 100),
			Fault{fridayAt(21, 0), func(w *World) { w.PartitionAllAgents(10 * time.Minute) }}),
		statusInterval: 10 * time.Minute,
		checkpoints: []checkpoint{
			{fridayAt(21, 0).Add(-time.Second), func(_ *testing.T, n *narrator) { createdBefore = n.created }},
			{fridayAt(21, 9), func(t *testing.T, n *narrator) {
				if now := n.g.actualState().alive; n.created > createdBefore+1 || now != 4 || !n.channelDegraded() {
					t.Errorf("%d servers created (%d before the outage), %d alive, channel degraded: %v; want at most one more, 4 and true",
						n.created, createdBefore, now, n.channelDegraded())
				}
			}},
		},
		verify: expectAll(expectNoneWaited, expectLine("most agents are unreachable")),
	}.run(t, "silent-channel")
}

func TestHungAndCutOff(t *testing.T) {
	story{
		title: `One server is cut off from the manager, and another hangs.

The first server's agent cannot reach the manager for five minutes. Its game may be
healthy, so the server and its players stay, but its seats no longer count.
The second server's game stops responding. Its players time out and join other
servers. The server fails and is replaced.`,
		scenario: newScenario(lobbyGroup(), fridayAt(20, 30), fridayAt(21, 40), busyEvening(120, 150),
			Fault{fridayAt(21, 0), func(w *World) { w.PartitionAgent(5 * time.Minute) }},
			Fault{fridayAt(21, 15), (*World).Hang}),
		statusInterval: 10 * time.Minute,
		checkpoints: []checkpoint{
			{fridayAt(21, 14), func(t *testing.T, n *narrator) {
				expectNoneWaited(t, n)
				if n.failed > 0 || n.occurrences("cut off") != 1 {
					t.Errorf("%d servers failed, want one cut-off server and no failure", n.failed)
				}
			}},
			{fridayAt(21, 21), func(t *testing.T, n *narrator) {
				if status := &n.g.stored.Status; status.CrashSeries.Crashes != 1 || *status.ConsecutiveFailures != 0 {
					t.Errorf("%d crashes and %d failed starts, want the freeze counted as a crash", status.CrashSeries.Crashes, *status.ConsecutiveFailures)
				}
			}},
		},
		verify: func(t *testing.T, n *narrator) {
			if n.failed != 1 || n.losses == 0 || n.refusals > 0 {
				t.Errorf("%d servers failed, %d players lost their server and %d were refused; want 1, some and 0", n.failed, n.losses, n.refusals)
			}
			if now := n.g.actualState(); now.free < 30 {
				t.Errorf("free seats at the end = %d, want at least 30", now.free)
			}
		},
	}.run(t, "hung-and-cut-off")
}

func TestCrashingBuild(t *testing.T) {
	lobby := lobbyGroup()
	lobby.Spec.Update.MinReadySeconds = new(int32(30))
	story{
		title: `The games of a new image crash five seconds after they are ready.

No old server is retired. The replacements come more and more slowly, but the group does
not give up. New players get the old servers first. After 13 minutes, the user restores
the previous image.`,
		scenario: newScenario(lobby, fridayAt(20, 30), fridayAt(21, 14), busyEvening(60, 60),
			Fault{fridayAt(20, 59), func(w *World) {
				w.SetImage(0, "v2", Image{Boot: lobby.Boot, CrashAfter: Range{5 * time.Second, 5 * time.Second}})
			}},
			rolloutAt(fridayAt(21, 0), "v2"), rolloutAt(fridayAt(21, 13), lobby.Spec.Image)),
		statusInterval: 15 * time.Minute,
		checkpoints: []checkpoint{{fridayAt(21, 13).Add(-time.Second), func(t *testing.T, n *narrator) {
			if now := n.g.actualState(); now.retiring > 0 || now.outdated < 2 || n.failed != maxAttempts+1 {
				t.Errorf("%d servers are old, %d retire and %d crashed; want at least 2, none, and 7", now.outdated, now.retiring, n.failed)
			}
		}}},
		verify: expectAll(expectLine("Crashing is cleared"), expectUpdated),
	}.run(t, "crashing-build")
}
