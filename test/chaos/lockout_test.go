// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
)

func TestJudgeLockouts(t *testing.T) {
	const (
		healthy = `{"problems":[]}`
		warning = `{"problems":[{"severity":"Warning","namespace":"minecraft"}]}`
		broken  = `{"problems":[{"severity":"Error","namespace":"minecraft"}]}`
	)
	for name, tt := range map[string]struct {
		// minutes has one word for each minute, with a letter for each bot that is on no server.
		minutes, status string
		wantFailure     bool
	}{
		"five minutes without a problem": {minutes: "ab ab ab ab ab ab", status: healthy, wantFailure: true},
		"five minutes with a Warning":    {minutes: "ab ab ab ab ab ab", status: warning, wantFailure: true},
		"five minutes with an Error":     {minutes: "ab ab ab ab ab ab", status: broken},
		"four minutes":                   {minutes: "ab ab ab ab ab", status: healthy},
		"only one bot stays out":         {minutes: "ab a a a a a", status: healthy, wantFailure: true},
		"each bot got in once":           {minutes: "ab ab a b ab ab", status: healthy},
		"the lockout has ended":          {minutes: "a a a a a a b", status: healthy},
		"the output is not a status":     {minutes: "a", status: "{}", wantFailure: true},
	} {
		t.Run(name, func(t *testing.T) {
			var current lockouts
			now := atSecond(0)
			for minute, bots := range strings.Fields(tt.minutes) {
				now = atSecond(60 * minute)
				current = current.advance(strings.Split(bots, ""), now)
			}
			if err := current.judge([]byte(tt.status), now); (err != nil) != tt.wantFailure {
				t.Errorf("judge() = %v, want a failure: %t", err, tt.wantFailure)
			}
		})
	}
}
