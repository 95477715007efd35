// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const (
	// judgedFor is how long an outage continues after it must have been reported.
	judgedFor = 30 * time.Second
	// clearingLimit includes two minutes in which a game that kept stopping must stay up, and the two that the
	// notifier waits before it posts the end of an Error.
	clearingLimit = 7 * time.Minute
	// heartbeatGap is twice the time between two heartbeats.
	heartbeatGap = 2 * time.Minute
	// The bot waits botPatience for a server, and botPause before its next attempt.
	botPatience, botPause = 20 * time.Second, 5 * time.Second

	firstTrialPort = 31000
	trialEvidence  = repoRoot + "/bin/e2e-outages"
)

// outageTrial carries out a trialPlan.
type outageTrial struct {
	trialPlan
	reports  *reportWatch
	sessions *mctest.SessionServer
	// host and port are where the bot connects, whatever the network's status says.
	host, port string
	attempts   int
	// visited has the names of the servers that the bot has joined.
	visited map[string]bool
	// outSince is the start of the bot's first failed attempt since it last joined.
	outSince time.Time

	causedAt, lockedOutAt, repairedAt, rejoinedAt time.Time
	// beforeRepair is the last view of the outage.
	beforeRepair ownerView
	failures     []string
}

func newTrials(ctx context.Context, reports *reportWatch, sessions *mctest.SessionServer, plans []trialPlan) []*outageTrial {
	GinkgoHelper()
	nodes := strings.Fields(kubectl(ctx, "get", "nodes", "-o", `jsonpath={.items[*].status.addresses[?(@.type=="InternalIP")].address}`))
	Expect(nodes).To(HaveLen(1), "run make e2e-outages")
	trials, namespaces := make([]*outageTrial, len(plans)), make([]string, len(plans))
	for i, plan := range plans {
		trials[i] = &outageTrial{trialPlan: plan, reports: reports, sessions: sessions, host: nodes[0], port: strconv.Itoa(firstTrialPort + i)}
		trials[i].visited = map[string]bool{}
		namespaces[i] = plan.namespace
		reports.add(plan.namespace)
	}
	DeferCleanup(func(ctx context.Context) {
		kubectl(ctx, append([]string{"delete", "namespace", "--wait=false", "--ignore-not-found"}, namespaces...)...)
	})
	return trials
}

func (t *outageTrial) setUp(ctx context.Context) error {
	return t.do(ctx, runs("kubectl create namespace "+t.namespace), applyTrialNetwork, awaits("--for=condition=Available servergroup/game"), startNotifier)
}

func (t *outageTrial) run(ctx context.Context) {
	working := func() bool { return t.isOpenAndClear() && len(t.reports.latest(t.namespace).reasons("Test")) > 0 }
	if !t.check(ctx, "start", t.tryUntil(ctx, "a join and the test message", timeout, working)) {
		return
	}
	t.causedAt = time.Now()
	if !t.check(ctx, "cause", t.do(ctx, t.cause...)) {
		return
	}
	if !t.staysOpen {
		t.check(ctx, "lockout", t.judgeLockout(ctx))
	}
	logTrial(t.namespace, "repairing")
	t.beforeRepair, t.repairedAt = t.reports.latest(t.namespace), time.Now()
	if t.check(ctx, "repair", t.do(ctx, t.repair...)) {
		t.check(ctx, "clearing", t.tryUntil(ctx, "a join and the end of all reports", clearingLimit, t.isOpenAndClear))
	}
}

func (t *outageTrial) isOpenAndClear() bool {
	v := t.reports.latest(t.namespace)
	return t.outSince.IsZero() && v.isClear() && (!t.onlyHeartbeat || v.heartbeatAt.After(t.repairedAt))
}

// judgeLockout waits for an unbroken lockout, and checks each view after its limit.
func (t *outageTrial) judgeLockout(ctx context.Context) error {
	const length = framework.LockoutLimit + judgedFor
	err := t.tryUntil(ctx, "a long lockout", length+2*timeout, func() bool { return !t.outSince.IsZero() && time.Since(t.outSince) >= length })
	if t.lockedOutAt = t.outSince; err != nil || t.planned {
		return err
	}
	views := t.reports.since(t.namespace, t.lockedOutAt.Add(framework.LockoutLimit))
	if len(views) == 0 {
		return errors.New("the reports could not be read")
	}
	for _, v := range views {
		if err := t.judgeView(v); err != nil {
			return fmt.Errorf("after %s s, %w", secondsBetween(t.lockedOutAt, v.at), err)
		}
	}
	return nil
}

func (t *outageTrial) judgeView(v ownerView) error {
	switch {
	case t.onlyHeartbeat && v.at.Sub(v.heartbeatAt) < heartbeatGap:
		return fmt.Errorf("want no heartbeat; the last was %s s earlier", secondsBetween(v.heartbeatAt, v.at))
	case t.onlyHeartbeat:
	case !v.hasError() || !v.hasCriticalAlert() || !v.hasOpenMessage() || len(v.reasons("Error")) != 1:
		return fmt.Errorf("want an Error, a critical alert and one open message; got %s", v)
	}
	return nil
}

// judgeHistory runs after all trials of a wave, so that it also finds reports that came late.
func (t *outageTrial) judgeHistory() error {
	if !t.planned && !t.onlyHeartbeat {
		if v := t.reports.latest(t.namespace); !v.isClear() || len(v.reasons("Error")) != 1 || len(v.reasons("Resolved")) != 1 {
			return fmt.Errorf("want only one posted Error and its end; got %s", v)
		}
		return nil
	}
	for _, v := range t.reports.since(t.namespace, time.Time{}) {
		if !v.isClear() || len(v.posted) > 1 {
			return fmt.Errorf("at %s, want only the test message; got %s", v.at.UTC().Format(time.TimeOnly), v)
		}
	}
	return nil
}

// tryUntil lets the bot try to join, at least once, until done returns true.
func (t *outageTrial) tryUntil(ctx context.Context, goal string, limit time.Duration, done func() bool) error {
	var refusal error
	met := false
	trying, stop := context.WithTimeout(ctx, limit)
	defer stop()
	wait.Until(func() {
		refusal = t.attempt(ctx)
		if met = done(); met {
			stop()
		}
	}, botPause, trying.Done())
	if !met {
		return errors.Join(fmt.Errorf("waited %s for %s; got %s", limit, goal, t.reports.latest(t.namespace)), refusal)
	}
	return nil
}

// attempt makes one visit, and records whether the bot is locked out.
func (t *outageTrial) attempt(ctx context.Context) error {
	began := time.Now()
	err := t.visit(ctx)
	switch {
	case err != nil && t.outSince.IsZero():
		logTrial(t.namespace, "locked out: "+err.Error())
		t.outSince = began
	case err == nil && !t.outSince.IsZero():
		logTrial(t.namespace, "joined again")
		t.outSince, t.rejoinedAt = time.Time{}, time.Now()
	}
	return err
}

func (t *outageTrial) visit(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, botPatience)
	defer cancel()
	t.attempts++
	settings := mctest.BotSettings{Address: net.JoinHostPort(t.host, t.port), Name: fmt.Sprint("Judge", t.attempts)}
	if t.online {
		settings.Account = t.sessions.AccountOf(settings.Name)
	}
	bot, err := mctest.Join(ctx, settings)
	if err != nil {
		return err
	}
	defer bot.Leave()
	server, err := bot.WaitServer(ctx)
	if err != nil {
		return err
	}
	t.visited[server] = true
	time.Sleep(max(shortestStay, t.stay))
	if t.stay > 0 {
		return bot.Err()
	}
	return nil
}

// check reports whether a stage has passed. Otherwise it records the failure, and saves the namespace's state.
func (t *outageTrial) check(ctx context.Context, stage string, err error) bool {
	if err == nil {
		return true
	}
	logTrial(t.namespace, fmt.Sprintf("FAILED: %s: %v", stage, err))
	var state strings.Builder
	for _, line := range []string{
		"spawnery status",
		"kubectl get minecraft,pods,services,pvc -o yaml",
		"kubectl get events --sort-by=.lastTimestamp",
		"kubectl logs deployment/spawnery-notify",
		"kubectl logs -l spawnery.cloud/role --all-containers --tail=50 --prefix --ignore-errors",
	} {
		out, err := t.command(ctx, line)
		fmt.Fprintf(&state, "--- %s (error: %v)\n%s\n", line, err, out)
	}
	err = errors.Join(err, os.MkdirAll(trialEvidence, 0o755), os.WriteFile(filepath.Join(trialEvidence, t.namespace+"-"+stage+".txt"), []byte(state.String()), 0o600))
	t.failures = append(t.failures, fmt.Sprintf("%s: %s: %v", t.namespace, stage, err))
	return false
}

const trialColumns = "namespace\tfailures\tError\talert\tmessage\tjoin\tno Error\tno alert\tResolved\tErrors\talerts\tposted"

func (t *outageTrial) row() string {
	errorBegan, errorEnded := t.times(ownerView.hasError)
	alertBegan, _ := t.times(ownerView.hasCriticalAlert)
	_, alertEnded := t.times(ownerView.hasAlert)
	posted, resolved := t.times(ownerView.hasOpenMessage)
	list := func(names []string) string { return cmp.Or(strings.Join(names, ","), "-") }
	return strings.Join([]string{
		t.namespace, strconv.Itoa(len(t.failures)), errorBegan, alertBegan, posted, secondsBetween(t.repairedAt, t.rejoinedAt), errorEnded, alertEnded, resolved,
		list(t.beforeRepair.errors), list(t.beforeRepair.alerts), list(t.reports.latest(t.namespace).reasons("Error")),
	}, "\t")
}

// times returns the seconds from the lockout to a report's first view, and from the repair to its last end.
func (t *outageTrial) times(shows func(ownerView) bool) (string, string) {
	views := t.reports.since(t.namespace, t.causedAt)
	first := slices.IndexFunc(views, shows)
	if first < 0 {
		return "-", "-"
	}
	var end time.Time
	for i := len(views) - 1; !shows(views[i]); i-- {
		end = views[i].at
	}
	return secondsBetween(cmp.Or(t.lockedOutAt, t.causedAt), views[first].at), secondsBetween(t.repairedAt, end)
}

func secondsBetween(from, to time.Time) string {
	if from.IsZero() || to.IsZero() {
		return "-"
	}
	return strconv.Itoa(int(to.Sub(from).Seconds()))
}
