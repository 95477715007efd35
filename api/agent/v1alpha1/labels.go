// SPDX-License-Identifier: Apache-2.0

package agentv1alpha1

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Every proxy receives the labels of all servers in one message, so their size is limited.
const (
	maxLabels          = 8
	maxLabelValueBytes = 64
	maxLabelsBytes     = 256
)

var labelKey = regexp.MustCompile(`^[a-z0-9]([-a-z0-9_.]{0,30}[a-z0-9])?$`)

// ValidateLabelKey returns an error if a text cannot be the key of a server's label.
func ValidateLabelKey(key string) error {
	if !labelKey.MatchString(key) {
		return fmt.Errorf("the label key %.40q has to be 1 to 32 lower case letters and digits, with - _ or . between them", key)
	}
	return nil
}

// ValidateLabels returns an error if a server cannot have these labels. A valid value has no
// formatting code of Minecraft, no escape sequence of a terminal, and no invisible character.
func ValidateLabels(labels map[string]string) error {
	if len(labels) > maxLabels {
		return fmt.Errorf("a server has at most %d labels, not %d", maxLabels, len(labels))
	}
	size := 0
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		if err := ValidateLabelKey(key); err != nil {
			return err
		}
		value := labels[key]
		if value == "" || len(value) > maxLabelValueBytes {
			return fmt.Errorf("the value of label %s has %d bytes, and has to have 1 to %d", key, len(value), maxLabelValueBytes)
		}
		if !utf8.ValidString(value) || strings.ContainsFunc(value, isNotText) {
			return fmt.Errorf("the value of label %s has to be plain text, without control characters, invisible characters or the section sign", key)
		}
		size += len(key) + len(value)
	}
	if size > maxLabelsBytes {
		return fmt.Errorf("the keys and values of all labels have %d bytes, and may have at most %d", size, maxLabelsBytes)
	}
	return nil
}

func isNotText(r rune) bool { return r == '§' || !unicode.IsPrint(r) }

// MatchLabels reports whether labels contains every label of the selector.
func MatchLabels(labels, selector map[string]string) bool {
	for key, want := range selector {
		if value, found := labels[key]; !found || value != want {
			return false
		}
	}
	return true
}

// HasLabels reports whether the server has every label of the selector.
func (x *DirectoryServer) HasLabels(selector map[string]string) bool {
	return MatchLabels(x.GetLabels(), selector)
}

// FormatLabels returns labels for a message, sorted by key, as in map="Old Dojo" mode="duel".
func FormatLabels(labels map[string]string) string {
	pairs := make([]string, 0, len(labels))
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		pairs = append(pairs, fmt.Sprintf("%s=%q", key, labels[key]))
	}
	return strings.Join(pairs, " ")
}
