// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"cmp"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

const (
	usageMaintenance = "/cloud maintenance on [group or *] [reason], /cloud maintenance off [group]"
	usageQueue       = "/cloud queue on|off <group>"
	// wholeNetwork takes the place of a group. A reason needs it, because otherwise a misspelled
	// group would be read as a reason and close the whole network.
	wholeNetwork = "*"
)

func (c *ruleCommands) maintenance(caller Caller, arguments []string) Reply {
	change := &agentv1alpha1.RuleChange{Type: joinrules.Maintenance}
	if len(arguments) > 1 && arguments[1] != wholeNetwork {
		change.Group = arguments[1]
	}
	name := protocol.Plain(cmp.Or(change.GetGroup(), c.store.Settings().GetNetwork()))
	switch {
	case len(arguments) > 0 && arguments[0] == onWord:
		change.Reason = strings.Join(arguments[min(len(arguments), 2):], " ")
		return c.beginMaintenance(caller, change, name)
	case len(arguments) > 0 && arguments[0] == offWord && len(arguments) <= 2:
		return c.removeRule(caller, change, messages.Text(messages.CommandMaintenanceOff, name))
	}
	return usage(usageMaintenance)
}

func (c *ruleCommands) beginMaintenance(caller Caller, change *agentv1alpha1.RuleChange, name protocol.Text) Reply {
	group := change.GetGroup()
	if group != "" && !c.store.View().HasGroup(group) {
		return refuse(messages.CommandMaintenanceGroup, name)
	}
	if !permissions.BypassesMaintenance(c.grants, caller.Identity(), group) {
		return refuse(messages.CommandMaintenanceSelf, protocol.Plain(strings.TrimSuffix(permissions.MaintenanceBypass+"."+group, ".")))
	}
	return c.addRule(caller, change, messages.Text(messages.CommandMaintenanceOn, name), strings.TrimSpace("/cloud maintenance off "+group))
}

func (c *ruleCommands) queue(caller Caller, arguments []string) Reply {
	if len(arguments) != 2 {
		return usage(usageQueue)
	}
	change, name := &agentv1alpha1.RuleChange{Type: joinrules.Queue, Group: arguments[1]}, protocol.Plain(arguments[1])
	switch arguments[0] {
	case onWord:
		return c.addRule(caller, change, messages.Text(messages.CommandQueueOn, name), "/cloud queue off "+arguments[1])
	case offWord:
		return c.removeRule(caller, change, messages.Text(messages.CommandQueueOff, name))
	}
	return usage(usageQueue)
}

// suggestSwitch completes "on|off <group>".
func (c *ruleCommands) suggestSwitch(before []string) []string {
	switch len(before) {
	case 0:
		return []string{onWord, offWord}
	case 1:
		return directory.Names(c.store.Groups())
	}
	return nil
}

func (c *ruleCommands) suggestMaintenance(before []string) []string {
	if len(before) == 1 {
		return append(directory.Names(c.store.Groups()), wholeNetwork)
	}
	return c.suggestSwitch(before)
}
