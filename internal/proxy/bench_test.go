// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
)

// BenchmarkSeat measures a complete seat request: choosing a server, calling its agent over the
// network, and releasing the seat. It reports the CPU time of proxy and agent together, because
// both run in this process.
func BenchmarkSeat(b *testing.B) {
	for _, servers := range []int{1, 3, 10} {
		b.Run(fmt.Sprintf("servers=%d", servers), func(b *testing.B) {
			n := newSerialNetwork(b)
			n.quiet = true
			for i := range servers {
				n.addServer(fmt.Sprint("lobby-", i), serverOptions{playable: 500, realAgent: true})
			}
			p := n.startProxy()
			used := usedCPU(b)
			b.ResetTimer()
			for b.Loop() {
				place, err := p.front.Players.Finder.Find(n.ctx, placement.Request{
					Player: seatrequest.Player{Name: "Ada", UUID: uuid.New()}, Kind: routing.ByChoice, Groups: []string{"lobby"},
				})
				if err != nil {
					b.Fatal(err)
				}
				place.Close()
			}
			b.StopTimer()
			b.ReportMetric(float64(b.N)/(usedCPU(b)-used).Seconds(), "seats/core-s")
		})
	}
}

// usedCPU returns the CPU time of this process.
func usedCPU(t testing.TB) time.Duration {
	t.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
