// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"fmt"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

const (
	// maxText is Discord's limit in characters, which is the lowest of all services. It is applied to bytes.
	maxText = 2000
	// maxLine lets any event fit into a message.
	maxLine = 600
)

type eventType string

const (
	began   eventType = "Error"
	warned  eventType = "Warning"
	ended   eventType = "Resolved"
	crashed eventType = "Crash"
	tested  eventType = "Test"
)

// subject identifies an Error.
type subject struct {
	Kind   string `json:"kind,omitempty"`
	Name   string `json:"name,omitempty"`
	Reason string `json:"reason,omitempty"`
	Outage bool   `json:"outage,omitempty"`
	// backupCondition is the type of the condition of an Error with backups or drills.
	backupCondition string
}

// key omits the reason of an outage, which can change while players stay locked out. That of a backup can
// change too, while the world still has none.
func (s subject) key() subject {
	switch {
	case s.Outage:
		return s.outage()
	case s.backupCondition != "":
		return subject{Kind: s.Kind, Name: s.Name, backupCondition: s.backupCondition}
	}
	return s
}

// outage returns the key of an outage of the same object.
func (s subject) outage() subject { return subject{Kind: s.Kind, Name: s.Name, Outage: true} }

func (s subject) String() string { return s.Kind + " " + s.Name + ": " + s.Reason }

// event is one line of a message. It never holds the message of a condition, because that can quote a
// game, a configuration file or the address of a repository.
type event struct {
	Type eventType `json:"type"`
	Time time.Time `json:"time"`
	subject
	// Headline says what has happened. It is a constant of this package, the catalogue of conditions or package health.
	Headline string `json:"headline,omitempty"`
	// Summary describes the last of Count crashes, or the test.
	Summary string `json:"summary,omitempty"`
	Count   int    `json:"count,omitempty"`
	Command string `json:"command,omitempty"`
}

// defuse removes the characters that start a mention or Slack's markup (api.slack.com/docs/attachments).
// No valid name or reason has them.
var defuse = strings.NewReplacer("@", "", "<", "", ">", "", "&", "")

func (e event) line() string {
	text := e.Summary
	if text == "" {
		text = e.String()
	}
	text = fmt.Sprintf("%s: %s (%s).", e.Type, text, e.Time.UTC().Format("2 Jan 15:04 UTC"))
	if e.Outage && e.Type == began {
		text += " Players cannot join."
	}
	if e.Headline != "" {
		text += " " + e.Headline
	}
	if e.Count > 1 {
		text += fmt.Sprintf(" Its group has had %d crashes since the last message.", e.Count)
	}
	if e.Command != "" {
		text += " Run `" + e.Command + "`"
	}
	return shorten.Bytes(defuse.Replace(terminal.Clean(text)), maxLine)
}

// message is the body for a generic webhook, which docs/operations/notifications.md documents. The other
// services get its text.
type message struct {
	Namespace  string `json:"namespace"`
	OpenErrors int    `json:"openErrors"`
	// Dropped counts the events that were lost while the destination failed.
	Dropped int     `json:"dropped,omitempty"`
	Text    string  `json:"text"`
	Events  []event `json:"events"`
}

// with returns the message with as many of the events as fit.
func (m message) with(events []event) message {
	m.Text = "Spawnery, namespace " + m.Namespace
	if m.OpenErrors > 0 {
		m.Text += fmt.Sprintf(", open errors: %d", m.OpenErrors)
	}
	if m.Dropped > 0 {
		m.Text += fmt.Sprintf(", events lost: %d", m.Dropped)
	}
	for _, e := range events {
		longer := m.Text + "\n" + e.line()
		if len(longer) > maxText {
			break
		}
		m.Text, m.Events = longer, append(m.Events, e)
	}
	return m
}
