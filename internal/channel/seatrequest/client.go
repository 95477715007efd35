// SPDX-License-Identifier: Apache-2.0

package seatrequest

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"
)

// maxConnections limits the concurrent requests to one agent. Others wait at the proxy, where a timeout
// costs the agent nothing. Without the limit, a crowd can keep a slow agent busy with requests that have
// already timed out, so that hardly any player gets a seat.
const maxConnections = 16

// Client requests seats from agents. It is safe for concurrent use.
type Client struct {
	clock clock.PassiveClock
	keys  atomic.Pointer[signingKeys]
	http  *http.Client
}

// signingKeys holds the forwarding secrets and, in the same order, the keys derived from them.
type signingKeys struct {
	secrets [][]byte
	derived []key
}

// NewClient returns a Client that signs with the first forwarding secret. If an agent rejects the
// signature, the Client tries the other secrets.
func NewClient(clk clock.PassiveClock, secrets ...[]byte) (*Client, error) {
	transport := &http.Transport{
		DialContext:         (&net.Dialer{Timeout: 3 * time.Second, KeepAlive: 15 * time.Second}).DialContext,
		MaxConnsPerHost:     maxConnections,
		MaxIdleConnsPerHost: maxConnections,
		// This is shorter than the agent's idle timeout. The client should close first, because
		// only the client knows whether a request is in flight.
		IdleConnTimeout:    20 * time.Second,
		DisableCompression: true,
	}
	client := &http.Client{
		Transport: transport,
		// Never forward a signed request to another host.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	c := &Client{clock: clk, http: client}
	if err := c.SetSecrets(secrets); err != nil {
		return nil, err
	}
	return c, nil
}

// SetSecrets replaces the forwarding secrets for later requests.
func (c *Client) SetSecrets(secrets [][]byte) error {
	derived, err := deriveKeys(secrets)
	if err != nil {
		return err
	}
	c.keys.Store(&signingKeys{secrets: secrets, derived: derived})
	return nil
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Reserve requests a seat from the agent at address (host:port). The error wraps a *Refusal if the
// agent refused. Any other error means that the request failed.
func (c *Client) Reserve(ctx context.Context, address string, request Request) (Seat, error) {
	seat, err := c.requestSeat(ctx, endpoint{http.MethodPost, address, Path}, request)
	if err != nil {
		return Seat{}, fmt.Errorf("requesting a seat on %s: %w", request.Server, err)
	}
	return seat, nil
}

// Renew extends a seat by Lifetime. A *Refusal means that the seat is lost.
func (c *Client) Renew(ctx context.Context, address, id string, request Request) (Seat, error) {
	seat, err := c.requestSeat(ctx, endpoint{http.MethodPut, address, Path + "/" + url.PathEscape(id)}, request)
	if err != nil {
		return Seat{}, fmt.Errorf("renewing a seat on %s: %w", request.Server, err)
	}
	return seat, nil
}

// Release frees a seat. It returns nil if the seat no longer exists.
func (c *Client) Release(ctx context.Context, address, id string) error {
	_, _, err := c.do(ctx, endpoint{http.MethodDelete, address, Path + "/" + url.PathEscape(id)}, nil)
	if refusal, refused := errors.AsType[*Refusal](err); refused && refusal.Reason == UnknownSeat {
		return nil
	}
	if err != nil {
		return fmt.Errorf("releasing a seat at %s: %w", address, err)
	}
	return nil
}

// endpoint is the HTTP method, host:port and URL path of a request to an agent.
type endpoint struct {
	method, address, path string
}

func (c *Client) requestSeat(ctx context.Context, dest endpoint, request Request) (Seat, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return Seat{}, fmt.Errorf("encoding the request: %w", err)
	}
	response, secret, err := c.do(ctx, dest, body)
	if err != nil {
		return Seat{}, err
	}
	seat := Seat{SignedWith: secret}
	if err := json.Unmarshal(response, &seat); err != nil {
		return Seat{}, fmt.Errorf("reading the response: %w", err)
	}
	if seat.ID == "" {
		return Seat{}, errors.New("reading the response: the seat has no ID")
	}
	return seat, nil
}

// do sends the request, and signs it with one key after another until the agent accepts the
// signature. It returns the response body and the accepted secret.
func (c *Client) do(ctx context.Context, dest endpoint, body []byte) ([]byte, []byte, error) {
	var refusal *Refusal
	keys := c.keys.Load()
	for i, k := range keys.derived {
		response, err := c.doWithKey(ctx, k, dest, body)
		if errors.As(err, &refusal) && refusal.Reason == NotSigned {
			continue
		}
		return response, keys.secrets[i], err
	}
	return nil, nil, refusal
}

func (c *Client) doWithKey(ctx context.Context, k key, dest endpoint, body []byte) ([]byte, error) {
	target := "http://" + dest.address + dest.path
	r, err := http.NewRequestWithContext(ctx, dest.method, target, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("building the request: %w", err)
	}
	c.sign(r, k, body)
	resp, err := c.http.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	response, err := io.ReadAll(io.LimitReader(resp.Body, MaxBody))
	if err != nil {
		return nil, fmt.Errorf("reading the response: %w", err)
	}
	if resp.StatusCode/100 == 2 {
		return response, nil
	}
	var refusal Refusal
	if err := json.Unmarshal(response, &refusal); err != nil || refusal.Reason == "" {
		return nil, fmt.Errorf("unexpected response %s", resp.Status)
	}
	return nil, &refusal
}

func (c *Client) sign(r *http.Request, k key, body []byte) {
	signed := signedFields{method: r.Method, path: r.URL.EscapedPath(), at: c.clock.Now(), body: body}
	_, _ = rand.Read(signed.nonce[:]) // documented to never fail
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(headerTime, formatTime(signed.at))
	r.Header.Set(headerNonce, hex.EncodeToString(signed.nonce[:]))
	r.Header.Set(headerMAC, hex.EncodeToString(k.mac(signed)))
}
