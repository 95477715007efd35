// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
)

// Each broken API reflects the key, which must reach neither the log nor the status.
func TestBrokenAPIDelaysOnlyFirstLogins(t *testing.T) {
	respond := func(status int, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "http://elsewhere.invalid/"+apiKey)
			w.WriteHeader(status)
			_, _ = io.WriteString(w, body)
		}
	}
	hang := func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	}
	for name, row := range map[string]struct {
		handler      http.HandlerFunc
		state, cause string
	}{
		"it hangs":              {hang, "unreachable", "no answer within 2s"},
		"it drops connections":  {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, "unreachable", "the connection failed"},
		"its database is down":  {respond(http.StatusInternalServerError, apiKey), "unreachable", "HTTP status 500"},
		"its route is gone":     {respond(http.StatusNotFound, apiKey), "unreachable", "HTTP status 404"},
		"it redirects":          {respond(http.StatusTemporaryRedirect, apiKey), "unreachable", "a redirect"},
		"it is another service": {respond(http.StatusOK, `{"result":"`+apiKey+`"}`), "unreachable", "is not in the format"},
		"it refuses the key":    {respond(http.StatusUnauthorized, apiKey), "key_refused", "HTTP status 401"},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, f *fixture) {
				f.api.SetSilently(everyone, testNode{Key: "a", Denied: true})
				f.overrideChecks(func(w http.ResponseWriter, r *http.Request, _ http.Handler) { row.handler(w, r) })
				before, waited := f.requests(), time.Duration(0)
				for range 60 {
					start := time.Now()
					if got := f.Check(playerWith(uuid.New()), "a"); got != unanswered {
						t.Fatalf("Check() = %d, want unanswered", got)
					}
					waited += time.Since(start)
					time.Sleep(time.Second)
				}
				f.expectState(row.state, row.cause)
				if requests := f.requests() - before; waited > time.Second || requests > 25 || len(f.addresses()) != 1 {
					t.Errorf("60 logins waited %s in all, with %d requests to %v", waited, requests, f.addresses())
				}
				f.api.Override(nil)
				time.Sleep(maxRetry + requestTimeout)
				f.expectState("connected", "")
				f.expect("a", denied)
			})
		})
	}
}

func TestSingleFailureKeepsConnection(t *testing.T) {
	run(t, func(_ *testing.T, f *fixture) {
		f.api.SetSilently(everyone, testNode{Key: "a"})
		f.overrideChecks(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
			w.WriteHeader(http.StatusInternalServerError)
		})
		f.expect("a", unanswered)
		f.expectState("connected", "")
		f.api.Override(nil)
		time.Sleep(minLifetime)
		f.expect("a", granted)
	})
}

func TestReconnectDropsAllAnswers(t *testing.T) {
	run(t, func(_ *testing.T, f *fixture) {
		time.Sleep(15 * time.Second)
		f.expect("a", unknown)
		f.api.CutStreams()
		f.api.Set(everyone, testNode{Key: "a"})
		f.expectState("connected", "")
		f.expect("a", unknown)
		time.Sleep(minRetry)
		f.expect("a", granted)
	})
}

func TestAnswersExpireSoonerWithoutEvents(t *testing.T) {
	silent := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", eventStream)
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}
	endless := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", eventStream)
		_, _ = io.WriteString(w, strings.Repeat("x", 2*maxEventLine))
	}
	for cause, handler := range map[string]http.HandlerFunc{
		"HTTP status 404": http.NotFound, "no ping for 25s": silent, "has ended": endless,
		"not an event stream": func(http.ResponseWriter, *http.Request) {},
	} {
		t.Run(cause, func(t *testing.T) {
			run(t, func(t *testing.T, f *fixture) {
				time.Sleep(15 * time.Second)
				var streams atomic.Int32
				f.overrideStreams(func(w http.ResponseWriter, r *http.Request) { streams.Add(1); handler(w, r) })
				time.Sleep(minRetry + maxSilence)
				for range 60 {
					f.expectState("no_events", cause)
					time.Sleep(time.Second)
				}
				if got := streams.Load(); got > 12 {
					t.Errorf("%d attempts to open the stream, want a backoff", got)
				}
				f.expect("a", unknown)
				f.api.Set(adaUser, testNode{Key: "a"})
				time.Sleep(blindLifetime)
				f.expect("a", granted)

				f.api.Override(nil)
				time.Sleep(maxSilence + 2*maxRetry)
				f.expectState("connected", "")
			})
		})
	}
}

func TestClientFollowsSecret(t *testing.T) {
	run(t, func(_ *testing.T, f *fixture) {
		f.api.SetSilently(everyone, testNode{Key: "a"})
		f.api.SetKey("second")
		f.writeSecret(apiURL, "second")
		time.Sleep(secretInterval)
		f.expectState("connected", "")
		f.expect("a", granted)

		for _, row := range []struct{ url, key, state, cause string }{
			{"", "", "secret_invalid", "the Secret does not exist"},
			{apiURL, "", "key_refused", "401"},
			{"luckperms:8080/" + apiKey, "second", "secret_invalid", "must be an address"},
			{"http://%zz" + apiKey, "second", "secret_invalid", "must be an address"},
			{"http://admin:" + apiKey + "@luckperms.invalid", "second", "secret_invalid", "not contain a user, password"},
			{apiURL + "?key=" + apiKey, "second", "secret_invalid", "not contain a user, password"},
			{apiURL, apiKey + ",second", "secret_invalid", "a single API key"},
			{apiURL + "/" + apiKey, "second", "unreachable", "404"},
			{apiURL, "second", "connected", ""},
		} {
			f.writeSecret(row.url, row.key)
			time.Sleep(maxRetry)
			f.expectState(row.state, row.cause)
		}
		f.expect("a", granted)
	})
}

func TestEventNamesPlayerOrEveryone(t *testing.T) {
	for data, want := range map[string]string{
		`{"type":"SPECIFIC_USER","specificUserUniqueId":"` + ada.UUID + `"}`:                  ada.UUID,
		`{"type":"specific_user","specificUserUniqueId":"` + strings.ToUpper(ada.UUID) + `"}`: ada.UUID,
		`{"type":"specific_user"}`: Everyone, `{"type":"FULL"}`: Everyone, `{"type":`: Everyone,
	} {
		if got := playerOf(data); got != want {
			t.Errorf("playerOf(%s) = %q, want %q", data, got, want)
		}
	}
}

func TestMissingCheckOfPlayerIsNoAnswer(t *testing.T) {
	run(t, func(_ *testing.T, f *fixture) {
		f.api.SetSilently(adaUser, testNode{Key: "a", Denied: true})
		f.overrideChecks(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if r.URL.Path == userPath(ada.UUID)+checkPath {
				next = http.NotFoundHandler()
			}
			next.ServeHTTP(w, r)
		})
		f.expect("a", unanswered)
	})
}
