// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// errRoundTrip is returned when the merged file does not parse to the intended values.
var errRoundTrip = errors.New("the file was not written, because some values would be read incorrectly from the merged file: provide " +
	"this file with spec.server.template instead")

// withoutBOM removes a byte-order mark and converts UTF-16 to UTF-8. Editors on Windows write such
// files, and several of the game's parsers cannot read them.
func withoutBOM(content []byte) []byte {
	// These transformers replace what they cannot decode, and do not fail.
	content, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), content)
	return content
}

// checkUTF8 returns an error that names the first line that is not UTF-8. Other encodings cannot be
// detected reliably, so they are not converted.
func checkUTF8(content []byte) error {
	number := 0
	for line := range bytes.Lines(content) {
		number++
		if !utf8.Valid(line) || bytes.IndexByte(line, 0) >= 0 {
			return fmt.Errorf("line %d is not UTF-8: save the file as UTF-8", number)
		}
	}
	return nil
}

// newlineOf returns the line ending that text uses.
func newlineOf(text string) string {
	if strings.Contains(text, "\r\n") {
		return "\r\n"
	}
	return "\n"
}

// cutUnicodeEscape parses \uXXXX at the start of text. Java writes a character above U+FFFF, such
// as an emoji, as two such escapes.
func cutUnicodeEscape(text string) (rune, string, bool) {
	first, rest, ok := cutCodeUnit(text)
	if second, after, paired := cutCodeUnit(rest); ok && paired {
		if char := utf16.DecodeRune(first, second); char != utf8.RuneError {
			return char, after, true
		}
	}
	return first, rest, ok
}

func cutCodeUnit(text string) (rune, string, bool) {
	if len(text) < len(`\uXXXX`) || !strings.HasPrefix(text, `\u`) {
		return 0, text, false
	}
	unit, err := strconv.ParseUint(text[2:6], 16, 16)
	return rune(unit), text[6:], err == nil
}
