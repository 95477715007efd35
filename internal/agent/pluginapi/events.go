// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"time"

	"k8s.io/utils/clock"
)

// keepaliveInterval is the longest time between two writes to a stream. It lets both ends detect a
// lost connection.
const keepaliveInterval = 15 * time.Second

// writeTimeout limits a write to a client that has stopped reading.
const writeTimeout = 10 * time.Second

func serveEvents(c call) (any, error) {
	stream(c, "self", func(context.Context) (Self, <-chan struct{}, error) {
		self, changed := c.agent.Self()
		return self, changed, nil
	})
	return nil, nil
}

// stream sends the result of get as server-sent events, first immediately and then after each
// change. A slow client may miss intermediate values, but it always gets the latest. The stream
// ends when get returns an error.
func stream[T any](c call, event string, get func(context.Context) (T, <-chan struct{}, error)) {
	control := http.NewResponseController(c.w)
	c.w.Header().Set("Content-Type", "text/event-stream")
	c.w.Header().Set("Cache-Control", "no-store")
	send := func(text string) bool {
		// The error is ignored. If the deadline cannot be set, the only effect is that the write
		// may block for longer.
		_ = control.SetWriteDeadline(clock.RealClock{}.Now().Add(writeTimeout))
		_, err := fmt.Fprint(c.w, text)
		return err == nil && control.Flush() == nil
	}
	keepalive := c.clock.NewTicker(keepaliveInterval)
	defer keepalive.Stop()
	var lastSent T
	for first := true; ; first = false {
		current, changed, err := get(c.r.Context())
		if err != nil {
			return
		}
		if first || !reflect.DeepEqual(lastSent, current) {
			lastSent = current
			data, err := json.Marshal(current)
			if err != nil || !send("event: "+event+"\ndata: "+string(data)+"\n\n") {
				return
			}
		}
		select {
		case <-changed:
		case <-keepalive.C():
			if !send(": alive\n\n") {
				return
			}
		case <-c.r.Context().Done():
			return
		}
	}
}
