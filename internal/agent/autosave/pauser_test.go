// SPDX-License-Identifier: Apache-2.0

package autosave

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// fixture is a game with its agent. It lives in a synctest bubble, where time passes at once.
type fixture struct {
	t         *testing.T
	runDir    string
	pauser    *Pauser
	mux       *http.ServeMux
	stopAgent func()

	// These fields are guarded by the pauser's turn.
	off     bool
	process string
	calls   []string
	// fault runs after each request has taken effect, and returns its error.
	fault func(ctx context.Context, call string) error
}

func inBubble(t *testing.T, test func(*fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t, runDir: t.TempDir(), process: "first"}
		f.startAgent()
		test(f)
	})
}

func (f *fixture) startAgent() {
	f.pauser = New(Config{
		Game: f, Process: func() (string, error) { return f.process, nil },
		RunDir: f.runDir, Token: "token", Clock: clock.RealClock{},
	})
	f.mux = http.NewServeMux()
	f.pauser.Register(f.mux)
	ctx, cancel := context.WithCancel(f.t.Context())
	f.stopAgent = func() {
		cancel()
		synctest.Wait()
	}
	go f.pauser.Run(ctx)
	synctest.Wait()
}

func (f *fixture) record(ctx context.Context, call string) error {
	f.calls = append(f.calls, call)
	if f.fault == nil {
		return nil
	}
	return f.fault(ctx, call)
}

func (f *fixture) Flush(ctx context.Context) error { return f.record(ctx, "flush") }

func (f *fixture) Disable(ctx context.Context) (bool, error) {
	wasOn := !f.off
	f.off = true
	return wasOn, f.record(ctx, "off")
}

func (f *fixture) Enable(ctx context.Context) error {
	err := f.record(ctx, "on")
	f.off = f.off && err != nil
	return err
}

// inGame accesses the game between two requests of the agent.
func (f *fixture) inGame(access func()) {
	_ = f.pauser.lock(f.t.Context())
	defer f.pauser.unlock()
	access()
}

func (f *fixture) failOn(failing string) {
	f.inGame(func() {
		f.fault = func(_ context.Context, call string) error {
			if call == failing {
				return errors.New("no answer")
			}
			return nil
		}
	})
}

func (f *fixture) expect(method, id string, want int) http.Header {
	f.t.Helper()
	request, response := httptest.NewRequest(method, job.PausePath+id, http.NoBody), httptest.NewRecorder()
	request.Header.Set("Authorization", "Bearer token")
	if f.mux.ServeHTTP(response, request); response.Code != want {
		f.t.Errorf("%s %s = %d %s, want %d", method, id, response.Code, response.Body, want)
	}
	return response.Header()
}

// expectAfter lets time pass, and checks that autosave is "on" or "off".
func (f *fixture) expectAfter(wait time.Duration, want string) {
	f.t.Helper()
	time.Sleep(wait)
	synctest.Wait()
	f.inGame(func() {
		f.t.Helper()
		if f.off != (want == "off") {
			f.t.Errorf("autosave is not %s after %v", want, f.calls)
		}
	})
}

func TestPauseSavesTwiceAndEndsOnRelease(t *testing.T) {
	inBubble(t, func(f *fixture) {
		f.inGame(func() {
			f.fault = func(_ context.Context, call string) error {
				if _, err := os.Stat(f.pauser.marker()); call == "off" {
					return err
				}
				return nil
			}
		})
		f.expect("POST", "a", http.StatusNoContent)
		if want := []string{"flush", "off", "flush"}; !slices.Equal(f.calls, want) {
			f.t.Errorf("calls = %v, want %v", f.calls, want)
		}
		f.expectAfter(job.PauseLease-time.Second, "off")
		f.expect("DELETE", "a", http.StatusNoContent)
		f.expectAfter(0, "on")
		f.expect("DELETE", "a", http.StatusNoContent)
		f.expect("PUT", "a", http.StatusGone)
		if _, err := os.Stat(f.pauser.marker()); err == nil {
			f.t.Error("the marker still exists")
		}
	})
}

func TestBrokenPauseTurnsAutosaveOnAndIsNeverConfirmed(t *testing.T) {
	for name, breakPause := range map[string]func(*fixture){
		"the lease expires": func(f *fixture) { f.expectAfter(job.PauseLease, "on") },
		"the maximum is reached": func(f *fixture) {
			for range job.MaxPause / (20 * time.Second) {
				f.expect("PUT", "a", http.StatusNoContent)
				time.Sleep(20 * time.Second)
			}
			f.expectAfter(0, "on")
		},
		"the agent restarts": func(f *fixture) {
			f.stopAgent()
			f.startAgent()
			f.expectAfter(0, "on")
		},
		"the game restarts":          func(f *fixture) { f.inGame(func() { f.process = "second" }) },
		"somebody turns autosave on": func(f *fixture) { f.inGame(func() { f.off = false }) },
		"the game is stopped": func(f *fixture) {
			f.pauser.Stop(f.t.Context())
			f.expectAfter(0, "on")
			f.expect("POST", "b", http.StatusGone)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(f *fixture) {
				f.expect("POST", "a", http.StatusNoContent)
				breakPause(f)
				f.expect("PUT", "a", http.StatusGone)
				retry := f.expect("DELETE", "a", http.StatusGone).Get("Retry-After") != ""
				if want := name == "somebody turns autosave on"; retry != want {
					f.t.Errorf("the agent suggests a new pause: %t, want %t", retry, want)
				}
				f.expectAfter(tick, "on")
			})
		})
	}
}

func TestAutosaveIsTurnedOnUntilTheGameConfirms(t *testing.T) {
	inBubble(t, func(f *fixture) {
		f.expect("POST", "a", http.StatusNoContent)
		f.failOn("on")
		f.expect("DELETE", "a", http.StatusNoContent)
		// The next pause finds autosave off, but must not take that for the owner's choice.
		f.expect("POST", "b", http.StatusNoContent)
		f.expectAfter(time.Hour, "off")
		f.failOn("")
		f.expectAfter(maxRetryDelay, "on")
	})
}

func TestUnconfirmedRequestsNeverLeaveAutosaveOff(t *testing.T) {
	inBubble(t, func(f *fixture) {
		f.failOn("off")
		f.expect("POST", "a", http.StatusServiceUnavailable)
		f.expectAfter(tick, "on")

		f.failOn("")
		f.expect("POST", "a", http.StatusNoContent)
		f.failOn("off")
		f.expect("PUT", "a", http.StatusServiceUnavailable)
		f.expect("DELETE", "a", http.StatusServiceUnavailable)
		f.expectAfter(job.PauseLease, "on")
	})
}

func TestAutosaveStaysOffIfTheOwnerTurnedItOff(t *testing.T) {
	inBubble(t, func(f *fixture) {
		f.inGame(func() { f.off = true })
		f.expect("POST", "a", http.StatusNoContent)
		f.expect("DELETE", "a", http.StatusNoContent)
		f.stopAgent()
		f.startAgent()
		f.expectAfter(time.Minute, "off")

		// The owner turns it on during a pause, and the check turns it off for a moment.
		f.expect("POST", "b", http.StatusNoContent)
		f.inGame(func() { f.off = false })
		f.expect("PUT", "b", http.StatusGone)
		f.expectAfter(tick, "on")
	})
}

func TestSecondPauseWaitsForTheFirst(t *testing.T) {
	inBubble(t, func(f *fixture) {
		f.expect("POST", "a", http.StatusNoContent)
		f.expect("POST", "b", http.StatusConflict)
		f.expect("DELETE", "b", http.StatusGone)
		f.expect("POST", "a", http.StatusNoContent)
		if calls := strings.Join(f.calls, " "); calls != "flush off flush off" {
			f.t.Errorf("calls = %s, want no save and no resumption during the first pause", calls)
		}
		f.expect("DELETE", "a", http.StatusNoContent)
		f.expect("POST", "b", http.StatusNoContent)
	})
}

func TestStopDoesNotWaitForTheSaveOfAPause(t *testing.T) {
	inBubble(t, func(f *fixture) {
		f.inGame(func() {
			f.fault = func(ctx context.Context, call string) error {
				if call == "flush" && f.off {
					<-ctx.Done()
				}
				return ctx.Err()
			}
		})
		go f.expect("POST", "a", http.StatusServiceUnavailable)
		synctest.Wait()
		ctx, cancel := context.WithTimeout(f.t.Context(), time.Second)
		defer cancel()
		if f.pauser.Stop(ctx); ctx.Err() != nil {
			f.t.Error("Stop waited for the save")
		}
		f.expectAfter(0, "on")
	})
}
