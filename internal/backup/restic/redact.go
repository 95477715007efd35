// SPDX-License-Identifier: Apache-2.0

package restic

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

const (
	redacted = "[hidden]"
	// minRedacted is the length below which a value is hidden only if it is a credential. Shorter
	// values, such as 1 or on, would garble the text.
	minRedacted = 4
)

var (
	// A process cannot tell which of its variables come from the Secret. All do, except for these.
	publicVariable     = regexp.MustCompile(`^(PATH|HOME|HOSTNAME|PWD|TERM|TMPDIR|KUBERNETES_\w+|RESTIC_(CACHE_DIR|PROGRESS_FPS|KEY_HINT))$`)
	credentialVariable = regexp.MustCompile(`(?i)PASS|SECRET|KEY|TOKEN`)
	anyURL             = regexp.MustCompile(`[a-z0-9:]+://[^\s"]+`)
)

// newRedactor returns a function that removes the values of the environment from a text. restic
// prints the repository's location in several forms, so each of its parts is removed too.
func newRedactor(environment []string) func(string) string {
	var values []string
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		value = strings.TrimSpace(value)
		switch {
		case publicVariable.MatchString(name) || value == "":
		case name == "RESTIC_REPOSITORY":
			values = append(values, locationParts(value)...)
		case len(value) >= minRedacted || credentialVariable.MatchString(name):
			values = append(values, value)
			values = append(values, slices.DeleteFunc(strings.Split(value, "\n"), isShort)...)
		}
	}
	slices.SortFunc(values, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	var pairs []string
	for _, value := range values {
		pairs = append(pairs, value, redacted)
	}
	replacer := strings.NewReplacer(pairs...)
	return func(text string) string { return replacer.Replace(anyURL.ReplaceAllString(text, redacted)) }
}

func locationParts(location string) []string {
	_, rest, remote := strings.Cut(location, ":")
	if !remote {
		// The mount path of a claim is not secret.
		return nil
	}
	parts := []string{location}
	for _, part := range strings.FieldsFunc(rest, func(r rune) bool { return strings.ContainsRune(":/@?&=", r) }) {
		if isShort(part) || part == "http" || part == "https" {
			continue
		}
		parts = append(parts, part)
		if decoded, err := url.PathUnescape(part); err == nil {
			parts = append(parts, decoded)
		}
	}
	return parts
}

func isShort(value string) bool { return len(value) < minRedacted }
