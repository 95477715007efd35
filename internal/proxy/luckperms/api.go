// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

const (
	// defaultGroup always exists, and holds the players that LuckPerms has not seen.
	defaultGroup = "default"
	// proxyServer is the value of the context "server" that LuckPerms has on Velocity by default.
	proxyServer = "proxy"
	checkPath   = "/permission-check"
)

func userPath(uuid string) string  { return "/user/" + uuid }
func groupPath(name string) string { return "/group/" + name }

// node is a permission, a parent group or other data of a user or a group.
type node struct {
	Key     string         `json:"key"`
	Value   bool           `json:"value"`
	Context []contextValue `json:"context"`
	Expiry  int64          `json:"expiry"` // in seconds since 1970, or 0
}

func (n node) expires() time.Time {
	if n.Expiry == 0 {
		return time.Time{}
	}
	return time.Unix(n.Expiry, 0)
}

type contextValue struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// checkRequest leaves out the mode and the flags. Their defaults follow inheritance, and include
// nodes without a context (QueryOptionsDeserializer.java).
type checkRequest struct {
	Permission   string `json:"permission"`
	QueryOptions struct {
		Contexts []contextValue `json:"contexts"`
	} `json:"queryOptions"`
}

// question is a check of one user or one group of LuckPerms.
type question struct {
	holder      string // from userPath or groupPath
	permission  string
	serverGroup string // the ServerGroup that the check is about, if any
}

func (q question) request() checkRequest {
	request := checkRequest{Permission: q.permission}
	contexts := []contextValue{{"server", proxyServer}}
	if q.serverGroup != "" {
		contexts = append(contexts, contextValue{"server", q.serverGroup}, contextValue{"group", q.serverGroup})
	}
	request.QueryOptions.Contexts = contexts
	return request
}

// checkResult is the answer to a checkRequest.
type checkResult struct {
	decision permissions.Decision
	expires  time.Time
}

// UnmarshalJSON implements json.Unmarshaler. It rejects JSON of another service.
func (r *checkResult) UnmarshalJSON(data []byte) error {
	var wire struct {
		Result string `json:"result"`
		Node   node   `json:"node"`
	}
	if err := json.Unmarshal(data, &wire); err != nil {
		return err
	}
	switch wire.Result {
	case "true":
		r.decision = permissions.Granted
	case "false":
		r.decision = permissions.Denied
	case "undefined":
	default:
		return errMalformed
	}
	r.expires = wire.Node.expires()
	return nil
}

// probe makes one check, which needs the right address, the key and the API's database.
func (c *Client) probe(conn *connection) error {
	return c.send(conn, groupPath(defaultGroup)+checkPath, question{permission: "spawnery.probe"}.request(), &checkResult{})
}

func (c *Client) loadAnswer(q question) result[permissions.Decision] {
	var answer checkResult
	err := c.call(q.holder+checkPath, q.request(), &answer)
	if isNotFound(err) && strings.HasPrefix(q.holder, groupPath("")) {
		err = nil // LuckPerms ignores a parent group that was deleted.
	}
	return result[permissions.Decision]{value: answer.decision, expires: answer.expires, err: err}
}
