// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"testing"
)

func TestMoveKeepsItsResultIfTheWaitHasAlsoEnded(t *testing.T) {
	for name, test := range map[string]struct {
		end           func(*Player, context.CancelFunc)
		withoutResult error
	}{
		"the player has left":     {func(p *Player, _ context.CancelFunc) { close(p.done) }, errSessionEnded},
		"the caller has given up": {func(_ *Player, cancel context.CancelFunc) { cancel() }, context.Canceled},
	} {
		t.Run(name, func(t *testing.T) {
			p, done := &Player{done: make(chan struct{})}, make(chan error, 1)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			test.end(p, cancel)
			if err := p.awaitMove(ctx, "lobby", done); !errors.Is(err, test.withoutResult) {
				t.Errorf("a move without a result ends with %v, want %v", err, test.withoutResult)
			}
			// A select chooses at random among the cases that are ready.
			for range 32 {
				for _, want := range []error{nil, &SwitchError{Cause: errBusy}} {
					done <- want
					if err := p.awaitMove(ctx, "lobby", done); !errors.Is(err, want) {
						t.Fatalf("the move ends with %v, want %v", err, want)
					}
				}
			}
		})
	}
}
