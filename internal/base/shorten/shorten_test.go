// SPDX-License-Identifier: Apache-2.0

package shorten_test

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

func TestTextIsCutBetweenCharacters(t *testing.T) {
	for _, row := range []struct {
		limit        int
		bytes, runes string
	}{{0, "", ""}, {1, "a", "a"}, {2, "a", "aä"}, {3, "aä", "aä€"}, {5, "aä", "aä€"}, {6, "aä€", "aä€"}} {
		if bytes, runes := shorten.Bytes("aä€", row.limit), shorten.Runes("aä€", row.limit); bytes != row.bytes || runes != row.runes {
			t.Errorf("limit %d: got %q and %q, want %q and %q", row.limit, bytes, runes, row.bytes, row.runes)
		}
	}
}

func TestOmittedItemsAreCounted(t *testing.T) {
	items := []string{"a", "b", "c"}
	for _, row := range []struct {
		limit      int
		list, text string
	}{{1, "a; and 2 more", "a and 2 more"}, {2, "a; b; and 1 more", "a, b and 1 more"}, {3, "a; b; c", "a, b, c"}} {
		if list, text := strings.Join(shorten.List(items, row.limit), "; "), shorten.Join(items, row.limit); list != row.list || text != row.text {
			t.Errorf("limit %d: got %q and %q, want %q and %q", row.limit, list, text, row.list, row.text)
		}
	}
}
