// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// network holds the objects that determine where players can be moved.
type network struct {
	proxies   v1alpha1.ProxyGroupList
	groups    v1alpha1.ServerGroupList
	servers   v1alpha1.ServerList
	externals v1alpha1.ExternalServerList
}

// confirmDrains asks for a confirmation if the players of one of the servers have nowhere to go.
// The servers are drained one at a time.
func (o *operation) confirmDrains(ctx context.Context, drained ...v1alpha1.Server) error {
	if o.yes {
		return nil
	}
	var n network
	for _, list := range []client.ObjectList{&n.proxies, &n.groups, &n.servers} {
		if err := o.Client.List(ctx, list, client.InNamespace(o.Client.Namespace)); err != nil {
			return fmt.Errorf("counting the free seats: %w", err)
		}
	}
	if err := o.Client.List(ctx, &n.externals, client.InNamespace(o.Client.Namespace)); err != nil && !overview.CanOmit(overview.KindExternalServer, err) {
		return fmt.Errorf("counting the free seats: %w", err)
	}
	for i := range drained {
		if risk := n.drainRisk(&drained[i]); risk != "" {
			return o.confirm(ctx, risk)
		}
	}
	return nil
}

// drainRisk says why a drain may disconnect players. It returns "" if all of them have a free seat.
// The status does not show which proxy a player uses, so every ProxyGroup must have enough seats.
func (n *network) drainRisk(server *v1alpha1.Server) string {
	status := &server.Status
	affected, subject := int(ptr.Deref(status.Players, 0)), players(int(ptr.Deref(status.Players, 0)))
	if status.Players == nil && (status.Phase == v1alpha1.ServerReady || status.Phase == v1alpha1.ServerRetiring) {
		affected, subject = 1, "an unknown number of players"
	}
	for i := range n.proxies.Items {
		proxies := &n.proxies.Items[i]
		if proxies.Spec.NetworkRef != server.Spec.NetworkRef {
			continue
		}
		if free := n.freeSeats(proxies.Spec.Routing.Allowed(proxies.Spec.Routing.FallbackGroups), server.Name); free < affected {
			return fmt.Sprintf("%s has %s, and the fallback groups of %s have %s elsewhere. Players who get no seat within %d seconds are disconnected.",
				server.Name, subject, proxies.Name, english.Plural(free, "free seat", ""), status.DrainTimeoutSeconds)
		}
	}
	return ""
}

// freeSeats counts the seats in the groups that a proxy could send a player to now, except on one server.
func (n *network) freeSeats(groups []string, except string) int {
	playable := map[string]int32{}
	for i := range n.groups.Items {
		playable[n.groups.Items[i].Name] = n.groups.Items[i].Spec.PlayableSlots
	}
	free := n.freeExternalSeats(groups)
	for i := range n.servers.Items {
		server := &n.servers.Items[i]
		status, group := &server.Status, server.Spec.GroupRef.Name
		if server.Name == except || !slices.Contains(groups, group) || !isJoinable(server) {
			continue
		}
		seats := model.NewSeats(model.SeatLimits{
			Plugin: int(ptr.Deref(status.PlayableSlots, 0)), Group: int(playable[group]), Slots: int(ptr.Deref(status.Slots, 0)),
		})
		free += max(0, seats.Playable-int(*status.Players))
	}
	return free
}

func (n *network) freeExternalSeats(groups []string) int {
	var free int
	for i := range n.externals.Items {
		external := &n.externals.Items[i]
		ready := apimeta.IsStatusConditionTrue(external.Status.Conditions, v1alpha1.ConditionReady)
		if ready && external.Status.Players != nil && slices.Contains(groups, external.Name) {
			free += int(max(0, external.Spec.MaxPlayers-*external.Status.Players))
		}
	}
	return free
}

func isJoinable(server *v1alpha1.Server) bool {
	return isReady(server) && server.Spec.RetireReason == v1alpha1.RetireNone &&
		ptr.Deref(server.Status.JoinsOpen, true) && server.Status.Players != nil
}

// proxyRisk says why a restart of proxies may disconnect players, or returns "".
func proxyRisk(group *v1alpha1.ProxyGroup) string {
	connected := int(ptr.Deref(group.Status.ConnectedPlayers, 0))
	if connected == 0 || podspec.ProxyTransfer(group) == v1alpha1.TransferEnabled {
		return ""
	}
	return fmt.Sprintf("%s has %s, and does not transfer players to its new proxies (spec.update.transfer). "+
		"Players who stay on an old proxy for %d seconds are disconnected.", group.Name, players(connected), podspec.ProxyDrainSeconds(group))
}
