// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"
	"time"
)

func FuzzReadManifest(f *testing.F) {
	f.Add("kind: Network\n---\nkind: ServerGroup\nmetadata: {name: survival, uid: x}\nstatus: {}\n")
	f.Add(`{"kind":"List","items":[null,{"kind":"ServerGroup","metadata":{"name":"survival"}}]}`)
	f.Fuzz(func(t *testing.T, file string) {
		group, err := readManifest(strings.NewReader(file), "survival")
		if err == nil && (group.GetName() != "survival" || group.GetUID() != "" || group.Object["status"] != nil) {
			t.Errorf("group = %v, want survival without a UID and a status", group)
		}
	})
}

func FuzzParseBefore(f *testing.F) {
	for _, seed := range []string{"3h", "65535d", "-1h", "2026-10-09 17:00", "2026-10-09T15:00:00Z"} {
		f.Add(seed)
	}
	now := time.Date(2026, 10, 9, 20, 0, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, text string) {
		before, err := parseBefore(text, now)
		if isAge := text != "" && strings.ContainsAny(text[len(text)-1:], "dhms"); err == nil && isAge && !before.Time.Before(now) {
			t.Errorf("the age %q gives %v, which is not in the past", text, before)
		}
	})
}
