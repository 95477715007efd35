// SPDX-License-Identifier: Apache-2.0

package model

import (
	"cmp"
	"time"
)

// RemovalOrder is the order in which an ephemeral group gives up its servers. Every decision that
// deletes or retires some of them chooses by it.
type RemovalOrder struct {
	Now time.Time
	// KeepOld is true while a rollout cannot rely on its new servers yet.
	KeepOld bool
}

// Compare returns a negative number if a is removed before b. The first difference decides:
//
//  1. a server that has never been Ready
//  2. an empty server, then the fewest players, then an unknown count
//  3. an old spec, because a rollout would create a new server again; with KeepOld, the new spec
//  4. a server that never had a player
//  5. the youngest
func (o RemovalOrder) Compare(a, b *Server) int {
	return cmp.Or(
		FalseFirst(!a.FirstStart(), !b.FirstStart()),
		o.comparePlayers(a, b),
		FalseFirst(a.Current() != o.KeepOld, b.Current() != o.KeepOld),
		FalseFirst(!a.ServedAt.IsZero(), !b.ServedAt.IsZero()),
		b.CreatedAt.Compare(a.CreatedAt),
		cmp.Compare(a.Name, b.Name),
	)
}

func (o RemovalOrder) comparePlayers(a, b *Server) int {
	if aOccupied, bOccupied := a.MayHavePlayers(o.Now), b.MayHavePlayers(o.Now); !aOccupied || !bOccupied {
		return FalseFirst(aOccupied, bOccupied)
	}
	return cmp.Or(FalseFirst(a.Counts.state != CountsFresh, b.Counts.state != CountsFresh), a.Counts.players-b.Counts.players)
}
