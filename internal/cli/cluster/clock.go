// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"net/http"
	"sync/atomic"
	"time"
)

// clockTolerance keeps the clock steady, although the Date header has whole seconds and arrives late.
const clockTolerance = 5 * time.Second

// ServerClock follows the API server's clock, because that of the caller's computer may be wrong. It
// shows the local time until a response has arrived, and if it is nil.
type ServerClock struct{ offset atomic.Int64 }

// Now returns the API server's time.
func (c *ServerClock) Now() time.Time {
	if c == nil {
		return time.Now()
	}
	return time.Now().Add(time.Duration(c.offset.Load()))
}

// Transport sets the clock from each response. It is for rest.Config.Wrap.
func (c *ServerClock) Transport(next http.RoundTripper) http.RoundTripper {
	return clockTransport{c, next}
}

type clockTransport struct {
	clock *ServerClock
	next  http.RoundTripper
}

// WrappedRoundTripper lets client-go reach the connections below this transport.
func (t clockTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

func (t clockTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return response, err
	}
	if date, err := http.ParseTime(response.Header.Get("Date")); err == nil && date.Sub(t.clock.Now()).Abs() > clockTolerance {
		t.clock.offset.Store(int64(time.Until(date)))
	}
	return response, nil
}
