// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/pkg/sftp"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// sftpHandler serves the directory as "/". pkg/sftp v1.13.13 calls it with clean absolute paths. It makes
// one call at a time, except for reads and writes (request-server.go, packet-manager.go).
type sftpHandler struct {
	*server

	// uploads holds each upload by its path, because a request for an open file carries only that.
	uploads map[string]*upload
	// hidesMarked is true for a client that greetsLikeLftp, until it lists a folder or reads a file.
	hidesMarked bool
}

type sftpConn struct{ files.Stream }

func (sftpConn) Close() error { return nil }

func (s *server) serveSFTP(context.Context) error {
	h := &sftpHandler{server: s, uploads: map[string]*upload{}, hidesMarked: greetsLikeLftp(s.stream)}
	err := sftp.NewRequestServer(sftpConn{s.stream}, sftp.Handlers{FileGet: h, FilePut: h, FileCmd: h, FileList: h}).Serve()
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func relative(name string) string { return path.Join(".", name) }

// report also shows the cause in the owner's terminal, because a client may show only "Failure".
func (h *sftpHandler) report(err error) error {
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrExist) {
		h.dir.Note(h.explain(err))
	}
	return err
}

func (h *sftpHandler) Fileread(request *sftp.Request) (io.ReaderAt, error) {
	h.hidesMarked = false
	if open := h.uploads[relative(request.Filepath)]; open != nil {
		return open.reader()
	}
	file, _, err := h.dir.OpenFile(relative(request.Filepath))
	return file, err
}

func (h *sftpHandler) Filewrite(request *sftp.Request) (io.WriterAt, error) {
	return h.OpenFile(request)
}

func (h *sftpHandler) OpenFile(request *sftp.Request) (sftp.WriterAtReaderAt, error) {
	open, err := h.beginUpload(request)
	return open, h.report(err)
}

func (h *sftpHandler) Filecmd(request *sftp.Request) error {
	name, target := relative(request.Filepath), relative(request.Target)
	switch request.Method {
	case "Setstat":
		return h.report(h.setAttributes(name, request))
	case "Symlink":
		return h.report(h.dir.Link(request.Filepath, target))
	case "Mkdir":
		return h.report(h.dir.MakeFolder(name))
	case "Rename":
		// A client cannot remove server.properties first.
		if (h.dir.Exists(target) || h.uploads[target] != nil) && !h.isProperties(target) {
			return fs.ErrExist
		}
		return h.PosixRename(request)
	case "Remove", "Rmdir":
		return h.remove(name)
	}
	return sftp.ErrSSHFxOpUnsupported
}

func (h *sftpHandler) PosixRename(request *sftp.Request) error {
	from, to := relative(request.Filepath), relative(request.Target)
	if err := cmp.Or(h.dir.MayChange(from, to), h.checkMods(from)); err != nil {
		return h.report(err)
	}
	// sshfs may rename a file before its CLOSE has arrived.
	var moved []*upload
	for name, open := range h.uploads {
		if datadir.Within(name, from) {
			open.mu.Lock()
			defer open.mu.Unlock()
			if err := open.commit(); err != nil {
				return h.report(err)
			}
			moved = append(moved, open)
		}
	}
	if err := h.keepProperties(from, to); err != nil {
		return h.report(err)
	}
	if err := h.takeAway(from, func(string) error { return h.dir.Root.Rename(from, to) }); err != nil || from == to {
		return err
	}
	h.forget(to)
	for _, open := range moved {
		delete(h.uploads, open.name)
		open.name = to + strings.TrimPrefix(open.name, from)
		h.uploads[open.name] = open
	}
	return nil
}

func (h *sftpHandler) remove(name string) error {
	if err := cmp.Or(h.dir.MayChange(name), h.checkMods(name)); err != nil {
		return h.report(err)
	}
	if name == datadir.PropertiesFile && h.isProperties(name) {
		// An error would stop a client that renames its upload next. rclone removes an upload whose size has changed.
		h.note("The game is running, so " + name + " was not deleted, and stays in place until you upload a replacement. " +
			"To reset the file, use the files rm command.")
		return nil
	}
	if h.uploads[name] == nil || h.dir.Exists(name) {
		if err := h.dir.Root.Remove(name); err != nil {
			return err
		}
	}
	h.forget(name)
	return nil
}

// forget ends the uploads of a file that the client has removed or replaced.
func (h *sftpHandler) forget(name string) {
	if open := h.uploads[name]; open != nil {
		open.TransferError(fs.ErrNotExist)
		delete(h.uploads, name)
	}
	markOf(h.dir, name).remove()
}

func (h *sftpHandler) setAttributes(name string, request *sftp.Request) error {
	given, attributes := request.AttrFlags(), request.Attributes()
	if attributes == nil {
		return sftp.ErrSSHFxBadMessage
	}
	if open := h.uploads[name]; open != nil {
		return open.setAttributes(given, attributes)
	}
	if err := h.dir.MayChange(name, h.dir.Resolve(name)); err != nil {
		return err
	}
	if given.Size {
		if err := h.truncate(name, int64(attributes.Size)); err != nil {
			return err
		}
	}
	return h.setMetadata(name, given, attributes)
}

// setMetadata ignores a new owner, and leaves the game its access.
func (h *sftpHandler) setMetadata(name string, given sftp.FileAttrFlags, attributes *sftp.FileStat) error {
	var errs [2]error
	// A folder keeps its mode, whose setgid bit gives new files the volume's group.
	if given.Permissions && !h.dir.IsFolder(name) {
		errs[0] = h.dir.Root.Chmod(name, attributes.FileMode().Perm()|h.dir.MinMode)
	}
	if given.Acmodtime {
		errs[1] = h.dir.Root.Chtimes(name, attributes.AccessTime(), attributes.ModTime())
	}
	return cmp.Or(errs[:]...)
}

func (h *sftpHandler) truncate(name string, size int64) error {
	if h.isProperties(name) {
		open := h.newUpload(name)
		return cmp.Or(open.resize(size), open.commit())
	}
	file, err := h.dir.Root.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return cmp.Or(file.Truncate(size), file.Close())
}

func (h *sftpHandler) Filelist(request *sftp.Request) (sftp.ListerAt, error) {
	name := relative(request.Filepath)
	if open := h.uploads[name]; open != nil {
		return listOne(open.stat())
	}
	if request.Method != "List" {
		if h.hidesMarked && markOf(h.dir, name).exists() {
			return nil, fs.ErrNotExist
		}
		return listOne(h.dir.Root.Stat(name))
	}
	h.hidesMarked = false
	// The dot makes this fail for anything but a folder.
	folder, err := h.dir.Root.Open(name + "/.")
	return folderList{File: folder, isTop: name == "."}, err
}

func (h *sftpHandler) Lstat(request *sftp.Request) (sftp.ListerAt, error) {
	name := relative(request.Filepath)
	info, err := h.dir.Root.Lstat(name)
	// sshfs asks right after each OPEN (sshfs 3.7.3, sshfs_open_common).
	if open := h.uploads[name]; open != nil && (err != nil || info.Mode().IsRegular()) {
		return listOne(open.stat())
	}
	return listOne(info, err)
}

func (h *sftpHandler) Readlink(name string) (string, error) {
	return h.dir.Root.Readlink(relative(name))
}

type oneFile struct{ info fs.FileInfo }

func listOne(info fs.FileInfo, err error) (sftp.ListerAt, error) { return oneFile{info}, err }

func (o oneFile) ListAt(into []fs.FileInfo, offset int64) (int, error) {
	if offset > 0 {
		return 0, io.EOF
	}
	return copy(into, []fs.FileInfo{o.info}), io.EOF
}

// folderList ignores the offset, because SFTP reads a folder from its start to its end.
type folderList struct {
	*os.File

	isTop bool
}

// ListAt hides each overwriteMark, which a client that mirrors a folder would delete before it resumes.
func (f folderList) ListAt(into []fs.FileInfo, _ int64) (int, error) {
	for {
		infos, err := f.Readdir(len(into))
		infos = slices.DeleteFunc(infos, func(info fs.FileInfo) bool {
			return f.isTop && strings.HasPrefix(info.Name(), serverspec.UploadMarkPrefix)
		})
		if len(infos) > 0 || err != nil {
			return copy(into, infos), err
		}
	}
}
