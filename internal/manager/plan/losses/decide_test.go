// SPDX-License-Identifier: Apache-2.0

package losses

import (
	"testing"
	"time"
)

func TestWhichOrdinalsKeepTheirRecords(t *testing.T) {
	now := time.Unix(1e9, 0)
	intact, lost := Record{Place: "place", Claim: "claim"}, Record{Place: "place", Claim: "claim", Loss: gone, LostAt: now}
	vanished, acknowledged := World{Place: "place"}, World{Place: "place", Acknowledged: true}
	for name, test := range map[string]struct {
		observed Observed
		want     Record
	}{
		"an undecided ordinal loses nothing":           {Observed{intact, Undecided, vanished}, intact},
		"an undecided ordinal keeps its loss":          {Observed{lost, Undecided, acknowledged}, lost},
		"an unwanted ordinal has no record":            {Observed{lost, Unwanted, vanished}, Record{}},
		"an intact world above replicas has no record": {Observed{intact, AboveReplicas, vanished}, Record{}},
		"a loss above replicas stays":                  {Observed{lost, AboveReplicas, vanished}, lost},
		"a loss above replicas can be acknowledged":    {Observed{lost, AboveReplicas, acknowledged}, Record{}},
		"the loss of a wanted world can be too":        {Observed{lost, Wanted, acknowledged}, Record{Afresh: true}},
	} {
		if got := Decide([]Observed{test.observed}, now)[0]; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
	if got := Decide([]Observed{{intact, Wanted, vanished}}, now.Add(time.Millisecond))[0]; got.Loss != gone || !got.LostAt.Equal(now) {
		t.Errorf("a wanted world without its claim has the loss %q at %s, want %s at the whole second", got.Loss, got.LostAt, gone)
	}
}
