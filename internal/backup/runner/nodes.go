// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"encoding/json"
	"io"
	"io/fs"
	"time"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
)

// node is a line of restic ls.
type node struct {
	Type    string      `json:"type"`
	Path    string      `json:"path"`
	Size    int64       `json:"size"`
	Mode    fs.FileMode `json:"mode"`
	ModTime time.Time   `json:"mtime"`
}

func (n node) isFile() bool { return n.Type == "file" }

func (n node) isFolder() bool { return n.Type == "dir" }

// listNodes visits the entries of the snapshot in args. If directories follow it, only their own entries
// are read (restic/restic v0.18.1, cmd/restic/cmd_ls.go).
func (r *run) listNodes(ctx context.Context, args []string, visit func(node)) error {
	_, err := r.restic.Run(ctx, restic.Command{Args: append([]string{"ls", "--json"}, args...), OnLine: func(line []byte) {
		var found node
		if json.Unmarshal(line, &found) == nil && found.Path != "" {
			visit(found)
		}
	}})
	return err
}

// dump writes the content of one file, or a folder as a tar archive.
func (r *run) dump(ctx context.Context, chosen snapshot, name string, output io.Writer) error {
	_, err := r.restic.Run(ctx, restic.Command{Args: []string{"dump", chosen.ID, name, "--no-lock"}, Output: output})
	return err
}
