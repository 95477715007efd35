// SPDX-License-Identifier: Apache-2.0

package crashfiles

import (
	"bufio"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
)

const (
	// maxBacklog limits what one call of Follow reads. Older lines are skipped.
	maxBacklog = 1 << 20
	// maxFollowedLine is the size of the buffer. Longer lines are skipped.
	maxFollowedLine = 16 << 10
)

// tail is a position in the game's log.
type tail struct {
	// file is the log as it was last read, or nil.
	file   fs.FileInfo
	offset int64
	lines  *bufio.Reader
}

// skip moves to the end of a file, which may be nil.
func (t *tail) skip(file fs.FileInfo) {
	if t.file = file; file != nil {
		t.offset = file.Size()
	}
}

// Follow passes each whole line that the log has gained to visit, which must not keep it. It reports
// whether the log has changed.
func (r *Reader) Follow(visit func(line []byte)) bool {
	root, err := os.OpenRoot(r.dataDir)
	if err != nil {
		return false
	}
	defer func() { _ = root.Close() }()
	before := r.tail.file
	file, info := openChanged(root, path.Join(r.gameDir, logPath), before)
	if file == nil {
		return false
	}
	defer func() { _ = file.Close() }()
	// The game starts a new file at each start, and at midnight.
	if before == nil || !os.SameFile(before, info) || info.Size() < before.Size() {
		r.tail.offset = 0
	}
	r.tail.file = info
	r.tail.read(file, visit)
	return true
}

func (t *tail) read(file io.ReaderAt, visit func(line []byte)) {
	if t.lines == nil {
		t.lines = bufio.NewReaderSize(nil, maxFollowedLine)
	}
	// The rest of a line could be chat. Starting one byte early shows whether a line begins at the offset.
	from := max(t.offset, t.file.Size()-maxBacklog)
	atLineStart, position := from == 0, max(0, from-1)
	t.lines.Reset(io.NewSectionReader(file, position, t.file.Size()-position))
	for {
		line, err := t.lines.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return
		}
		if atLineStart && err == nil {
			visit(line)
		}
		position += int64(len(line))
		t.offset, atLineStart = position, err == nil
	}
}
