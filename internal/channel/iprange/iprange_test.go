// SPDX-License-Identifier: Apache-2.0

package iprange

import (
	"errors"
	"slices"
	"testing"
)

func TestEachRangeHasOneForm(t *testing.T) {
	for text, want := range map[string]string{
		"203.0.113.7": "203.0.113.7", "203.0.113.7/32": "203.0.113.7", "203.0.113.7/24": "203.0.113.0/24", "203.0.0.0/8": "203.0.0.0/8",
		"::ffff:203.0.113.7": "203.0.113.7", "::FFFF:cb00:7107/120": "203.0.113.0/24",
		"2001:DB8:0:0:0:0:0:1": "2001:db8::1", "2001:db8::1%eth0": "2001:db8::1", "2001:db8:1:2::9/48": "2001:db8:1::/48",
	} {
		if got, err := Parse(text); err != nil || Format(got) != want || slices.ContainsFunc(internalRanges, got.Overlaps) {
			t.Errorf("Parse(%q) = %v, %v, want the public range %s", text, got, err, want)
		}
	}
}

func TestMistakesAreRefused(t *testing.T) {
	for want, texts := range map[error][]string{
		ErrMalformed: {"", "Eve", "203.0.113", "203.0.113.256", "203.0.113.07", "203.0.113.7/33", "203.0.113.7:25565", "203.0.113.*"},
		ErrTooWide:   {"0.0.0.0/0", "203.0.113.7/2", "::/0", "2000::/3", "::ffff:0:0/96", "::ffff:203.0.113.0/24"},
	} {
		for _, text := range texts {
			if got, err := Parse(text); !errors.Is(err, want) {
				t.Errorf("Parse(%q) = %v, %v, want the error %q", text, got, err, want)
			}
		}
	}
}

func TestInternalRanges(t *testing.T) {
	for _, text := range []string{"10.1.2.3", "172.0.0.0/8", "::ffff:192.168.0.1", "100.64.0.1", "127.0.0.1", "::1", "fd00::/64"} {
		if got, err := Parse(text); err != nil || !slices.ContainsFunc(internalRanges, got.Overlaps) || CheckBan(got, nil) == nil {
			t.Errorf("Parse(%q) = %v, %v, want an internal range", text, got, err)
		}
	}
}
