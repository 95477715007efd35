// SPDX-License-Identifier: Apache-2.0

package permissions

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"
)

// Source is an external source of permissions. It is queried only for permissions that the Network
// does not set.
type Source interface {
	// Check looks up a permission. It must return when ctx ends, and ctx has a short deadline. An
	// error counts as Unanswered until Answer.Expires. Grants apply only to authenticated players.
	// Denials apply to all players.
	Check(ctx context.Context, query Query) (Answer, error)
}

// Query is a check of one permission of one player.
type Query struct {
	Player Player
	Node   string
	// Group is the ServerGroup that the permission is about. It is empty for a permission that
	// applies to the whole network.
	Group string
}

// Answer is the result of a Query.
type Answer struct {
	Decision Decision
	// Expires is the time from which the source must be asked again. It is optional.
	Expires time.Time
}

const (
	// waitBudget is the total time that one player may wait for lookups within one cacheTTL. All
	// lookups of the player share this time, because dozens of permissions are checked at once.
	waitBudget = 500 * time.Millisecond
	// lookupTimeout limits one lookup. It is shorter than waitBudget, so that the denial of one source
	// still counts if another source hangs.
	lookupTimeout = 400 * time.Millisecond
	// cacheTTL is the longest time for which a result is cached.
	cacheTTL = 10 * time.Second
	// failureLogInterval is the minimum time between log lines for the same cause.
	failureLogInterval = 10 * time.Minute
	// maxFailureCauses limits the distinct causes that are tracked. Further causes are not logged.
	maxFailureCauses = 20
)

// Sources queries several sources concurrently and caches the results. It is safe for concurrent
// use.
type Sources struct {
	list  []Source // the first source with a result decides
	clock clock.WithTicker
	log   logr.Logger
	// spawn runs work in the background. It is nil until Start is called, and stays nil if there
	// are no sources.
	spawn func(work func(context.Context))

	mu       sync.Mutex
	caches   map[Player]*playerCache
	failures map[string]time.Time // when each cause was last logged
}

// playerCache holds the recent lookups for one player.
type playerCache struct {
	created time.Time
	budget  time.Duration // the remaining wait budget
	lookups map[Query]*lookup
}

// lookup is a running or finished query for one permission of one player.
type lookup struct {
	done   chan struct{}
	answer Answer // valid after done is closed
}

func (l *lookup) expired(now time.Time) bool {
	select {
	case <-l.done:
		return !l.answer.Expires.IsZero() && !now.Before(l.answer.Expires)
	default:
		return false
	}
}

// NewSources returns a Sources that queries the sources in list. Earlier sources take precedence.
func NewSources(clk clock.WithTicker, log logr.Logger, list ...Source) *Sources {
	return &Sources{list: list, clock: clk, log: log, caches: map[Player]*playerCache{}, failures: map[string]time.Time{}}
}

// Start enables lookups until ctx ends. Earlier checks are Unanswered. It must not run concurrently with a check.
func (s *Sources) Start(ctx context.Context) {
	if len(s.list) > 0 {
		s.spawn = func(work func(context.Context)) { go work(ctx) }
	}
}

// Forget drops the results and the running lookups of the player with this UUID, or of all players
// if it is empty. The wait budgets stay as they are.
func (s *Sources) Forget(uuid string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for player, cache := range s.caches {
		if uuid == "" || player.UUID == uuid {
			clear(cache.lookups)
		}
	}
}

// enabled reports whether lookups are possible.
func (s *Sources) enabled() bool { return s != nil && s.spawn != nil }

// check returns the result of a lookup, or Unanswered if the player's wait budget runs out. A late
// result is cached for the next check.
func (s *Sources) check(query Query) Answer {
	switch {
	case s == nil || len(s.list) == 0:
		return Answer{}
	case !s.enabled():
		return Answer{Decision: Unanswered}
	}
	cache, entry, left := s.startLookup(query)
	select {
	case <-entry.done:
		return entry.answer
	default:
	}
	if left <= 0 {
		return Answer{Decision: Unanswered}
	}
	start := s.clock.Now()
	timer := s.clock.NewTimer(left)
	defer timer.Stop()
	defer s.chargeWait(cache, start)
	select {
	case <-entry.done:
		return entry.answer
	case <-timer.C():
		return Answer{Decision: Unanswered}
	}
}

// startLookup returns the cached lookup of a permission, or starts it. It also returns the player's
// cache and remaining wait budget.
func (s *Sources) startLookup(query Query) (*playerCache, *lookup, time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock.Now()
	cache := s.caches[query.Player]
	if cache == nil || now.Sub(cache.created) >= cacheTTL {
		maps.DeleteFunc(s.caches, func(_ Player, old *playerCache) bool { return now.Sub(old.created) >= cacheTTL })
		cache = &playerCache{created: now, budget: waitBudget, lookups: map[Query]*lookup{}}
		s.caches[query.Player] = cache
	}
	entry := cache.lookups[query]
	if entry == nil || entry.expired(now) {
		entry = &lookup{done: make(chan struct{})}
		cache.lookups[query] = entry
		s.spawn(func(ctx context.Context) {
			defer close(entry.done)
			entry.answer = s.queryAll(ctx, query)
		})
	}
	return cache, entry, cache.budget
}

func (s *Sources) chargeWait(cache *playerCache, since time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	cache.budget -= s.clock.Since(since)
}

// queryAll queries all sources concurrently. It returns the decision of the first source in the
// list that grants or denies the permission. After a source that has failed, only a denial counts.
func (s *Sources) queryAll(ctx context.Context, query Query) Answer {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	answers := make([]chan Answer, len(s.list))
	for i, source := range s.list {
		answers[i] = make(chan Answer, 1)
		go func() { answers[i] <- s.query(ctx, source, query) }()
	}
	var combined Answer
	for _, result := range answers {
		answer := <-result
		if !answer.Expires.IsZero() && (combined.Expires.IsZero() || answer.Expires.Before(combined.Expires)) {
			combined.Expires = answer.Expires
		}
		// A grant counts only for an authenticated player, because in offline mode a player can
		// choose any name.
		grants := answer.Decision == Granted && query.Player.Authentication == Authenticated
		if answer.Decision == Denied || grants && combined.Decision != Unanswered {
			combined.Decision = answer.Decision
			break
		}
		if answer.Decision == Unanswered {
			combined.Decision = Unanswered
		}
	}
	return combined
}

func (s *Sources) query(ctx context.Context, source Source, query Query) Answer {
	answer, err := source.Check(ctx, query)
	if err != nil {
		s.logFailure(ctx, err)
		answer.Decision = Unanswered
	}
	return answer
}

// logFailure logs an error once per root cause. It compares root causes because the wrapping errors
// name the player and the permission.
func (s *Sources) logFailure(ctx context.Context, err error) {
	if errors.Is(ctx.Err(), context.Canceled) {
		return // The proxy is shutting down.
	}
	cause := err
	for next := errors.Unwrap(cause); next != nil; next = errors.Unwrap(cause) {
		cause = next
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock.Now()
	maps.DeleteFunc(s.failures, func(_ string, at time.Time) bool { return now.Sub(at) >= failureLogInterval })
	if _, logged := s.failures[cause.Error()]; logged || len(s.failures) >= maxFailureCauses {
		return
	}
	s.failures[cause.Error()] = now
	s.log.Info("a permission source failed; the permissions that it could deny are not granted", "cause", err.Error())
}
