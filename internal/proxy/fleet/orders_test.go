// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"strconv"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestStoredConnectResultsAreLimited(t *testing.T) {
	o := &Orders{Roster: NewRoster()}
	results := make(chan *agentv1alpha1.ProxyMessage)
	for number := range 3 * maxConnectResults {
		id := strconv.Itoa(number)
		o.handleConnect(t.Context(), &agentv1alpha1.ConnectOrder{Id: id}, func(m *agentv1alpha1.ProxyMessage) { results <- m })
		if got := (<-results).GetConnectResult(); got.GetId() != id {
			t.Fatalf("result = %v, want that of order %s", got, id)
		}
	}
	if got := o.connects.Len(); got != maxConnectResults {
		t.Errorf("stored results = %d, want %d", got, maxConnectResults)
	}
}
