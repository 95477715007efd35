// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"testing"
	"time"
)

func TestPacerDelaysCountOnlyWrites(t *testing.T) {
	now := time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	var pacer Pacer
	if got := pacer.Wait(0, now); got != 0 {
		t.Errorf("the first write waits %v, want none", got)
	}
	pacer.RecordWrite(now)
	tests := map[string]struct {
		after time.Duration
		want  time.Duration
	}{
		"immediately":                {0, CountInterval},
		"during the interval":        {5 * time.Second, 10 * time.Second},
		"at the end of the interval": {CountInterval, 0},
		"long after the interval":    {time.Hour, 0},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got := pacer.Wait(0, now.Add(test.after)); got != test.want {
				t.Errorf("wait = %v, want %v", got, test.want)
			}
		})
	}
}

func TestPacerAllowsBurstAndDelaysLaterWrites(t *testing.T) {
	var b Pacer
	now := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	written := 0
	for range 600 { // Try ten times per second for one minute.
		if b.WaitAfterBurst(0, now) == 0 {
			b.RecordWrite(now)
			written++
		}
		now = now.Add(100 * time.Millisecond)
	}
	if want := int(time.Minute/CountInterval) * WriteBurst; written != want {
		t.Errorf("written %d times in a minute, want %d", written, want)
	}
	wait := b.WaitAfterBurst(0, now)
	if wait < 0 || wait > CountInterval || b.WaitAfterBurst(0, now.Add(wait)) != 0 {
		t.Errorf("WaitAfterBurst() = %s and then %s, want at most CountInterval and then 0", wait, b.WaitAfterBurst(0, now.Add(wait)))
	}
}
