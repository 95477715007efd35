// SPDX-License-Identifier: Apache-2.0

package panics

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
)

func faultyHandler(http.ResponseWriter, *http.Request) { panic("a fault") }

func TestRequestIsAbortedAndItsStackIsLogged(t *testing.T) {
	var logged string
	handler := Log(funcr.New(func(_, line string) { logged = line }, funcr.Options{})).HTTP(http.HandlerFunc(faultyHandler))
	defer func() {
		if err, _ := recover().(error); !errors.Is(err, http.ErrAbortHandler) {
			t.Errorf("the request ended with %v, want http.ErrAbortHandler", err)
		}
		if !strings.Contains(logged, "a fault") || !strings.Contains(logged, "faultyHandler") {
			t.Errorf("log = %q, want the value and the stack", logged)
		}
	}()
	handler.ServeHTTP(nil, nil)
}

func TestNilHandlerDoesNotRecover(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("the panic was swallowed")
		}
	}()
	defer Handler(nil).Then(func() {}).Recover()
	panic("a fault")
}
