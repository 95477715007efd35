// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"
)

// ShortDigest returns ten characters that are valid in a name and in a label.
func ShortDigest(text string) string {
	digest := sha256.Sum256([]byte(text))
	return strings.ToLower(base32.StdEncoding.EncodeToString(digest[:])[:10])
}
