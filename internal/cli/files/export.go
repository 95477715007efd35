// SPDX-License-Identifier: Apache-2.0

package files

import (
	"archive/tar"
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"time"

	// This zip passes quickly over data that is compressed already, which keeps the pause of autosave short.
	"github.com/klauspost/compress/zip"
	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/files"
)

func exportCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:   "export TARGET [ZIP]",
		Short: "Save the world as a zip on this machine",
		Long: "The zip contains only the world folders, without plugins or settings. A running game saves first, and\n" +
			"pauses autosave as for a backup. Its players stay connected. The zip is created only if the copy is consistent.",
		Example: "  kubectl spawnery files export survival survival.zip",
		Args:    arguments(1, "TARGET"),
	}
	choice := cmd.Flags().String("world", "", "export the world in this folder instead of the main world")
	singlePlayer := cmd.Flags().Bool("single-player", false, "convert a world of Paper or Spigot to the layout of single-player, Fabric and Forge")
	return cmd, func(ctx context.Context, args []string) error {
		request, err := in.request(files.Export, *choice)
		if err != nil {
			return err
		}
		local := localPath(args, path.Base(in.target.Name)+time.Now().Format("-2006-01-02-150405.zip"))
		return in.with(ctx, remote.ReadStill, func(s *remote.Session) error {
			if request.SinglePlayer = *singlePlayer; request.SinglePlayer {
				if err := requireRevision(ctx, s); err != nil {
					return fmt.Errorf("%w, or omit --single-player", err)
				}
			}
			return s.Call(ctx, request, func(stream files.Stream) error {
				total, err := in.receive(stream, local, saveZip)
				if err == nil {
					in.say("Exported %s (%s) to %s.", total.Name, size(total.Size), local)
				}
				return err
			})
		})
	}
}

func saveZip(_ files.Entry, content io.Reader, local string) error {
	return writeLocal(local, files.Entry{Mode: 0o666}, func(out io.Writer) error {
		buffer := bufio.NewWriterSize(out, files.BufferSize)
		archive := zip.NewWriter(buffer)
		err := files.EachEntry(content, func(header *tar.Header, content io.Reader) error { return addToZip(archive, header, content) })
		return cmp.Or(err, archive.Close(), buffer.Flush())
	})
}

func addToZip(archive *zip.Writer, from *tar.Header, content io.Reader) error {
	header := &zip.FileHeader{Name: from.Name, Modified: from.ModTime, Method: zip.Deflate}
	header.SetMode(0o644)
	if from.Typeflag == tar.TypeDir {
		header.Name += "/"
		header.SetMode(from.FileInfo().Mode().Type() | 0o755)
	}
	out, err := archive.CreateHeader(header)
	if err == nil {
		_, err = io.Copy(out, content)
	}
	return err
}
