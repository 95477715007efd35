// SPDX-License-Identifier: Apache-2.0

// Package worlds observes the worlds of a Persistent ServerGroup once in each reconcile, and reports on
// their claims, losses, assignments, sleep and restarts.
package worlds

import (
	"context"
	"errors"
	"sort"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// maxListedServers is the maximum number of servers that a message lists by name.
const maxListedServers = 5

// Sessions is the part of the session store that says who wants a world.
type Sessions interface {
	Server(pod types.UID) sessions.ServerState
	AwaitedWorlds(group types.NamespacedName) []string
}

// Observer reads the state of a group's worlds.
type Observer struct {
	Client client.Reader
	// Live is an uncached reader.
	Live        client.Reader
	Sessions    Sessions
	Assignments kube.Assignments
}

// Members is a group with its Servers and pods. Its objects share memory with the cache.
type Members struct {
	Now   time.Time
	Group *v1alpha1.ServerGroup
	// HasNetwork is false without an accepted Network. Every server then counts as current.
	HasNetwork bool
	// Objects and Servers describe the same Servers, sorted by name. Observe completes Servers.
	Objects []*v1alpha1.Server
	Servers []model.Server
	Pods    map[types.UID]*corev1.Pod
}

// Find returns both descriptions of a Server, or nil.
func (m *Members) Find(name string) (*v1alpha1.Server, *model.Server) {
	at := sort.Search(len(m.Objects), func(i int) bool { return m.Objects[i].Name >= name })
	if at == len(m.Objects) || m.Objects[at].Name != name {
		return nil, nil
	}
	return m.Objects[at], &m.Servers[at]
}

// State is what one reconcile knows about a group's worlds.
type State struct {
	Members

	// Worlds is sorted by ordinal, and has every ordinal below replicas.
	Worlds []claims.World

	survey *claims.Survey
	claims ordinals.Claims
	pool   claims.Pool
	// records has those of the status by ordinal, and covers at least replicas.
	records []losses.Record
	// liveClaims is nil unless a claim seems to be gone.
	liveClaims map[string]*corev1.PersistentVolumeClaim
	// assignmentsKnown is false while the manager cannot read that kind.
	assignmentsKnown bool
	sleep            plan.Sleep
	proxyGroups      []v1alpha1.ProxyGroup
	// restarts is nil if the schedule is unset or invalid.
	restarts        *cron.Schedule
	invalidRestarts error
}

// Observe reads the state of a group's worlds.
func (r Observer) Observe(ctx context.Context, members Members) (*State, error) {
	survey, err := r.survey(ctx, members)
	if err != nil {
		return nil, err
	}
	s := &State{Members: members, Worlds: survey.Worlds(), survey: survey, pool: survey.Pool(), assignmentsKnown: r.Assignments.Available()}
	s.checkPrivacy()
	if restart := &s.Group.Spec.ScheduledRestart; restart.Schedule != "" {
		s.restarts, s.invalidRestarts = cron.Parse(restart.Schedule, restart.TimeZone)
	}
	return s, errors.Join(r.observeClaims(ctx, s), r.observeSleep(ctx, s), r.observeRecords(ctx, s))
}

// Fill adds the worlds to the input of the plan.
func (s *State) Fill(in *plan.Input) {
	in.Claims, in.Sleep, in.Schedules.Restart = s.claims, s.sleep, s.restarts
	in.ClaimStates = make([]v1alpha1.WorldClaimState, len(s.Worlds))
	for i := range s.Worlds {
		in.ClaimStates[i] = s.ClaimState(&s.Worlds[i])
	}
	if !s.HasNetwork {
		in.Schedules.Blocker = "Network " + s.Group.Spec.NetworkRef.Name + " is missing or not accepted"
	}
}

// Report adds the worlds to a status. outcome is that of the plan's actions.
func (s *State) Report(conditions *status.Conditions, built *v1alpha1.ServerGroupStatus, decided plan.Plan, outcome result.Outcome) {
	s.reportRestarts(conditions, decided)
	s.reportSleep(conditions, decided)
	s.reportPool(conditions)
	built.Integrity = s.reportLosses(conditions, decided.Losses)
	built.ScheduledRestart = s.restartStatus(decided, outcome)
	s.recordDeferral(built, decided)
	built.Worlds, built.SleepingReplicas = decided.Worlds.Status, decided.Worlds.Sleeping
}
