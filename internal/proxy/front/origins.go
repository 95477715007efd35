// SPDX-License-Identifier: Apache-2.0

package front

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

const (
	// Logins are counted in time buckets. originBuckets is the number of buckets, and
	// originBucketWidth is the duration of each.
	originBuckets     = 10
	originBucketWidth = time.Minute
)

// Origins counts the logins of the last ten minutes, and how many of them came from the
// address of a node or a pod. Probes, health checks and server list pings are not counted.
type Origins struct {
	Clock clock.PassiveClock

	mu      sync.Mutex
	cidrs   []string // the CIDRs from which ranges was parsed
	ranges  guard.Ranges
	buckets [originBuckets]originCount
}

// originCount holds the logins of one minute.
type originCount struct {
	minute              int64 // minutes since the Unix epoch
	logins, fromCluster int32
}

// count records one login. It does nothing until the cluster's CIDRs are known.
func (o *Origins) count(from netip.Addr, cluster []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(cluster) == 0 {
		return
	}
	if !slices.Equal(o.cidrs, cluster) {
		o.cidrs, o.ranges = cluster, guard.ParseRanges(cluster)
	}
	minute := o.minute()
	bucket := &o.buckets[minute%originBuckets]
	if bucket.minute != minute {
		*bucket = originCount{minute: minute}
	}
	bucket.logins++
	if o.ranges.Contains(from) {
		bucket.fromCluster++
	}
}

// Report returns the totals of the last ten minutes.
func (o *Origins) Report() *agentv1alpha1.LoginOrigins {
	o.mu.Lock()
	defer o.mu.Unlock()
	sum := &agentv1alpha1.LoginOrigins{}
	for _, bucket := range o.buckets {
		if bucket.minute > o.minute()-originBuckets {
			sum.Logins += bucket.logins
			sum.FromCluster += bucket.fromCluster
		}
	}
	return sum
}

func (o *Origins) minute() int64 {
	return o.Clock.Now().Unix() / int64(originBucketWidth/time.Second)
}
