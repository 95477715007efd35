// SPDX-License-Identifier: Apache-2.0

// Package secretdigest identifies a forwarding secret on the channel. The manager compares the
// digests of agents and proxies, so it needs no access to the Secret.
package secretdigest

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
)

const (
	// label is the message that the secret signs. It must never change, because agents and proxies
	// of different versions must compute the same digest.
	label = "spawnery secret digest v1"
	// size is the length of a digest in bytes. A network has only a few secrets to distinguish.
	size = 8
)

// Of returns the digest of a secret, which is an HMAC with the secret as its key. A weak secret can
// be guessed from its digest, so a digest must not appear in a status, an event or a log.
func Of(secret []byte) string {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(label))
	return hex.EncodeToString(mac.Sum(nil)[:size])
}

// SharedUpstreamKey is the key of a ConfigProblem without a part. With it, a proxy reports an upstream
// secret that equals a forwarding secret.
const SharedUpstreamKey = "spec.upstream.secretRef"
