// SPDX-License-Identifier: Apache-2.0

package agentv1alpha1

import (
	"strconv"
	"strings"
	"testing"
)

func numberedLabels(count int, value string) map[string]string {
	labels := map[string]string{}
	for i := range count {
		labels[strconv.Itoa(i)] = value
	}
	return labels
}

func TestLabelsAreShortPlainText(t *testing.T) {
	tests := map[string]struct {
		labels  map[string]string
		wantErr string
	}{
		"none":                {nil, ""},
		"text in any script":  {map[string]string{"map": "Dōjō 道場 🗺", "my-plugin.mode_2": "<red>&c"}, ""},
		"the longest label":   {map[string]string{strings.Repeat("k", 32): strings.Repeat("v", 64)}, ""},
		"the most labels":     {numberedLabels(8, strings.Repeat("v", 31)), ""},
		"too many labels":     {numberedLabels(9, "v"), "at most 8 labels"},
		"too many bytes":      {numberedLabels(8, strings.Repeat("v", 32)), "have 264 bytes"},
		"a long key":          {map[string]string{strings.Repeat("k", 33): "v"}, "1 to 32 lower case"},
		"an empty key":        {map[string]string{"": "v"}, "1 to 32 lower case"},
		"an escape in a key":  {map[string]string{"a\x1b": "v"}, `"a\x1b"`},
		"an empty value":      {map[string]string{"map": ""}, "has 0 bytes"},
		"a long value":        {map[string]string{"map": strings.Repeat("ö", 33)}, "has 66 bytes"},
		"a formatting code":   {map[string]string{"map": "§cRed"}, "plain text"},
		"a terminal escape":   {map[string]string{"map": "\x1b[2J"}, "plain text"},
		"an 8-bit escape":     {map[string]string{"map": "\u009b2J"}, "plain text"},
		"a line break":        {map[string]string{"map": "a\nb"}, "plain text"},
		"a change of writing": {map[string]string{"map": "a\u202eb"}, "plain text"},
		"invalid UTF-8":       {map[string]string{"map": "\xff"}, "plain text"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			err := ValidateLabels(tt.labels)
			if (err == nil) != (tt.wantErr == "") || err != nil && !strings.Contains(err.Error(), tt.wantErr) {
				t.Errorf("ValidateLabels() = %v, want %q", err, tt.wantErr)
			}
		})
	}
}

func TestSelectorNeedsAllItsLabels(t *testing.T) {
	server := &DirectoryServer{Labels: map[string]string{"map": "dojo", "mode": "duel"}}
	for name, tt := range map[string]struct {
		selector map[string]string
		want     bool
	}{
		"no selector":         {nil, true},
		"one label":           {map[string]string{"map": "dojo"}, true},
		"one of two":          {map[string]string{"map": "dojo", "mode": "teams"}, false},
		"another letter case": {map[string]string{"map": "Dojo"}, false},
		"a missing key":       {map[string]string{"phase": ""}, false},
	} {
		if got := server.HasLabels(tt.selector); got != tt.want {
			t.Errorf("%s: HasLabels() = %t, want %t", name, got, tt.want)
		}
	}
}
