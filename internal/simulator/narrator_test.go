// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

var update = flag.Bool("update", false, "rewrite the golden stories")

// maxStoryLines keeps a story short enough to read as a whole.
const maxStoryLines = 60

// narrator writes a story: a log of what happens to one group, in words that users understand. It
// also collects the numbers that the tests assert.
type narrator struct {
	g    *group
	text strings.Builder
	// statusInterval is the time between status lines. nextStatus is the time of the next status
	// line.
	statusInterval time.Duration
	nextStatus     time.Time
	// lastLineAt is the time of the last line.
	lastLineAt time.Time
	// lastValues has the last message for each topic, such as "decision" or a condition type.
	// printed has the rollout steps that were already printed.
	lastValues map[string]string
	printed    map[string]bool
	// createdAt has the creation time of each starting server.
	createdAt map[*server]time.Time

	// joins, holds, refusals and losses count players. longestHold is the longest hold that ended
	// with a seat.
	joins, holds, refusals, losses int
	heldSince                      map[*player]time.Time
	longestHold                    time.Duration
	// created and failed count servers. peakServers is the most servers that were alive at once.
	created, failed, peakServers int
	// notes has the text of every line.
	notes []string
}

func newNarrator(w *World, st *story) *narrator {
	n := &narrator{
		g: w.groups[st.group], statusInterval: st.statusInterval, nextStatus: w.now.Add(st.statusInterval), lastValues: map[string]string{},
		printed: map[string]bool{}, createdAt: map[*server]time.Time{}, heldSince: map[*player]time.Time{},
	}
	fmt.Fprintf(&n.text, "%s\n\n%-12s %7s %5s %5s %8s\n", st.title, "", "players", "held", "free", "servers")
	return n
}

func (n *narrator) observe(w *World, e *event) {
	if e.kind == taskDone {
		n.printStatus(w)
	}
	if e.group != nil && e.group != n.g {
		return
	}
	switch e.kind {
	case planApplied:
		n.printDecision(w, e.reconcile)
	case faultInjected:
		n.print(w, "== "+e.note)
	case podChanged:
		n.printPod(w, e)
	case serverCreated:
		n.created++
		n.createdAt[e.server] = w.now
	case phaseChanged:
		n.printPhase(w, e)
	case playerJoined, playerHeld, playerRefused, playerLostServer:
		n.count(w, e)
	case planDecided, serverDeleted, serverRetired, serverUnretired, podDeleted, serverGone, playerSeated, playerLeft, taskDone:
	}
}

// printStatus prints a status line when it is due, unless another line was just printed.
func (n *narrator) printStatus(w *World) {
	if n.statusInterval == 0 || w.now.Before(n.nextStatus) {
		return
	}
	n.nextStatus = n.nextStatus.Add(n.statusInterval)
	if w.now.Sub(n.lastLineAt) > time.Minute {
		n.print(w, "")
	}
}

// printDecision prints a reconcile's decision and the group's conditions, if they have changed.
func (n *narrator) printDecision(w *World, rec *groupReconcile) {
	plan := &rec.plan
	note, _, _ := strings.Cut(plan.Note, "; rollout: ")
	action := actionOf(note)
	// Skip decisions about a size limit or failed starts, because the conditions below report
	// those.
	if n.changed("decision", action) && action != "no change needed" && action != plan.Limit.Note && !strings.Contains(action, " missing; ") {
		n.print(w, "decision: "+note)
	}
	limit, failures, nodes := "", "", ""
	if plan.Limit.Cause != scaling.NotLimited {
		limit = plan.Limit.Note
	}
	if plan.Failures.State != backoff.NoFailures {
		failures = plan.Failures.Note
	}
	if slices.ContainsFunc(n.g.servers, (*server).departing) {
		nodes = plan.NodeWait
	}
	n.printCondition(w, v1alpha1.ConditionScalingLimited, limit, limit != "")
	switch plan.Failures.State {
	case backoff.BackingOff:
		n.printCondition(w, v1alpha1.ConditionBackingOff, failures, true)
	case backoff.GaveUp:
		n.printCondition(w, v1alpha1.ConditionDegraded, failures, true)
	case backoff.NoFailures:
		n.printCondition(w, v1alpha1.ConditionBackingOff, "", false)
		n.printCondition(w, v1alpha1.ConditionDegraded, "", false)
	case backoff.Retrying:
	}
	n.printCrashing(w, plan.Crashes)
	n.printCondition(w, v1alpha1.ConditionNodeDraining, nodes, nodes != "")
	n.printRollout(w, rec)
}

func (n *narrator) printCrashing(w *World, series backoff.Crashes) {
	var crashes string
	if series.Repeated() {
		crashes = "servers keep crashing"
	}
	n.printCondition(w, v1alpha1.ConditionCrashing, crashes, crashes != "")
}

// printCondition prints a condition when it is set, changed or cleared. A message that differs only
// in its numbers is not printed again, except for BackingOff.
func (n *narrator) printCondition(w *World, name, note string, holds bool) {
	key := note
	if name != v1alpha1.ConditionBackingOff {
		key = strings.Join(strings.FieldsFunc(note, func(r rune) bool { return r >= '0' && r <= '9' }), "")
	}
	if !n.changed(name, key) {
		return
	}
	if holds {
		n.print(w, name+": "+note)
	} else {
		n.print(w, name+" is cleared")
	}
}

func (n *narrator) printRollout(w *World, rec *groupReconcile) {
	rollout := &rec.plan.Rollout
	if !n.changed("rollout", rollout.Note) {
		return
	}
	note := rollout.Note
	switch {
	case strings.HasPrefix(note, "servers failed to start"), strings.HasPrefix(note, "servers with the new spec have crashed"), n.printed[note]:
		return
	case note == "":
		note = "done"
	default:
		n.printed[note] = true
	}
	n.print(w, fmt.Sprintf("rollout, %d of %d updated: %s", rollout.Progress.Updated, rollout.Progress.Total(), note))
}

// changed stores the value of a topic and returns true if it differs from the previous value.
func (n *narrator) changed(topic, value string) bool {
	previous, known := n.lastValues[topic]
	n.lastValues[topic] = value
	return previous != value || !known && value != ""
}

// printPod prints a pod's change, unless a phase change of its Server reports the same event.
func (n *narrator) printPod(w *World, e *event) {
	if !strings.HasSuffix(e.note, "accepts players") && !strings.HasSuffix(e.note, "exits") {
		n.print(w, e.server.name+": "+e.note)
	}
}

// printPhase prints the phase changes that a user would notice.
func (n *narrator) printPhase(w *World, e *event) {
	name := e.server.name
	switch e.server.stored.Status.Phase {
	case v1alpha1.ServerReady:
		if began, starting := n.createdAt[e.server]; starting {
			delete(n.createdAt, e.server)
			n.print(w, fmt.Sprintf("%s is Ready, %s after it was created", name, w.now.Sub(began).Round(time.Second)))
			return
		}
		n.print(w, name+" is Ready again")
	case v1alpha1.ServerFailed:
		n.failed++
		n.print(w, fmt.Sprintf("%s is %s", name, e.note))
	case v1alpha1.ServerRetiring:
		n.print(w, fmt.Sprintf("%s is %s", name, e.note))
	case v1alpha1.ServerDraining:
		if players := len(e.server.pod.players); players > 0 {
			n.print(w, fmt.Sprintf("%s is Draining, with %d players on it", name, players))
		}
	case v1alpha1.ServerStarting:
		if !e.server.firstStart() {
			n.print(w, fmt.Sprintf("%s is %s", name, e.note))
		}
	case v1alpha1.ServerTerminating:
		if e.server.stored.Status.FailedAt != nil {
			return
		}
		n.print(w, fmt.Sprintf("%s is Terminating. %s", name, strings.TrimPrefix(e.note, "Terminating. ")))
	case v1alpha1.ServerPending:
	}
}

func (n *narrator) count(w *World, e *event) {
	switch e.kind {
	case playerJoined:
		n.joins++
		n.endHold(w, e.player)
	case playerHeld:
		if n.holds++; n.g.waiting == 1 {
			n.print(w, "a player finds no seat and is held")
		}
		n.heldSince[e.player] = w.now
	case playerRefused:
		n.refusals++
		delete(n.heldSince, e.player)
	case playerLostServer:
		n.losses++
	case planDecided, planApplied, serverCreated, serverDeleted, serverRetired, serverUnretired, phaseChanged, podDeleted, serverGone, podChanged, playerSeated, playerLeft, faultInjected, taskDone:
	}
}

func (n *narrator) endHold(w *World, st *player) {
	if since, waited := n.heldSince[st]; waited {
		n.longestHold = max(n.longestHold, w.now.Sub(since))
		delete(n.heldSince, st)
	}
}

// players returns the number of players in the group.
func (n *narrator) players() int {
	players := 0
	for _, s := range n.g.servers {
		if s.pod != nil {
			players += len(s.pod.players)
		}
	}
	return players
}

// print writes a line with the group's current numbers.
func (n *narrator) print(w *World, text string) {
	t := n.g.actualState()
	n.peakServers = max(n.peakServers, t.alive)
	n.notes, n.lastLineAt = append(n.notes, text), w.now
	line := fmt.Sprintf("%s %7d %5d %5d %8d  %s", w.now.Format("Mon 15:04:05"), n.players(), n.g.waiting, t.free, t.alive, text)
	n.text.WriteString(strings.TrimRight(line, " ") + "\n")
}

// occurrences returns the number of lines that contain words.
func (n *narrator) occurrences(words string) int {
	times := 0
	for _, note := range n.notes {
		if strings.Contains(note, words) {
			times++
		}
	}
	return times
}

func (n *narrator) finish(w *World) string {
	fmt.Fprintf(&n.text, "\n%s to %s: %d joins; %d players were held", w.scenario.Start.Format("Mon 15:04"), w.now.Format("Mon 15:04"), n.joins, n.holds)
	if n.holds > 0 {
		fmt.Fprintf(&n.text, ", for at most %s", n.longestHold.Round(time.Second))
	}
	fmt.Fprintf(&n.text, "; %d were refused; %d lost their server.\n", n.refusals, n.losses)
	return n.text.String()
}

// story is a test case: a scenario, a title that explains it, and assertions. The narrator's log of
// the run is compared with a golden file.
type story struct {
	title    string
	scenario *Scenario
	// group is the index of the group that the story describes.
	group int
	// statusInterval is the time between status lines. Zero disables them.
	statusInterval time.Duration
	// checkpoints are assertions during the run. Each runs after all tasks that are scheduled for
	// the same time.
	checkpoints []checkpoint
	// verify asserts the final state.
	verify func(t *testing.T, n *narrator)
}

type checkpoint struct {
	at     time.Time
	verify func(t *testing.T, n *narrator)
}

// run runs the story and compares it with its golden file. The flag -update rewrites that file,
// unless the story fails an assertion or an invariant.
func (st story) run(t *testing.T, name string) {
	t.Helper()
	t.Parallel()
	w := New(st.scenario)
	n, c := newNarrator(w, &st), newInvariantChecker(w)
	w.addObservers(n, c)
	for _, g := range st.checkpoints {
		w.runUntil(g.at, never)
		g.verify(t, n)
	}
	w.Run()
	if c.violation != nil {
		t.Error(c.violation)
	}
	st.verify(t, n)
	got, file := n.finish(w), filepath.Join("testdata", name+".txt")
	if lines := strings.Count(got, "\n"); lines > maxStoryLines {
		t.Errorf("the story has %d lines, which is more than maxStoryLines:\n%s", lines, got)
	}
	if *update && !t.Failed() {
		if err := os.WriteFile(file, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("the story differs from its golden file, which -update rewrites (-want +got):\n%s", diff)
	}
}

// waitingForReports is the message of a group's decision while a new leader waits for the agents'
// reports.
const waitingForReports = "waiting for the servers to report to a new leader"

// channelDegraded returns true while the manager does not trust the player counts, because most
// agents do not report.
func (n *narrator) channelDegraded() bool {
	return n.g.w.manager.cachedChannel == model.ChannelDegraded
}
