// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"reflect"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

// reconcileServer reconciles a Server, unless the result is already known.
func (m *manager) reconcileServer(s *server) {
	recheck := s.steady.recheck
	if !s.isSteady() {
		recheck = m.decideServer(s)
	}
	// A phase change needs no requeue, because its cache update triggers the next reconcile.
	if recheck.After(m.w.now) {
		m.enqueueServerAt(s, recheck)
	}
}

// decideServer decides a Server's phase and applies the decision. It returns the time at which the
// Server must be reconciled again.
func (m *manager) decideServer(s *server) time.Time {
	life := observe.Lifecycle{
		Now:             m.w.now,
		Group:           s.group.cached,
		PodHash:         s.group.podHash,
		Agent:           m.Server(types.UID(s.cached.Status.PodUID)),
		Presence:        observe.PresenceOf(s.cached, m, proxyPods),
		LeaderSince:     m.leaderSince,
		StartupDeadline: startupDeadline,
		Node:            s.nodeState(),
	}
	life.Pod, life.PodGraceEnds = s.podState()
	d := phase.Decide(life.Input(s.cached))
	if d.Effects.Has(phase.Release) {
		m.release(s)
		return time.Time{}
	}
	if d.Effects.Has(phase.DeletePod) && s.pod != nil {
		m.deletePod(s)
	}
	status := life.BuildStatus(&s.cached.Status, d)
	// The player counts are left out of the status, because no decision reads them there.
	status.Players = nil
	status.PodUID = s.cached.Status.PodUID
	status.Conditions = failureConditions(&s.cached.Status, &d)
	podHash := s.cached.Spec.PodHash
	if p := s.pod; p != nil && p.inCache && status.PodUID == "" {
		status.PodUID = string(p.uid)
	}
	if d.Next == v1alpha1.ServerPending && life.Pod == phase.PodNotCreated && s.cached.DeletionTimestamp == nil {
		podHash = life.PodHash
		status.PodUID = string(s.ensurePod().uid)
	}
	m.updateServerStatus(s, &status, podHash, &d)
	s.recordSteady(&d)
	return d.Recheck
}

// failureConditions returns the Ready condition of a failed server. Its reason decides whether the
// server can return to service. No other condition affects a simulated server.
func failureConditions(previous *v1alpha1.ServerStatus, d *phase.Decision) []metav1.Condition {
	switch {
	case d.Next != v1alpha1.ServerFailed:
		return nil
	case previous.Phase == v1alpha1.ServerFailed:
		return previous.Conditions
	}
	return []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: d.Reason}}
}

// updateServerStatus writes the status if it changed. If the cache is stale, the write conflicts
// and is retried.
func (m *manager) updateServerStatus(s *server, status *v1alpha1.ServerStatus, podHash string, d *phase.Decision) {
	if reflect.DeepEqual(&s.cached.Status, status) && s.cached.Spec.PodHash == podHash {
		return
	}
	if s.stale() || s.stored == nil {
		m.enqueueServerAt(s, m.w.now.Add(result.StaleCacheDelay))
		return
	}
	previous := s.stored.Status.Phase
	s.write(func(object *v1alpha1.Server) {
		object.Status = *status
		object.Spec.PodHash = podHash
	})
	if previous != status.Phase {
		m.w.emit(&event{kind: phaseChanged, group: s.group, server: s, note: string(d.Next) + ". " + d.Note})
	}
}

// release removes a Server. It deletes the Server first, so that removing the finalizer removes the
// object.
func (m *manager) release(s *server) {
	if s.stored == nil {
		return
	}
	if s.stored.DeletionTimestamp == nil {
		s.delete()
	}
	if s.stale() {
		m.enqueueServerAt(s, m.w.now.Add(time.Second))
		return
	}
	m.w.emit(&event{kind: serverGone, group: s.group, server: s})
	s.put(nil)
}

// deletePod saves the world and then deletes the pod.
func (m *manager) deletePod(s *server) {
	p := s.pod
	switch {
	case p.deleting || p.gone:
		return
	case p.agent.connected && !p.saved:
		if !p.saving {
			p.saving = true
			m.w.after(m.w.latency.Save.draw(m.w.rng), func() {
				p.saved = true
				m.enqueueServer(s)
			})
		}
		return
	}
	m.w.emit(&event{kind: podDeleted, group: s.group, server: s})
	p.stop()
}
