// SPDX-License-Identifier: Apache-2.0

package server

import (
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/internal/manager/kube/expectations"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

// serverMemory is what the controller remembers about one Server. A new leader starts without it.
type serverMemory struct {
	version expectations.Version
	failing status.FailingWrites
	history writeHistory
	// crash is the record that was last written.
	crash crashes.Record
	// dryRun is the latest dry run of the next pod.
	dryRun stopcheck.DryRun
	// refusedClaim is the claim whose resize the API server last rejected, at refusedAt.
	refusedClaim types.UID
	refusedAt    time.Time

	// Watch handlers use the remaining fields.

	// countTurn is the time of the next count write, if the last reconcile has left it waiting for that turn.
	countTurn atomic.Pointer[time.Time]
	// replacing is the resource version that the latest status write has tried to replace.
	replacing atomic.Pointer[string]
	// final is set while the pod of a world or of a hung game is being deleted.
	final atomic.Pointer[awaitedPod]
}
