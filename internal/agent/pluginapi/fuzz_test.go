// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"encoding/json"
	"strconv"
	"testing"
	"time"
)

// FuzzDecode decodes arbitrary input as each type of request body.
func FuzzDecode(f *testing.F) {
	bodies := func() []requestBody {
		return []requestBody{&PlayableSlots{}, &JoinsBody{}, &LabelChanges{}, &NewBoost{}, &Move{}, &Roster{}}
	}
	for _, b := range bodies() {
		f.Add([]byte(b.example()))
	}
	f.Add([]byte(`{"playableSlots":12,"playableSlots":13}`))
	f.Add([]byte(`{"PLAYABLESLOTS":12} {}`))
	f.Add([]byte(`{"players":[{"name":"Ada","uuid":"x"}]}`))
	f.Add([]byte(`{"replicas":1e400,"for":"1d"}`))
	f.Fuzz(func(t *testing.T, content []byte) {
		for _, b := range bodies() {
			if err := decode(content, b); err == nil && !json.Valid(content) {
				t.Fatalf("decode() into %T accepted the invalid JSON %q", b, content)
			}
		}
	})
}

func FuzzParseTime(f *testing.F) {
	for _, seed := range []string{"90m", "2h30m", "3d", "65536d", "-1d", "d", "1e3h", "9999999h"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var d Duration
		if err := d.UnmarshalJSON(strconv.AppendQuote(nil, text)); err == nil && time.Duration(d) < time.Second {
			t.Fatalf("%q is read as %s, want at least a second", text, time.Duration(d))
		}
	})
}
