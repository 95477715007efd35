// SPDX-License-Identifier: Apache-2.0

package tickets

import (
	"strconv"
	"testing"
	"time"
)

func TestTicketsAreBounded(t *testing.T) {
	now := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	taken := &usedTickets{uses: map[string]requestKey{}}
	for i := range MaxUsed + 10 {
		taken.use(strconv.Itoa(i), requestKey{proxy: "a"}, now)
	}
	if len(taken.uses) != MaxUsed || len(taken.inOrder) != MaxUsed {
		t.Errorf("stored %d tickets and %d list entries, want the limit for both", len(taken.uses), len(taken.inOrder))
	}
	if !taken.use("0", requestKey{proxy: "b"}, now) || taken.use("11", requestKey{proxy: "b"}, now) {
		t.Error("the wrong ticket was dropped, want the oldest")
	}
}
