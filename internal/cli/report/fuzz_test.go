// SPDX-License-Identifier: Apache-2.0

package report

import (
	"strings"
	"testing"
)

func FuzzRedactLog(f *testing.F) {
	const secret = "Correct_Horse_Battery"
	f.Add(`I1009 20:00:00.000000 1 x.go:1] "joined" player="Ada" cause="`, `" address="203.0.113.9"`)
	f.Add("panic: ", "\n\tat 2001:db8::1")
	f.Fuzz(func(t *testing.T, before, after string) {
		s := newScrubber()
		s.learnSecret(secret)
		// A key is not redacted, and has no spaces.
		if got := s.redactLog(before + " " + secret + " " + after); strings.Contains(got, " "+secret+" ") {
			t.Errorf("the log shows the secret: %q", got)
		}
	})
}
