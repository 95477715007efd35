// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/files"
)

func listCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:     "ls TARGET [PATH]",
		Short:   "List a folder",
		Example: "  kubectl spawnery files ls survival crash-reports\n  kubectl spawnery files ls survival --sizes",
		Args:    arguments(1, "TARGET"),
	}
	sizes := cmd.Flags().Bool("sizes", false, "also show the size of each folder")
	return cmd, func(ctx context.Context, args []string) error {
		request, err := in.request(files.List, args...)
		if err != nil {
			return err
		}
		request.Folder = *sizes
		return in.with(ctx, remote.Read, func(s *remote.Session) error {
			entries, err := s.List(ctx, request)
			if err != nil {
				return err
			}
			rows := [][]string{{"SIZE", "MODIFIED", "NAME"}}
			for _, entry := range entries {
				rows = append(rows, rowOf(entry, request))
			}
			_, err = io.WriteString(cmd.OutOrStdout(), terminal.Table(rows))
			return err
		})
	}
}

func rowOf(entry files.Entry, request files.Request) []string {
	bytes, name := size(entry.Size), entry.Name
	switch {
	case entry.Link != "":
		bytes, name = "-", name+" -> "+entry.Link
	case entry.Mode.IsDir() && request.Folder:
		name += "/"
	case entry.Mode.IsDir():
		bytes, name = "-", name+"/"
	}
	return []string{bytes, entry.Modified.Local().Format("2006-01-02 15:04"), terminal.Clean(name)}
}
