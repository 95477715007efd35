// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

func FuzzCheckResult(f *testing.F) {
	f.Add([]byte(`{"result":"true","node":{"expiry":1900000000}}`))
	f.Add([]byte(`{"result":"undefined"}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		var result checkResult
		var plain struct{ Result string }
		err := errors.Join(json.Unmarshal(body, &result), json.Unmarshal(body, &plain))
		if granted := result.decision == permissions.Granted; granted != (err == nil && plain.Result == "true") {
			t.Errorf("granted = %t for the result %q and the error %v", granted, plain.Result, err)
		}
	})
}

func FuzzEventStream(f *testing.F) {
	f.Add("event: ping\ndata: 1\n\n")
	f.Add(`data: {"type":"SPECIFIC_USER","specificUserUniqueId":"11111111-2222-3333-4444-555555555555"}` + "\n\n")
	f.Fuzz(func(t *testing.T, stream string) {
		var next event
		for line := range strings.SplitSeq(stream, "\n") {
			if player, changed := next.add(line); changed && (line != "" || player != Everyone && uuid.Validate(player) != nil) {
				t.Errorf("the line %q reports a change for %q", line, player)
			}
		}
	})
}
