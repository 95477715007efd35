// SPDX-License-Identifier: Apache-2.0

// Package volume flushes and measures the file system of a world.
package volume

import (
	"context"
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

// FreeBytes returns the space that a user other than root can fill. It returns false if the file
// system reports no size.
func FreeBytes(directory string) (int64, bool) {
	var stat syscall.Statfs_t
	if syscall.Statfs(directory, &stat) != nil || stat.Blocks == 0 {
		return 0, false
	}
	return int64(min(float64(stat.Bavail)*float64(stat.Bsize), 1<<62)), true
}

// IsLocked reports whether another process holds a lock on a file, as a game does on session.lock.
func IsLocked(file *os.File) (bool, error) {
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	err := syscall.FcntlFlock(file.Fd(), syscall.F_GETLK, &lock)
	return err == nil && lock.Type != syscall.F_UNLCK, err
}
