// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

const (
	// eventsPath streams the changes that other instances of LuckPerms announce.
	eventsPath = "/event/post-network-sync"
	// eventStream must be the whole Accept header (SseHandler.kt in Javalin 4.6.4).
	eventStream = "text/event-stream"
	// maxSilence is the time without a line after which a stream is dead. The API sends a ping every
	// ten seconds (EventController.java).
	maxSilence = 25 * time.Second
	// maxEventLine limits one line of the stream.
	maxEventLine = 16 << 10
)

// followEvents keeps the event stream open until the connection is closed.
func (c *Client) followEvents(conn *connection) {
	var retry backoff
	for {
		start := c.config.Clock.Now()
		lines, err := c.readStream(conn)
		c.live.Store(false)
		if conn.ctx.Err() != nil {
			return
		}
		if err := c.probe(conn); err != nil {
			conn.close(err)
			return
		}
		// A working stream that is cut is reopened without a report.
		if lines == 0 {
			c.setStatus(agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_NO_EVENTS, err.Error())
		}
		if waiting.Sleep(conn.ctx, c.config.Clock, retry.next(c.config.Clock.Since(start))) != nil {
			return
		}
	}
}

// readStream reads one event stream. It returns the number of lines, and why the stream has ended.
func (c *Client) readStream(conn *connection) (int, error) {
	ctx, cancel := context.WithCancelCause(conn.ctx)
	defer cancel(nil)
	heard := make(chan struct{}, 1)
	go c.cancelWhenSilent(ctx, heard, cancel)
	body, err := c.openStream(ctx, conn)
	if err != nil {
		return 0, err
	}
	defer body.Close()
	// A reverse proxy that buffers passes the headers on, but no events. After a stream has failed,
	// the next one therefore counts only from its first line.
	if c.Status().GetState() != agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_NO_EVENTS {
		c.goLive()
	}
	scanner := bufio.NewScanner(body)
	scanner.Buffer(nil, maxEventLine)
	lines := 0
	for next := (event{}); scanner.Scan(); lines++ {
		waiting.Wake(heard)
		c.goLive()
		if player, changed := next.add(scanner.Text()); changed {
			c.config.Metrics.events.Inc()
			c.forget(player)
		}
	}
	if errors.Is(context.Cause(ctx), errSilent) {
		return lines, errSilent
	}
	return lines, errStreamEnded
}

func (c *Client) openStream(ctx context.Context, conn *connection) (io.ReadCloser, error) {
	request, err := conn.newRequest(ctx, eventsPath, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", eventStream)
	request.Header.Set("Accept-Encoding", "identity") // Compression would delay events.
	response, err := c.http.Do(request)
	switch {
	case err != nil:
		return nil, describe(ctx, err)
	case response.StatusCode != http.StatusOK:
		err = statusError(response.StatusCode)
	case !strings.HasPrefix(response.Header.Get("Content-Type"), eventStream):
		err = errNoStream
	default:
		return response.Body, nil
	}
	response.Body.Close()
	return nil, err
}

// goLive starts to rely on events. It drops all answers, because events may have been missed.
func (c *Client) goLive() {
	if !c.live.Load() {
		c.forget(Everyone)
		c.live.Store(true)
		c.setStatus(agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_CONNECTED, "")
	}
}

func (c *Client) cancelWhenSilent(ctx context.Context, heard <-chan struct{}, cancel context.CancelCauseFunc) {
	timer := c.config.Clock.NewTimer(maxSilence)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-heard:
			timer.Reset(maxSilence)
		case <-timer.C():
			cancel(errSilent)
			return
		}
	}
}

// event collects the lines of a server-sent event. The API sends its data in one line.
type event struct{ name, data string }

// add takes the next line. At the end of an event that reports a change, it returns the player's
// UUID or Everyone, and true.
func (e *event) add(line string) (string, bool) {
	field, value, _ := strings.Cut(line, ":")
	switch {
	case field == "event":
		e.name = strings.TrimSpace(value)
	case field == "data":
		e.data = value
	case line == "":
		complete := *e
		*e = event{}
		if complete.data != "" && complete.name != "ping" {
			return playerOf(complete.data), true
		}
	}
	return "", false
}

// playerOf returns the player whom a PostNetworkSyncEvent concerns, or Everyone if in doubt. It
// ignores didSyncOccur, which only says whether the API had the player in memory.
func playerOf(data string) string {
	var change struct {
		// Type is lower case in the OpenAPI document, and upper case on the wire.
		Type   string    `json:"type"`
		Player uuid.UUID `json:"specificUserUniqueId"`
	}
	if json.Unmarshal([]byte(data), &change) != nil || !strings.EqualFold(change.Type, "specific_user") || change.Player == uuid.Nil {
		return Everyone
	}
	return change.Player.String()
}
