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
	// minSharingPlayers is the number of different players that make an address a shared one.
	minSharingPlayers = 5
	// relayPercent is the share of logins from which shared public addresses count. Below it, they may be
	// those of schools or of a carrier's NAT.
	relayPercent = 90
	// maxPlayerLogins limits the logins that a bucket remembers with their names.
	maxPlayerLogins = 2048
)

// Origins counts the logins of the last ten minutes, and how many of them came from the
// address of a node or a pod, or from another address that many players share.
// Probes, health checks and server list pings are not counted.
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
	// players has the successful logins from outside the cluster.
	players []playerLogin
}

type playerLogin struct {
	from netip.Addr
	name string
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
	bucket := o.bucket()
	bucket.logins++
	if o.ranges.Contains(from) {
		bucket.fromCluster++
	}
}

// countPlayer adds the player's name to a login that count has recorded.
func (o *Origins) countPlayer(from netip.Addr, name string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if bucket := o.bucket(); len(o.cidrs) > 0 && !o.ranges.Contains(from) && len(bucket.players) < maxPlayerLogins {
		bucket.players = append(bucket.players, playerLogin{from, name})
	}
}

// bucket returns the bucket of the current minute.
func (o *Origins) bucket() *originCount {
	minute := o.minute()
	bucket := &o.buckets[minute%originBuckets]
	if bucket.minute != minute {
		*bucket = originCount{minute: minute}
	}
	return bucket
}

// Report returns the totals of the last ten minutes.
func (o *Origins) Report() *agentv1alpha1.LoginOrigins {
	o.mu.Lock()
	defer o.mu.Unlock()
	sum := &agentv1alpha1.LoginOrigins{}
	var players []playerLogin
	for _, bucket := range o.buckets {
		if bucket.minute > o.minute()-originBuckets {
			sum.Logins += bucket.logins
			sum.FromCluster += bucket.fromCluster
			players = append(players, bucket.players...)
		}
	}
	sum.FromShared = countShared(players)
	return sum
}

// countShared returns the number of logins from addresses that many players share. Public addresses
// count only if nearly all logins come from shared addresses, as they do behind a relay.
func countShared(logins []playerLogin) int32 {
	players := map[netip.Addr][]string{}
	for _, login := range logins {
		if names := players[login.from]; len(names) < minSharingPlayers && !slices.Contains(names, login.name) {
			players[login.from] = append(names, login.name)
		}
	}
	var shared, internal int32
	for _, login := range logins {
		if len(players[login.from]) < minSharingPlayers {
			continue
		}
		shared++
		if guard.IsInternal(login.from, nil) {
			internal++
		}
	}
	if 100*int(shared) >= relayPercent*len(logins) {
		return shared
	}
	return internal
}

func (o *Origins) minute() int64 {
	return o.Clock.Now().Unix() / int64(originBucketWidth/time.Second)
}
