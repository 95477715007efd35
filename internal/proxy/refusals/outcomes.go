// SPDX-License-Identifier: Apache-2.0

package refusals

import (
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/utils/clock"
	"k8s.io/utils/lru"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	// maxRefused is more than the players that the manager needs for a lockout.
	maxRefused = 8
	// maxKnown limits the names that are remembered. An entry takes about 200 bytes.
	maxKnown = 8192
)

// Outcomes records whether the players of this proxy get a server. It is safe for concurrent use.
type Outcomes struct {
	clock    clock.PassiveClock
	onChange func()
	// known holds the names of the players who have been in a world.
	known *lru.Cache

	mu       sync.Mutex
	playing  int
	playedAt *timestamppb.Timestamp
	refused  []*agentv1alpha1.RefusedLogin
}

// NewOutcomes returns an empty record. onChange is called after a refusal that counts, and must not block.
func NewOutcomes(clk clock.PassiveClock, onChange func()) *Outcomes {
	return &Outcomes{clock: clk, onChange: onChange, known: lru.New(maxKnown)}
}

// Joined records that a player has entered their first world. Call Left when their session ends.
func (o *Outcomes) Joined(name string) {
	o.known.Add(strings.ToLower(name), nil)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.playing++
	o.refused = nil
}

// Left ends what Joined has begun.
func (o *Outcomes) Left() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.playing--
	o.playedAt = timestamppb.New(o.clock.Now())
}

// Refused records a player who got no server, if the fault counts for this player.
func (o *Outcomes) Refused(name string, fault Fault) {
	name = strings.ToLower(name)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.playing > 0 || fault.Evidence < o.evidenceNeededFor(name) {
		return
	}
	others := slices.DeleteFunc(o.refused, func(login *agentv1alpha1.RefusedLogin) bool { return login.GetPlayer() == name })
	o.refused = append(others[max(0, len(others)+1-maxRefused):], &agentv1alpha1.RefusedLogin{
		Player: name, RefusedAt: timestamppb.New(o.clock.Now()), Group: fault.Group, Cause: fault.Cause,
	})
	o.onChange()
}

func (o *Outcomes) evidenceNeededFor(name string) Evidence {
	if _, known := o.known.Get(name); known {
		return KnownPlayer
	}
	return Anyone
}

// Report returns the record for the manager.
func (o *Outcomes) Report() *agentv1alpha1.LoginOutcomes {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.playing > 0 {
		o.playedAt = timestamppb.New(o.clock.Now())
	}
	return &agentv1alpha1.LoginOutcomes{PlayedAt: o.playedAt, Refused: slices.Clone(o.refused)}
}
