// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const reportInterval = 5 * time.Second

// ownerView is what the owner of a namespace is told at one time.
type ownerView struct {
	at time.Time
	// errors come from status. alerts are all that fire, including the critical ones.
	errors, alerts, critical []string
	// posted has all events that the webhook has received so far.
	posted []postedEvent
	// heartbeatAt is the time of the notifier's last heartbeat.
	heartbeatAt time.Time
}

// postedEvent has keys that docs/operations/notifications.md documents.
type postedEvent struct{ Type, Kind, Reason string }

func (v ownerView) String() string {
	return fmt.Sprintf("Errors %v, alerts %v, posted %v", v.errors, v.alerts, v.posted)
}

// reasons returns the reason of each posted event of a type.
func (v ownerView) reasons(eventType string) []string {
	var reasons []string
	for _, event := range v.posted {
		if event.Type == eventType {
			reasons = append(reasons, event.Reason)
		}
	}
	return reasons
}

func (v ownerView) hasError() bool         { return len(v.errors) > 0 }
func (v ownerView) hasAlert() bool         { return len(v.alerts) > 0 }
func (v ownerView) hasCriticalAlert() bool { return len(v.critical) > 0 }
func (v ownerView) hasOpenMessage() bool   { return len(v.reasons("Error")) > len(v.reasons("Resolved")) }

func (v ownerView) isClear() bool { return !v.hasError() && !v.hasAlert() && !v.hasOpenMessage() }

// reportWatch records the views of all namespaces. One call of status serves them all, to save CPU time.
type reportWatch struct {
	prometheus prometheusServer
	webhookURL string

	mu     sync.Mutex
	posted map[string][]postedEvent
	beats  map[string]time.Time
	views  map[string][]ownerView
	failed []string
}

// watchReports starts a webhook that pods can reach, and records until the spec ends.
func watchReports(ctx context.Context, prometheus prometheusServer) *reportWatch {
	GinkgoHelper()
	host, err := cluster.HostAddress(ctx)
	Expect(err).NotTo(HaveOccurred())
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, "0"))
	Expect(err).NotTo(HaveOccurred())
	w := &reportWatch{
		prometheus: prometheus, webhookURL: "http://" + listener.Addr().String(),
		posted: map[string][]postedEvent{}, beats: map[string]time.Time{}, views: map[string][]ownerView{},
	}
	routes := http.NewServeMux()
	routes.HandleFunc("/", w.receive)
	routes.HandleFunc("/heartbeat/{namespace}", w.receiveHeartbeat)
	webhook := &http.Server{Handler: routes, ReadHeaderTimeout: timeout}
	go func() { _ = webhook.Serve(listener) }()
	DeferCleanup(webhook.Close)
	go wait.UntilWithContext(ctx, func(ctx context.Context) { w.noteFailure(w.record(ctx)) }, reportInterval)
	return w
}

func (w *reportWatch) receive(_ http.ResponseWriter, request *http.Request) {
	var message struct {
		Namespace string
		Events    []postedEvent
	}
	w.noteFailure(json.NewDecoder(request.Body).Decode(&message))
	w.mu.Lock()
	defer w.mu.Unlock()
	w.posted[message.Namespace] = append(w.posted[message.Namespace], message.Events...)
}

func (w *reportWatch) heartbeatURL(namespace string) string {
	return w.webhookURL + "/heartbeat/" + namespace
}

func (w *reportWatch) receiveHeartbeat(_ http.ResponseWriter, request *http.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.beats[request.PathValue("namespace")] = time.Now()
}

// add starts the history of a namespace with an empty view.
func (w *reportWatch) add(namespace string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.views[namespace] = []ownerView{{}}
}

func (w *reportWatch) record(ctx context.Context) error {
	now := time.Now()
	status, err := spawneryQuietly(ctx, "status", "-A", "-o", "json")
	if err != nil {
		return err
	}
	found, err := framework.StatusErrors([]byte(status))
	if err != nil {
		return err
	}
	alerts, err := w.prometheus.query(ctx, `ALERTS{alertstate="firing"}`)
	if err != nil {
		return err
	}
	firing, critical := map[string][]string{}, map[string][]string{}
	for _, alert := range alerts {
		namespace, name := alert.Labels["namespace"], alert.Labels["alertname"]
		firing[namespace] = append(firing[namespace], name)
		if alert.Labels["severity"] == "critical" {
			critical[namespace] = append(critical[namespace], name)
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for namespace, views := range w.views {
		view := ownerView{at: now, errors: found[namespace], alerts: firing[namespace], critical: critical[namespace], posted: w.posted[namespace]}
		view.heartbeatAt = w.beats[namespace]
		if view.String() != views[len(views)-1].String() {
			logTrial(namespace, view)
		}
		w.views[namespace] = append(views, view)
	}
	return nil
}

func (w *reportWatch) noteFailure(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		logTrial("reading the reports", err)
		w.failed = append(w.failed, "reading the reports: "+err.Error())
	}
}

func (w *reportWatch) failures() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Compact(slices.Clone(w.failed))
}

// since returns the views of a namespace from a time on.
func (w *reportWatch) since(namespace string, from time.Time) []ownerView {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.views[namespace]), func(v ownerView) bool { return v.at.Before(from) })
}

func (w *reportWatch) latest(namespace string) ownerView {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.views[namespace][len(w.views[namespace])-1]
}

func logTrial(subject string, what any) {
	GinkgoWriter.Printf("%s %s: %v\n", time.Now().UTC().Format(time.TimeOnly), subject, what)
}
