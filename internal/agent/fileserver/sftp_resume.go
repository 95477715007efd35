// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/pkg/sftp"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// overwriteMark is an empty file that exists from the start of an overwrite until an upload to that path succeeds.
// An interrupted overwrite leaves the old file, which a resuming client mistakes for its own partial copy.
// The client may return to another pod, or after an import has replaced the folder, so the mark is at the top of the claim.
type overwriteMark struct {
	dir *files.Dir
	// beside is used if the top folder is not writable.
	top, beside string
}

func markOf(dir *files.Dir, name string) overwriteMark {
	name = dir.Resolve(name)
	top := fmt.Sprintf("%s%.8x", serverspec.UploadMarkPrefix, sha256.Sum256([]byte(name)))
	return overwriteMark{dir, top, path.Join(path.Dir(name), top)}
}

func (m overwriteMark) exists() bool { return m.dir.Exists(m.top) || m.dir.Exists(m.beside) }

func (m overwriteMark) set() error {
	if m.exists() {
		return nil
	}
	file, err := m.dir.Root.Create(m.top)
	if errors.Is(err, fs.ErrPermission) {
		file, err = m.dir.Root.Create(m.beside)
	}
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}

// remove ignores errors, because a mark that stays only refuses a resume.
func (m overwriteMark) remove() {
	_ = m.dir.Root.Remove(m.top)
	_ = m.dir.Root.Remove(m.beside)
}

// mayRestart recognises how FileZilla resumes. It asks for the size of the open file, so the answer 0 makes it send
// everything (FileZilla 3.63.0, sftp_put_file in src/putty/psftp.c). sshfs differs, because it always sends permissions.
func mayRestart(request *sftp.Request) bool {
	return request.Pflags() == sftp.FileOpenFlags{Write: true} && len(request.Attrs) == 0
}

// greetsLikeLftp looks for an INIT with version 6. lftp reconnects and sends STAT. If the file is missing, it sends
// everything. If the file is not shorter than its own, it loops forever (lftp 4.9.2, FileCopyPeerFA::OpenSession).
// Other clients need the true answer to download the old file.
func greetsLikeLftp(stream files.Stream) bool {
	const greeting = "\x00\x00\x00\x05\x01\x00\x00\x00\x06"
	first, _ := stream.Peek(len(greeting))
	return string(first) == greeting
}

func resumeError(name string) error {
	return fmt.Errorf("%s was not changed, because an interrupted upload cannot be resumed or appended to; upload the whole file again", name)
}
