// SPDX-License-Identifier: Apache-2.0

package seatrequest

import (
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"time"
)

// The headers that carry a request's signature.
const (
	headerTime  = "X-Spawnery-Time"
	headerNonce = "X-Spawnery-Nonce"
	headerMAC   = "X-Spawnery-Mac"
)

// keyInfo makes the key for seat requests differ from other keys that are derived from the
// forwarding secret.
const keyInfo = "spawnery seats v1"

// nonceSize is the length of a nonce in bytes. It is sent hex-encoded.
const nonceSize = 16

type nonce [nonceSize]byte

// key signs and verifies requests.
type key []byte

func deriveKeys(secrets [][]byte) ([]key, error) {
	if len(secrets) == 0 {
		return nil, errors.New("no forwarding secret to derive the seat key from")
	}
	keys := make([]key, 0, len(secrets))
	for _, secret := range secrets {
		derived, err := hkdf.Key(sha256.New, secret, nil, keyInfo, sha256.Size)
		if err != nil {
			return nil, fmt.Errorf("deriving the seat key: %w", err)
		}
		keys = append(keys, derived)
	}
	return keys, nil
}

// signedFields are the parts of a request that the signature covers.
type signedFields struct {
	method string
	path   string
	at     time.Time
	nonce  nonce
	body   []byte
}

// mac returns the signature of a request. The fields are joined with line breaks and cannot contain
// line breaks themselves, so two different requests never produce the same HMAC input.
func (k key) mac(r signedFields) []byte {
	digest := sha256.Sum256(r.body)
	h := hmac.New(sha256.New, k)
	// Writing to a hash never fails.
	_, _ = fmt.Fprintf(h, "%s\n%q\n%s\n%x\n%x", r.method, r.path, formatTime(r.at), r.nonce, digest)
	return h.Sum(nil)
}

func formatTime(at time.Time) string {
	return strconv.FormatInt(at.UnixMilli(), 10)
}

func parseTime(s string) (time.Time, error) {
	ms, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		return time.Time{}, fmt.Errorf("reading %s: %w", headerTime, err)
	}
	return time.UnixMilli(ms), nil
}

func parseNonce(s string) (nonce, error) {
	var n nonce
	raw, err := hex.DecodeString(s)
	if err != nil || len(raw) != nonceSize {
		return n, fmt.Errorf("reading %s: expected %d hex-encoded bytes", headerNonce, nonceSize)
	}
	copy(n[:], raw)
	return n, nil
}
