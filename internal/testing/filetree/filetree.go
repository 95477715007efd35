// SPDX-License-Identifier: Apache-2.0

// Package filetree writes and reads small folders for tests.
package filetree

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// LinkTo begins the content of a symbolic link.
const LinkTo = "-> "

// Tree has the content of each file and link by its path. It has no folders.
type Tree map[string]string

// T is a test of the package testing, or of Ginkgo.
type T interface {
	Helper()
	Fatalf(format string, args ...any)
}

// Write adds the files to a folder, and returns that folder.
func (tree Tree) Write(t T, folder string) string {
	t.Helper()
	for name, content := range tree {
		name = filepath.Join(folder, name)
		err := os.MkdirAll(filepath.Dir(name), 0o755)
		if target, isLink := strings.CutPrefix(content, LinkTo); err == nil && isLink {
			err = os.Symlink(target, name)
		} else if err == nil {
			err = os.WriteFile(name, []byte(content), 0o644)
		}
		if err != nil {
			t.Fatalf("writing the test's files: %v", err)
		}
	}
	return folder
}

// Read returns all files of a folder or an archive, except the mark of a world, whose content is random.
func Read(t T, files fs.FS) Tree {
	t.Helper()
	tree := Tree{}
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), serverspec.WorldMarkFile) && entry.Name() != serverspec.WorldDirFile {
			return err
		}
		if entry.Type() == fs.ModeSymlink {
			target, err := fs.ReadLink(files, name)
			tree[name] = LinkTo + target
			return err
		}
		content, err := fs.ReadFile(files, name)
		tree[name] = string(content)
		return err
	})
	if err != nil {
		t.Fatalf("reading the test's files: %v", err)
	}
	return tree
}

// Expect fails unless a folder has exactly these files.
func (tree Tree) Expect(t T, folder string) {
	t.Helper()
	if diff := cmp.Diff(tree, Read(t, os.DirFS(folder))); diff != "" {
		t.Fatalf("the files of %s differ (-want +got):\n%s", folder, diff)
	}
}
