// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"slices"
	"sync"

	"github.com/google/uuid"
)

// maxPendingQueries limits the pending queries of a client. It is high because anticheat plugins
// send a hundred pings per second. At the limit the oldest ping is dropped, or the oldest query if
// there is no ping. The response to a dropped query is discarded.
const maxPendingQueries = 2048

// queryKind is the packet type of a query.
type queryKind int

const (
	queryKeepAlive queryKind = iota
	queryPing
	queryCookie
	queryPack
	queryKnownPacks
	queryFinish
	queryConfiguration
)

// query identifies a packet that the client must respond to.
type query struct {
	kind   queryKind
	number int64     // for keep-alives and pings
	key    string    // for cookies
	pack   uuid.UUID // for resource packs
}

// querySender is the server or goroutine that sent a query and gets the client's response. With the
// zero value, the response is discarded.
type querySender struct {
	server *Server
	reply  chan<- []byte // buffered; set for queries from the proxy
}

// pendingQueries tracks who sent each query to the client, so that each response reaches only its
// sender. A server disconnects a client that sends a response that was not requested. Equal queries
// are matched with their responses in order.
type pendingQueries struct {
	mu      sync.Mutex
	pending []pendingQuery
}

type pendingQuery struct {
	query
	sender querySender
}

// add records a query. Call it before the packet is written.
func (q *pendingQueries) add(key query, sender querySender) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.pending) == maxPendingQueries {
		i := max(0, slices.IndexFunc(q.pending, func(entry pendingQuery) bool { return entry.kind == queryPing }))
		q.pending = slices.Delete(q.pending, i, i+1)
	}
	q.pending = append(q.pending, pendingQuery{query: key, sender: sender})
}

// dropOthers removes the pending queries with this key that a server other than server has sent.
func (q *pendingQueries) dropOthers(key query, server *Server) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pending = slices.DeleteFunc(q.pending, func(entry pendingQuery) bool { return entry.query == key && entry.sender.server != server })
}

// take removes a query and returns its sender. It returns false if the query is not pending.
func (q *pendingQueries) take(key query) (querySender, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := q.find(key)
	if i < 0 {
		return querySender{}, false
	}
	sender := q.pending[i].sender
	q.pending = slices.Delete(q.pending, i, i+1)
	return sender, true
}

// redirect replaces the sender of a query. It returns false if the query is not pending.
func (q *pendingQueries) redirect(key query, sender querySender) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := q.find(key)
	if i >= 0 {
		q.pending[i].sender = sender
	}
	return i >= 0
}

// peek returns the sender of a query and keeps it pending for further responses.
func (q *pendingQueries) peek(key query) (querySender, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := q.find(key)
	if i < 0 {
		return querySender{}, false
	}
	return q.pending[i].sender, true
}

// hasFrom reports whether a query of the server is pending.
func (q *pendingQueries) hasFrom(server *Server) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.ContainsFunc(q.pending, func(entry pendingQuery) bool { return entry.sender.server == server })
}

func (q *pendingQueries) find(key query) int {
	return slices.IndexFunc(q.pending, func(entry pendingQuery) bool { return entry.query == key })
}
