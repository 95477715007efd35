// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil/promlint"
	"github.com/prometheus/common/expfmt"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc/certs"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var (
	now    = time.Unix(1_000_000, 0)
	hubKey = types.NamespacedName{Namespace: "minecraft", Name: "hub"}
)

// indexer registers the manager's indexes with a fake client.
type indexer struct{ *fake.ClientBuilder }

func (i indexer) IndexField(_ context.Context, object client.Object, field string, extract client.IndexerFunc) error {
	i.WithIndex(object, field, extract)
	return nil
}

func builder(t *testing.T) *fake.ClientBuilder {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	cluster := fake.NewClientBuilder().WithScheme(scheme)
	if err := kube.RegisterIndexes(t.Context(), indexer{cluster}); err != nil {
		t.Fatal(err)
	}
	return cluster
}

// fakeSessions gives each pod the state that its UID names.
type fakeSessions struct{}

func (fakeSessions) Server(pod types.UID) sessions.ServerState {
	switch pod {
	case stateReporting:
		return sessions.ServerState{Connected: true, Freshness: sessions.Fresh}
	case "panicked":
		return sessions.ServerState{Report: &agentv1alpha1.ServerReport{Panics: 2}}
	case stateSilent:
		return sessions.ServerState{Connected: true, Freshness: sessions.Stale}
	}
	return sessions.ServerState{Freshness: sessions.Fresh}
}

func (fakeSessions) QueueLength(group types.NamespacedName) int { return len(group.Name) }

func (s fakeSessions) Proxy(pod types.UID) sessions.ProxyState {
	state := s.Server(pod)
	return sessions.ProxyState{Connected: state.Connected, Freshness: state.Freshness}
}

func newCollector(t *testing.T, reader client.Reader) *Collector {
	elected := make(chan struct{})
	close(elected)
	return &Collector{
		Context: t.Context(), Reader: reader, Sessions: fakeSessions{}, Recorder: &Recorder{}, Elected: elected,
		Expiry: func() (certs.Expiry, bool) {
			return certs.Expiry{CA: time.Unix(9000, 0), Serving: time.Unix(90, 0)}, true
		},
		Clock: clocktesting.NewFakePassiveClock(now), Version: "1.2.3",
	}
}

// scrape returns the collector's series as sorted lines. It also checks them with Prometheus'
// linter.
func scrape(t *testing.T, collector *Collector) ([]string, error) {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(collector)
	families, err := registry.Gather()
	if problems, err := promlint.NewWithMetricFamilies(families).Lint(); len(problems) > 0 || err != nil {
		t.Errorf("promlint found problems: %v (error: %v)", problems, err)
	}
	var text strings.Builder
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(&text, family); err != nil {
			t.Fatal(err)
		}
	}
	var lines []string
	for line := range strings.Lines(text.String()) {
		series, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if number, err := strconv.ParseFloat(value, 64); err == nil {
			lines = append(lines, fmt.Sprintf("%s %.0f", series, number))
		}
	}
	slices.Sort(lines)
	return lines, err
}

// expect compares the series that match a regular expression.
func expect(t *testing.T, collector *Collector, pattern string, want ...string) {
	t.Helper()
	got, err := scrape(t, collector)
	selected := regexp.MustCompile(pattern)
	got = slices.DeleteFunc(got, func(line string) bool { return !selected.MatchString(line) })
	if diff := cmp.Diff(strings.Join(slices.Sorted(slices.Values(want)), "\n"), strings.Join(got, "\n")); diff != "" || err != nil {
		t.Errorf("scrape error = %v, series (-want +got):\n%s", err, diff)
	}
}

const nonZero = ` [1-9]`

func named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "minecraft", Name: name}
}

func hub() *v1alpha1.ServerGroup {
	group := &v1alpha1.ServerGroup{ObjectMeta: named("hub")}
	group.Spec.Type, group.Spec.MaxPlayers, group.Spec.Drain.TimeoutSeconds = v1alpha1.GroupEphemeral, 20, 60
	return group
}

func hubServer(name string, status v1alpha1.ServerStatus) *v1alpha1.Server {
	server := &v1alpha1.Server{ObjectMeta: named(name), Status: status}
	server.Spec.GroupRef.Name = "hub"
	return server
}

func proxyPod(state types.UID, phase corev1.PodPhase) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: named("edge-" + string(state)), Status: corev1.PodStatus{Phase: phase}}
	pod.UID, pod.Labels = state, map[string]string{naming.LabelRole: string(naming.RoleProxy), naming.LabelGroup: "edge"}
	return pod
}

func TestServerGroupIsMeasured(t *testing.T) {
	group := hub()
	group.Spec.PlayableSlots, group.Spec.Scaling.SpareSlots = 16, new(int32(8))
	group.Status = v1alpha1.ServerGroupStatus{
		OnlinePlayers: new(int32(30)), FreeSlots: new(int32(5)), BoostedReplicas: new(int32(3)), PinnedReplicas: new(int32(0)),
	}
	ago := func(age time.Duration) *metav1.Time { return &metav1.Time{Time: now.Add(-age)} }
	collector := newCollector(t, builder(t).WithObjects(group,
		hubServer("new", v1alpha1.ServerStatus{}),
		hubServer("ready", v1alpha1.ServerStatus{Phase: v1alpha1.ServerReady, PodUID: stateReporting}),
		hubServer("small", v1alpha1.ServerStatus{Phase: v1alpha1.ServerReady, PodUID: stateReporting, PlayableSlots: new(int32(4))}),
		hubServer("in-time", v1alpha1.ServerStatus{Phase: v1alpha1.ServerDraining, PodUID: stateSilent, DrainStartedAt: ago(59 * time.Second)}),
		hubServer("late", v1alpha1.ServerStatus{Phase: v1alpha1.ServerDraining, DrainStartedAt: ago(61 * time.Second)}),
		hubServer("later", v1alpha1.ServerStatus{Phase: v1alpha1.ServerDraining, DrainStartedAt: ago(time.Hour)}),
		hubServer("drained", v1alpha1.ServerStatus{Phase: v1alpha1.ServerTerminating, DrainStartedAt: ago(61 * time.Second)}),
	).Build())
	expect(t, collector, `floor|ceiling|withheld|waiting`)

	collector.Recorder.RecordPlan(hubKey, Plan{Floor: 2, Waiting: 7, Limit: scaling.Limit{Cause: scaling.Demand, Wanted: 9, Allowed: 6}})
	expect(t, collector, `"hub".*`+nonZero,
		`spawnery_channel_peers{group="hub",namespace="minecraft",role="server",state="disconnected"} 2`,
		`spawnery_channel_peers{group="hub",namespace="minecraft",role="server",state="reporting"} 2`,
		`spawnery_channel_peers{group="hub",namespace="minecraft",role="server",state="silent"} 1`,
		`spawnery_servergroup_boosted_servers{group="hub",namespace="minecraft"} 3`,
		`spawnery_servergroup_ceiling_servers{group="hub",namespace="minecraft"} 6`,
		`spawnery_servergroup_floor_servers{group="hub",namespace="minecraft"} 2`,
		`spawnery_servergroup_free_seats{group="hub",namespace="minecraft"} 5`,
		`spawnery_servergroup_overdue_drains{group="hub",namespace="minecraft"} 2`,
		`spawnery_servergroup_pinned{group="hub",namespace="minecraft"} 1`,
		`spawnery_servergroup_playable_seats{group="hub",namespace="minecraft"} 20`,
		`spawnery_servergroup_players{group="hub",namespace="minecraft"} 30`,
		`spawnery_servergroup_queue_length{group="hub",namespace="minecraft"} 3`,
		`spawnery_servergroup_servers{group="hub",namespace="minecraft",phase="Draining"} 3`,
		`spawnery_servergroup_servers{group="hub",namespace="minecraft",phase="Pending"} 1`,
		`spawnery_servergroup_servers{group="hub",namespace="minecraft",phase="Ready"} 2`,
		`spawnery_servergroup_servers{group="hub",namespace="minecraft",phase="Terminating"} 1`,
		`spawnery_servergroup_spare_seats{group="hub",namespace="minecraft"} 8`,
		`spawnery_servergroup_waiting_players{group="hub",namespace="minecraft"} 7`,
		`spawnery_servergroup_withheld_servers{cause="demand",group="hub",namespace="minecraft"} 3`,
	)
}

func TestNetworkProxiesAndManagerAreMeasured(t *testing.T) {
	network, edge := &v1alpha1.Network{ObjectMeta: named("production")}, &v1alpha1.ProxyGroup{ObjectMeta: named("edge")}
	network.Status.OnlinePlayers = new(int32(30))
	network.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionChannelDegraded, Status: metav1.ConditionTrue}}
	edge.Spec.Replicas, edge.Status.ReadyReplicas, edge.Status.ConnectedPlayers = 3, new(int32(2)), new(int32(37))
	expect(t, newCollector(t, builder(t).WithObjects(network, edge,
		proxyPod(stateReporting, corev1.PodRunning), proxyPod(stateSilent, corev1.PodRunning), proxyPod(stateDisconnected, corev1.PodPending),
	).Build()), nonZero,
		`spawnery_certificate_expiration_timestamp_seconds{certificate="ca"} 9000`,
		`spawnery_certificate_expiration_timestamp_seconds{certificate="serving"} 90`,
		`spawnery_channel_peers{group="edge",namespace="minecraft",role="proxy",state="reporting"} 1`,
		`spawnery_channel_peers{group="edge",namespace="minecraft",role="proxy",state="silent"} 1`,
		`spawnery_errors{group="",kind="Network",namespace="minecraft"} 1`,
		`spawnery_manager_leader{version="1.2.3"} 1`,
		`spawnery_network_channel_degraded{namespace="minecraft",network="production"} 1`,
		`spawnery_network_join_rules_enforced{namespace="minecraft",network="production"} 1`,
		`spawnery_network_players{namespace="minecraft",network="production"} 30`,
		`spawnery_proxygroup_desired_proxies{group="edge",namespace="minecraft"} 3`,
		`spawnery_proxygroup_players{group="edge",namespace="minecraft"} 37`,
		`spawnery_proxygroup_ready_proxies{group="edge",namespace="minecraft"} 2`,
	)
}

func TestRulesThatAreNotEnforcedAreMeasured(t *testing.T) {
	network := &v1alpha1.Network{ObjectMeta: named("production")}
	network.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionJoinRulesEnforced, Status: metav1.ConditionFalse}}
	expect(t, newCollector(t, builder(t).WithObjects(network).Build()), "join_rules",
		`spawnery_network_join_rules_enforced{namespace="minecraft",network="production"} 0`,
	)
}

func TestWithheldServersHaveOneCause(t *testing.T) {
	for want, limit := range map[string]scaling.Limit{
		"demand":  {Cause: scaling.Demand},
		"boost":   {Cause: scaling.Boost},
		"rollout": {Cause: scaling.Rollout},
		"pin":     {Cause: scaling.Demand, By: scaling.ByPin},
	} {
		limit.Wanted, limit.Allowed = 5, 3
		if diff := cmp.Diff(map[string]int{want: 2}, withheld(limit)); diff != "" {
			t.Errorf("withheld(%+v) (-want +got):\n%s", limit, diff)
		}
	}
	if got := withheld(scaling.Limit{By: scaling.ByPin, Wanted: 1, Allowed: 3}); len(got) > 0 {
		t.Errorf("withheld() below the ceiling = %v, want nothing", got)
	}
}

// docs/reference/metrics.md gives these numbers.
func TestNumberOfSeriesDependsOnlyOnGroups(t *testing.T) {
	const want = 3 + 5 + 11 + 6 + 64 + 68 + 3 + 6 + 9 // the manager, the Network, edge, modded, hub, survival, its schedules, its backups and its sleep
	for _, servers := range []int{0, 1, 100} {
		survival := withSchedules()
		survival.Status.Worlds = worldsIn(v1alpha1.WorldAsleep)
		cluster := builder(t).WithObjects(hub(), survival,
			&v1alpha1.Network{ObjectMeta: named("production")}, &v1alpha1.ProxyGroup{ObjectMeta: named("edge")}, &v1alpha1.ExternalServer{ObjectMeta: named("modded")})
		recorder := &Recorder{}
		recorder.RecordPlan(hubKey, Plan{})
		recorder.RecordPlan(types.NamespacedName{Namespace: "minecraft", Name: "survival"}, Plan{})
		for i := range servers {
			status := v1alpha1.ServerStatus{Phase: v1alpha1.ServerPhase(phaseLabel.Values[i%len(phaseLabel.Values)])}
			server := hubServer(fmt.Sprint("hub-", i), status)
			cluster.WithObjects(server, proxyPod(types.UID(strconv.Itoa(i)), corev1.PodRunning))
			recorder.RecordPhase(server, phase.Input{Now: now}, phase.Decision{Next: status.Phase, Reason: server.Name})
		}
		collector := newCollector(t, cluster.Build())
		collector.Recorder = recorder
		lines, err := scrape(t, collector)
		if len(lines) != want || err != nil {
			t.Errorf("%d servers: %d series (error: %v), want %d", servers, len(lines), err, want)
		}
		for _, metric := range All() {
			if !slices.ContainsFunc(lines, regexp.MustCompile("^"+metric.Name+"(_count)?{").MatchString) {
				t.Errorf("%d servers: %s is declared but not collected", servers, metric.Name)
			}
		}
	}
}

func TestDeletedGroupLeavesNothingBehind(t *testing.T) {
	proxies := &v1alpha1.ProxyGroup{ObjectMeta: named("hub")}
	cluster := builder(t).WithObjects(hub(), proxies).Build()
	collector := newCollector(t, cluster)
	collector.Recorder.RecordPlan(hubKey, Plan{Floor: 1})
	collector.Recorder.RecordProxyDrain(hubKey, phase.DrainCompleted)
	for deleted, group := range []client.Object{hub(), proxies} {
		if err := errors.Join(cluster.Delete(t.Context(), group), collector.Recorder.Prune(t.Context(), cluster)); err != nil {
			t.Fatal(err)
		}
		if got, want := len(collector.Recorder.groups), 1-deleted; got != want {
			t.Errorf("%d records after the deletion of the %T, want %d", got, group, want)
		}
	}
	expect(t, collector, "hub")
}

func TestStandbyExportsOnlyThatItIsNoLeader(t *testing.T) {
	collector := newCollector(t, builder(t).WithObjects(hub()).Build())
	collector.Elected = make(chan struct{})
	expect(t, collector, "", `spawnery_manager_leader{version="1.2.3"} 0`)
}

func TestScrapeFailsIfCacheIsUnreadable(t *testing.T) {
	got, err := scrape(t, newCollector(t, builder(t).WithInterceptorFuncs(interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return errors.New("the cache has not synced")
		},
	}).Build()))
	if err == nil || !strings.Contains(err.Error(), "the cache has not synced") || len(got) > 0 {
		t.Errorf("scrape = %v, %v, want no series and the cache's error", got, err)
	}
}

func TestMeasuringServerAllocatesNothing(t *testing.T) {
	totals, server := newServerTotals(hub()), hubServer("hub-a", v1alpha1.ServerStatus{Phase: v1alpha1.ServerReady})
	if allocations := testing.AllocsPerRun(100, func() { totals.add(server, fakeSessions{}, now) }); allocations > 0 {
		t.Errorf("a scrape allocates %g times for each server, want 0", allocations)
	}
}

func TestExternalServersAndPanicsAreMeasured(t *testing.T) {
	external := func(name string, conditions ...metav1.Condition) *v1alpha1.ExternalServer {
		return &v1alpha1.ExternalServer{
			ObjectMeta: named(name), Spec: v1alpha1.ExternalServerSpec{MaxPlayers: 40},
			Status: v1alpha1.ExternalServerStatus{Conditions: conditions, Players: new(int32(3)), PodUID: name},
		}
	}
	ready := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue}
	collector := newCollector(t, builder(t).WithObjects(
		hub(), hubServer("a", v1alpha1.ServerStatus{PodUID: "panicked"}), hubServer("b", v1alpha1.ServerStatus{PodUID: "panicked"}),
		external("panicked", ready), external("hub"),
		external("broken", ready, metav1.Condition{Type: v1alpha1.ConditionJoinable, Status: metav1.ConditionFalse}),
		external("moved", metav1.Condition{Type: v1alpha1.ConditionAccepted, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNameTaken}),
	).Build())
	expect(t, collector, `externalserver_joinable|externalserver.*panicked|agent_panics.*`+nonZero,
		`spawnery_externalserver_joinable{group="panicked",namespace="minecraft"} 1`,
		`spawnery_externalserver_joinable{group="hub",namespace="minecraft"} 0`,
		`spawnery_externalserver_joinable{group="broken",namespace="minecraft"} 0`,
		`spawnery_externalserver_players{group="panicked",namespace="minecraft"} 3`,
		`spawnery_externalserver_seats{group="panicked",namespace="minecraft"} 40`,
		`spawnery_agent_panics{group="panicked",namespace="minecraft",role="external"} 2`,
		`spawnery_agent_panics{group="hub",namespace="minecraft",role="server"} 4`)
}
