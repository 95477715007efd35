// SPDX-License-Identifier: Apache-2.0

package autosave

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// Register adds the endpoint that job.PausePath describes.
func (p *Pauser) Register(mux *http.ServeMux) {
	mux.Handle("POST "+job.PausePath+"{id}", p.serve(p.begin))
	mux.Handle("PUT "+job.PausePath+"{id}", p.serve(p.renew))
	mux.Handle("DELETE "+job.PausePath+"{id}", p.serve(p.release))
}

// operation runs while the caller has the turn.
type operation func(ctx context.Context, id string) error

func (p *Pauser) serve(op operation) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+p.cfg.Token)) != 1 {
			http.Error(w, "invalid token: only a backup of this pod may pause autosave", http.StatusForbidden)
			return
		}
		switch err := p.apply(r.Context(), op, r.PathValue("id")); {
		case err == nil:
			w.WriteHeader(http.StatusNoContent)
		case errors.Is(err, errBusy):
			http.Error(w, err.Error(), http.StatusConflict)
		case errors.Is(err, errBroken):
			if errors.Is(err, errTurnedOn) {
				w.Header().Set("Retry-After", "0")
			}
			http.Error(w, err.Error(), http.StatusGone)
		default:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	}
}

// apply runs an operation. A stop of the game cancels it, so that the stop does not wait for it.
func (p *Pauser) apply(ctx context.Context, op operation, id string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := p.lock(ctx); err != nil {
		return err
	}
	defer p.unlock()
	select {
	case <-p.stopping:
		return fmt.Errorf("%w: %w", errBroken, errStopping)
	default:
	}
	go func() {
		select {
		case <-p.stopping:
			cancel()
		case <-ctx.Done():
		}
	}()
	return op(ctx, id)
}
