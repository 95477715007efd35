// SPDX-License-Identifier: Apache-2.0

package job

import (
	"cmp"
	"context"
	"crypto/rand"
	"io"
	"net/http"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/remedy"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

const (
	// pauseRequestTimeout limits a renewal or a release. The agent waits up to 10 s for the game.
	pauseRequestTimeout = 15 * time.Second
	maxAnswerBytes      = 1024
)

// PauseLimits are the waits of a Pauser.
type PauseLimits struct {
	// Interval is the time between two requests.
	Interval time.Duration
	// Agent is how long the agent may fail, and OtherPause how long another pause may be in the way.
	Agent, OtherPause time.Duration
}

// DefaultPauseLimits are the limits in a pod.
var DefaultPauseLimits = PauseLimits{Interval: 3 * time.Second, Agent: time.Minute, OtherPause: 10 * time.Minute}

// Pauser is the client of PausePath, for backups and exports.
type Pauser struct {
	// Agent is nil if no game runs.
	Agent  *Agent
	Clock  clock.WithTicker
	Limits PauseLimits
	// OnStep learns what the Pauser waits for.
	OnStep func(string)
}

// NotPausedError tells the owner why autosave was not off for the whole copy.
type NotPausedError struct{ error }

// Unwrap returns the remedy.Error.
func (e NotPausedError) Unwrap() error { return e.error }

func notPaused(cause, advice string) error {
	return NotPausedError{remedy.Error{Cause: cause, Remedy: advice}}
}

// pause is one pause of the game's autosave.
type pause struct {
	Pauser

	url    string
	client *http.Client
}

// answer is the agent's response. Its status is 0 if the agent was not reached.
type answer struct {
	status int
	text   string
	// retry is true if the agent expects a new pause to hold.
	retry bool
}

func (a answer) confirmed() bool { return a.status == http.StatusNoContent }
func (a answer) temporary() bool { return a.status == 0 || a.status == http.StatusServiceUnavailable }

// While runs work while the game's autosave is off. It cancels work if the pause breaks, and
// returns nil only if the agent confirms that the pause has held until the end.
func (r Pauser) While(ctx context.Context, work func(context.Context) error) error {
	if r.Agent == nil {
		return work(ctx)
	}
	// The new transport ignores a proxy in the Secret's variables.
	p := pause{r, "http://" + r.Agent.Address + PausePath + rand.Text(), &http.Client{Transport: &http.Transport{}}}
	defer p.client.CloseIdleConnections()
	if err := p.begin(ctx); err != nil {
		return err
	}
	workCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	verdict := make(chan error, 1)
	go func() {
		defer cancel()
		verdict <- p.hold(ctx, workCtx.Done())
	}()
	err := work(workCtx)
	broke := workCtx.Err() != nil
	cancel()
	if broke {
		return cmp.Or(<-verdict, err)
	}
	return cmp.Or(err, <-verdict)
}

func (p pause) begin(ctx context.Context) error {
	step := "Saving the world and pausing autosave"
	var failingSince time.Time
	for start := p.Clock.Now(); ; {
		p.OnStep(step)
		got := p.send(ctx, http.MethodPost, PauseBeginTimeout+pauseRequestTimeout)
		if got.temporary() && failingSince.IsZero() {
			failingSince = p.Clock.Now()
		}
		switch {
		case got.confirmed():
			return nil
		case got.status == http.StatusConflict && p.Clock.Since(start) < p.Limits.OtherPause:
			step = "Waiting for another backup of this world"
		case !got.temporary() || p.Clock.Since(failingSince) >= p.Limits.Agent:
			return got.refusal()
		}
		if err := waiting.Sleep(ctx, p.Clock, p.Limits.Interval); err != nil {
			// The agent may have granted the pause just before the request was cancelled.
			p.send(context.WithoutCancel(ctx), http.MethodDelete, pauseRequestTimeout)
			return err
		}
	}
}

func (a answer) refusal() error {
	switch a.status {
	case 0:
		return notPaused("The server's agent cannot be reached to pause autosave.",
			"Check that the server is running, and check the NetworkPolicies of the namespace. Details: "+a.text)
	case http.StatusNotFound:
		return notPaused("The server's agent is too old to pause autosave.", "Restart the server to update its agent.")
	case http.StatusForbidden:
		return notPaused("The agent refused the token, because the server's pod was replaced.", "Try again.")
	}
	return notPaused("Autosave cannot be paused: "+a.text+".", "Try again after you fix the cause, or copy the world while it is stopped.")
}

// RepeatableError wraps the NotPausedError of a copy that may succeed in a new pause.
type RepeatableError struct{ error }

// Unwrap returns the NotPausedError.
func (e RepeatableError) Unwrap() error { return e.error }

func (a answer) breach() error {
	err := notPaused("The copy does not count as a backup, because autosave may have been on during the copy: "+a.text+".", "Try again.")
	if a.retry {
		return RepeatableError{err}
	}
	return err
}

// hold renews the pause until done is closed, and then releases it. It also releases the pause after
// ctx has ended, without waiting for restic to exit.
func (p pause) hold(ctx context.Context, done <-chan struct{}) error {
	ticker := p.Clock.NewTicker(p.Limits.Interval)
	defer ticker.Stop()
	method, confirmedAt := http.MethodPut, p.Clock.Now()
	for {
		select {
		case <-done:
			method, done = http.MethodDelete, nil
		case <-ticker.C():
		}
		got := p.send(context.WithoutCancel(ctx), method, pauseRequestTimeout)
		switch {
		case got.confirmed() && method == http.MethodDelete:
			return nil
		case got.confirmed():
			confirmedAt = p.Clock.Now()
		case !got.temporary() || p.Clock.Since(confirmedAt) >= p.Limits.Agent || method == http.MethodDelete && ctx.Err() != nil:
			return got.breach()
		}
	}
}

func (p pause) send(ctx context.Context, method string, timeout time.Duration) answer {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, p.url, http.NoBody)
	if err != nil {
		return answer{text: err.Error()}
	}
	request.Header.Set("Authorization", "Bearer "+p.Agent.Token)
	response, err := p.client.Do(request)
	if err != nil {
		return answer{text: err.Error()}
	}
	defer func() { _ = response.Body.Close() }()
	// The status is enough if the text is lost.
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes))
	return answer{response.StatusCode, strings.TrimSpace(string(text)), response.Header.Get("Retry-After") != ""}
}
