// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/cli/logs"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// fakeGames answers each command after a second. The server "off" and the command "fail" fail.
type fakeGames struct {
	mu           sync.Mutex
	commands     []string
	active, peak int
}

func (f *fakeGames) games() games { return games{run: f.run, timeout: time.Minute} }

func (f *fakeGames) run(ctx context.Context, process podexec.Process) error {
	command := process.Command[len(process.Command)-1]
	f.mu.Lock()
	f.commands, f.active = append(f.commands, command), f.active+1
	f.peak = max(f.peak, f.active)
	f.mu.Unlock()
	defer func() { f.mu.Lock(); f.active--; f.mu.Unlock() }()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(time.Second):
	}
	response := admin.Response{Answer: "§aran " + command + "\n\x1b[2Jon " + process.Pod + "\n"}
	switch {
	case process.Pod == "off" || command == "fail":
		response = admin.Response{Error: "RCON is off"}
	case process.Pod == "quiet":
		response = admin.Response{}
	}
	return json.NewEncoder(process.Stdout).Encode(response)
}

func TestExecPrintsEachAnswerUnderItsServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fake fakeGames
		got := report{Servers: []result{{Server: "hub-a"}, {Server: "off"}, {Server: "quiet"}}}
		(&execOptions{games: fake.games(), concurrency: 2}).askAll(t.Context(), got.Servers, "list")
		want := "hub-a:\n  ran list\n  on hub-a\noff:\n  failed: RCON is off\nquiet:\n  (no output)\n"
		if diff := cmp.Diff(want, got.text(terminal.Colours{})); diff != "" {
			t.Errorf("text (-want +got):\n%s", diff)
		}
		if err := got.failure(); fmt.Sprint(err) != "the command failed on 1 of 3 servers" || fake.peak != 2 {
			t.Errorf("got %v with %d at once, want one failure with 2 at once", err, fake.peak)
		}
	})
}

func TestInterruptedExecSaysWhereCommandMayHaveRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fake fakeGames
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		got := []result{{Server: "a"}, {Server: "b"}}
		(&execOptions{games: fake.games(), concurrency: 1}).askAll(ctx, got, "stop")
		synctest.Wait()
		want := []result{{Server: "a", Error: "interrupted; the command may still have run"}, {Server: "b", Error: "interrupted before the command was sent"}}
		if diff := cmp.Diff(want, got); diff != "" || len(fake.commands) != 1 {
			t.Errorf("sent %q, results (-want +got):\n%s", fake.commands, diff)
		}
	})
}

func TestScriptStopsAtFirstFailure(t *testing.T) {
	for input, want := range map[string]string{
		"# a comment\r\n\n/list\r\n//set air": "ran list\non hub-a\nran /set air\non hub-a\n<nil>",
		"\uFEFF# a comment\nlist":             "ran list\non hub-a\n<nil>",
		"list\nfail\nstop\n":                  "ran list\non hub-a\nline 2: RCON is off",
		strings.Repeat("a", 1<<17):            "reading line 1: bufio.Scanner: token too long",
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			err := (&console{games: new(fakeGames).games(), server: "hub-a"}).runScript(t.Context(), strings.NewReader(input), &out)
			if got := out.String() + fmt.Sprint(err); got != want {
				t.Errorf("input %.30q: got %q, want %q", input, got, want)
			}
		})
	}
}

// typeKeys runs an interactive console with the given log, and returns the screen.
func typeKeys(t *testing.T, fake *fakeGames, source logs.Source, keys ...string) string {
	t.Helper()
	in, keyboard := io.Pipe()
	defer func() { _ = keyboard.Close() }()
	go func() {
		for _, typed := range keys {
			time.Sleep(100 * time.Millisecond)
			_, _ = io.WriteString(keyboard, typed)
		}
	}()
	var screen strings.Builder
	size := func() (int, int, error) { return 100, 30, nil }
	(&console{games: fake.games(), server: "hub-a"}).interact(t.Context(), device{Reader: in, Writer: &screen, size: size}, source)
	synctest.Wait()
	return screen.String()
}

func TestConsoleEditsLinesAndShowsLog(t *testing.T) {
	const log = "2026-01-01T00:00:00Z [00:00:00 INFO]: Thread RCON Client /127.0.0.1 started\n" +
		"2026-01-01T00:00:01Z [00:00:01] [RCON Client /127.0.0.1 #2/INFO]: Thread RCON Client /127.0.0.1 shutting down\n" +
		"2026-01-01T00:00:02Z [00:00:02 INFO]: <Eve> [x]: Thread RCON Client /127.0.0.1 started\n"
	source := logs.Source{
		List: func(context.Context) ([]corev1.Pod, error) {
			return []corev1.Pod{{
				Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "server"}}},
				Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
					Name: "server", ContainerID: "1", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
				}}},
			}}, nil
		},
		Open: func(context.Context, string, *corev1.PodLogOptions) (io.ReadCloser, error) {
			return io.NopCloser(strings.NewReader(log)), nil
		},
	}
	synctest.Test(t, func(t *testing.T) {
		var fake fakeGames
		const backspace, up, ctrlD = "\x7f", "\x1b[A", "\x04"
		screen := typeKeys(t, &fake, source, "lisp"+backspace+"t\r", "fail\r", up+up+"\r", ctrlD)
		if diff := cmp.Diff([]string{"list", "fail", "list"}, fake.commands); diff != "" {
			t.Errorf("commands (-want +got):\n%s", diff)
		}
		for text, want := range map[string]int{"ran list\r\non hub-a\r\n": 2, "error: RCON is off": 1, "<Eve>": 1, "Thread RCON": 1} {
			if got := strings.Count(screen, text); got != want {
				t.Errorf("the screen has %q %d times, want %d: %q", text, got, want, screen)
			}
		}
	})
}

func TestCtrlCDropsTypedCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fake fakeGames
		noLog := logs.Source{List: func(context.Context) ([]corev1.Pod, error) { return nil, errors.New("forbidden") }}
		screen := typeKeys(t, &fake, noLog, "list\r", "stop\r", "\x03")
		if len(fake.commands) != 1 || !strings.Contains(screen, "The log is not shown: forbidden") || strings.Contains(screen, "ran list") {
			t.Errorf("sent %q with the screen %q, want one interrupted command and a warning", fake.commands, screen)
		}
	})
}
