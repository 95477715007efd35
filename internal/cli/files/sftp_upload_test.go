// SPDX-License-Identifier: Apache-2.0

package files

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pkg/sftp"
)

// markOfA records an interrupted overwrite of the file "a". Later releases must still recognise it.
const markOfA = ".spawnery-upload-ca978112ca1bbdca"

// openAndWrite leaves the file open.
func (h *harness) openAndWrite(client *sftp.Client, name string, flags int, content string) *sftp.File {
	h.Helper()
	file, err := client.OpenFile(name, flags)
	h.must(err)
	_, err = io.WriteString(file, content)
	h.must(err)
	return file
}

const overwrite = os.O_WRONLY | os.O_CREATE | os.O_TRUNC

func uploadWhole(client *sftp.Client, name, content string) error {
	file, err := client.OpenFile(name, overwrite)
	if err != nil {
		return err
	}
	_, err = io.WriteString(file, content)
	return errors.Join(err, file.Close())
}

// resumeByName asks for the size before it opens the file, as lftp does.
func resumeByName(client *sftp.Client, name, content string) error {
	info, err := client.Stat(name)
	if err != nil {
		return uploadWhole(client, name, content)
	}
	return writeAt(client, name, info.Size(), content[min(int(info.Size()), len(content)):])
}

// resumeByHandle asks for the size of the open file, as FileZilla does.
func resumeByHandle(client *sftp.Client, name, content string) error {
	file, err := client.OpenFile(name, os.O_WRONLY)
	if err != nil {
		return uploadWhole(client, name, content)
	}
	size, err := file.Seek(0, io.SeekEnd)
	if err == nil && size < int64(len(content)) {
		_, err = io.WriteString(file, content[size:])
	}
	return errors.Join(err, file.Close())
}

func TestSFTPResumeYieldsTheNewFileOrAnErrorAndTheOldOne(t *testing.T) {
	const update = "NNNNNNNN"
	fromMemory := func(client *sftp.Client, name, content string) error { return writeAt(client, name, 3, content[3:]) }
	nothingLeft := func(client *sftp.Client, name, _ string) error {
		file, err := client.OpenFile(name, os.O_WRONLY)
		if err != nil {
			return err
		}
		return file.Close()
	}
	appending := func(client *sftp.Client, name, content string) error {
		file, err := client.OpenFile(name, os.O_WRONLY|os.O_APPEND)
		if err != nil {
			return err
		}
		_, err = file.WriteAt([]byte(content[6:]), 6)
		return errors.Join(err, file.Close())
	}
	short, long, updated := tree{"a": "oooooo"}, tree{"a": "oooooooooo"}, tree{"a": update}
	for name, test := range map[string]struct {
		old    tree
		flags  int
		resume func(*sftp.Client, string, string) error
		want   tree
	}{
		"by handle, over a shorter file": {short, overwrite, resumeByHandle, updated},
		"by handle, over a longer file":  {long, overwrite, resumeByHandle, updated},
		"by name, a new file":            {nil, overwrite, resumeByName, updated},
		"by name, over a shorter file":   {short, overwrite, resumeByName, tree{"a": short["a"], markOfA: ""}},
		"by name, without truncation":    {short, os.O_WRONLY, resumeByName, tree{"a": short["a"], markOfA: ""}},
		"by name, over a longer file":    {long, overwrite, nothingLeft, tree{"a": long["a"], markOfA: ""}},
		"by appending":                   {short, overwrite, appending, tree{"a": short["a"], markOfA: ""}},
		"at a remembered offset":         {short, overwrite, fromMemory, tree{"a": short["a"], markOfA: ""}},
		"a new file at that offset":      {nil, overwrite, fromMemory, tree{}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, test.old, nil)
			first := h.offer()
			h.openAndWrite(h.connect(first), "a", test.flags, update[:3])
			first.end()

			client := h.connect(h.offer())
			if listed, err := client.ReadDir("/"); err != nil || len(listed) != len(test.old) {
				t.Errorf("the folder has %v, %v", listed, err)
			}
			for range 2 {
				if err := test.resume(client, "a", update); test.want["a"] == update {
					h.must(err)
				} else if err == nil || !strings.Contains(err.Error(), "upload the whole file again") {
					t.Errorf("the resume returns %v", err)
				}
				test.want.Expect(t, h.claim)
			}
			h.must(uploadWhole(client, "a", update), writeAt(client, "a", 8, "+"))
			tree{"a": update + "+"}.Expect(t, h.claim)
		})
	}
}

func TestSFTPResumesWhileTheLostConnectionIsStillOpen(t *testing.T) {
	h := newHarness(t, tree{"a": "old"}, nil)
	o := h.offer()
	h.openAndWrite(h.connect(o), "a", overwrite, "th")
	h.must(resumeByHandle(h.connect(o), "a", "the new one"))
	o.end()
	tree{"a": "the new one"}.Expect(t, h.claim)
}

func TestSFTPResumesAnInterruptedAppend(t *testing.T) {
	h := newHarness(t, tree{"a": "begin"}, nil)
	first := h.offer()
	file, err := h.connect(first).OpenFile("a", os.O_WRONLY)
	h.must(err)
	_, err = file.WriteAt([]byte(" and"), 5)
	h.must(err)
	first.end()
	h.must(resumeByName(h.connect(h.offer()), "a", "begin and end"))
	tree{"a": "begin and end"}.Expect(t, h.claim)
}

func TestSFTPTreatsAnOpenNewFileLikeAnyOther(t *testing.T) {
	h := newHarness(t, tree{"b": "old"}, nil)
	client := h.connect(h.offer())
	file := h.openAndWrite(client, "a", overwrite, "one")
	if info, err := client.Lstat("a"); err != nil || info.Size() != 3 {
		t.Errorf("LSTAT returns %v, %v", info, err)
	}
	h.must(writeAt(client, "a", 3, " two"))
	reader, err := client.Open("a")
	h.must(err)
	if got, err := io.ReadAll(reader); string(got) != "one two" {
		t.Errorf("reading returns %q, %v", got, err)
	}
	h.must(client.PosixRename("a", "b"))
	_, err = file.WriteAt([]byte(" three"), 7)
	h.must(err, file.Close())

	removed := h.openAndWrite(client, "c", overwrite, "gone")
	h.must(client.Remove("c"))
	if err := removed.Close(); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("closing the removed file returns %v", err)
	}
	tree{"b": "one two three"}.Expect(t, h.claim)
}

func TestSFTPDoesNotReplaceAnUnchangedFile(t *testing.T) {
	h := newHarness(t, tree{"a.db": "one"}, nil)
	game, err := os.OpenFile(h.claim+"/a.db", os.O_WRONLY|os.O_APPEND, 0)
	h.must(err)
	client := h.connect(h.offer())
	file, err := client.OpenFile("a.db", os.O_RDWR|os.O_CREATE)
	h.must(err)
	if got, err := io.ReadAll(file); string(got) != "one" {
		t.Errorf("reading returns %q, %v", got, err)
	}
	h.must(client.Chtimes("a.db", time.Unix(1e9, 0), time.Unix(1e9, 0)), file.Truncate(3), file.Close())
	_, err = game.WriteString(" two")
	h.must(err, game.Close())
	tree{"a.db": "one two"}.Expect(t, h.claim)
}
