// SPDX-License-Identifier: Apache-2.0

package simulate

import (
	"bytes"
	"testing"
)

func TestProgressLineIsErasedAtEnd(t *testing.T) {
	out := &bytes.Buffer{}
	show := progressLine(out)
	show(7)
	show(100)
	if want := "simulating:   7%\r                \r"; out.String() != want {
		t.Errorf("output = %q, want %q", out, want)
	}
}
