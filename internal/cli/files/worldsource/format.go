// SPDX-License-Identifier: Apache-2.0

package worldsource

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

const (
	gzipMagic = "\x1f\x8b"
	// tarMagic is at tarMagicOffset in the first header.
	tarMagic, tarMagicOffset = "ustar", 257
)

// otherFormats names archives by their first bytes.
var otherFormats = map[string]string{"7z\xbc\xaf": "7z", "Rar!": "RAR", "\xfd7zXZ": "xz", "BZh": "bzip2", "\x28\xb5\x2f\xfd": "Zstandard"}

func unsupported(feature string) error {
	return fmt.Errorf("the archive uses %s, which import does not support; unpack it, and import the folder", feature)
}

// readArchive goes by the content, because downloads often have the wrong extension.
func (w *World) readArchive(local, charset string) error {
	file, err := os.Open(local)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	buffer := make([]byte, tarMagicOffset+len(tarMagic))
	if _, err := file.ReadAt(buffer, 0); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	start := string(buffer)
	if strings.HasPrefix(start, gzipMagic) || strings.HasSuffix(start, tarMagic) {
		return w.readTar(local)
	}
	for magic, format := range otherFormats {
		if strings.HasPrefix(start, magic) {
			return unsupported("the " + format + " format")
		}
	}
	return w.readZip(local, charset)
}
