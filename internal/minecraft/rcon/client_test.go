// SPDX-License-Identifier: Apache-2.0

package rcon

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const password = "open-sesame"

// serve starts a double whose commands have the given answers, and returns its address.
func serve(t *testing.T, commands func(string) string) string {
	t.Helper()
	game, err := mctest.Start(t.Context(), mctest.Settings{RCON: &mctest.RCONSettings{Password: password, Commands: commands}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { <-game.Done() })
	return game.RCONAddress()
}

func dial(t *testing.T, commands func(string) string) *Client {
	t.Helper()
	client, err := Dial(t.Context(), serve(t, commands), password)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func TestAnswersOfAnyLengthArriveWhole(t *testing.T) {
	answers := map[string]string{
		"empty":                  "",
		"short":                  "§aThere are 0 players",
		"just below one piece":   strings.Repeat("a", 4095),
		"exactly one piece":      strings.Repeat("b", 4096),
		"just above one piece":   strings.Repeat("c", 4097),
		"exactly two pieces":     strings.Repeat("d", 8192),
		"one piece, many bytes":  strings.Repeat("世", 2000),
		"pieces with many bytes": strings.Repeat("世", 10000),
		"the longest":            strings.Repeat("e", MaxAnswerBytes),
	}
	// One connection serves all, so a leftover packet would spoil the next answer.
	client := dial(t, func(command string) string { return answers[command] })
	for range 2 {
		for command, want := range answers {
			if got, err := client.Run(t.Context(), command); got != want || err != nil {
				t.Errorf("%s: got %d bytes and %v, want %d bytes", command, len(got), err, len(want))
			}
		}
	}
}

func TestAnswerIsLimited(t *testing.T) {
	client := dial(t, func(string) string { return strings.Repeat("a", MaxAnswerBytes+1) })
	if _, err := client.Run(t.Context(), "dump"); !errors.Is(err, ErrAnswerTooLong) {
		t.Errorf("Run() = %v, want %v", err, ErrAnswerTooLong)
	}
}

func TestWrongPasswordIsRefused(t *testing.T) {
	if _, err := Dial(t.Context(), serve(t, nil), "guess"); !errors.Is(err, ErrPassword) {
		t.Errorf("Dial() = %v, want %v", err, ErrPassword)
	}
}

func TestOnlyCommandsThatTheGameCanReadAreSent(t *testing.T) {
	client := dial(t, func(command string) string { return command })
	longest := strings.Repeat("a", 1446)
	for command, want := range map[string]string{
		" ": "empty", longest + "a": "has 1447 bytes", "say a\nstop": "line break", "say a\x00b": "zero byte",
	} {
		if _, err := client.Run(t.Context(), command); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Run(%.20q) = %v, want an error with %q", command, err, want)
		}
	}
	if got, err := client.Run(t.Context(), longest); got != longest || err != nil {
		t.Errorf("Run(the longest command) = %d bytes, %v, want its echo", len(got), err)
	}
}

func TestContextEndsWaitForHungGame(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	want := errors.New("too late")
	client := dial(t, func(string) string { cancel(want); <-t.Context().Done(); return "" })
	if _, err := client.Run(ctx, "list"); !errors.Is(err, want) {
		t.Errorf("Run() = %v, want %v", err, want)
	}
}

// recording is a connection that plays fixed bytes.
type recording struct {
	io.Reader
	io.Writer
}

func (recording) Close() error { return nil }

func FuzzRun(f *testing.F) {
	f.Add([]byte("\x0c\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00ok\x00\x00"))
	f.Add([]byte("\x0a\x00\x00\x00\xff\xff\xff\xff\x02\x00\x00\x00\x00\x00"))
	f.Add([]byte("\x0a\x10\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00" + strings.Repeat("a", 4098) + "\x0a\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00\x00\x00"))
	f.Add([]byte("\x02\x00\x00\x00ab"))
	f.Add([]byte("HTTP/1.1 400 Bad Request"))
	f.Fuzz(func(t *testing.T, received []byte) {
		client := Client{conn: recording{bytes.NewReader(received), io.Discard}}
		answer, err := client.Run(t.Context(), "list")
		if len(answer) > min(len(received), MaxAnswerBytes) || err != nil && answer != "" {
			t.Errorf("Run() = %d bytes, %v for %d received bytes", len(answer), err, len(received))
		}
	})
}
