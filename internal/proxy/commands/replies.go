// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const (
	errorColor  = "red"
	groupColor  = "gold"
	serverColor = "gray"
)

// Reply is the result of a command.
type Reply struct {
	// Lines are shown to the player immediately.
	Lines []protocol.Text
	// Deferred does the slow part of the command and returns more lines to show. It is nil if the
	// command is complete.
	Deferred func(ctx context.Context) []protocol.Text
}

func replyWith(lines ...protocol.Text) Reply { return Reply{Lines: lines} }

func usage(text string) Reply {
	return replyWith(messages.Text(messages.CommandUsage, protocol.Plain(text)))
}

func refuse(key messages.Key, arguments ...protocol.Text) Reply {
	return replyWith(colored(errorColor, messages.Text(key, arguments...)))
}

// callManager returns a reply that sends a request to the manager. onSuccess formats a successful response.
// Errors and refusals are shown in red.
func callManager(manager Manager, caller Caller, request *agentv1alpha1.CommandRequest, onSuccess func(*agentv1alpha1.CommandResponse) []protocol.Text) Reply {
	return Reply{Deferred: func(ctx context.Context) []protocol.Text {
		response, err := manager.Ask(ctx, caller.Identity(), request)
		switch {
		case errors.Is(err, ErrNoManager):
			return refuse(messages.CommandNoManager).Lines
		case err != nil:
			return refuse(messages.CommandManagerTimeout).Lines
		case response.GetResult() != agentv1alpha1.Result_RESULT_DONE:
			return []protocol.Text{problem(response.GetDetail())}
		}
		return onSuccess(response)
	}}
}

func colored(color string, line protocol.Text) protocol.Text {
	line.Color = color
	return line
}

// problem formats the text of an error or a warning.
func problem(text string) protocol.Text { return colored(errorColor, protocol.Plain(sentence(text))) }

func number(n int) protocol.Text { return protocol.Plain(strconv.Itoa(n)) }

// clickable returns a command as a clickable text. A click copies the command into the chat input.
func clickable(command string) protocol.Text {
	return protocol.Text{
		Text: command, Format: protocol.Underlined, Hover: &protocol.Text{Text: command},
		Click: protocol.Click{Action: protocol.SuggestCommand, Value: command},
	}
}

// formatTime formats a time in UTC, because the player's time zone is unknown.
func formatTime(t time.Time) protocol.Text {
	return protocol.Plain(t.UTC().Format("2006-01-02 15:04 UTC"))
}

// sentence capitalizes text and ends it with a period. A first word that looks like the name of an
// object or a field, such as lobby-a or maxReplicas, is not capitalized.
func sentence(text string) string {
	if text == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(text)
	if name, _, _ := strings.Cut(text, " "); !strings.ContainsAny(name, "-_0123456789") && name == strings.ToLower(name) {
		text = string(unicode.ToUpper(first)) + text[size:]
	}
	if strings.HasSuffix(text, ".") {
		return text
	}
	return text + "."
}
