// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// groupBoosts holds the unexpired boosts of a group, in the order in which they must be ended.
type groupBoosts struct {
	all []v1alpha1.ScaleBoost
	// added is the sum of replicas of the boosts of mode Add. It includes them even while a pin (a
	// boost of mode Exact) overrides them.
	added int
}

// readBoosts lists a group's boosts from the API server, so that a boost that was
// just created counts against the limits.
func (h *Handler) readBoosts(ctx context.Context, group *v1alpha1.ServerGroup) (groupBoosts, error) {
	var list v1alpha1.ScaleBoostList
	if err := h.Live.List(ctx, &list, client.InNamespace(group.Namespace)); err != nil {
		return groupBoosts{}, fmt.Errorf("list the boosts of group %s: %w", group.Name, err)
	}
	current := groupBoosts{all: observe.ActiveBoosts(list.Items, group.Name, h.Clock.Now())}
	for _, boost := range current.all {
		if boost.Spec.Mode != v1alpha1.BoostExact {
			current.added += int(ptr.Deref(boost.Spec.Replicas, 0))
		}
	}
	return current, nil
}

// limitsOf returns what every new boost of the group is checked against.
func (b groupBoosts) limitsOf(group *v1alpha1.ServerGroup) requestrules.Group {
	return requestrules.Group{
		Name: group.Name, Size: sizeOf(group), Boosted: b.added,
		Min: int(ptr.Deref(group.Spec.Scaling.MinReplicas, 0)), Max: int(group.Spec.Scaling.MaxReplicas),
	}
}

// byPlugins returns two lists: the boosts that the plugins of any server in the sender's group
// created, and the boosts that the sender itself created.
func (b groupBoosts) byPlugins(sender serverInfo) ([]v1alpha1.ScaleBoost, []v1alpha1.ScaleBoost) {
	var all, own []v1alpha1.ScaleBoost
	for _, boost := range b.all {
		creator := boost.Labels[naming.LabelServer]
		if creator == "" || !podspec.BoostBelongsTo(&boost, &sender.group) {
			continue
		}
		all = append(all, boost)
		if creator == sender.server.Name {
			own = append(own, boost)
		}
	}
	return all, own
}

// addBoost creates a boost for a plugin. Its name is derived from the request, so a repeated
// request finds the existing boost, even after a leader change.
func (h *Handler) addBoost(ctx context.Context, sender serverInfo, body *agentv1alpha1.AddBoost) (*agentv1alpha1.PluginResponse, error) {
	current, err := h.readBoosts(ctx, &sender.group)
	if err != nil {
		return nil, err
	}
	byPlugins, own := current.byPlugins(sender)
	name := boostName(&sender.group, sender.server.Status.PodUID, sender.id)
	if at := slices.IndexFunc(own, func(boost v1alpha1.ScaleBoost) bool { return boost.Name == name }); at >= 0 {
		return boostsResponse(own[at : at+1]), nil
	}
	wanted := requestrules.Boost{Server: sender.server.Name, Replicas: int(body.GetReplicas()), Duration: time.Duration(body.GetSeconds()) * time.Second}
	limits := current.limitsOf(&sender.group)
	limits.CreatedByServers, limits.CreatedByRequester = len(byPlugins), len(own)
	until, denial := wanted.Admit(limits, h.Clock.Now())
	if denial != nil {
		return h.deny(ctx, sender, moreServers(wanted.Replicas), denial), nil
	}
	boost := podspec.BuildBoost(&sender.group, name, body.GetReplicas(), until)
	boost.Labels[naming.LabelServer] = sender.server.Name
	note := fmt.Sprintf("a plugin of server %s requested %s until %s", sender.server.Name, moreServers(wanted.Replicas), model.FormatTime(until))
	if err := h.createBoost(ctx, &sender.group, boost, note); err != nil {
		return nil, err
	}
	return boostsResponse([]v1alpha1.ScaleBoost{*boost}), nil
}

// createBoost creates a boost and records an event, unless an earlier attempt has created it.
func (h *Handler) createBoost(ctx context.Context, group *v1alpha1.ServerGroup, boost *v1alpha1.ScaleBoost, note string) error {
	outcome, err := kube.CreateChild(ctx, h.Client, h.Live, boost)
	switch {
	case err != nil:
		return err
	case outcome == kube.NameTaken:
		return fmt.Errorf("boost %s exists and does not belong to group %s", boost.Name, group.Name)
	case outcome == kube.Created:
		boostAddedEvent.Record(ctx, h.Events, group, boost, note)
	}
	return nil
}

// boostName returns a name that is unique to one request from one pod.
func boostName(group *v1alpha1.ServerGroup, podUID, requestID string) string {
	return group.Name + "-" + naming.ShortDigest(podUID+"/"+requestID)
}

func (h *Handler) listBoosts(ctx context.Context, sender serverInfo) (*agentv1alpha1.PluginResponse, error) {
	current, err := h.readBoosts(ctx, &sender.group)
	if err != nil {
		return nil, err
	}
	_, own := current.byPlugins(sender)
	return boostsResponse(own), nil
}

// endBoost deletes a boost. A server may only delete the boosts that it created.
func (h *Handler) endBoost(ctx context.Context, sender serverInfo, name string) (*agentv1alpha1.PluginResponse, error) {
	current, err := h.readBoosts(ctx, &sender.group)
	if err != nil {
		return nil, err
	}
	_, own := current.byPlugins(sender)
	at := slices.IndexFunc(own, func(boost v1alpha1.ScaleBoost) bool { return boost.Name == name })
	if at < 0 {
		return newResponse(agentv1alpha1.Result_RESULT_NOT_FOUND, fmt.Sprintf("server %s has no active boost named %q", sender.server.Name, name)), nil
	}
	boost := own[at]
	if err := kube.DeleteChild(ctx, h.Client, &boost); err != nil {
		return nil, err
	}
	boostEndedEvent.Record(ctx, h.Events, &sender.group, &boost, fmt.Sprintf("a plugin of server %s ended this boost", sender.server.Name))
	return boostsResponse(slices.Delete(own, at, at+1)), nil
}

func boostsResponse(list []v1alpha1.ScaleBoost) *agentv1alpha1.PluginResponse {
	return &agentv1alpha1.PluginResponse{Result: agentv1alpha1.Result_RESULT_DONE, Boosts: boostsToProto(list)}
}

func boostsToProto(list []v1alpha1.ScaleBoost) []*agentv1alpha1.OwnBoost {
	var converted []*agentv1alpha1.OwnBoost
	for i := range list {
		boost := &agentv1alpha1.OwnBoost{Name: list[i].Name, Replicas: ptr.Deref(list[i].Spec.Replicas, 0)}
		if expires := list[i].Spec.ExpiresAt; expires != nil {
			boost.ExpiresAt = timestamppb.New(expires.Time)
		}
		converted = append(converted, boost)
	}
	return converted
}

func moreServers(n int) string { return english.Plural(n, "more server", "more servers") }
