// SPDX-License-Identifier: Apache-2.0

package login

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

func TestThreeFailedLoginsInARowAreReported(t *testing.T) {
	var status atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) }))
	t.Cleanup(server.Close)
	clock := clocktesting.NewFakeClock(time.Unix(0, 0))
	sessions, err := NewSessionServer(server.URL, SessionLimits{Burst: 99, PerSecond: 1}, clock)
	if err != nil {
		t.Fatal(err)
	}
	for i, step := range []struct {
		status int32
		pause  time.Duration
		want   bool
	}{
		{status: http.StatusBadGateway},
		{status: http.StatusTooManyRequests},
		{status: http.StatusBadGateway, want: true},
		{status: http.StatusBadGateway, pause: failureMemory},
		{status: http.StatusBadGateway, want: true},
		{status: http.StatusNoContent},
		{status: http.StatusBadGateway},
	} {
		status.Store(step.status)
		_, err := sessions.HasJoined(t.Context(), "Ada", "hash")
		clock.Step(step.pause)
		if got := sessions.Failing(); got != step.want {
			t.Errorf("after login %d (%v): Failing() = %t", i, err, got)
		}
	}
}
