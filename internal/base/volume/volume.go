// SPDX-License-Identifier: Apache-2.0

//go:build unix

package volume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
)

// Sync writes the cached changes of the file system that holds directory to its storage.
func Sync(ctx context.Context, directory string) error {
	dir, err := os.Open(directory)
	if err != nil {
		return fmt.Errorf("flushing the volume: %w", err)
	}
	// The system call cannot be interrupted.
	done := make(chan error, 1)
	go func() {
		defer func() { _ = dir.Close() }()
		done <- syncFileSystem(dir)
	}()
	select {
	case err = <-done:
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		return fmt.Errorf("flushing the volume: %w", err)
	}
	return nil
}

// IsLocked reports whether another process holds a lock on a file, as a game does on session.lock.
func IsLocked(file *os.File) (bool, error) {
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	err := syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &lock)
	return err == nil && lock.Type != syscall.F_UNLCK, err
}

// ErrBusy means that another process holds the lock of a data directory.
var ErrBusy = errors.New("an import, an export or a copy of a world is running; wait until it has ended")

// Lock keeps a change of a data directory's worlds apart from other changes and from exports. kind is LOCK_EX or
// LOCK_SH. All pods of a claim run on one node, and the kernel releases the lock of a killed process. A volume
// without locks goes unlocked.
func Lock(root *os.Root, kind int) (func(), error) {
	handle, err := root.Open(".")
	if err != nil {
		return nil, err
	}
	unlock := func() { _ = handle.Close() }
	if errors.Is(syscall.Flock(int(handle.Fd()), kind|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		unlock()
		return nil, ErrBusy
	}
	return unlock, nil
}
