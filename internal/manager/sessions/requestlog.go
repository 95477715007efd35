// SPDX-License-Identifier: Apache-2.0

package sessions

import "slices"

// loggedRequest is a request's ID and its response, which is nil while the request is pending.
type loggedRequest[Response any] struct {
	id       string
	response *Response
	// sent is true once the response was sent. It is reset when the request is repeated, so that
	// the response is sent again.
	sent bool
}

// requestLog holds the recent requests of one pod, oldest first.
type requestLog[Response any] []*loggedRequest[Response]

// index returns the position of the request with the given ID, or -1.
func (l *requestLog[Response]) index(id string) int {
	return slices.IndexFunc(*l, func(r *loggedRequest[Response]) bool { return r.id == id })
}

// pending counts the requests that have no response yet.
func (l *requestLog[Response]) pending() int {
	count := 0
	for _, r := range *l {
		if r.response == nil {
			count++
		}
	}
	return count
}

// add appends a request. If the log is full, it drops the oldest request that has a response.
func (l *requestLog[Response]) add(id string, response *Response) {
	*l = append(*l, &loggedRequest[Response]{id: id, response: response})
	if len(*l) <= maxLoggedRequests {
		return
	}
	if oldest := slices.IndexFunc(*l, func(r *loggedRequest[Response]) bool { return r.response != nil }); oldest >= 0 {
		*l = slices.Delete(*l, oldest, oldest+1)
	}
}

// respond stores the response to a pending request. It reports whether the request was pending.
func (l *requestLog[Response]) respond(id string, response *Response) bool {
	i := l.index(id)
	if i < 0 || (*l)[i].response != nil {
		return false
	}
	(*l)[i].response = response
	return true
}

// nextResponse returns the oldest unsent response and marks it as sent. It returns nil if there is
// none.
func (l *requestLog[Response]) nextResponse() *Response {
	for _, r := range *l {
		if r.response != nil && !r.sent {
			r.sent = true
			return r.response
		}
	}
	return nil
}
