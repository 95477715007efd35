// SPDX-License-Identifier: Apache-2.0

package report

import (
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
)

var (
	// pair matches a key and its text, as in the JSON of agents and proxies ("key":"text") and in
	// the manager's format (key="text").
	pair = regexp.MustCompile(`("?)([\w./-]+)("?[:=])("(?:[^"\\]|\\.)*")`)
	// managerMessage matches the message of a line of the manager.
	managerMessage = regexp.MustCompile(`^[IWEF]\d{4} [^"]*\] ("(?:[^"\\]|\\.)*")`)

	// loggedKeys is the allowlist of the keys whose texts are kept after scrubbing.
	loggedKeys = sets.New(strings.Fields(`
		logger ts msg err error cause reason why decision detail while state change type source version player uuid from to
		controller controllerGroup controllerKind namespace name object member pod proxy server group target sweep
		Network ProxyGroup ServerGroup Server ScaleBoost Backup Restore lock atMost retryIn`)...)
)

func unquote(quoted string) string {
	if text, err := strconv.Unquote(quoted); err == nil {
		return text
	}
	return strings.Trim(quoted, `"`)
}

func (s *scrubber) learnLog(log string) {
	for _, match := range pair.FindAllStringSubmatch(log, -1) {
		if match[2] == "player" {
			s.learnPlayer(unquote(match[4]))
		}
	}
}

// redactLog applies the allowlist to the keys in a log. Other text, such as a panic, is scrubbed.
func (s *scrubber) redactLog(log string) string {
	var out strings.Builder
	for line := range strings.Lines(log) {
		out.WriteString(s.redactLine(strings.TrimSuffix(line, "\n")) + "\n")
	}
	return out.String()
}

func (s *scrubber) redactLine(line string) string {
	// The manager also logs its events, with the note under the key "why".
	message := managerMessage.FindStringSubmatch(line)
	private := message != nil && (hasPrivateNote(unquote(message[1])) || strings.Contains(line, ` part="`))

	var out strings.Builder
	end := 0
	for _, at := range pair.FindAllStringSubmatchIndex(line, -1) {
		key, text := line[at[4]:at[5]], redacted
		if loggedKeys.Has(key) && (key != "why" || !private) {
			text = s.scrub(unquote(line[at[8]:at[9]]))
		}
		out.WriteString(s.scrub(line[end:at[0]]) + line[at[0]:at[8]] + strconv.Quote(text))
		end = at[1]
	}
	return out.String() + s.scrub(line[end:])
}
