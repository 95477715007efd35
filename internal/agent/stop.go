// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"crypto/subtle"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/go-logr/logr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
)

// saveTimeout limits the time to save the world on the manager's order. The manager waits 30 s for
// the result.
const saveTimeout = 25 * time.Second

// gameShutdown tracks the shutdown of the game, which starts at most once.
type gameShutdown struct {
	once sync.Once
	done chan struct{}
}

// serveStop serves the game container's preStop hook. After the response, the kubelet sends the
// stop signal to the game. The handler responds when the game has exited, when the game can only be
// stopped by that signal, or when the timeout expires.
func (a *Agent) serveStop(ctx context.Context) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		token := []byte(r.Header.Get(serverspec.StopHeader))
		if subtle.ConstantTimeCompare(token, []byte(a.cfg.Spec.StopToken)) != 1 {
			http.Error(w, "invalid stop token: only the pod's preStop hook may stop the game", http.StatusForbidden)
			return
		}
		a.stop.once.Do(func() {
			a.stop.done = make(chan struct{})
			// Stop the game in a separate goroutine, so that the shutdown continues if the kubelet
			// disconnects.
			go func() {
				defer close(a.stop.done)
				a.stopGame(ctx)
			}()
		})
		select {
		case <-a.stop.done:
		case <-r.Context().Done():
		case <-ctx.Done():
		}
		w.WriteHeader(http.StatusNoContent)
	}
}

// stopTimeout returns the time that the game has to stop. The rest of the grace period is left for
// the kubelet's stop signal.
func stopTimeout(spec serverspec.Spec) time.Duration {
	return time.Duration(max(1, spec.GraceSeconds-gameconfig.StopMarginSeconds)) * time.Second
}

// stopGame saves the world, requests a stop and waits until the game has exited.
func (a *Agent) stopGame(ctx context.Context) {
	log := logr.FromContextOrDiscard(ctx)
	timeout := stopTimeout(a.cfg.Spec)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	a.updateState(func(s *state) { s.stopping = true })
	resumeCtx, cancelResume := context.WithTimeout(ctx, timeout/4)
	a.pauser.Stop(resumeCtx)
	cancelResume()
	// The save may use half of the timeout. If it takes longer, the stop is requested anyway: the
	// game handles the two requests in order, and saves again when it stops.
	switch err := a.save(ctx, timeout/2); {
	case err == nil:
		log.Info("the world was saved before the stop")
	case errors.Is(err, players.ErrNoManagement) && !a.watcher.Managed():
		log.Info("leaving the game to be stopped by a signal", "cause", err.Error())
		return
	default:
		log.Info("the world was not saved before the stop", "cause", err.Error())
	}
	if err := a.requestStop(ctx); err != nil {
		log.Info("leaving the game to be stopped by a signal", "cause", err.Error())
		return
	}
	if a.waitForState(ctx, nil, func(s state) bool { return s.game.Presence == players.Absent }) {
		log.Info("the game has stopped")
	} else {
		log.Info("the game did not stop in time and will be stopped by a signal", "seconds", timeout.Seconds())
	}
}

// requestStop retries the stop request until the game accepts it or exits. Retries are needed
// because the connection may time out and be reopened while the game saves, and because this
// request is the only way to stop an image whose PID 1 ignores signals. A request that the game
// refuses is not retried, so that the game has as much time as possible to save after the kubelet's
// stop signal.
func (a *Agent) requestStop(ctx context.Context) error {
	for {
		s, updated := a.snapshot()
		err := a.watcher.Stop(ctx)
		if err == nil || s.game.Presence == players.Absent {
			return nil
		}
		if management.IsErrorResponse(err) || !a.watcher.Managed() {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-updated:
		}
	}
}

func (a *Agent) save(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return a.watcher.Save(ctx)
}

// saveTracker remembers the manager's latest order to save the world. A repeated order gets the
// same result, and the world is not saved again.
type saveTracker struct {
	mu sync.Mutex
	// id identifies the latest order. result is nil while the world is still being saved.
	id     string
	result *agentv1alpha1.SaveResult
}

// begin records an order and reports whether it is new. For a repeated order it also returns the
// result, if saving has finished.
func (s *saveTracker) begin(id string) (*agentv1alpha1.SaveResult, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id == id {
		return s.result, false
	}
	s.id, s.result = id, nil
	return nil, true
}

func (s *saveTracker) finish(result *agentv1alpha1.SaveResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id == result.GetId() {
		s.result = result
	}
}
