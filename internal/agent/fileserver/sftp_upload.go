// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"io"
	"io/fs"
	"sync/atomic"

	"github.com/pkg/sftp"

	"github.com/spawnery/spawnery-operator/internal/files"
)

// upload is a file that a client has opened for writing. It replaces the old file when the client closes
// it, unless a write has failed or the connection is lost.
type upload struct {
	handler *sftpHandler
	name    string
	file    *files.Pending
	// appendAt is the old size of a file that was opened for appending.
	appendAt int64
	failure  atomic.Pointer[error]
}

func (h *sftpHandler) beginUpload(request *sftp.Request) (*upload, error) {
	name, flags := relative(request.Filepath), request.Pflags()
	exists := h.dir.Exists(name)
	switch {
	case exists && flags.Excl:
		return nil, fs.ErrExist
	case !exists && !flags.Creat:
		return nil, fs.ErrNotExist
	}
	file, err := h.dir.Create(name, cmp.Or(request.Attributes(), &sftp.FileStat{}).FileMode())
	if err != nil {
		return nil, err
	}
	open := &upload{handler: h, name: name, file: file}
	if exists && !flags.Trunc {
		if err := open.keepContent(flags); err != nil {
			file.Discard()
			return nil, file.Explain(err)
		}
	}
	h.uploads.Store(name, open)
	return open, nil
}

// keepContent begins with the old content, for a client that resumes a copy or changes a part.
func (u *upload) keepContent(flags sftp.FileOpenFlags) error {
	old, _, err := u.handler.dir.OpenFile(u.name)
	if err != nil {
		return err
	}
	size, err := io.Copy(u.file, old)
	if flags.Append {
		u.appendAt = size
	}
	return cmp.Or(err, old.Close())
}

func (u *upload) ReadAt(data []byte, offset int64) (int, error) { return u.file.ReadAt(data, offset) }

// WriteAt needs the true offset also for appending, because writes arrive in any order.
func (u *upload) WriteAt(data []byte, offset int64) (int, error) {
	if offset < u.appendAt {
		u.TransferError(sftp.ErrSSHFxOpUnsupported)
		return 0, sftp.ErrSSHFxOpUnsupported
	}
	n, err := u.file.WriteAt(data, offset)
	if err != nil {
		u.TransferError(u.file.Explain(err))
	}
	return n, err
}

func (u *upload) TransferError(err error) { u.failure.CompareAndSwap(nil, &err) }

func (u *upload) Close() error {
	u.handler.uploads.CompareAndDelete(u.name, u)
	if failure := u.failure.Load(); failure != nil {
		u.file.Discard()
		return u.handler.report(*failure)
	}
	return u.handler.report(u.file.Commit())
}

func (u *upload) setAttributes(given sftp.FileAttrFlags, attributes *sftp.FileStat) error {
	var err error
	if given.Acmodtime {
		u.file.Modified = attributes.ModTime()
	}
	if given.Size {
		err = u.file.Truncate(int64(attributes.Size))
	}
	if given.Permissions {
		err = cmp.Or(err, u.file.Chmod(attributes.FileMode().Perm()|u.handler.dir.MinMode))
	}
	return err
}
