// SPDX-License-Identifier: Apache-2.0

package staff

import (
	"context"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
)

// concurrency limits the recipients that Run waits for at once.
const concurrency = 16

// Recipient is a proxy, or a game that authenticates its players. The transport provides it.
type Recipient struct {
	// Players and Names are its players that the command is for, as far as they are known.
	Players int
	Names   []string
	Game    bool
	// Send is called once, so that no player gets a command twice. After an error, all of Players count as unreached.
	Send func(context.Context) (Result, error)
}

// Result counts the players whom a command has reached. It is also the plugin's JSON output.
type Result struct {
	Reached int `json:"reached"`
	// Unreached is sorted by cause.
	Unreached []Unreached `json:"unreached,omitempty"`
}

// Unreached holds the players who were missed for one cause. Players is 0 if their number is unknown, and Names may lack some.
type Unreached struct {
	Players int      `json:"players,omitempty"`
	Names   []string `json:"names,omitempty"`
	Cause   string   `json:"cause"`
}

// Miss adds players who were not reached.
func (r *Result) Miss(cause string, players int, names ...string) {
	i, found := slices.BinarySearchFunc(r.Unreached, cause, func(u Unreached, cause string) int { return strings.Compare(u.Cause, cause) })
	if !found {
		r.Unreached = slices.Insert(r.Unreached, i, Unreached{Cause: cause})
	}
	r.Unreached[i] = Unreached{r.Unreached[i].Players + players, append(r.Unreached[i].Names, names...), cause}
	slices.Sort(r.Unreached[i].Names)
}

// Run sends the command to its recipients, and adds their results to r.
func (c *Command) Run(ctx context.Context, recipients []Recipient, r *Result) {
	results, errs := make([]Result, len(recipients)), make([]error, len(recipients))
	var sending errgroup.Group
	sending.SetLimit(concurrency)
	for i, to := range recipients {
		sending.Go(func() error { results[i], errs[i] = to.Send(ctx); return nil })
	}
	_ = sending.Wait()
	for i, to := range recipients {
		if errs[i] != nil {
			results[i] = Result{Unreached: []Unreached{{to.Players, to.Names, errs[i].Error()}}}
		}
		r.Reached += results[i].Reached
	}
	if c.OnePlayer {
		r.Reached = min(r.Reached, 1)
	}
	for i, to := range recipients {
		// During a transfer, two proxies know a player, and one is enough. A player can be in several games at once.
		if c.OnePlayer && r.Reached > 0 && !to.Game {
			continue
		}
		for _, missed := range results[i].Unreached {
			r.Miss(missed.Cause, missed.Players, missed.Names...)
		}
	}
}
