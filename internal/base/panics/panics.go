// SPDX-License-Identifier: Apache-2.0

// Package panics limits the effect of a panic to the connection that caused it.
package panics

import (
	"fmt"
	"net/http"
	"runtime/debug"

	"github.com/go-logr/logr"
)

// Message is the log message of a recovered panic.
const Message = "recovered from a panic"

// Handler gets the value of a panic, while the stack still shows its origin. A nil Handler does not
// recover, so a panic fails a test that has set none.
type Handler func(value any)

// Log returns a Handler that logs the value and the stack.
func Log(log logr.Logger) Handler {
	return func(value any) { log.Error(fmt.Errorf("%v", value), Message, "stack", string(debug.Stack())) }
}

// Then returns a Handler that calls next after h. It returns nil if h is nil.
func (h Handler) Then(next func()) Handler {
	if h == nil {
		return nil
	}
	return func(value any) {
		h(value)
		next()
	}
}

// Recover ends a panic and passes it to h. It must be deferred directly.
func (h Handler) Recover() {
	if h == nil {
		return
	}
	if value := recover(); value != nil {
		h(value)
	}
}

// Go runs work in a goroutine that recovers.
func (h Handler) Go(work func()) {
	go func() {
		defer h.Recover()
		work()
	}()
}

// HTTP passes the panics of requests to h, and then lets net/http close their connection.
func (h Handler) HTTP(next http.Handler) http.Handler {
	abort := h.Then(func() { panic(http.ErrAbortHandler) })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer abort.Recover()
		next.ServeHTTP(w, r)
	})
}
