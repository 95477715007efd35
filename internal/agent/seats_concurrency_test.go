// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// recordingProxy forwards requests to an agent and records them.
type recordingProxy struct {
	*httptest.Server
	target string

	mu       sync.Mutex
	requests []recordedRequest
}

type recordedRequest struct {
	header http.Header
	body   []byte
}

func newRecordingProxy(p *pod, target string) *recordingProxy {
	p.t.Helper()
	rp := &recordingProxy{target: target}
	rp.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			p.t.Error(err)
			return
		}
		recorded := recordedRequest{r.Header.Clone(), body}
		rp.mu.Lock()
		rp.requests = append(rp.requests, recorded)
		rp.mu.Unlock()
		status, responseBody := rp.send(r.Context(), p, recorded)
		w.WriteHeader(status)
		_, _ = w.Write(responseBody)
	}))
	p.t.Cleanup(rp.Close)
	return rp
}

// send sends a recorded request to the agent.
func (rp *recordingProxy) send(ctx context.Context, p *pod, recorded recordedRequest) (int, []byte) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+rp.target+seatrequest.Path, bytes.NewReader(recorded.body))
	if err != nil {
		p.t.Error(err)
		return 0, nil
	}
	request.Header = recorded.header
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		p.t.Error(err)
		return 0, nil
	}
	defer func() { _ = response.Body.Close() }()
	responseBody, err := io.ReadAll(response.Body)
	if err != nil {
		p.t.Error(err)
	}
	return response.StatusCode, responseBody
}

// crowd simulates many players who request seats through several proxies.
type crowd struct {
	*pod
	slots   int32
	proxies []proxyClient
}

// proxyClient is the seat client of one proxy, and the address that it sends to.
type proxyClient struct {
	client  *seatrequest.Client
	address string
}

func (c *crowd) addProxy(address string, signingSecrets ...string) {
	c.t.Helper()
	var secrets [][]byte
	for _, secret := range signingSecrets {
		secrets = append(secrets, []byte(secret))
	}
	client, err := seatrequest.NewClient(c.clock, secrets...)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(client.Close)
	c.proxies = append(c.proxies, proxyClient{client, address})
}

// requestSeat requests a seat for player n and reports whether it was granted.
func (c *crowd) requestSeat(n int) bool {
	proxy := c.proxies[n%len(c.proxies)]
	seat, err := proxy.client.Reserve(c.t.Context(), proxy.address, c.seatRequest(testPlayer(n)))
	var refused *seatrequest.Refusal
	switch {
	case err == nil && seat.Taken > c.slots:
		c.t.Errorf("seats taken = %d, want at most %d", seat.Taken, c.slots)
	case err != nil && (!errors.As(err, &refused) || refused.Reason != seatrequest.Full):
		c.t.Error(err)
	}
	return err == nil
}

// requestSeats requests seats concurrently for 1000 players, whose numbers start at first. It
// returns the number of granted seats.
func (c *crowd) requestSeats(first int) int32 {
	var admitted atomic.Int32
	var running sync.WaitGroup
	queue := make(chan int)
	for range 64 {
		running.Go(func() {
			for n := range queue {
				if c.requestSeat(n) {
					admitted.Add(1)
				}
			}
		})
	}
	for n := range 1000 {
		queue <- first + n
	}
	close(queue)
	running.Wait()
	return admitted.Load()
}

// The forwarding secret is being rotated, so the proxies sign their requests with different
// secrets. No player who gets a seat joins the game, so all seats expire.
func TestConcurrentSeatRequestsNeverExceedSlots(t *testing.T) {
	const slots, previous = 12, "the secret before"
	p := newPod(t)
	clk := clocktesting.NewFakeClock(time.Now())
	p.clock, p.forwardingSecrets = clk, []string{forwardingSecret, previous}
	p.spec.Forwarding, p.spec.MaxPlayers = serverspec.ForwardingNone, slots
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	_, address := p.seatClient()
	recorder := newRecordingProxy(p, address)
	players := &crowd{pod: p, slots: slots}
	players.addProxy(address, forwardingSecret)
	players.addProxy(address, previous)
	players.addProxy(address, forwardingSecret, previous)
	players.addProxy(address, "a secret the agent does not know", previous)
	players.addProxy(strings.TrimPrefix(recorder.URL, "http://"), forwardingSecret)
	if got := players.requestSeats(0); got != slots {
		t.Errorf("admitted = %d, want %d", got, slots)
	}
	for _, recorded := range recorder.requests {
		if status, _ := recorder.send(t.Context(), p, recorded); status != http.StatusUnauthorized {
			t.Errorf("status of a replayed request = %d, want 401", status)
		}
	}

	elapsed, last := time.Duration(0), ""
	p.eventually("a seat has expired", func() bool {
		_, err := players.proxies[0].client.Reserve(t.Context(), address, p.seatRequest(testPlayer(2000)))
		if err == nil {
			return true
		}
		clk.Step(time.Second)
		elapsed, last = elapsed+time.Second, err.Error()
		return false
	}, &last)
	if elapsed < seatrequest.Lifetime {
		t.Errorf("a seat expired after %s, want %s", elapsed, seatrequest.Lifetime)
	}
	if got := players.requestSeats(1000); got != slots-1 {
		t.Errorf("admitted after the seats expired = %d, want %d", got, slots-1)
	}
}
