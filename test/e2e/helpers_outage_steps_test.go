// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// A trialStep is an action of a network's owner. It returns its error, so that the other trials go on.
type trialStep func(ctx context.Context, t *outageTrial) error

const (
	trialNetworkManifest = `
apiVersion: v1
kind: Secret
metadata: {name: settings}
stringData: {GREETING: hello}
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production}
spec: {onlineMode: %t}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: game}
spec:
  networkRef: {name: production}
  image: spawnery.test/double:paper
  maxPlayers: 20
  startupDeadlineSeconds: 90
  terminationGracePeriodSeconds: 10`
	trialProxyManifest = `
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: edge}
spec:
  networkRef: {name: production}
  resources: {requests: {cpu: 10m}}`
)

func (t *outageTrial) kubectl(ctx context.Context, input string, args ...string) (string, error) {
	return cluster.Kubectl(ctx, input, append([]string{"-n", t.namespace}, args...)...)
}

// command runs a line that starts with kubectl or spawnery, in the trial's namespace.
func (t *outageTrial) command(ctx context.Context, line string) (string, error) {
	words := strings.Fields(strings.ReplaceAll(line, "$PORT", t.port))
	if words[0] == "spawnery" {
		return spawneryQuietly(ctx, append(words[1:], "-n", t.namespace)...)
	}
	return t.kubectl(ctx, "", words[1:]...)
}

func (t *outageTrial) do(ctx context.Context, steps ...trialStep) error {
	for _, step := range steps {
		if err := step(ctx, t); err != nil {
			return err
		}
	}
	return nil
}

func runs(line string) trialStep {
	return func(ctx context.Context, t *outageTrial) error { return errorOf(t.command(ctx, line)) }
}

func awaits(what string) trialStep { return runs("kubectl wait --timeout=4m " + what) }

func applies(manifest string) trialStep {
	return func(ctx context.Context, t *outageTrial) error {
		return errorOf(t.kubectl(ctx, strings.ReplaceAll(manifest, "$PORT", t.port), "apply", "-f", "-"))
	}
}

// creates applies an object named "planned". The plugin's commands wait only 30 seconds for the manager,
// which can take longer while all networks break at once.
func creates(kind, fields string) trialStep {
	return applies("apiVersion: spawnery.cloud/v1alpha1\nkind: " + kind + "\nmetadata: {name: planned}\nspec: {" + fields + "}")
}

func editsGame(fields string) trialStep  { return editsSpec("servergroup/game", fields) }
func editsProxy(fields string) trialStep { return editsSpec("proxygroup/edge", fields) }

func editsSpec(object, fields string) trialStep {
	return func(ctx context.Context, t *outageTrial) error {
		return errorOf(t.kubectl(ctx, "", "patch", object, "--type=merge", "-p", "spec: {"+fields+"}"))
	}
}

// forbids creates a quota of 0 for a resource, and waits until it refuses a request of kubectl.
func forbids(resource, request string) trialStep {
	return func(ctx context.Context, t *outageTrial) error {
		if _, err := t.kubectl(ctx, "", "create", "quota", resource, "--hard="+resource+"=0"); err != nil {
			return err
		}
		return t.do(ctx, repeats("kubectl "+request+" --dry-run=server", "exceeded quota"))
	}
}

// repeats runs a command until its output or its error contains a text.
func repeats(line, want string) trialStep {
	return func(ctx context.Context, t *outageTrial) error {
		return cluster.WaitFor(ctx, want, timeout, func(ctx context.Context) (string, bool) {
			answer := fmt.Sprint(t.command(ctx, line))
			return answer, strings.Contains(answer, want)
		})
	}
}

// replaces runs a step, and lets the bot try until the only pod with a role is gone.
func replaces(role string, step trialStep) trialStep {
	return func(ctx context.Context, t *outageTrial) error {
		list := "kubectl get pods -o jsonpath={.items[*].metadata.uid} -l spawnery.cloud/role=" + role
		old, err := t.command(ctx, list)
		if err != nil {
			return err
		}
		if err := step(ctx, t); err != nil {
			return err
		}
		return t.tryUntil(ctx, "a new "+role, 2*timeout, func() bool {
			current, err := t.command(ctx, list)
			return err == nil && !strings.Contains(current, old)
		})
	}
}

// playsRounds lets the bot play until it has been on a number of different servers.
func playsRounds(rounds int) trialStep {
	return func(ctx context.Context, t *outageTrial) error {
		return t.tryUntil(ctx, fmt.Sprint(rounds, " rounds"), 2*framework.LockoutLimit, func() bool { return len(t.visited) >= rounds })
	}
}

func applyTrialNetwork(ctx context.Context, t *outageTrial) error {
	manifest := fmt.Sprintf(trialNetworkManifest, t.online) + t.game
	if t.proxy != "" {
		manifest += trialProxyManifest + t.proxy
	}
	return t.do(ctx, applies(manifest))
}

// startNotifier runs the two commands of docs/operations/notifications.md.
func startNotifier(ctx context.Context, t *outageTrial) error {
	urls := "--from-literal=SPAWNERY_WEBHOOK_URL=" + t.reports.webhookURL + " --from-literal=SPAWNERY_HEARTBEAT_URL=" + t.reports.heartbeatURL(t.namespace)
	if _, err := t.command(ctx, "kubectl create secret generic spawnery-notify "+urls); err != nil {
		return err
	}
	manifest, err := t.command(ctx, "spawnery notify --manifest")
	if err != nil {
		return err
	}
	return t.do(ctx, applies(manifest))
}

func scheduleTrialRestart(ctx context.Context, t *outageTrial) error {
	due := time.Now().UTC().Add(2 * time.Minute)
	return t.do(ctx, editsGame(fmt.Sprintf(`scheduledRestart: {schedule: "%d %d * * *", warningSeconds: 20}`, due.Minute(), due.Hour())))
}

// answersProxies replaces the session server's answer to proxies, or restores it. Players still reach it.
func answersProxies(handler http.HandlerFunc) trialStep {
	return func(_ context.Context, t *outageTrial) error {
		t.sessions.OverrideHasJoined(handler)
		return nil
	}
}

// stayAway lets no player come for as long as an outage lasts.
func stayAway(ctx context.Context, _ *outageTrial) error {
	select {
	case <-ctx.Done():
	case <-time.After(framework.LockoutLimit + judgedFor):
	}
	return ctx.Err()
}
