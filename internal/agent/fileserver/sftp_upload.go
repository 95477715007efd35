// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"io"
	"io/fs"
	"math"
	"os"
	"sync"

	"github.com/pkg/sftp"

	"github.com/spawnery/spawnery-operator/internal/files"
)

// upload is a file that a client has opened for writing. The first change makes a copy, which replaces the
// file when the client closes it, unless a change has failed or the connection is lost.
type upload struct {
	*sftpHandler

	mu      sync.Mutex
	name    string
	mode    fs.FileMode
	handles int
	// draft is nil until the first change.
	draft   *files.Pending
	failure error
	// stale means that the client may take the old content for the start of its own. See overwriteMark.
	stale, mayRestart bool
	// unmarked is how many bytes of the old content the client cannot change without an overwriteMark.
	unmarked int64
	// A firstWrite behind resumeLimit continues data that this server does not have.
	firstWrite, resumeLimit int64
}

const noWrite = -1

// uploadHandle is one OPEN of an upload. sshfs closes a file in the background, so the next OPEN may arrive first.
type uploadHandle struct {
	*upload

	// appendAt is the old size of a file that was opened for appending.
	appendAt int64
}

func (h *sftpHandler) beginUpload(request *sftp.Request) (*uploadHandle, error) {
	name, flags := relative(request.Filepath), request.Pflags()
	u := h.uploads[name]
	switch exists := u != nil || h.dir.Exists(name); {
	case exists && flags.Excl:
		return nil, fs.ErrExist
	case !exists && !flags.Creat:
		return nil, fs.ErrNotExist
	case u == nil:
		u = h.newUpload(name)
		u.mode, u.mayRestart = cmp.Or(request.Attributes(), &sftp.FileStat{}).FileMode(), mayRestart(request)
	}
	return u.open(flags)
}

func (h *sftpHandler) newUpload(name string) *upload {
	u := &upload{sftpHandler: h, name: name, firstWrite: noWrite}
	if old, err := h.dir.Root.Stat(name); err == nil && old.Size() > 0 {
		u.unmarked, u.resumeLimit, u.stale = old.Size(), old.Size(), markOf(h.dir, name).exists()
	}
	return u
}

func (u *upload) open(flags sftp.FileOpenFlags) (*uploadHandle, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	handle := &uploadHandle{upload: u}
	info, err := u.info()
	if flags.Trunc || err != nil || !info.Mode().IsRegular() {
		// This creates the file, or finds out why that is impossible.
		err = u.resize(0)
	} else if err = u.dir.MayChange(u.name, u.dir.Resolve(u.name)); flags.Append {
		handle.appendAt = info.Size()
	}
	if err != nil {
		return nil, err
	}
	if flags.Trunc || flags.Excl {
		u.resumeLimit = math.MaxInt64
	}
	u.handles++
	u.uploads[u.name] = u
	return handle, nil
}

// beginChange prepares the draft for a change at an offset. A new draft has up to keep bytes of the old content.
func (u *upload) beginChange(offset, keep int64) error {
	err := u.failure
	if err == nil && u.draft == nil {
		err = u.createDraft(keep)
	}
	if err == nil && offset < u.unmarked {
		u.unmarked, err = 0, markOf(u.dir, u.name).set()
	}
	return u.fail(err)
}

func (u *upload) createDraft(keep int64) error {
	if u.stale && keep > 0 {
		return resumeError(u.name)
	}
	var err error
	u.stale = false
	if u.draft, err = u.dir.Create(u.name, u.mode); err != nil || keep == 0 {
		return err
	}
	old, _, err := u.dir.OpenFile(u.name)
	if err != nil {
		return err
	}
	_, err = io.Copy(u.draft, io.LimitReader(old, keep))
	return cmp.Or(err, old.Close())
}

// fail discards the draft unless err is nil, and returns the upload's first error.
func (u *upload) fail(err error) error {
	if err != nil && u.draft != nil {
		u.draft.Discard()
		u.draft, err = nil, u.draft.Explain(err)
	}
	u.failure = cmp.Or(u.failure, err)
	return u.failure
}

func (u *upload) resize(size int64) error {
	if err := u.beginChange(size, size); err != nil {
		return err
	}
	return u.fail(u.draft.Truncate(size))
}

func (u *upload) info() (fs.FileInfo, error) {
	if u.draft == nil {
		return u.dir.Root.Stat(u.name)
	}
	return u.draft.Stat()
}

func (u *upload) stat() (fs.FileInfo, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.stale && u.mayRestart {
		u.resumeLimit = 0
		if err := u.resize(0); err != nil {
			return nil, err
		}
	}
	return u.info()
}

// reader opens the content as the client has written it so far.
func (u *upload) reader() (*os.File, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	name := u.name
	if u.draft != nil {
		name = u.draft.Temporary()
	}
	file, _, err := u.dir.OpenFile(name)
	return file, err
}

func (u *upload) ReadAt(data []byte, offset int64) (int, error) {
	file, err := u.reader()
	if err != nil {
		return 0, err
	}
	defer func() { _ = file.Close() }()
	return file.ReadAt(data, offset)
}

// WriteAt needs the true offset also for appending, because writes arrive in any order.
func (u *uploadHandle) WriteAt(data []byte, offset int64) (int, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if offset < u.appendAt {
		return 0, u.fail(sftp.ErrSSHFxOpUnsupported)
	}
	if err := u.beginChange(offset, math.MaxInt64); err != nil {
		return 0, err
	}
	if u.firstWrite == noWrite || offset < u.firstWrite {
		u.firstWrite = offset
	}
	n, err := u.draft.WriteAt(data, offset)
	return n, u.fail(err)
}

func (u *upload) TransferError(err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	_ = u.fail(err)
}

func (u *uploadHandle) Close() error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.handles--; u.handles > 0 {
		return u.failure
	}
	if u.uploads[u.name] == u.upload {
		delete(u.uploads, u.name)
	}
	return u.report(u.commit())
}

// commit puts the draft into place. A later change begins a new one.
func (u *upload) commit() error {
	// A client that resumes writes nothing if the old file is at least as long as its own.
	if u.stale || u.firstWrite > u.resumeLimit {
		return u.fail(resumeError(u.name))
	}
	if u.draft == nil {
		return u.failure
	}
	// A new file is flushed too, because many clients then rename it over the old one.
	if err := u.fail(u.draft.Sync()); err != nil {
		return err
	}
	if err := u.fail(u.draft.Commit()); err != nil {
		return err
	}
	u.draft = nil
	markOf(u.dir, u.name).remove()
	return nil
}

func (u *upload) setAttributes(given sftp.FileAttrFlags, attributes *sftp.FileStat) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if given.Size {
		// lftp sets the size even if it has written nothing.
		if info, err := u.info(); err != nil || u.stale || info.Size() != int64(attributes.Size) {
			_ = u.resize(int64(attributes.Size))
		}
	}
	switch {
	case u.failure != nil:
		return u.failure
	case u.draft == nil:
		return u.setMetadata(u.name, given, attributes)
	case given.Acmodtime:
		u.draft.Modified, given.Acmodtime = attributes.ModTime(), false
	}
	return u.setMetadata(u.draft.Temporary(), given, attributes)
}
