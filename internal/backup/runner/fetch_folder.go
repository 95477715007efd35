// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"path"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// sendFolder passes on the tar archive that restic dumps for a folder. It has the files, links and folders
// below it, with their whole paths (restic/restic, cmd/restic/cmd_dump.go and internal/dump).
func (r *run) sendFolder(ctx context.Context, chosen snapshot, folder string, archive *tar.Writer) (job.Result, error) {
	dumped, output := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		ended <- r.dump(ctx, chosen, "/"+folder, output)
		_ = output.Close()
	}()
	sent, err := copyEntries(archive, tar.NewReader(dumped), folder)
	if err == nil {
		_, err = io.Copy(io.Discard, dumped)
	}
	_ = dumped.Close()
	// restic also ends the archive after a failure, so only its exit code says that the folder is complete.
	return sent, errors.Join(<-ended, err)
}

func copyEntries(to *tar.Writer, from *tar.Reader, folder string) (job.Result, error) {
	var sent job.Result
	for {
		header, err := from.Next()
		switch {
		case errors.Is(err, io.EOF):
			return sent, nil
		case err != nil:
			return sent, err
		case !datadir.Within(path.Clean(header.Name), folder):
			return sent, fmt.Errorf("restic has sent %q, which is outside the folder", header.Name)
		case header.Typeflag == tar.TypeReg:
			sent.Files++
			sent.SizeBytes += header.Size
		}
		// Owners and extended attributes are left out, because the files will belong to whoever writes them.
		if err := to.WriteHeader(&tar.Header{
			Typeflag: header.Typeflag, Name: path.Clean(header.Name), Linkname: header.Linkname, Size: header.Size, Mode: header.Mode, ModTime: header.ModTime,
		}); err != nil {
			return sent, err
		}
		if _, err := io.Copy(to, from); err != nil {
			return sent, err
		}
	}
}
