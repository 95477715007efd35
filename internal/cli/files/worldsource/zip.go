// SPDX-License-Identifier: Apache-2.0

package worldsource

import (
	"archive/zip"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"path"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/ianaindex"

	"github.com/spawnery/spawnery-operator/internal/files"
)

// maxFileBytes is far above any file of a world, and keeps the sum of a forged archive from overflowing.
const maxFileBytes = 1 << 38

func (w *World) readZip(local, charset string) error {
	legacy, err := ianaindex.IANA.Encoding(cmp.Or(charset, "cp437"))
	if err != nil || legacy == nil {
		return fmt.Errorf("the encoding %q is unknown; set --encoding to a name such as cp850, cp866, Shift_JIS, GBK, Big5 or EUC-KR", charset)
	}
	archive, err := zip.OpenReader(local)
	if errors.Is(err, zip.ErrFormat) {
		return errors.New("the file is not a complete zip or tar file; download it again, or unpack it and import the folder")
	} else if err != nil {
		return err
	}
	w.closers = append(w.closers, func() { _ = archive.Close() })
	for _, file := range archive.File {
		name, isLegacy := nameOf(file, legacy)
		entry, err := entryOf(file, name)
		if err != nil {
			return err
		}
		w.members = append(w.members, member{Entry: entry, open: file.Open, isGuessed: isLegacy && charset == ""})
	}
	return nil
}

// nameOf returns a name in UTF-8 with slashes, and whether it had to be decoded.
func nameOf(file *zip.File, legacy encoding.Encoding) (string, bool) {
	name := cmp.Or(unicodePath(file), file.Name)
	if utf8.ValidString(name) {
		return strings.ReplaceAll(name, `\`, "/"), false
	}
	// A decoder replaces what it cannot decode.
	name, _ = legacy.NewDecoder().String(name)
	if strings.Contains(name, "/") {
		// A backslash is then the second byte of a character in another encoding, such as Shift JIS.
		return strings.ReplaceAll(name, `\`, "_"), true
	}
	return strings.ReplaceAll(name, `\`, "/"), true
}

// unicodePath returns the name in Info-ZIP's extra field, or "". That field has a version, the checksum of
// the legacy name, and the name in UTF-8 (as Python's zipfile reads it).
func unicodePath(file *zip.File) string {
	const id = 0x7075
	order := binary.LittleEndian
	prefix := order.AppendUint32([]byte{1}, crc32.ChecksumIEEE([]byte(file.Name)))
	for extra := file.Extra; len(extra) >= 4; {
		end := min(len(extra), 4+int(order.Uint16(extra[2:])))
		if name, found := strings.CutPrefix(string(extra[4:end]), string(prefix)); found && order.Uint16(extra) == id {
			return name
		}
		extra = extra[end:]
	}
	return ""
}

func entryOf(file *zip.File, name string) (files.Entry, error) {
	const encrypted, deflate64 = 0x1, 9
	entry := files.EntryOf(path.Join(".", name), file.FileInfo())
	if strings.HasSuffix(name, "/") {
		entry.Mode = fs.ModeDir
	}
	switch {
	case !fs.ValidPath(entry.Name):
		return entry, fmt.Errorf("its path %q points outside the archive; do not trust this file", file.Name)
	case file.UncompressedSize64 > maxFileBytes:
		return entry, fmt.Errorf("its file %s claims to be larger than 256 GiB; do not trust this file", entry.Name)
	case file.Flags&encrypted != 0:
		return entry, unsupported("a password")
	case file.Method == deflate64:
		return entry, unsupported("Deflate64 compression")
	case file.Method != zip.Store && file.Method != zip.Deflate:
		return entry, unsupported(fmt.Sprintf("compression method %d", file.Method))
	}
	return entry, nil
}
