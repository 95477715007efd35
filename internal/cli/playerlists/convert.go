// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/google/uuid"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/shorten"
)

// gameTime is the layout of BanListEntry.DATE_FORMAT.
const gameTime = "2006-01-02 15:04:05 -0700"

// distantYear matches an expiry that Kubernetes cannot store. Such a ban is imported as permanent.
var distantYear = regexp.MustCompile(`^(9999|[1-9]\d{4,})-\d\d-\d\d[ T]`)

// converter turns the entries of lists into JoinRules.
type converter struct {
	now      time.Time
	uuidOnly bool

	rules []v1alpha1.JoinRule
	// notes name the entries that are skipped or changed, and problems those that are invalid.
	notes, problems []string
	expired         int
	// namesBesideUUIDs is true if a rule matches a name that the game ignores.
	namesBesideUUIDs bool
}

func (c *converter) add(r record, listType string) {
	spec, err := c.specOf(r, listType)
	switch {
	case err != nil:
		c.problems = append(c.problems, r.place+": "+err.Error())
		return
	case spec.ExpiresAt != nil && !c.now.Before(spec.ExpiresAt.Time):
		c.expired++
		return
	case isInternal(r.IP):
		c.notes = append(c.notes, fmt.Sprintf("%s: skipped %s, because a private address may be that of a node or a load balancer, "+
			"which all players share; to ban it anyway, write a JoinRule of the type BanAddress", r.place, r.IP))
		return
	}
	if spec.Reason = truncate(r.Reason); spec.Reason != strings.TrimSpace(r.Reason) {
		c.notes = append(c.notes, fmt.Sprintf("%s: the reason is cut to %d characters", r.place, joinrules.MaxReasonLength))
	}
	if name := strings.TrimSpace(r.Name); name != "" && r.IP == "" && !protocol.ValidName(name) {
		c.notes = append(c.notes, fmt.Sprintf("%s: the rule has only the UUID, because the name %q cannot log in", r.place, name))
	}
	rule := v1alpha1.JoinRule{Spec: spec}
	if source := truncate(r.Source); source != "" {
		rule.Annotations = map[string]string{v1alpha1.AnnotationRequestedBy: source}
	}
	c.namesBesideUUIDs = c.namesBesideUUIDs || len(joinrules.Entries(&spec)) > 1
	c.rules = append(c.rules, rule)
}

func isInternal(address string) bool {
	prefix, err := iprange.Parse(strings.TrimSpace(address))
	return err == nil && iprange.IsInternal(prefix)
}

func truncate(text string) string {
	return shorten.Runes(strings.TrimSpace(text), joinrules.MaxReasonLength)
}

// specOf returns a spec without the network and the reason.
func (c *converter) specOf(r record, listType string) (v1alpha1.JoinRuleSpec, error) {
	kind, entriesOf := v1alpha1.JoinRuleBan, c.playerOf
	switch {
	case r.err != nil:
		return v1alpha1.JoinRuleSpec{}, r.err
	case listType == typeWhitelist && (r.IP != "" || r.Expires != ""):
		return v1alpha1.JoinRuleSpec{}, errors.New("this is a ban, but the file is read as a whitelist; use --type bans")
	case listType == typeWhitelist:
		kind = v1alpha1.JoinRuleAllow
	case r.IP != "":
		kind, entriesOf = v1alpha1.JoinRuleBanAddress, addressOf
	}
	entries, err := entriesOf(r)
	if err != nil {
		return v1alpha1.JoinRuleSpec{}, err
	}
	spec := joinrules.NewSpec("", kind, entries)
	end, err := parseExpiry(strings.TrimSpace(r.Expires))
	if !end.IsZero() {
		spec.ExpiresAt = &metav1.Time{Time: end}
	}
	return spec, err
}

func addressOf(r record) ([]string, error) {
	prefix, err := iprange.Parse(strings.TrimSpace(r.IP))
	if err != nil {
		return nil, fmt.Errorf("ip %q %w; correct or remove the entry", r.IP, err)
	}
	return []string{iprange.Format(prefix)}, nil
}

// playerOf returns the name and the UUID. A name that cannot log in is left out if there is a UUID.
func (c *converter) playerOf(r record) ([]string, error) {
	name, text := strings.TrimSpace(r.Name), strings.TrimSpace(r.UUID)
	id, err := uuid.Parse(text)
	switch {
	case err != nil && text != "":
		return nil, fmt.Errorf("uuid %q is not a UUID; correct it, or remove it to match only the name", r.UUID)
	case id != uuid.Nil && (c.uuidOnly || !protocol.ValidName(name)):
		return []string{id.String()}, nil
	case id != uuid.Nil:
		return []string{name, id.String()}, nil
	case name == "":
		return nil, errors.New("the entry has no uuid, name or ip; add one, or remove the entry")
	case !protocol.ValidName(name):
		return nil, fmt.Errorf("name %q cannot log in, because a name has up to 16 ASCII characters and no spaces; correct or remove the entry", r.Name)
	}
	return []string{name}, nil
}

// parseExpiry returns the zero time for a permanent ban. The game also bans forever if it cannot read
// the time, but that is never what the file's author meant.
func parseExpiry(text string) (time.Time, error) {
	if text == "" || strings.EqualFold(text, "forever") || distantYear.MatchString(text) {
		return time.Time{}, nil
	}
	for _, layout := range []string{gameTime, "2006-01-02 15:04:05 Z07:00", "2006-01-02 15:04:05 UTC", time.RFC3339} {
		if end, err := time.Parse(layout, text); err == nil && !end.IsZero() {
			return end.UTC().Truncate(time.Second), nil
		}
	}
	return time.Time{}, fmt.Errorf(`expires %q is not a time with a zone; write it like "2031-09-19 23:00:00 +0200", or "forever"`, text)
}
