// SPDX-License-Identifier: Apache-2.0

// Package shorten fits texts and lists into messages and fields of limited size.
package shorten

import (
	"fmt"
	"strings"
)

// Bytes returns the start of a text that fits into limit bytes. It splits no character.
func Bytes(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "")
}

// Runes is like Bytes, for a limit that counts characters, as maxLength in a CRD does.
func Runes(text string, limit int) string {
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit])
	}
	return text
}

// List returns the first items, followed by an item such as "and 2 more" if there are others.
func List(items []string, limit int) []string {
	if len(items) <= limit {
		return items
	}
	return append(items[:limit:limit], fmt.Sprintf("and %d more", len(items)-limit))
}

// Join returns the first items as a text such as "a, b and 2 more".
func Join(items []string, limit int) string {
	if len(items) <= limit {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:limit], ", "), len(items)-limit)
}
