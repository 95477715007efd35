// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Claims describes the claims that the next pods of a group's servers would mount.
type Claims struct {
	// Changed names the servers whose ordinal has been given another claim.
	Changed []string
	// Problems explains, by server name, why the next pod could not mount its claim. Such a server
	// keeps running. It also has the worlds without a server.
	Problems map[string]string
	// Held explains, by server name, why the check before the next start would hold it.
	Held map[string]string
}

// unusableOrdinals returns the ordinals that have a problem. The name of a world ends with its ordinal.
func (c *Claims) unusableOrdinals() map[int]bool {
	unusable := make(map[int]bool, len(c.Problems))
	for name, problem := range c.Problems {
		if ordinal, err := strconv.Atoi(name[strings.LastIndexByte(name, '-')+1:]); err == nil && problem != "" {
			unusable[ordinal] = true
		}
	}
	return unusable
}

// changeClaim deletes a server whose ordinal has been given another claim, and returns a note. Unlike
// an update, it also replaces a server that is not Ready, and another ordinal's failure does not
// block it. A user may be replacing damaged worlds.
func (p *Plan) changeClaim(in *Input, held map[int]int) string {
	var next *model.Server
	note := ""
	for i := range in.Servers {
		s := &in.Servers[i]
		switch w := in.checkAmong(s, forClaimChange, stranded); {
		case !slices.Contains(in.Claims.Changed, s.Name) || !required(in, held, s) || s.Leaving():
		case w.found():
			note = w.note()
		case next == nil || model.FalseFirst(s.MayHavePlayers(in.Now), next.MayHavePlayers(in.Now)) <= 0:
			next = s
		}
	}
	if next == nil || p.hasNext() {
		return note
	}
	if w := p.tryStop(in, next, forClaimChange, next.Name+" has been given another claim and will be recreated on that claim; the old claim is kept"); w.found() {
		return w.moveNote(in, next.Name+" has been given another claim and")
	}
	return next.Name + " is being recreated on another claim"
}
