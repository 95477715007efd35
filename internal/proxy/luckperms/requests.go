// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// maxUserRequests and maxGroupRequests limit the concurrent requests. LuckPerms has ten database
	// connections by default. All logins wait for the checks of groups, so those do not queue behind
	// the requests for users.
	maxUserRequests, maxGroupRequests = 6, 4
	maxRequests                       = maxUserRequests + maxGroupRequests
	// queueTimeout limits the wait for one of those requests to end.
	queueTimeout = 3 * time.Second
	// requestTimeout limits one request. It is longer than a player waits, so that a late answer is
	// cached for the next check.
	requestTimeout = 2 * time.Second
	// maxFailures is the number of failed requests in a row at which the API counts as down.
	maxFailures = 3
	// maxResponse limits the body of a response, and maxHeaders limits its headers.
	maxResponse, maxHeaders = 256 << 10, 16 << 10
)

func newHTTPClient(config Config) *http.Client {
	return &http.Client{
		Transport: &http.Transport{
			DialContext: config.Dial, MaxIdleConnsPerHost: maxRequests, MaxConnsPerHost: 2 * maxRequests,
			IdleConnTimeout: 20 * time.Second, TLSHandshakeTimeout: requestTimeout, MaxResponseHeaderBytes: maxHeaders,
		},
		// A redirect could carry the key to another server.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// connection is a period in which the API is used with one endpoint. Closing it ends all of its
// requests, so that logins do not wait for an API that is down.
type connection struct {
	endpoint endpoint
	ctx      context.Context // Requests are shared, so they outlive the check that starts them.
	close    context.CancelCauseFunc
	failures atomic.Int32 // failed requests in a row
}

func newConnection(ctx context.Context, target endpoint) *connection {
	conn := &connection{endpoint: target}
	conn.ctx, conn.close = context.WithCancelCause(ctx)
	return conn
}

// record closes the connection if the result of a request shows that the API is down.
func (conn *connection) record(err error) {
	switch {
	case err == nil, isNotFound(err), errors.Is(err, errTooLarge):
		conn.failures.Store(0)
	case errors.Is(err, errTimeout), isKeyRefused(err), conn.failures.Add(1) >= maxFailures:
		conn.close(err)
	}
}

// call waits for a free slot and then sends a request.
func (c *Client) call(path string, body, into any) error {
	conn := c.current.Load()
	if conn == nil || conn.ctx.Err() != nil {
		return errNotConnected
	}
	slots := c.userSlots
	if strings.HasPrefix(path, groupPath("")) {
		slots = c.groupSlots
	}
	timer := c.config.Clock.NewTimer(queueTimeout)
	defer timer.Stop()
	select {
	case slots <- struct{}{}:
	case <-timer.C():
		return errBusy
	case <-conn.ctx.Done():
		return errNotConnected
	}
	defer func() { <-slots }()
	err := c.send(conn, path, body, into)
	// A reverse proxy that has lost its route to the API answers 404 too, which must not read as "not set".
	if isNotFound(err) {
		if cause := c.probe(conn); cause != nil {
			conn.close(cause)
			return errNotConnected
		}
	}
	conn.record(err)
	return err
}

// send posts body as JSON, or sends a GET request if body is nil. It decodes the response.
func (c *Client) send(conn *connection, path string, body, into any) (err error) {
	defer func() { c.config.Metrics.countRequest(err) }()
	ctx, cancel := context.WithTimeoutCause(conn.ctx, requestTimeout, errTimeout)
	defer cancel()
	request, err := conn.newRequest(ctx, path, body)
	if err != nil {
		return err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return describe(ctx, err)
	}
	defer response.Body.Close()
	content, err := io.ReadAll(io.LimitReader(response.Body, maxResponse+1))
	switch {
	case response.StatusCode != http.StatusOK:
		return statusError(response.StatusCode)
	case err != nil:
		return describe(ctx, err)
	case len(content) > maxResponse:
		return errTooLarge
	case json.Unmarshal(content, into) != nil:
		return errMalformed
	}
	return nil
}

func (conn *connection) newRequest(ctx context.Context, path string, body any) (*http.Request, error) {
	method, content := http.MethodGet, []byte(nil)
	if body != nil {
		var err error
		if content, err = json.Marshal(body); err != nil {
			return nil, err
		}
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, conn.endpoint.url+path, bytes.NewReader(content))
	if err != nil {
		return nil, secretError(`"url" is not a valid address`)
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
		// This header is not sent. It lets net/http repeat a check if an idle connection was closed.
		request.Header["Idempotency-Key"] = nil
	}
	if conn.endpoint.key != "" {
		request.Header.Set("Authorization", "Bearer "+conn.endpoint.key)
	}
	return request, nil
}
