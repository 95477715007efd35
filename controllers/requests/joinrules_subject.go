// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"errors"
	"fmt"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// parseSubject returns the subject of a request, or an error for the player who sent it.
func parseSubject(change *agentv1alpha1.RuleChange) (joinrules.Subject, error) {
	subject := joinrules.Subject{Kind: joinrules.APIType(change.GetType())}
	switch subject.Kind {
	case v1alpha1.JoinRuleBan, v1alpha1.JoinRuleAllow:
		if subject.Entry = change.GetPlayer(); !joinrules.IsPlayer(subject.Entry) {
			return subject, joinrules.ErrNotPlayer
		}
	case v1alpha1.JoinRuleBanAddress:
		prefix, err := iprange.Parse(change.GetAddress())
		if err != nil {
			return subject, fmt.Errorf("%q %w", change.GetAddress(), err)
		}
		subject.Entry = iprange.Format(prefix)
	case v1alpha1.JoinRuleMaintenance:
		subject.Group = change.GetGroup()
	case v1alpha1.JoinRuleQueue:
		if subject.Group = change.GetGroup(); subject.Group == "" {
			return subject, errors.New("a queue needs a group")
		}
	case v1alpha1.JoinRuleAllowlistOnly:
	case "", v1alpha1.JoinRuleBanName, v1alpha1.JoinRuleAllowName:
		return subject, errors.New(unsupportedRequest)
	}
	return subject, nil
}

// ruleName returns a name that is unique to one request from one proxy, such as ban-w7xwkmhw3l. It
// leaves out the player, because logs and bug reports contain the names of objects.
func ruleName(subject joinrules.Subject, sender staffRequest) string {
	prefix := strings.ToLower(strings.TrimSuffix(string(subject.Kind)+"-"+subject.Group, "-"))
	return prefix + "-" + naming.ShortDigest(string(sender.Proxy.UID)+"/"+sender.Cloud.GetId())
}
