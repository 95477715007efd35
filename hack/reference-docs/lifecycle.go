// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

// phases lists the phases in lifecycle order, each with a description for users.
var phases = []struct {
	phase   v1alpha1.ServerPhase
	meaning string
}{
	{v1alpha1.ServerPending, "The server is waiting for its claim, for its pod name to become free, or for its pod to run."},
	{v1alpha1.ServerStarting, "The pod is running, but the game does not accept players. It is starting or has lost readiness."},
	{v1alpha1.ServerReady, "The game accepts players, and the proxies send players to it."},
	{v1alpha1.ServerRetiring, "The server does not receive new players. Its current players stay until they leave."},
	{v1alpha1.ServerDraining, "The proxies move the server's players to the fallback groups until the drain deadline."},
	{v1alpha1.ServerFailed, "The server has failed. Its pod is kept for diagnosis, and any remaining players are moved. " +
		"A server *missed a deadline* if its reason is StartupTimeout, RecoveryTimeout or Unresponsive."},
	{v1alpha1.ServerTerminating, "The pod is being deleted. The Server is deleted afterwards."},
}

const lifecycleHead = `<!-- Generated from the rules of internal/manager/phase by "make docs". Do not edit. -->

# Server lifecycle

Servers of all group types move through the phases below. The rules of a phase
are evaluated from top to bottom, and the first match applies. The phase appears
in the PHASE column of ` + "`kubectl get servers`" + `. The reason appears in the server's
Ready condition.

`

const lifecycleFoot = `
## Rules for all phases

* A server is in the proxies' directory only while it is Ready. It is removed
  from the directory before any other effect is applied.
* Players are moved during the whole Draining phase. They are also moved off a
  Failed server while its pod is still running.
* A server is *occupied* unless it is known to have no connected or connecting
  players. An unknown or stale player count means occupied, unless all proxies
  have reported the server as empty for 60 s. A server that was never in the
  directory counts as empty, and so does a game that is restarting.
* A *world* is a server of a Persistent group. [Crashes, freezes and stops](../concepts/crashes.md)
  says when its game is *frozen*.
* A pod is *lost* if it is missing, was evicted, or is terminating although the
  operator did not delete it. The server is replaced immediately, and this does
  not count as a failure.

## Timers

| status field | starts | limit |
|---|---|---|
| startedAt | when the server is accepted, when its pod name becomes free, when it loses readiness, and when a world that is not ready is unretired | startupDeadlineSeconds |
| readySince | when the server moves from Starting or Failed to Ready; a readiness loss does not clear it | 10 min, after which readinessLosses is reset to 0 |
| retiringSince | when the server enters Retiring | update.maxStaleSeconds, for the Changeover and Pin reasons |
| drainStartedAt | when the proxies start to move players | drain.timeoutSeconds |
| failedAt | when the server enters Failed | failedRetentionSeconds |

The startup deadline does not run while another pod uses the name of the
server's pod, or while the server's claim cannot be mounted. It also does not run
while a persistent server *waits for a node that is down*, because that node has
its pod or its volume, or while the game saves or upgrades its world. The deadline restarts when the wait ends.
`

// lifecyclePage returns the reference as Markdown.
func lifecyclePage() string {
	var b strings.Builder
	b.WriteString(lifecycleHead)
	writeDiagram(&b)
	for _, c := range phases {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n\n", c.phase, c.meaning)
		writeTable(&b, c.phase)
	}
	b.WriteString(lifecycleFoot)
	return b.String()
}

// writeDiagram writes a Mermaid diagram with one arrow for each possible transition.
func writeDiagram(b *strings.Builder) {
	b.WriteString("```mermaid\nstateDiagram-v2\n    [*] --> Pending\n")
	for _, from := range phases {
		for _, to := range phases {
			if from.phase != to.phase && connected(from.phase, to.phase) {
				fmt.Fprintf(b, "    %s --> %s\n", from.phase, to.phase)
			}
		}
	}
	fmt.Fprintf(b, "    %s --> [*]\n```\n", v1alpha1.ServerTerminating)
}

func connected(from, to v1alpha1.ServerPhase) bool {
	return slices.ContainsFunc(phase.Rules(), func(r phase.Rule) bool {
		return r.Next == to && slices.Contains(r.From, from)
	})
}

func writeTable(b *strings.Builder, from v1alpha1.ServerPhase) {
	b.WriteString("| when | next phase | reason | other effects |\n|---|---|---|---|\n")
	for _, r := range phase.Rules() {
		if !slices.Contains(r.From, from) {
			continue
		}
		next := string(r.Next)
		if r.Next == from {
			next = "unchanged"
		}
		fmt.Fprintf(b, "| %s | %s | %s | %s |\n", r.Name, next, r.Reason, describeEffects(r.Effects))
	}
}

// describeEffects describes the effects that are specific to a rule.
func describeEffects(e phase.Effects) string {
	var parts []string
	for _, w := range []struct {
		effect phase.Effects
		text   string
	}{
		{phase.CountLoss, "counts one readiness loss"},
		{phase.DeletePod, "saves the world, deletes the pod"},
		{phase.Release, "deletes the Server"},
	} {
		if e.Has(w.effect) {
			parts = append(parts, w.text)
		}
	}
	return strings.Join(parts, ", ")
}
