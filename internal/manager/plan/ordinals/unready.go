// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// howToRetry tells the user what to do after a group has given up starting servers.
const howToRetry = "fix the cause, then edit the group or change the value of its " + v1alpha1.AnnotationRetry + " annotation"

// describeUnready describes each required ordinal that is not Ready, lowest first.
func describeUnready(in *Input) []string {
	var all []string
	for ordinal := range in.requiredOrdinals {
		if reason := describeOrdinal(in, ordinal); reason != "" {
			all = append(all, reason)
		}
	}
	return all
}

// describeOrdinal says why an ordinal is not Ready, or returns "".
func describeOrdinal(in *Input, ordinal int) string {
	switch servers := in.serversOf(ordinal); {
	case slices.ContainsFunc(servers, func(s model.Server) bool { return s.Phase == v1alpha1.ServerReady }):
		return ""
	case len(servers) > 0:
		return describeServer(in, &servers[0])
	}
	return describeMissing(in, ordinal)
}

// describeMissing describes an ordinal that has no Server.
func describeMissing(in *Input, ordinal int) string {
	gate, failedAt := in.gateFor(ordinal), cmp.Or(in.LastFailureAt, in.Worlds.record(ordinal).FailedAt)
	switch state := gate.State(); {
	case slices.Contains(in.PendingCreates, ordinal):
		return fmt.Sprintf("ordinal %d is being created", ordinal)
	case state == model.GateWaiting:
		return fmt.Sprintf("ordinal %d is waiting because a start failed at %s; next attempt at %s",
			ordinal, model.FormatTime(failedAt), model.FormatTime(gate.OpensAt()))
	case state == model.GateGivenUp:
		return fmt.Sprintf("ordinal %d is waiting because too many starts have failed, the last at %s; its claim is kept; %s",
			ordinal, model.FormatTime(failedAt), howToRetry)
	case in.Channel == model.ChannelDegraded:
		return fmt.Sprintf("ordinal %d is waiting until the agents are reachable again", ordinal)
	case in.InvalidSpec != "":
		return fmt.Sprintf("ordinal %d is waiting: %s", ordinal, in.InvalidSpec)
	}
	return fmt.Sprintf("ordinal %d is being created", ordinal)
}

// describeServer describes an ordinal whose Server is not Ready.
func describeServer(in *Input, s *model.Server) string {
	switch {
	case s.Phase == v1alpha1.ServerFailed:
		return describeFailed(in, s)
	case s.Leaving():
		return s.Name + " is being removed"
	case s.Pod == model.PodNameInUse:
		return fmt.Sprintf("%s, created at %s, is waiting because another pod uses its name; see the Server's Accepted condition for details",
			s.Name, model.FormatTime(s.CreatedAt))
	case s.Pod == model.PodClaimUnavailable:
		return fmt.Sprintf("%s, created at %s, is waiting for its claim; see the Server's Accepted condition for details",
			s.Name, model.FormatTime(s.CreatedAt))
	case s.StartHeld:
		return s.Name + " is held, because its start could damage its world; see the Server's Accepted condition for details"
	case s.Pod == model.PodAwaitsBackup:
		return s.Name + " is waiting for a Backup or a Restore; see the Server's Accepted condition for details"
	case s.Outage == model.OutageWaiting:
		return s.Name + " is waiting for a node that is not ready; see the Server's Ready condition for details"
	case s.StartedAt.IsZero() && s.Phase == v1alpha1.ServerStarting:
		return s.Name + " is not ready yet; see the Server's Ready condition for details"
	case s.StartedAt.IsZero():
		return s.Name + " is being created"
	}
	return fmt.Sprintf("%s has been starting since %s", s.Name, model.FormatTime(s.StartedAt))
}

func describeFailed(in *Input, s *model.Server) string {
	kept := fmt.Sprintf("%s failed at %s and is kept until %s, or until you delete the Server",
		s.Name, model.FormatTime(s.FailedAt), model.FormatTime(s.FailedAt.Add(in.Retention)))
	if in.backoffOf(s.Ordinal).Gate.State() == model.GateGivenUp {
		return kept + "; its claim is kept, but the Server will not be recreated automatically; " + howToRetry
	}
	if in.Worlds.sleep() {
		return kept + "; if the world should be awake, the Server is recreated with the same claim after the back-off"
	}
	return kept + "; the Server is then recreated with the same claim"
}
