// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package scale

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/test/scale/fleet"
	"github.com/spawnery/spawnery-operator/test/scale/results"
)

const shortSize fleet.Size = 20

const (
	shortWorlds = 10

	// maxWritesPerServer limits the successful writes of the ramp. It leaves room for a busy machine,
	// on which a Server's status shows more steps of its start.
	maxWritesPerServer = 8
	// maxBytesPerMove is far below one whole roster, which has more than 20,000 bytes here.
	maxBytesPerMove = 1000
	// minRosterEntryBytes is the size of a player's UUID and name.
	minRosterEntryBytes = 29
	// constantWindow includes a report of every agent and proxy, and a resync of every group.
	constantWindow = 6 * time.Second
)

// TestCounts is the short form of the benchmark. Its subtests share one network and run in order.
func TestCounts(t *testing.T) {
	options := managerOptions{folder: t.TempDir(), memoryLimit: defaultMemoryLimit(t)}
	options.binary = buildManager(t)
	t.Cleanup(func() {
		if log, err := os.ReadFile(options.logFile()); err == nil && t.Failed() {
			t.Logf("the manager's log:\n%s", log)
		}
	})
	ctx, bed := startTestbed(t.Context(), t, shortSize, options)
	ramp, err := bed.measure(ctx, bed.ramp)
	must(t, err)
	must(t, bed.startProxies(ctx))
	worlds := sleepers{testbed: bed, groups: 1, replicas: shortWorlds}
	must(t, worlds.create(ctx))

	t.Run("the ramp creates no surplus Server", func(t *testing.T) {
		if ramp.ServersCreated != int(shortSize) {
			t.Errorf("%d Servers were created, want %d", ramp.ServersCreated, shortSize)
		}
	})
	t.Run("a new server costs few writes", func(t *testing.T) { checkWritesPerServer(t, ramp) })
	t.Run("a proxy sends few bytes for a move", func(t *testing.T) { checkBytesPerMove(ctx, t, bed) })
	t.Run("only the Lease is written while counts are constant and worlds sleep", func(t *testing.T) { checkNoWrites(ctx, t, bed) })
	t.Run("a player wakes one world", func(t *testing.T) { must(t, worlds.wakeLast(ctx, &results.Phase{})) })
	t.Run("racing requests give no title two worlds, and no claim to a newcomer", func(t *testing.T) {
		must(t, (&pool{testbed: bed, replicas: 3 * roundSize}).run(ctx, func(step string, phase results.Phase) { t.Logf("%s: %v", step, phase.Writes) }))
	})
	t.Run("a restarted manager releases its old Lease, and all pods reconnect", func(t *testing.T) { checkRestart(ctx, t, bed) })
}

func checkRestart(ctx context.Context, t *testing.T, bed *testbed) {
	must(t, bed.timeReconnects(ctx, &results.Phase{}, func() error {
		bed.manager.kill()
		return bed.manager.start()
	}))
	log, err := os.ReadFile(bed.manager.logFile())
	must(t, err)
	if got := strings.Count(string(log), "Released the Lease"); got != 1 {
		t.Errorf("the Lease was released %d times, want once", got)
	}
}

func checkWritesPerServer(t *testing.T, ramp results.Phase) {
	if got := ramp.Writes["create pods"]; got != ramp.ServersCreated {
		t.Fatalf("the audit log has %d new pods for %d Servers: %v", got, ramp.ServersCreated, ramp.Writes)
	}
	// These patches are repeated while the cache lags, or while servers start one by one.
	dependOnTiming := []string{"patch servergroups/status", "patch networks/status", "patch pods", "patch poddisruptionbudgets"}
	writes := 0
	for call, count := range ramp.Writes {
		failed := strings.HasSuffix(call, ")")
		if !failed && !slices.Contains(dependOnTiming, call) {
			writes += count
		}
	}
	t.Logf("%d writes for %d servers: %v", writes, ramp.ServersCreated, ramp.Writes)
	if writes > maxWritesPerServer*ramp.ServersCreated {
		t.Errorf("want at most %d writes per server", maxWritesPerServer)
	}
}

func checkBytesPerMove(ctx context.Context, t *testing.T, bed *testbed) {
	must(t, waitUntil(ctx, stepTimeout, "the proxies have sent their first rosters", func() bool {
		return bed.fleet.Counts().BytesFromProxies >= shortSize.Players()*minRosterEntryBytes
	}))
	moving, err := bed.measure(ctx, func(ctx context.Context, _ *results.Phase) error {
		stopMoves := bed.startMoves(ctx, 3000)
		defer stopMoves()
		return waitUntil(ctx, stepTimeout, "100 players have moved", func() bool { return bed.fleet.Counts().Moves >= 100 })
	})
	must(t, err)
	got := moving.BytesFromProxies / moving.Moves
	t.Logf("%d bytes per move", got)
	if got == 0 || got > maxBytesPerMove {
		t.Errorf("want 1 to %d bytes per move", maxBytesPerMove)
	}
}

// checkNoWrites waits for one window without a write. A window with a write is no failure, because
// the manager has a heartbeat and postpones some writes, and counts can become stale on a busy machine.
func checkNoWrites(ctx context.Context, t *testing.T, bed *testbed) {
	began := time.Now()
	constant, err := bed.measure(ctx, func(ctx context.Context, _ *results.Phase) error {
		return waitUntil(ctx, stepTimeout, "the manager writes only its Lease", func() bool {
			return time.Since(began) >= constantWindow && bed.calls.quietFor(constantWindow)
		})
	})
	if err != nil {
		t.Fatalf("%v; it wrote %v", err, constant.Writes)
	}
}
