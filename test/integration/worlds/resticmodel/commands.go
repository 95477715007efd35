// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

func printJSON(value any) error { return json.NewEncoder(os.Stdout).Encode(value) }

func (c *command) cat() error {
	if c.args[0] != "config" {
		return c.withID(c.args[1], func(s snapshot) error { return printJSON(s) })
	}
	content, err := os.ReadFile(c.path("config"))
	fmt.Println(string(content))
	return err
}

// list prints nothing for keys and index files, because the model has none.
func (c *command) list() error {
	if c.args[0] != "snapshots" {
		return nil
	}
	all, err := c.load("")
	for _, s := range all {
		fmt.Println(s.ID)
	}
	return err
}

func (c *command) snapshots() error {
	all, err := c.load("")
	for i := range all {
		all[i].Files = nil
	}
	return errors.Join(err, printJSON(slices.DeleteFunc(all, func(s snapshot) bool { return !c.selects(s) })))
}

// selects requires one of the hosts, and all tags of one --tag.
func (c *command) selects(s snapshot) bool {
	hasAll := func(list string) bool {
		return !slices.ContainsFunc(strings.Split(list, ","), func(tag string) bool { return !slices.Contains(s.Tags, tag) })
	}
	return (len(c.hosts) == 0 || slices.Contains(c.hosts, s.Hostname)) && (len(c.tags) == 0 || slices.ContainsFunc(c.tags, hasAll))
}

func (c *command) backup() error {
	files, err := c.readSource()
	if err != nil {
		return err
	}
	s := snapshot{ID: newID(), Time: time.Now(), Hostname: c.hosts[0], Tags: strings.Split(strings.Join(c.tags, ","), ","), Files: files}
	size := 0
	for _, content := range files {
		size += len(content)
	}
	return errors.Join(c.add("snapshots/"+s.ID, s), printJSON(map[string]any{
		"message_type": "summary", "snapshot_id": s.ID, "total_files_processed": len(files), "total_bytes_processed": size, "data_added": size,
	}))
}

func (c *command) readSource() (map[string][]byte, error) {
	if c.stdinName != "" {
		content, err := io.ReadAll(os.Stdin)
		return map[string][]byte{c.stdinName: content}, err
	}
	files := map[string][]byte{}
	return files, filepath.WalkDir(c.args[0], func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !c.isExcluded(name) {
			files[name], err = os.ReadFile(name)
		}
		return err
	})
}

// forget takes whole IDs. An unknown one is no error.
func (c *command) forget() error {
	var err error
	for _, id := range c.args {
		err = errors.Join(err, os.RemoveAll(c.path("snapshots/"+id)))
	}
	return err
}

// withSnapshot returns a command whose first argument is the ID of a snapshot.
func (c *command) withSnapshot(do func(snapshot) error) func() error {
	return func() error { return c.withID(c.args[0], do) }
}

func (c *command) withID(id string, do func(snapshot) error) error {
	found, err := c.load(id)
	if err != nil || len(found) != 1 {
		return errors.Join(err, fmt.Errorf("no matching ID found for prefix %q", id))
	}
	return do(found[0])
}

func (c *command) restore(s snapshot) error {
	var err error
	for name, content := range s.Files {
		path := filepath.Join(c.target, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600))
	}
	return err
}

func listFiles(s snapshot) error {
	var err error
	for name, content := range s.Files {
		err = errors.Join(err, printJSON(map[string]any{"type": "file", "path": "/" + name, "size": len(content)}))
	}
	return err
}

// dump prints one file, or all of them as an archive.
func (c *command) dump(s snapshot) error {
	if content, isFile := s.Files[strings.TrimPrefix(c.args[len(c.args)-1], "/")]; isFile {
		_, err := os.Stdout.Write(content)
		return err
	}
	archive := tar.NewWriter(os.Stdout)
	for name, content := range s.Files {
		if err := archive.WriteHeader(&tar.Header{Name: name, Size: int64(len(content))}); err != nil {
			return err
		}
		if _, err := archive.Write(content); err != nil {
			return err
		}
	}
	return archive.Close()
}
