// SPDX-License-Identifier: Apache-2.0

package preflight_test

import (
	"reflect"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

func TestParseHoldReadsBothExitCodes(t *testing.T) {
	const back = "26.1.2-to-1.21.4"
	full := preflight.Hold{Cause: preflight.HoldDiskFull, Missing: "30 MiB"}
	for name, test := range map[string]struct {
		code    int32
		message string
		want    preflight.Hold
	}{
		"a hold":                {preflight.ExitHeld, full.Encode(), full},
		"a downgrade of 0.8.0":  {3, back, preflight.Hold{Cause: preflight.HoldDowngrade, From: "26.1.2", To: "1.21.4", Confirmation: back}},
		"an upgrade of 0.8.0":   {3, "26.1.2-to-99.1", preflight.Hold{Cause: preflight.HoldUnadmitted, From: "26.1.2", To: "99.1"}},
		"a game that exits so":  {preflight.ExitHeld, "Exception in thread main", preflight.Hold{}},
		"a game with the other": {3, "out-to-lunch", preflight.Hold{}},
		"another code":          {1, full.Encode(), preflight.Hold{}},
	} {
		if got := preflight.ParseHold(test.code, test.message); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %s, want %s", name, got.Encode(), test.want.Encode())
		}
	}
}

func TestConfirmationWorksOnce(t *testing.T) {
	facts := preflight.Facts{Next: preflight.Run{Software: serverspec.Software{Image: "game", Version: "1.21.4"}}, World: preflight.World{Version: "26.1.2"}}
	for _, want := range []string{"26.1.2-to-1.21.4", "26.1.2-to-1.21.4-2", "26.1.2-to-1.21.4-3"} {
		if got := preflight.Check(facts).Hold; got.Cause != preflight.HoldDowngrade || got.Confirmation != want {
			t.Fatalf("the hold is %s, want a downgrade with the confirmation %s", got.Encode(), want)
		}
		facts.Confirmed = []string{want}
		verdict := preflight.Check(facts)
		if verdict.Hold.Found() || verdict.Need != preflight.Copy {
			t.Fatalf("the confirmed start has the verdict %+v, want a copy", verdict)
		}
		facts.Last.Used = append(facts.Last.Used, verdict.Used...)
	}
}
