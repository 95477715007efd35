// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"net/http"
	"strings"
	"testing"
)

func TestWorldIsAssignedOnceForATitle(t *testing.T) {
	base := serve(t, newFake())
	for _, step := range []struct {
		body   string
		status int
		want   string
	}{
		{`{"group": "isle", "title": "ada", "players": ["Ada"]}`, http.StatusOK, `{"name":"isle-0","target":"isle/ada","players":["Ada"],"created":true}`},
		{`{"group": "isle", "title": "ada", "players": ["Eve"]}`, http.StatusOK, `"players":["Ada"],"created":false`},
		{`{"group": "isle", "title": "Ada", "players": ["Ada"]}`, http.StatusBadRequest, "lower case"},
		{`{"group": "isle", "title": "ben", "players": []}`, http.StatusBadRequest, "1 to 32 players"},
		{`{"group": "isle", "title": "ben", "players": ["two words"]}`, http.StatusBadRequest, "a name or a UUID"},
		{`{"group": "a/b", "title": "ben", "players": ["Ben"]}`, http.StatusBadRequest, "name of a ServerGroup"},
	} {
		if status, got := send(t, "POST", base+WorldsPath, step.body); status != step.status || !strings.Contains(got, step.want) {
			t.Errorf("POST %s = %d %s, want %d with %q", step.body, status, got, step.status, step.want)
		}
	}
}
