// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"net"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/channel"
)

func TestPanicsAreReported(t *testing.T) {
	a, err := New(Config{
		Spec: lobbySpec(), RunDir: t.TempDir(), ForwardingSecrets: [][]byte{[]byte("a secret")},
		Listener: &net.TCPListener{}, LocalListener: &net.TCPListener{}, Channel: channel.Config{Clock: clocktesting.NewFakeClock(time.Now())},
	})
	if err != nil {
		t.Fatal(err)
	}
	a.countPanic()
	a.countPanic()
	if got := a.lastReport.GetPanics(); got != 2 || len(a.reportTrigger) == 0 {
		t.Errorf("the report has %d panics and %d triggers, want 2 and one", got, len(a.reportTrigger))
	}
}
