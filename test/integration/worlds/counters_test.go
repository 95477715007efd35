// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"fmt"
	"slices"
	"strings"
	"sync"
)

// counter names something that the trials must exercise, such as a crash. A run with enough trials
// fails if a counter stays at zero.
type counter string

const (
	claimsCreated      counter = "claims created"
	claimsGrown        counter = "claims grown"
	podsCreated        counter = "pods created"
	worldsReused       counter = "worlds reused by a later pod"
	worldsImported     counter = "servers started on an imported claim"
	worldsSwapped      counter = "servers started on another ordinal's claim"
	formerPods         counter = "pods of a former workload"
	rivalsCreated      counter = "claims handed to a second group"
	warmBackups        counter = "backups of a running world"
	coldBackups        counter = "backups of a stopped world"
	restoresStarted    counter = "restores"
	runsFailed         counter = "runs that failed or were killed"
	worldsRestored     counter = "servers started on a restored claim"
	worldsAsleep       counter = "worlds that fell asleep"
	worldsWoken        counter = "sleeping worlds that were requested"
	worldsStopped      counter = "worlds that were stopped"
	proxyGroupsCreated counter = "ProxyGroups created"
	lobbiesCreated     counter = "Ephemeral groups created"
	managersStarted    counter = "managers started"
	crashes            counter = "crashes during a write"
	failedRequests     counter = "failed requests"
	lostResponses      counter = "lost responses to writes"
	staleCaches        counter = "stale caches"
	uninstalls         counter = "uninstallations"
	crdDeletions       counter = "deletions of the CRDs"

	restoresCompared counter = "restores that an owner compared"
	suggestionsRun   counter = "suggested commands"
	worldsBlocked    counter = "worlds that a mistake blocked"

	gamesStruck     counter = "games that were stopped, crashed or frozen"
	hungStartsEnded counter = "hung starts that a user ended"
	groupsGaveUp    counter = "crash trials that ended Degraded"
)

var allCounters = []counter{
	claimsCreated, claimsGrown, podsCreated, worldsReused, proxyGroupsCreated, lobbiesCreated, managersStarted,
	crashes, failedRequests, lostResponses, staleCaches, uninstalls, crdDeletions,
	worldsImported, worldsSwapped, formerPods, rivalsCreated,
	warmBackups, coldBackups, restoresStarted, runsFailed, worldsRestored,
	worldsAsleep, worldsWoken, worldsStopped,
}

var ownerCounters = []counter{restoresCompared, suggestionsRun, worldsBlocked}

var crashCounters = []counter{gamesStruck, hungStartsEnded, groupsGaveUp}

// counters holds the value of each counter, summed over all trials.
type counters struct {
	mu     sync.Mutex
	counts map[counter]int
}

func newCounters() *counters { return &counters{counts: map[counter]int{}} }

func (c *counters) increment(name counter) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counts[name]++
}

func (c *counters) get(name counter) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts[name]
}

func (c *counters) String() string {
	var parts []string
	for _, name := range slices.Concat(allCounters, ownerCounters, crashCounters) {
		parts = append(parts, fmt.Sprintf("%d %s", c.get(name), name))
	}
	return strings.Join(parts, ", ")
}
