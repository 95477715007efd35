// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"strconv"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const (
	resetWord = "reset"
	forWord   = "for"
)

// Usage texts.
const (
	usageScale    = "/cloud scale <group> <servers> [for <duration, such as 90m or 2d>], /cloud scale <group> reset"
	usageStart    = "/cloud start <group> <servers> [for <duration, such as 90m or 2d>]"
	usageStop     = "/cloud stop <group>"
	usageRetire   = "/cloud retire <server>"
	usageUnretire = "/cloud unretire <server>"
)

// scaleCommands change the size of groups and retire servers.
type scaleCommands struct {
	store   *directory.Store
	manager Manager
}

// scale pins a group, which fixes its number of servers, or removes the pin.
func (c *scaleCommands) scale(caller Caller, arguments []string) Reply {
	if len(arguments) == 2 && arguments[1] == resetWord {
		request := &agentv1alpha1.CommandRequest_ResetGroup{ResetGroup: &agentv1alpha1.GroupName{Group: arguments[0]}}
		return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: request}, formatEndedBoosts(arguments[0]))
	}
	spec, ok := parseScaleArguments(arguments)
	if !ok {
		return usage(usageScale)
	}
	return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_ScaleGroup{ScaleGroup: spec}},
		func(response *agentv1alpha1.CommandResponse) []protocol.Text {
			return formatCreatedBoost(messages.CommandScaled, spec, response, "/cloud scale "+spec.GetGroup()+" "+resetWord)
		})
}

// start requests a boost, which temporarily raises the minimum size of a group.
func (c *scaleCommands) start(caller Caller, arguments []string) Reply {
	spec, ok := parseScaleArguments(arguments)
	if !ok {
		return usage(usageStart)
	}
	return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_StartServers{StartServers: spec}},
		func(response *agentv1alpha1.CommandResponse) []protocol.Text {
			return formatCreatedBoost(messages.CommandStarted, spec, response, "/cloud stop "+spec.GetGroup())
		})
}

// stop ends the boosts of a group.
func (c *scaleCommands) stop(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage(usageStop)
	}
	request := &agentv1alpha1.CommandRequest_StopBoosts{StopBoosts: &agentv1alpha1.GroupName{Group: arguments[0]}}
	return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: request}, formatEndedBoosts(arguments[0]))
}

// parseScaleArguments parses "<group> <servers> [for <duration>]".
func parseScaleArguments(arguments []string) (*agentv1alpha1.ScaleGroup, bool) {
	if len(arguments) != 2 && (len(arguments) != 4 || arguments[2] != forWord) {
		return nil, false
	}
	replicas, err := strconv.ParseInt(arguments[1], 10, 32)
	if err != nil {
		return nil, false
	}
	spec := &agentv1alpha1.ScaleGroup{Group: arguments[0], Replicas: int32(replicas)}
	if len(arguments) == 4 {
		length, ok := requestrules.ParseDuration(arguments[3])
		if !ok {
			return nil, false
		}
		spec.Seconds = int64(length / time.Second)
	}
	return spec, true
}

// formatCreatedBoost describes a new boost: its effect, its expiry and the command that ends it.
func formatCreatedBoost(key messages.Key, spec *agentv1alpha1.ScaleGroup, response *agentv1alpha1.CommandResponse, undoCommand string) []protocol.Text {
	var boost *agentv1alpha1.OwnBoost
	if boosts := response.GetBoosts(); len(boosts) > 0 {
		boost = boosts[0]
	}
	lines := []protocol.Text{
		messages.Text(key, protocol.Plain(spec.GetGroup()), number(int(spec.GetReplicas())), formatTime(boost.GetExpiresAt().AsTime())),
		messages.Text(messages.CommandBoostCreated, protocol.Plain(boost.GetName()), clickable(undoCommand)),
	}
	return appendEffect(lines, response)
}

// appendEffect adds the manager's description of what a change of boosts does to the group.
func appendEffect(lines []protocol.Text, response *agentv1alpha1.CommandResponse) []protocol.Text {
	if response.GetDetail() == "" {
		return lines
	}
	return append(lines, protocol.Plain(sentence(response.GetDetail())))
}

// formatEndedBoosts returns a formatter that lists the deleted and the kept boosts of a group.
func formatEndedBoosts(group string) func(*agentv1alpha1.CommandResponse) []protocol.Text {
	return func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		var lines []protocol.Text
		for _, boost := range response.GetBoosts() {
			lines = append(lines, messages.Text(messages.CommandBoostEnded, protocol.Plain(boost.GetName()), protocol.Plain(group)))
		}
		if len(lines) == 0 {
			lines = append(lines, messages.Text(messages.CommandBoostNone, protocol.Plain(group)))
		}
		for _, name := range response.GetByHand() {
			lines = append(lines, messages.Text(messages.CommandBoostManual, protocol.Plain(name), clickable("kubectl delete scaleboost "+name)))
		}
		return appendEffect(lines, response)
	}
}

func (c *scaleCommands) retire(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage(usageRetire)
	}
	request := &agentv1alpha1.CommandRequest_RetireServer{RetireServer: &agentv1alpha1.ServerName{Server: arguments[0]}}
	return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: request}, formatDetailOr(
		messages.Text(messages.CommandRetired, protocol.Plain(arguments[0]), clickable("/cloud unretire "+arguments[0]))))
}

func (c *scaleCommands) unretire(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage(usageUnretire)
	}
	request := &agentv1alpha1.CommandRequest_UnretireServer{UnretireServer: &agentv1alpha1.ServerName{Server: arguments[0]}}
	return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: request}, formatDetailOr(messages.Text(messages.CommandUnretired, protocol.Plain(arguments[0]))))
}

// formatDetailOr returns a formatter that shows the Detail field of the manager's response, or line
// if that field is empty.
func formatDetailOr(line protocol.Text) func(*agentv1alpha1.CommandResponse) []protocol.Text {
	return func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		if response.GetDetail() != "" {
			return []protocol.Text{protocol.Plain(sentence(response.GetDetail()))}
		}
		return []protocol.Text{line}
	}
}

func (c *scaleCommands) suggestScale(before []string) []string {
	if len(before) == 1 {
		return []string{"0", "1", "2", "3", resetWord}
	}
	return c.suggestStart(before)
}

func (c *scaleCommands) suggestStart(before []string) []string {
	switch len(before) {
	case 0:
		return directory.Names(c.store.Groups())
	case 1:
		return []string{"1", "2", "3"}
	case 2:
		if before[1] != resetWord {
			return []string{forWord}
		}
	case 3:
		if before[2] == forWord {
			return []string{"30m", "1h", "2h", "1d"}
		}
	}
	return nil
}
