// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"time"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// saveOrder is an order to save the world, together with its result.
type saveOrder struct {
	id          string
	requestedAt time.Time
	sentOn      *connection
	done        bool
	quick       bool
	err         error
}

// quickSave is the duration of a save after which the game's last save is sure to fit into the usual grace period.
const quickSave = 10 * time.Second

// SaveState is the progress of an order to save the world.
type SaveState int

const (
	// SavePending means that the agent has not responded yet. The response triggers a reconcile of
	// the Server.
	SavePending SaveState = iota
	// SaveDone means that the world is on disk, or that there is no world to save.
	SaveDone
	// SaveFailed means that the save failed, timed out or could not be requested.
	SaveFailed
)

// RequestSave orders a pod's agent to save the world and returns the progress. Repeated calls do
// not send another order. If the state is SaveFailed, the error is ErrNotConnected, the agent's
// error, or a timeout error after SaveTimeout. A game that reports its save gets serverspec.MaxSaveTime.
func (s *Store) RequestSave(uid types.UID) (SaveState, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	srv, ok := s.servers[uid]
	switch {
	case !ok, srv.save == nil && !srv.connected():
		return SaveFailed, ErrNotConnected
	case srv.save == nil:
		srv.save = &saveOrder{id: uuid.NewString(), requestedAt: s.clock.Now()}
		srv.notify()
		return SavePending, nil
	case srv.save.done && srv.save.err == nil:
		return SaveDone, nil
	case srv.connected() && srv.report.GetActivity().GetSaving() && s.clock.Since(srv.save.requestedAt) < serverspec.MaxSaveTime:
		return SavePending, nil
	case srv.save.done:
		return SaveFailed, srv.save.err
	case s.clock.Since(srv.save.requestedAt) >= SaveTimeout:
		return SaveFailed, fmt.Errorf("the world was not saved within %s", SaveTimeout)
	}
	return SavePending, nil
}

// finish records a result, and reports whether the order was waiting for it. o may be nil.
func (o *saveOrder) finish(result *agentv1alpha1.SaveResult, now time.Time) bool {
	if o == nil || o.done || o.id != result.GetId() {
		return false
	}
	o.done, o.quick = true, result.GetError() == "" && now.Sub(o.requestedAt) <= quickSave
	if result.GetError() != "" {
		o.err = fmt.Errorf("the agent did not save the world: %s", result.GetError())
	}
	return true
}
