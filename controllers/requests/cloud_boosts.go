// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/manager/boosteffect"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// sizeOf returns Fixed for a Persistent group, and Scaled for a group that scales
// with its players.
func sizeOf(group *v1alpha1.ServerGroup) requestrules.Size {
	if group.Spec.Type == v1alpha1.GroupPersistent {
		return requestrules.Fixed
	}
	return requestrules.Scaled
}

// boostsByCreator holds the unexpired boosts of a group by their creator.
type boostsByCreator struct {
	groupBoosts

	// byOperator are the boosts that the operator created, for plugins, for staff or on a schedule.
	byOperator []v1alpha1.ScaleBoost
	// byStaff are the boosts in byOperator that staff requested with /cloud.
	byStaff []v1alpha1.ScaleBoost
	// byUsers are all other boosts, such as those that a user created with kubectl.
	byUsers []v1alpha1.ScaleBoost
	// effect describes a change of these boosts.
	effect boosteffect.Group
}

func (h *Handler) readBoostsByCreator(ctx context.Context, group *v1alpha1.ServerGroup) (boostsByCreator, error) {
	current, err := h.readBoosts(ctx, group)
	if err != nil {
		return boostsByCreator{}, err
	}
	sorted := boostsByCreator{groupBoosts: current, effect: boosteffect.Group{Now: h.Clock.Now(), Object: group, FormatTime: formatEnd}}
	for _, boost := range current.all {
		switch {
		case boost.Labels[naming.LabelManagedBy] != naming.ManagedBy || !podspec.BoostBelongsTo(&boost, group):
			sorted.byUsers = append(sorted.byUsers, boost)
			continue
		case boost.Labels[naming.LabelServer] == "" && boost.Labels[naming.LabelSchedule] == "":
			sorted.byStaff = append(sorted.byStaff, boost)
		}
		sorted.byOperator = append(sorted.byOperator, boost)
	}
	err = sorted.effect.ReadServers(ctx, h.Client)
	return sorted, err
}

// formatEnd formats a time like the lines that a proxy adds to the answer.
func formatEnd(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 MST") }

// without returns the group's boosts, except for the given ones.
func (b *boostsByCreator) without(excluded ...v1alpha1.ScaleBoost) []v1alpha1.ScaleBoost {
	return slices.DeleteFunc(slices.Clone(b.all), func(boost v1alpha1.ScaleBoost) bool {
		return slices.ContainsFunc(excluded, func(other v1alpha1.ScaleBoost) bool { return other.Name == boost.Name })
	})
}

// createdResponse returns the response to the request that has created a boost.
func (b *boostsByCreator) createdResponse(boost *v1alpha1.ScaleBoost) *agentv1alpha1.CommandResponse {
	response := cloudBoostsResponse([]v1alpha1.ScaleBoost{*boost})
	response.Detail = strings.Join(b.effect.Created(boost, b.without(*boost)), " ")
	return response
}

// boostForStaff creates a ScaleBoost of the given mode for a /cloud request. Its name is derived
// from the request, so a repeated request finds the existing boost, even after a leader change.
func (h *Handler) boostForStaff(
	ctx context.Context, sender staffRequest, body *agentv1alpha1.ScaleGroup, mode v1alpha1.BoostMode,
) (*agentv1alpha1.CommandResponse, error) {
	group, notFound, err := h.readGroup(ctx, sender, body.GetGroup())
	if err != nil || notFound != nil {
		return notFound, err
	}
	current, err := h.readBoostsByCreator(ctx, group)
	if err != nil {
		return nil, err
	}
	name := boostName(group, string(sender.Proxy.UID), sender.Cloud.GetId())
	if at := slices.IndexFunc(current.byOperator, func(boost v1alpha1.ScaleBoost) bool { return boost.Name == name }); at >= 0 {
		return current.createdResponse(&current.byOperator[at]), nil
	}
	limits := current.limitsOf(group)
	limits.CreatedByStaff = len(current.byStaff)
	description, until, denial := admit(body, mode, limits, h.Clock.Now())
	if denial != nil {
		return h.denyStaff(ctx, sender, group, description, denial), nil
	}
	boost := podspec.BuildBoost(group, name, body.GetReplicas(), until)
	boost.Spec.Mode = mode
	note := fmt.Sprintf("%s requested %s in the game, until %s", sender.displayName(), description, model.FormatTime(until))
	if err := h.createBoost(ctx, group, boost, note); err != nil {
		return nil, err
	}
	return current.createdResponse(boost), nil
}

// admit checks a boost against the limits. It returns a description of the request, the boost's
// expiry time, and a denial if the boost is not allowed.
func admit(body *agentv1alpha1.ScaleGroup, mode v1alpha1.BoostMode, group requestrules.Group, now time.Time) (string, time.Time, *requestrules.Denial) {
	// Clamp to avoid overflowing time.Duration. The limits reject the clamped values too.
	seconds := max(-1, min(body.GetSeconds(), math.MaxInt64/int64(time.Second)))
	replicas, duration := int(body.GetReplicas()), time.Duration(seconds)*time.Second
	if mode == v1alpha1.BoostExact {
		until, denial := requestrules.Pin{Replicas: replicas, Duration: duration}.Admit(group, now)
		return "exactly " + english.Plural(replicas, "server", ""), until, denial
	}
	until, denial := requestrules.Boost{Replicas: replicas, Duration: duration}.Admit(group, now)
	return moreServers(replicas), until, denial
}

// endBoostsForStaff deletes the group's boosts that the operator created. An empty mode matches both
// modes. The response also lists the users' boosts, which are kept.
func (h *Handler) endBoostsForStaff(ctx context.Context, sender staffRequest, name string, mode v1alpha1.BoostMode) (*agentv1alpha1.CommandResponse, error) {
	group, notFound, err := h.readGroup(ctx, sender, name)
	if err != nil || notFound != nil {
		return notFound, err
	}
	current, err := h.readBoostsByCreator(ctx, group)
	if err != nil {
		return nil, err
	}
	otherMode := func(boost v1alpha1.ScaleBoost) bool { return mode != "" && boost.Spec.Mode != mode }
	toDelete := slices.DeleteFunc(current.byOperator, otherMode)
	for i := range toDelete {
		if err := kube.DeleteChild(ctx, h.Client, &toDelete[i]); err != nil {
			// Deleting the next pin could make this boost take effect.
			return nil, err
		}
		boostEndedEvent.Record(ctx, h.Events, group, &toDelete[i], sender.displayName()+" ended this boost in the game")
	}
	response := cloudBoostsResponse(toDelete)
	if group.IsEphemeral() {
		response.Detail = strings.Join(current.effect.Ended(current.without(toDelete...)), " ")
	}
	for _, boost := range slices.DeleteFunc(current.byUsers, otherMode) {
		response.ByHand = append(response.ByHand, boost.Name)
	}
	return response, nil
}

func cloudBoostsResponse(list []v1alpha1.ScaleBoost) *agentv1alpha1.CommandResponse {
	return &agentv1alpha1.CommandResponse{Result: agentv1alpha1.Result_RESULT_DONE, Boosts: boostsToProto(list)}
}
