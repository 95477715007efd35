// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=scaleboosts,verbs=create;delete

// scheduledBoosts is the state of spec.scaling.schedules after the boosts were written.
type scheduledBoosts struct {
	statuses []v1alpha1.BoostScheduleStatus
	// invalid and refused hold the messages for the condition.
	invalid, refused []string
}

// boostRefusals holds the failed writes of a group's boosts, by the name of the boost.
type boostRefusals map[string]boostRefusal

type boostRefusal struct {
	message string
	retryAt time.Time
}

// observeBoosts lists the group's boosts. If the cache lacks the boost of an open window, it asks the
// API server, so that a boost that was just created is not taken for one that was ended.
func (r *Reconciler) observeBoosts(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	objects, err := kube.ListBoosts(ctx, r.Client, group.Namespace, group.Name)
	if err != nil {
		return err
	}
	for _, entry := range group.Status.BoostSchedules {
		if entry.BoostName == "" || slices.ContainsFunc(objects, func(b v1alpha1.ScaleBoost) bool { return b.Name == entry.BoostName }) {
			continue
		}
		var boost v1alpha1.ScaleBoost
		switch err := r.Live.Get(ctx, client.ObjectKey{Namespace: group.Namespace, Name: entry.BoostName}, &boost); {
		case err == nil && boost.Spec.GroupRef.Name == group.Name:
			objects = append(objects, boost)
		case client.IgnoreNotFound(err) != nil:
			return fmt.Errorf("read boost %s: %w", entry.BoostName, err)
		}
	}
	observed.boostObjects = objects
	return nil
}

// reconcileBoosts writes the boosts of the group's schedules, and sets the effect of all boosts. It
// runs before the group is sized. Otherwise the floor would drop or double for a moment whenever one
// boost follows another.
func (r *Reconciler) reconcileBoosts(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) {
	w := boostWriter{r: r, group: group, observed: observed, active: observe.BoostsOfGroup(group, observed.boostObjects)}
	w.earlier, _ = r.boostRefusals.Get(group.UID)
	decided := plan.DecideBoosts(observed.now, group, w.active)
	w.delete(ctx, decided.Delete, "spec.scaling.schedules no longer asks for this boost")
	for _, entry := range decided.Entries {
		if entry.Invalid != nil {
			observed.scheduled.invalid = append(observed.scheduled.invalid, entry.Invalid.Error())
		}
		if entry.Create != nil && w.create(ctx, entry.Create.Boost) {
			entry.Status = entry.Create.Status
			w.delete(ctx, entry.Create.Replaces, "boost "+entry.Create.Name+" replaces this boost")
		}
		observed.scheduled.statuses = append(observed.scheduled.statuses, entry.Status)
	}
	if len(w.refusals)+len(w.earlier) > 0 {
		r.boostRefusals.Set(group.UID, w.refusals)
	}
	observed.boosts = boosts.EffectAt(observed.now, group.Spec.Type, w.active)
}

// boostWriter creates and deletes the scheduled boosts in one reconcile.
type boostWriter struct {
	r        *Reconciler
	group    *v1alpha1.ServerGroup
	observed *observation
	// active holds the boosts that count for the size of the group.
	active []boosts.Boost
	// earlier holds the refusals of the previous reconcile, and refusals those of this one.
	earlier, refusals boostRefusals
}

// create reports whether the boost exists afterwards.
func (w *boostWriter) create(ctx context.Context, wanted boosts.Boost) bool {
	exists := w.attempt(wanted, func() error {
		boost := podspec.BuildBoost(w.group, wanted.Name, int32(wanted.Replicas), wanted.ExpiresAt)
		boost.Labels[podspec.LabelSchedule] = wanted.Schedule
		created, err := w.createOrFind(ctx, boost)
		if created {
			boostAddedEvent.Record(ctx, w.r.Events, w.group, boost, fmt.Sprintf("schedule %s adds %s until %s",
				wanted.Schedule, english.Plural(wanted.Replicas, "server", ""), model.FormatTime(wanted.ExpiresAt)))
		}
		return err
	})
	if exists {
		w.drop(wanted.Name)
		w.active = append(w.active, wanted)
	}
	return exists
}

// createOrFind returns false and no error if the group already has the boost.
func (w *boostWriter) createOrFind(ctx context.Context, boost *v1alpha1.ScaleBoost) (bool, error) {
	err := w.r.Client.Create(ctx, boost)
	if !apierrors.IsAlreadyExists(err) {
		return err == nil, kube.Wrap(err, "its boost could not be created")
	}
	// The read needs an empty object, because it would keep the fields that the existing boost lacks.
	var existing v1alpha1.ScaleBoost
	if err := w.r.Live.Get(ctx, client.ObjectKeyFromObject(boost), &existing); err != nil {
		return false, fmt.Errorf("read boost %s: %w", boost.Name, err)
	}
	if !podspec.BoostBelongsTo(&existing, w.group) {
		return false, errors.New("boost " + boost.Name + " exists and does not belong to this group; delete it")
	}
	return false, nil
}

// delete ends boosts. They stop counting even if the API server refuses the deletion.
func (w *boostWriter) delete(ctx context.Context, obsolete []boosts.Boost, note string) {
	for _, boost := range obsolete {
		w.drop(boost.Name)
		objects := w.observed.boostObjects
		object := &objects[slices.IndexFunc(objects, func(b v1alpha1.ScaleBoost) bool { return b.Name == boost.Name })]
		if w.attempt(boost, func() error { return kube.DeleteChild(ctx, w.r.Client, object) }) {
			boostEndedEvent.Record(ctx, w.r.Events, w.group, object, note)
		}
	}
}

func (w *boostWriter) drop(name string) {
	w.active = slices.DeleteFunc(w.active, func(b boosts.Boost) bool { return b.Name == name })
}

// attempt runs a write and reports whether it succeeded. A failure goes into the condition and is
// retried after a delay. It does not fail the reconcile, so the group keeps scaling with its players.
func (w *boostWriter) attempt(boost boosts.Boost, write func() error) bool {
	refusal, now := w.earlier[boost.Name], w.observed.now
	if !now.Before(refusal.retryAt) {
		err := write()
		if err == nil {
			return true
		}
		refusal = boostRefusal{fmt.Sprintf("schedule %s: %v", boost.Schedule, err), now.Add(kube.RejectedRetryDelay)}
	}
	if w.refusals == nil {
		w.refusals = boostRefusals{}
	}
	w.refusals[boost.Name] = refusal
	w.observed.scheduled.refused = append(w.observed.scheduled.refused, refusal.message)
	return false
}

// reportBoostSchedules sets the condition BoostsScheduled, if the group has schedules.
func reportBoostSchedules(conditions *status.Conditions, scheduled scheduledBoosts) {
	problems := strings.Join(slices.Concat(scheduled.invalid, scheduled.refused), ". ")
	switch {
	case len(scheduled.invalid) > 0:
		conditions.False(v1alpha1.ConditionBoostsScheduled, v1alpha1.ReasonInvalidSchedule, problems)
	case len(scheduled.refused) > 0:
		conditions.False(v1alpha1.ConditionBoostsScheduled, v1alpha1.ReasonBoostRefused, fmt.Sprintf(
			"%s. Check the namespace's quotas and admission policies for ScaleBoosts. The operator tries again every %s", problems, kube.RejectedRetryDelay))
	case len(scheduled.statuses) > 0:
		next := slices.MinFunc(scheduled.statuses, func(a, b v1alpha1.BoostScheduleStatus) int {
			return model.FromAPITime(a.NextScheduleTime).Compare(model.FromAPITime(b.NextScheduleTime))
		})
		conditions.True(v1alpha1.ConditionBoostsScheduled, v1alpha1.ReasonScheduled,
			fmt.Sprintf("the next window opens at %s, for schedule %s", model.FormatTime(model.FromAPITime(next.NextScheduleTime)), next.Name))
	}
}
