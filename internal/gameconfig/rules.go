// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// fileRules restrict the keys that an overlay may set in a file. The zero value allows all keys.
type fileRules struct {
	// reserved lists the keys that the operator manages.
	reserved []ReservedKey
	// fixed holds the operator's values for those keys.
	fixed []setting
	// known lists the keys that the file is known to have. It is empty if the file's keys are not
	// checked.
	known keyList
	// warn receives warnings. It is taken from Overlays.Warn.
	warn func(string)
	// memory is the need for merging the file. The zero value refuses nothing.
	memory memoryNeed
}

// rulesFor returns the rules for a file. Only the files that the server's flavor prepares have
// rules.
func rulesFor(spec serverspec.Spec, secrets Secrets, path string) fileRules {
	paper, isPaperFile := paperFiles(spec, secrets)[path]
	switch {
	case path == serverPropertiesPath:
		return fileRules{reserved: ReservedProperties(), fixed: fixedProperties(spec, secrets), known: parseKeyList(knownProperties)}
	case isPaperFile && spec.Flavor == serverspec.FlavorPaper:
		rules := fileRules{reserved: reservedPaperKeys()[path], fixed: paper.fixed()}
		if path == paperGlobalPath {
			rules.known = parseKeyList(knownPaperGlobal)
		}
		return rules
	case path == fabricProxyPath && spec.Flavor == serverspec.FlavorFabric:
		rules := fileRules{known: parseKeyList(knownFabricProxy)}
		if spec.Forwarding == serverspec.ForwardingVelocity {
			rules.reserved, rules.fixed = reservedFabricKeys(), []setting{{fabricSecret, secrets.Forwarding}}
		}
		return rules
	}
	return fileRules{}
}

// overlaySetting is one setting of an overlay. If the setting is a list, its value is empty.
type overlaySetting struct {
	setting

	// emptySection is true for an empty map, which changes nothing in an existing section.
	emptySection bool
}

// validate returns one error that lists all conflicts and typing errors of an overlay. It warns about
// replaced values and unknown keys. existing lists the keys of the file in the data directory. No
// message contains a value, because a value may be a secret.
func (r fileRules) validate(o Overlay, settings []overlaySetting, existing []string) error {
	var problems []error
	var replaced, unreserved []string
	for _, c := range settings {
		at := slices.IndexFunc(r.reserved, func(reserved ReservedKey) bool { return reserved.overlaps(c.key) })
		value, fixed := valueOf(r.fixed, c.key)
		switch {
		case c.emptySection && (at < 0 || r.isSection(c.key)):
		case at < 0:
			unreserved = append(unreserved, c.key)
		case fixed && sameValue(value, c.value):
		case !isReplaceable(c.setting):
			problems = append(problems, fmt.Errorf("%s cannot be set by spec.configOverlay: %s", c.key, r.reserved[at].Hint))
		case fixed:
			replaced = append(replaced, c.key)
		}
	}
	r.warnAboutKeys(o, "the operator overrides the values of these keys", replaced)
	return JoinProblems(append(problems, r.checkSpelling(o, unreserved, existing)...))
}

// checkSpelling rejects likely typing errors. Any other unknown key may belong to a newer game
// version, so it is written with a warning.
func (r fileRules) checkSpelling(o Overlay, keys, existing []string) []error {
	if len(r.known) == 0 || o.UnknownKeys == serverspec.UnknownKeysAllow {
		return nil
	}
	var problems []error
	var unknown []string
	existing = slices.Sorted(slices.Values(existing))
	for _, key := range keys {
		if _, exists := slices.BinarySearch(existing, key); exists || r.known.has(key) {
			continue
		}
		// A key is not treated as a typing error if the overlay also sets the known key that it
		// resembles.
		if name, similar := r.known.misspelled(key); similar && !slices.Contains(keys, name) {
			problems = append(problems, fmt.Errorf("%s looks like a typo for %s: correct it, or set unknownKeys: Allow on its spec.configOverlay item if the key is valid", key, name))
			continue
		}
		unknown = append(unknown, key)
	}
	r.warnAboutKeys(o, "these keys are written, but this release of Spawnery does not recognize them, so check their spelling", unknown)
	return problems
}

func (r fileRules) warnAboutKeys(o Overlay, message string, keys []string) {
	if len(keys) > 0 && r.warn != nil {
		r.warn(fmt.Sprintf("%s: %s: %s", o.describe(), message, strings.Join(keys, ", ")))
	}
}

// isSection reports whether key is a section that contains a reserved key.
func (r fileRules) isSection(key string) bool {
	return slices.ContainsFunc(r.reserved, func(reserved ReservedKey) bool { return strings.HasPrefix(reserved.Name, key+".") })
}

// overlaps reports whether key is the reserved key, or a parent or child of it. A parent counts
// because setting it to a single value would remove the reserved key.
func (r ReservedKey) overlaps(key string) bool {
	return r.matches(key) || strings.HasPrefix(r.Name, key+".") || strings.HasPrefix(key, r.Name+".")
}

// isReplaceable reports whether the operator may override this value without an error.
func isReplaceable(s setting) bool {
	return slices.ContainsFunc(replaceable[s.key], func(value string) bool { return value == anyValue || sameValue(value, s.value) })
}

func sameValue(a, b string) bool {
	return strings.EqualFold(strings.TrimSpace(a), strings.TrimSpace(b))
}

func valueOf(settings []setting, key string) (string, bool) {
	at := slices.IndexFunc(settings, func(s setting) bool { return s.key == key })
	if at < 0 {
		return "", false
	}
	return settings[at].value, true
}

// JoinProblems is like errors.Join, but formats the errors on one line for a condition message.
func JoinProblems(problems []error) error {
	if len(problems) == 0 {
		return nil
	}
	return oneLine{errors.Join(problems...)}
}

type oneLine struct{ error }

func (e oneLine) Error() string { return strings.ReplaceAll(e.error.Error(), "\n", "; ") }
func (e oneLine) Unwrap() error { return e.error }
