// SPDX-License-Identifier: Apache-2.0

package whatif

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// decodeText returns a file as UTF-8 with LF line ends. A byte-order mark selects
// UTF-8 or UTF-16. A file that is neither is read as Windows-1252. charset.NewReader would
// decide by the first 1,024 bytes, and so misread a later thousands separator.
func decodeText(content []byte) (string, error) {
	if bytes.HasPrefix(content, []byte("PK\x03\x04")) {
		return "", errors.New("the file is a workbook or a ZIP archive; save it as text (CSV for a trace)")
	}
	content, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), content)
	if err == nil && !utf8.Valid(content) {
		content, err = charmap.Windows1252.NewDecoder().Bytes(content)
	}
	if err != nil {
		return "", fmt.Errorf("decoding the file: %w", err)
	}
	if bytes.IndexByte(content, 0) >= 0 {
		return "", errors.New("the file is binary, or UTF-16 without a byte-order mark; save it as UTF-8 text")
	}
	return lineEnds.Replace(string(content)), nil
}

// lineError is an error in one line of a file.
type lineError struct {
	line int
	text string
}

func (e *lineError) Error() string { return fmt.Sprintf("%d: %s", e.line, e.text) }

func errorAt(line int, format string, args ...any) error {
	return &lineError{line, fmt.Sprintf(format, args...)}
}

// withFileName prefixes an error with the file's name, as "file:line: text" or "file: text".
func withFileName(file string, err error) error {
	if _, hasLine := errors.AsType[*lineError](err); hasLine {
		return fmt.Errorf("%s:%w", file, err)
	}
	return fmt.Errorf("%s: %w", file, err)
}
