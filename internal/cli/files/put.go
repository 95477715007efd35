// SPDX-License-Identifier: Apache-2.0

package files

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/files"
)

func putCommand(in *invocation) (*cobra.Command, action) {
	cmd := &cobra.Command{
		Use:   "put TARGET LOCAL... PATH",
		Short: "Copy files or folders from this machine",
		Long: "If PATH is a folder or ends with a slash, the copies go into it.\n" +
			"To copy only the contents of a folder, add \"/.\" to the folder's name.\n" +
			"All paths and the free space are checked first. Each file and each world is written completely or not at all, so an\n" +
			"interrupted copy can be repeated. The files belong to the game's user.",
		Example: "  kubectl spawnery files put survival Chunky.jar plugins/ --restart\n  kubectl spawnery files put pvc/maps lobby /",
		Args:    arguments(math.MaxInt, "TARGET", "LOCAL", "PATH"),
	}
	in.restart.AddFlags(cmd)
	fromTar := cmd.Flags().Bool("tar", false, "unpack the tar archive LOCAL into PATH, with all its links")
	replace := cmd.Flags().Bool("replace-worlds", false, "if a copied world already exists on the server, move the old world to replaced-worlds/")
	return cmd, func(ctx context.Context, args []string) error {
		locals, to := args[:len(args)-1], args[len(args)-1]
		request, err := in.request(files.Put, to)
		if err != nil {
			return err
		}
		request.Folder = len(locals) > 1 || strings.HasSuffix(to, "/")
		request.ReplaceWorlds = *replace
		inspect := in.inspectPath
		if *fromTar {
			inspect = inspectTar
		}
		sources := make([]source, len(locals))
		for i, local := range locals {
			if sources[i], err = inspect(local); err != nil {
				return fmt.Errorf("reading %s on this machine: %w", local, err)
			}
		}
		return in.checkAndChange(ctx, request, func(s *remote.Session, request files.Request) error {
			if *fromTar {
				// The archive of a whole directory has the mount points of other volumes.
				s.Place.OtherVolumes = nil
			}
			return in.put(ctx, s, request, sources)
		})
	}
}

func (in *invocation) put(ctx context.Context, s *remote.Session, request files.Request, sources []source) error {
	var total files.Entry
	request.Sources, request.Listed = nil, true
	for _, source := range sources {
		total.Size, total.Files = total.Size+source.Size, total.Files+source.Files
		request.Sources = append(request.Sources, files.Entry{Name: files.Escape(source.Name)})
	}
	var outcome string
	err := s.Call(ctx, request, func(stream files.Stream) error {
		targets, err := announce(stream, request, sources)
		if err != nil || request.DryRun {
			return err
		}
		if total.Files > 1 {
			outcome = "\nThe copy may be incomplete, but each file and each world is either unchanged or completely copied. To finish the copy, repeat the command."
		}
		if err := in.send(stream, sources, targets); err != nil {
			return err
		}
		if _, err := receivePaths(stream, 0); err != nil {
			return err
		}
		if len(targets) > 1 {
			targets = request.Paths
		}
		in.say("Copied %s to %s in %s.", amount(total), path.Join("/", files.Escape(targets[0])), in.target.Name)
		return nil
	})
	if err != nil {
		return fmt.Errorf("%w%s", err, outcome)
	}
	return nil
}

// announce lets the pod check the whole list, and returns the target of each source.
func announce(stream files.Stream, request files.Request, sources []source) ([]string, error) {
	var reply files.Reply
	if err := stream.Receive(&reply); err != nil {
		return nil, err
	}
	if len(reply.Paths) != len(sources) {
		return nil, files.ErrBadReply
	}
	for i, target := range reply.Paths {
		reply.Paths[i] = files.Unescape(target)
	}
	list := listOf(sources, reply.Paths, files.Unescape(request.Paths[0]))
	if reply.Revision < files.OptionsRevision {
		// Such a pod takes no list. It replaces single files safely, but could mix worlds.
		if slices.ContainsFunc(list, func(entry files.Entry) bool { return entry.IsWorld }) {
			return nil, errOldPod
		}
		return reply.Paths, nil
	}
	buffer := bufio.NewWriterSize(stream.Writer, files.BufferSize)
	for _, entry := range append(list, files.Entry{}) {
		entry.Name = files.Escape(entry.Name)
		if err := (files.Stream{Writer: buffer}).Send(entry); err != nil {
			return nil, err
		}
	}
	if err := buffer.Flush(); err != nil {
		return nil, err
	}
	return reply.Paths, stream.Receive(&files.Reply{})
}

// send writes one tar stream, in which each source has the name of its target.
func (in *invocation) send(stream files.Stream, sources []source, targets []string) error {
	progress := in.status().newProgress(0)
	defer progress.End()
	for _, source := range sources {
		progress.total += source.Size
	}
	packer := files.NewPacker(io.MultiWriter(stream.Writer, progress))
	for i, source := range sources {
		if err := source.pack(packer, targets[i]); err != nil {
			return err
		}
	}
	return packer.Close()
}
