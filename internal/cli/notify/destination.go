// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/time/rate"
)

const (
	// These allow 226 messages a day, and ntfy.sh allows 250. One message in each interval also stays below
	// ntfy's one in five seconds (binwiederhier/ntfy 81a486ad, "Limitations") and Slack's one a second
	// (api.slack.com/docs/rate-limits).
	messageBurst  = 20
	messageRefill = 7 * time.Minute

	maxQueued = 200
)

// destination queues the events for one endpoint, so that its failure loses nothing and holds up no other.
type destination struct {
	endpoint
	queue     []event
	dropped   int
	budget    *rate.Limiter
	notBefore time.Time
	// failures counts the failed requests since the last successful one.
	failures int
	deleted  bool
}

func newDestination(e endpoint) *destination {
	return &destination{endpoint: e, budget: rate.NewLimiter(rate.Every(messageRefill), messageBurst)}
}

// enqueue drops the oldest events if the queue is full.
func (d *destination) enqueue(events []event) {
	d.queue = append(d.queue, events...)
	excess := max(0, len(d.queue)-maxQueued)
	d.queue, d.dropped = d.queue[excess:], d.dropped+excess
}

// deliver sends at most one message.
func (d *destination) deliver(ctx context.Context, m message, now time.Time) error {
	if len(d.queue) == 0 || d.deleted || now.Before(d.notBefore) || d.budget.TokensAt(now) < 1 {
		return nil
	}
	m.Dropped = d.dropped
	m = m.with(d.queue)
	answer, err := d.call(ctx, m)
	wait := answer.wait(now)
	if wait > 0 {
		// The service counts from its answer.
		wait += requestTimeout
	}
	if err == nil {
		d.budget.AllowN(now, 1)
		d.queue, d.dropped, d.failures, d.notBefore = d.queue[len(m.Events):], 0, 0, now.Add(wait)
		return nil
	}
	wait = max(wait, doubled(interval, d.failures))
	d.failures, d.notBefore = d.failures+1, now.Add(wait)
	if d.deleted = d.finalNotFound && answer.status == http.StatusNotFound; d.deleted {
		return fmt.Errorf("%w. The webhook does not exist, so it is not retried until the notifier restarts", err)
	}
	return fmt.Errorf("%w. The next attempt is in %s", err, wait.Round(time.Second))
}
