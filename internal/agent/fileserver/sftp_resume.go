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

// A resume on a marked file fails at its first write or at CLOSE. Two ways to resume get a better answer.
var (
	// FileZilla asks for the size of the open file, so the answer 0 makes it send everything
	// (FileZilla 3.63.0, sftp_put_file in src/putty/psftp.c).
	fileZillaResume = sftp.FileOpenFlags{Write: true}
	// lftp asks before OPEN, like a client that downloads, and must get the true size. If that is not below its
	// own, it loops without writing, unless OPEN fails (lftp 4.9.2, FileCopy.cc and SFtp::Write).
	lftpResume = sftp.FileOpenFlags{Write: true, Creat: true}
)

// opensAs never matches sshfs, which sends permissions with each OPEN.
func opensAs(request *sftp.Request, flags sftp.FileOpenFlags) bool {
	return request.Pflags() == flags && len(request.Attrs) == 0
}

func resumeError(name string) error {
	return fmt.Errorf("%s was not changed, because an interrupted upload cannot be resumed or appended to; upload the whole file again", name)
}
