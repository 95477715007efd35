// SPDX-License-Identifier: Apache-2.0

package configmaps

import (
	"encoding/json"
	"errors"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// unmarshalJSON also reads files with a byte-order mark and in UTF-16, as editors on Windows save them. It
// refuses other encodings, whose letters json.Unmarshal would silently replace.
func unmarshalJSON(content []byte, into any) error {
	content, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), content)
	if err != nil || !utf8.Valid(content) {
		return errors.New("the file must be saved as UTF-8")
	}
	return json.Unmarshal(content, into)
}
