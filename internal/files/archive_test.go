// SPDX-License-Identifier: Apache-2.0

package files_test

import (
	"archive/tar"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

func open(t *testing.T, folder string) *files.Dir {
	t.Helper()
	dir, err := files.Open(folder)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(dir.Close)
	return dir
}

func pack(t *testing.T, headers ...*tar.Header) []byte {
	t.Helper()
	var stream bytes.Buffer
	packer := files.NewPacker(&stream)
	for _, header := range headers {
		if err := packer.Copy(header, strings.NewReader(strings.Repeat("n", int(header.Size)))); err != nil {
			t.Fatal(err)
		}
	}
	if err := packer.Close(); err != nil {
		t.Fatal(err)
	}
	return stream.Bytes()
}

func file(name string) *tar.Header { return &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: 1024} }

func link(name, target string) *tar.Header {
	return &tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: target}
}

func TestCutStreamFailsAndLeavesNoHalfFile(t *testing.T) {
	stream := pack(t, file("a"))
	for length := 0; length < len(stream); length += 256 {
		want := filetree.Tree{"a": "old"}
		folder := want.Write(t, t.TempDir())
		if err := open(t, folder).Unpack(bytes.NewReader(stream[:length])); !errors.Is(err, files.ErrCut) {
			t.Errorf("after %d bytes, the error is %v", length, err)
		}
		if length >= 512+1024 {
			want["a"] = strings.Repeat("n", 1024)
		}
		want.Expect(t, folder)
	}
}

func TestUnpackStaysInItsDirectory(t *testing.T) {
	for name, headers := range map[string][]*tar.Header{
		"a parent":                    {file("../secret")},
		"an absolute path":            {file("/secret")},
		"a link to a folder outside":  {file("up/secret")},
		"a link to a file outside":    {file("direct")},
		"a hard link":                 {{Typeflag: tar.TypeLink, Name: "copy", Linkname: "../secret"}},
		"a new link":                  {link("new", "../secret")},
		"an absolute link":            {link("new", "/secret")},
		"a link that another hides":   {link("new", "here/../secret")},
		"a link below another link":   {link("here/new", "../secret")},
		"a folder outside, by a link": {{Typeflag: tar.TypeDir, Name: "up/new"}},
	} {
		t.Run(name, func(t *testing.T) {
			before := filetree.Tree{"secret": "kept", "in/up": "-> ..", "in/direct": "-> ../secret", "in/here": "-> ."}
			folder := before.Write(t, t.TempDir())
			dir, noted := open(t, filepath.Join(folder, "in")), false
			dir.Note = func(string) { noted = true }
			if err := dir.Unpack(bytes.NewReader(pack(t, headers...))); err == nil && !noted {
				t.Error("there is neither an error nor a note")
			}
			before.Expect(t, folder)
		})
	}
}

func TestLaterCopyOfAFileReplacesAnAbandonedOne(t *testing.T) {
	folder := t.TempDir()
	dir := open(t, folder)
	abandoned, err := dir.Create("a", 0)
	if err := errors.Join(err, dir.Write(files.Entry{Name: "a", Size: 3}, strings.NewReader("new"))); err != nil {
		t.Fatal(err)
	}
	if abandoned.Commit() == nil {
		t.Error("the abandoned copy reports success")
	}
	filetree.Tree{"a": "new"}.Expect(t, folder)
}

func TestReplacedFileKeepsItsModeAndItsLink(t *testing.T) {
	folder := filetree.Tree{"real/run.sh": "old", "run.sh": "-> real/run.sh"}.Write(t, t.TempDir())
	name := filepath.Join(folder, "run.sh")
	if err := errors.Join(os.Chmod(name, 0o700), open(t, folder).Write(files.Entry{Name: "run.sh", Size: 3}, strings.NewReader("new"))); err != nil {
		t.Fatal(err)
	}
	filetree.Tree{"real/run.sh": "new", "run.sh": "-> real/run.sh"}.Expect(t, folder)
	if info, err := os.Stat(name); err != nil || info.Mode() != 0o700 {
		t.Errorf("the file is %v, %v", info, err)
	}
}
