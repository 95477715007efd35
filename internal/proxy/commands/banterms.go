// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"regexp"
	"strings"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

// foreverWord is the duration of a permanent ban. After it, the reason may contain any word.
const foreverWord = "forever"

// durationLike matches what staff may mean as a duration, also in forms that a ban does not accept.
var durationLike = regexp.MustCompile(`(?i)\b(\d+([.,]\d+)? ?(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?|mo|months?|y|years?))+\b`)

// parseBanTerms reads the duration and the reason that follow the first argument. It returns a
// refusal if a typing error or a duration in another place would make the ban permanent.
func parseBanTerms(change *agentv1alpha1.RuleChange, arguments []string, syntax string) *Reply {
	rest := arguments[1:]
	switch {
	case len(rest) == 0:
	case strings.EqualFold(rest[0], foreverWord):
		rest = rest[1:]
	case '0' <= rest[0][0] && rest[0][0] <= '9':
		length, ok := requestrules.ParseDuration(rest[0])
		if !ok {
			return new(usage(syntax))
		}
		change.Seconds, rest = int64(length/time.Second), rest[1:]
	default:
		misplaced := durationLike.FindString(strings.Join(rest, " "))
		if _, first := requestrules.ParseDuration(arguments[0]); first {
			misplaced = arguments[0]
		}
		if misplaced != "" {
			return new(replyWith(append(refuse(messages.CommandBanDuration, protocol.Plain(misplaced)).Lines, usage(syntax).Lines...)...))
		}
	}
	change.Reason = strings.Join(rest, " ")
	return nil
}
