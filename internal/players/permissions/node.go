// SPDX-License-Identifier: Apache-2.0

package permissions

import "strings"

// node is one parsed permission of an entry, such as "spawnery.join.*". A trailing * matches any
// suffix. A leading - denies the permission.
type node struct {
	text     string // without the leading - and the trailing *
	wildcard bool
	decision Decision
}

func parse(text string) node {
	n := node{decision: Granted}
	text = strings.ToLower(strings.TrimSpace(text))
	if rest, denied := strings.CutPrefix(text, "-"); denied {
		n.decision, text = Denied, rest
	}
	n.text, n.wildcard = strings.CutSuffix(text, "*")
	return n
}

// match is the result of comparing a node with a requested permission. The longer the matching
// text, the higher the weight. The zero value means that the node does not match.
type match struct {
	decision Decision
	weight   int
}

// match compares the node with a requested permission. An exact match has more weight than a
// wildcard of the same length.
func (n *node) match(permission string) match {
	switch {
	case n.wildcard && strings.HasPrefix(permission, n.text):
		return match{n.decision, 2*len(n.text) + 1}
	case !n.wildcard && permission == n.text:
		return match{n.decision, 2*len(n.text) + 2}
	}
	return match{}
}

// stronger returns the match with more weight. A denial wins a tie.
func (v match) stronger(other match) match {
	if other.weight > v.weight || (other.weight == v.weight && other.decision == Denied) {
		return other
	}
	return v
}
