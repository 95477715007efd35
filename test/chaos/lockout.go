// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"time"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// lockouts has the time since which each bot has been on no server. Bots count singly, because an
// outage may keep new players out while the others play on.
type lockouts map[string]time.Time

// advance returns the lockouts after an observation of the bots that are on no server.
func (l lockouts) advance(outside []string, now time.Time) lockouts {
	next := lockouts{}
	for _, bot := range outside {
		next[bot] = cmp.Or(l[bot], now)
	}
	return next
}

// overdue counts the bots whose lockout must have been reported.
func (l lockouts) overdue(now time.Time) int {
	count := 0
	for _, since := range l {
		if now.Sub(since) >= framework.LockoutLimit {
			count++
		}
	}
	return count
}

// judge returns an error if the output of status hides a lockout.
func (l lockouts) judge(status []byte, now time.Time) error {
	found, err := framework.StatusErrors(status)
	if err != nil {
		return err
	}
	if count := l.overdue(now); count > 0 && len(found[framework.Namespace]) == 0 {
		return fmt.Errorf("%d bots were locked out for %s, and status had no Error:\n%s", count, framework.LockoutLimit, status)
	}
	return nil
}

// watchLockouts runs until ctx ends, or until status hides a lockout.
func (e *experiment) watchLockouts(ctx context.Context) error {
	readStatus := func() ([]byte, error) { return e.bed.spawnery(ctx, "status", "-o", "json") }
	var current lockouts
	// The first call must work, so that a wrong command cannot turn the check off.
	status, err := readStatus()
	if err == nil {
		err = current.judge(status, time.Now())
	}
	for err == nil && sleep(ctx, time.Second) {
		now := time.Now()
		if current = current.advance(e.crowd.outside(), now); current.overdue(now) == 0 {
			continue
		}
		status, failure := readStatus()
		if failure != nil {
			// A status that fails does not claim that all is well.
			log.Printf("  bots are locked out, and status fails: %v", failure)
			continue
		}
		// If the outage has just ended, the bots need time for another attempt.
		if sleep(ctx, dialTimeout+maxRejoinDelay+margin) {
			current = current.advance(e.crowd.outside(), time.Now())
			err = current.judge(status, now)
		}
	}
	return err
}
