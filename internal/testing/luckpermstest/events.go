// SPDX-License-Identifier: Apache-2.0

package luckpermstest

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"
)

// pingInterval is the time between two pings on an event stream.
const pingInterval = 10 * time.Second

// CutStreams ends all event streams.
func (a *API) CutStreams() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for stream := range a.streams {
		close(stream)
	}
	clear(a.streams)
}

func (a *API) announce(holder Holder) {
	data := fmt.Sprintf(`{"syncId":%q,"type":"FULL","didSyncOccur":true}`, uuid.New())
	if id, ok := strings.CutPrefix(string(holder), "user/"); ok {
		data = fmt.Sprintf(`{"syncId":%q,"type":"SPECIFIC_USER","didSyncOccur":false,"specificUserUniqueId":%q}`, uuid.New(), id)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for stream := range a.streams {
		stream <- data
	}
}

func (a *API) serveEvents(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Accept") != "text/event-stream" {
		return
	}
	const backlog = 1024
	stream := make(chan string, backlog)
	a.mu.Lock()
	a.streams[stream] = true
	a.mu.Unlock()
	defer func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.streams, stream)
	}()
	w.Header().Set("Content-Type", "text/event-stream;charset=utf-8")
	w.Header().Set("Connection", "close")
	pings := a.clock.NewTicker(pingInterval)
	defer pings.Stop()
	for count := 1; http.NewResponseController(w).Flush() == nil; count++ {
		select {
		case <-r.Context().Done():
			return
		case <-pings.C():
			_, _ = fmt.Fprintf(w, "event: ping\ndata: %d\n\n", count)
		case data, open := <-stream:
			if !open {
				return
			}
			_, _ = fmt.Fprintf(w, "event: message\ndata: %s\n\n", data)
		}
	}
}
