// SPDX-License-Identifier: Apache-2.0

// Package volume writes to, flushes and measures the file system of a world.
// The kubectl plugin links it, so all that Windows lacks is in files for Unix.
package volume

import (
	"errors"
	"os"
)

// Replace writes a small file, so that a kill or a power cut leaves either the old or the new content.
func Replace(root *os.Root, name string, content []byte) error {
	draft := name + ".new"
	if err := root.RemoveAll(draft); err != nil {
		return err
	}
	file, err := root.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o664)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = root.Rename(draft, name)
	}
	return errors.Join(err, root.RemoveAll(draft))
}
