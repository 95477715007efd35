// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"strconv"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestStoredConnectResultsAreLimited(t *testing.T) {
	var c connectResults
	for number := range 3 * maxConnectResults {
		id := strconv.Itoa(number)
		if _, isNew := c.begin(id); !isNew {
			t.Fatalf("begin(%s) = false, want true", id)
		}
		c.finish(&agentv1alpha1.ConnectResult{Id: id})
	}
	c.finish(&agentv1alpha1.ConnectResult{Id: "0"})
	if len(c.results) != maxConnectResults || len(c.ids) != maxConnectResults {
		t.Errorf("stored results, IDs = %d, %d, want %d of each", len(c.results), len(c.ids), maxConnectResults)
	}
}
