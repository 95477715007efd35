// SPDX-License-Identifier: Apache-2.0

package secretdigest

import "testing"

// The expected value is the start of the output of
// printf 'spawnery secret digest v1' | openssl dgst -sha256 -hmac 'a secret'.
func TestDigestIsTheSameInEveryVersion(t *testing.T) {
	if got, want := Of([]byte("a secret")), "502b7523ca89bb4f"; got != want {
		t.Errorf("Of() = %s, want %s", got, want)
	}
}
