// SPDX-License-Identifier: Apache-2.0

// Package result describes how a step of a reconcile ended, and runs steps until one of them stops
// the reconcile.
package result

import (
	"context"
	"errors"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Kind determines how the reconcile proceeds after a step.
type Kind int

const (
	// KindContinue runs the next step.
	KindContinue Kind = iota
	// KindWait stops the reconcile and requeues the object after a delay.
	KindWait
	// KindBlock stops the reconcile until a watch reports a change.
	KindBlock
	// KindRetry stops the reconcile with an error that a retry may resolve.
	KindRetry
)

// Outcome is the result of a step. Reason and Message explain why the reconcile waits or is
// blocked, for use in a condition.
type Outcome struct {
	Kind    Kind
	Reason  string
	Message string
	After   time.Duration
	Err     error
}

// Continue returns an outcome that runs the next step.
func Continue() Outcome { return Outcome{Kind: KindContinue} }

// ContinueAfter returns an outcome for a failed write that must not stop the reconcile. The caller joins
// it with the final outcome, so that the error is reported and the write is retried.
func ContinueAfter(err error) Outcome { return Outcome{Kind: KindContinue, Err: err} }

// Wait returns an outcome that requeues the object after the given delay.
func Wait(after time.Duration, reason, message string) Outcome {
	return Outcome{Kind: KindWait, After: after, Reason: reason, Message: message}
}

// Block returns an outcome that waits for a watch event.
func Block(reason, message string) Outcome {
	return Outcome{Kind: KindBlock, Reason: reason, Message: message}
}

// Retry returns an outcome that repeats the reconcile after the queue's backoff.
func Retry(err error) Outcome { return Outcome{Kind: KindRetry, Err: err} }

// FromError returns Retry for an error, and Continue for nil.
func FromError(err error) Outcome {
	if err == nil {
		return Continue()
	}
	return Retry(err)
}

// Join combines the outcomes of independent steps. It keeps the first reason, the shortest wait and
// all errors.
func Join(outcomes ...Outcome) Outcome {
	var all Outcome
	var errs []error
	for _, outcome := range outcomes {
		all.Kind = max(all.Kind, outcome.Kind)
		all.After = Soonest(all.After, outcome.After)
		if !all.HasReason() {
			all.Reason, all.Message = outcome.Reason, outcome.Message
		}
		errs = append(errs, outcome.Err)
	}
	all.Err = errors.Join(errs...)
	return all
}

// Stops reports whether the outcome stops the reconcile.
func (o Outcome) Stops() bool { return o.Kind != KindContinue }

// HasReason reports whether the outcome has a reason for a condition.
func (o Outcome) HasReason() bool { return o.Reason != "" }

// Result returns the reconciler's result. It requeues the object after the outcome's delay or after
// recheck, whichever is shorter. A zero duration means no requeue. After an error the result is
// empty, because the queue applies its backoff.
func (o Outcome) Result(recheck time.Duration) reconcile.Result {
	if o.Err != nil {
		return reconcile.Result{}
	}
	return reconcile.Result{RequeueAfter: Soonest(o.After, recheck)}
}

// StaleCacheDelay is the delay before repeating a reconcile that used outdated cache data. Usually a watch
// event triggers the reconcile earlier.
const StaleCacheDelay = time.Second

// Soonest returns the shorter of two delays. It ignores a zero delay, which means no requeue.
func Soonest(a, b time.Duration) time.Duration {
	switch {
	case a == 0:
		return b
	case b == 0:
		return a
	}
	return min(a, b)
}

// Until returns the delay until a deadline. It returns 0, which means no requeue, if the deadline
// is zero or has passed. No requeue is needed, because the write that handles an expired deadline
// triggers the next reconcile.
func Until(deadline, now time.Time) time.Duration {
	if deadline.IsZero() {
		return 0
	}
	return max(0, deadline.Sub(now))
}

// Step is a named part of a reconcile that works on state of type P.
type Step[P any] struct {
	Name string
	Do   func(context.Context, P) Outcome
}

// Run runs the steps in order and returns the first outcome that stops the reconcile. It prefixes
// an error with the step's name.
func Run[P any](ctx context.Context, state P, steps []Step[P]) Outcome {
	for _, step := range steps {
		outcome := step.Do(ctx, state)
		if outcome.Err != nil {
			outcome.Err = fmt.Errorf("%s: %w", step.Name, outcome.Err)
		}
		if outcome.Stops() {
			return outcome
		}
	}
	return Continue()
}
