// SPDX-License-Identifier: Apache-2.0

package luckpermstest

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
)

// Holder is a user or a group.
type Holder string

// User returns the holder for a player.
func User(id uuid.UUID) Holder { return Holder("user/" + id.String()) }

// Group returns the holder for a group of LuckPerms.
func Group(name string) Holder { return Holder("group/" + name) }

// Context is a condition of a node, or a fact of a check.
type Context struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// Node is a permission. The key "group.<name>" makes its holder a member of that group.
type Node struct {
	Key     string
	Denied  bool
	Context []Context
	Expiry  time.Time
}

// MarshalJSON implements json.Marshaler.
func (n Node) MarshalJSON() ([]byte, error) {
	wire := map[string]any{"key": n.Key, "type": "permission", "value": !n.Denied, "context": append([]Context{}, n.Context...)}
	if strings.HasPrefix(n.Key, "group.") {
		wire["type"] = "inheritance"
	}
	if !n.Expiry.IsZero() {
		wire["expiry"] = n.Expiry.Unix()
	}
	return json.Marshal(wire)
}

// applies reports whether the contexts have one of the node's values for each of its keys.
func (n Node) applies(contexts []Context) bool {
	return !slices.ContainsFunc(n.Context, func(needed Context) bool {
		return !slices.ContainsFunc(contexts, func(given Context) bool { return given.Key == needed.Key && slices.Contains(n.Context, given) })
	})
}

// Set replaces the nodes of a holder and announces the change, as a command on a server does.
func (a *API) Set(holder Holder, nodes ...Node) {
	a.SetSilently(holder, nodes...)
	a.announce(holder)
}

// SetSilently is like Set, but sends no event, as for a change through the API itself.
func (a *API) SetSilently(holder Holder, nodes ...Node) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.holders[holder] = nodes
}

// nodesOf returns the nodes that have not expired, and whether the holder exists. Every user exists,
// and is in the group default unless they have another group without a context.
func (a *API) nodesOf(holder Holder) ([]Node, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	stored, exists := a.holders[holder]
	nodes := slices.DeleteFunc(slices.Clone(stored), func(n Node) bool { return !n.Expiry.IsZero() && !a.clock.Now().Before(n.Expiry) })
	if !strings.HasPrefix(string(holder), "user/") {
		return nodes, exists
	}
	if !slices.ContainsFunc(nodes, func(n Node) bool { return strings.HasPrefix(n.Key, "group.") && len(n.Context) == 0 }) {
		nodes = append(nodes, Node{Key: "group.default"})
	}
	return nodes, true
}

// decide returns the node with the permission's key, or else the longest wildcard.
func (a *API) decide(holder Holder, permission string, contexts []Context) (Node, bool) {
	nodes := map[string]Node{}
	a.collect(holder, contexts, nodes)
	if node, found := nodes[permission]; found {
		return node, true
	}
	parts := strings.Split(permission, ".")
	for i := range slices.Backward(parts) {
		if node, found := nodes[strings.Join(append(parts[:i], "*"), ".")]; found {
			return node, true
		}
	}
	return Node{}, false
}

// collect adds the nodes of a holder, and then those of its parents. The first node with a key wins.
func (a *API) collect(holder Holder, contexts []Context, into map[string]Node) {
	var parents []string
	nodes, _ := a.nodesOf(holder)
	for _, node := range nodes {
		if _, seen := into[node.Key]; seen || !node.applies(contexts) {
			continue
		}
		into[node.Key] = node
		if parent, ok := strings.CutPrefix(node.Key, "group."); ok && !node.Denied {
			parents = append(parents, parent)
		}
	}
	for _, parent := range parents {
		a.collect(Group(parent), contexts, into)
	}
}
