// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package main

import (
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

func TestSilentStepIsReported(t *testing.T) {
	var out strings.Builder
	clk := clocktesting.NewFakePassiveClock(time.Unix(1000, 0))
	p := newPrinter(&out, clk)
	p.beginStep(1, 1, "Wait")
	for second := 1; second <= 40; second++ {
		clk.SetTime(clk.Now().Add(time.Second))
		if second == 10 {
			p.progress("Pending")
		}
		p.reportSilence()
	}
	want := `
== 1/1 Wait
      10.0 s  Pending
      25.0 s  still waiting
      40.0 s  still waiting
`
	if out.String() != want {
		t.Errorf("output = %q, want %q", out.String(), want)
	}
}
