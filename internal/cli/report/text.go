// SPDX-License-Identifier: Apache-2.0

package report

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
)

// minSecretLength keeps values such as "true" and "20" from being removed from every message.
const minSecretLength = 6

var (
	// removals remove what follows their first group, up to their second.
	removals = []*regexp.Regexp{
		// The manager quotes termination messages in conditions and events.
		regexp.MustCompile(`(?s)(exited with code \d+: ).*`),
		regexp.MustCompile(`(://)[^\s"]+(@)`),
		regexp.MustCompile(`()[^\s"/:@]+:[^\s"/@]+(@[\w-]+\.)`),
		regexp.MustCompile(`(://[^\s"?]+\?)[^\s"]+`),
		regexp.MustCompile(`(?i)((?:password|passwd|secret|token|api[-_]?key)"?(?:=|": ?")|\bbearer )[^\s"]+`),
		regexp.MustCompile(`()\beyJ[\w-]+\.[\w-]+\.[\w-]*`),
	}
	uuid = regexp.MustCompile(`(?i)\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`)
	// addressLike also matches times and versions, which the parser then refuses.
	addressLike = regexp.MustCompile(`(?i)\b\d{1,3}(\.\d{1,3}){3}\b|(\b[0-9a-f]{1,4}|:)(:[0-9a-f]{0,4}){1,7}\b`)
	word        = regexp.MustCompile(`\w+`)
	objectName  = regexp.MustCompile(`[a-z0-9]([a-z0-9.-]*[a-z0-9])?`)
)

// scrubber cleans free text. It first learns the secrets and the players of all objects and logs.
// Players and addresses get numbers, so that a reader can still follow one through the archive.
type scrubber struct {
	secrets, harmless, players sets.Set[string]
	// privateNames are the names of the JoinRules that have addresses.
	privateNames sets.Set[string]
	replacer     *strings.Replacer
	aliases      map[string]string
}

func newScrubber() *scrubber {
	return &scrubber{
		secrets: sets.New[string](), harmless: sets.New[string](), players: sets.New[string](), privateNames: sets.New[string](),
		aliases: map[string]string{},
	}
}

// learnPlayer learns each word of a name such as ".Steve" or "max-m", because scrub replaces words.
func (s *scrubber) learnPlayer(name string) {
	s.players.Insert(word.FindAllString(strings.ToLower(name), -1)...)
}

func (s *scrubber) learnSecret(text string) {
	_, value, _ := strings.Cut(text, "=")
	for _, part := range append(strings.Split(text, "\n"), value, strings.Join(strings.Fields(text), " ")) {
		if part = strings.TrimSpace(part); len(part) >= minSecretLength {
			s.secrets.Insert(part)
		}
	}
}

func (s *scrubber) alias(kind, value string) string {
	if s.aliases[value] == "" {
		s.aliases[value] = kind + "-" + strconv.Itoa(len(s.aliases)+1)
	}
	return s.aliases[value]
}

// removeSecrets spares a value that is also a name, such as a group's name in a variable.
func (s *scrubber) removeSecrets(text string) string {
	if s.replacer == nil {
		secrets := sets.List(s.secrets.Difference(s.harmless))
		slices.SortStableFunc(secrets, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
		pairs := make([]string, 0, 2*len(secrets))
		for _, secret := range secrets {
			pairs = append(pairs, secret, redacted)
		}
		s.replacer = strings.NewReplacer(pairs...)
	}
	return s.replacer.Replace(text)
}

// hideRuleNames replaces the names of JoinRules that could reveal an address or a player.
func (s *scrubber) hideRuleNames(text string) string {
	return objectName.ReplaceAllStringFunc(text, func(name string) string {
		if !s.privateNames.Has(name) && !joinrules.IsImportedName(name) {
			return name
		}
		return s.alias("rule", name)
	})
}

// scrub must not be called before everything is learned.
func (s *scrubber) scrub(text string) string {
	text = s.hideRuleNames(s.removeSecrets(text))
	for _, pattern := range removals {
		text = pattern.ReplaceAllString(text, "${1}"+redacted+"${2}")
	}
	text = uuid.ReplaceAllStringFunc(text, func(id string) string {
		if s.harmless.Has(id) {
			return id
		}
		return s.alias("uuid", strings.ToLower(id))
	})
	text = addressLike.ReplaceAllStringFunc(text, func(candidate string) string {
		if address, err := netip.ParseAddr(candidate); err != nil || address.IsLoopback() || address.IsUnspecified() {
			return candidate
		}
		return s.alias("ip", candidate)
	})
	return word.ReplaceAllStringFunc(text, func(name string) string {
		if !s.players.Has(strings.ToLower(name)) {
			return name
		}
		return s.alias("player", strings.ToLower(name))
	})
}

func (s *scrubber) scrubLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = s.scrub(line)
	}
	return strings.Join(lines, "\n")
}
