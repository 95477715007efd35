// SPDX-License-Identifier: Apache-2.0

package job

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

// AgentToken derives the token that lets a backup turn autosave off from the stop token of the
// server's pod. The backup's pod cannot stop the game with it.
func AgentToken(stopToken string) string {
	mac := hmac.New(sha256.New, []byte(stopToken))
	mac.Write([]byte("spawnery autosave v1"))
	return hex.EncodeToString(mac.Sum(nil))
}
