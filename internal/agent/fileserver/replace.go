// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// broughtFile, in such a folder, lists the custom dimensions that came with the new world. An undo
	// takes them away again, and keeps the others.
	broughtFile = serverspec.InternalFileMarker + "brought"
)

// replacement puts the world in the folder from in place of world, and keeps the old one in aside.
type replacement struct {
	*server

	from, world, aside string
	// keep are the plugin worlds that stay, unless the new world has them too.
	keep    []string
	cleanUp swap
}

func (s *server) newReplacement(from, world string) *replacement {
	return &replacement{server: s, from: from, world: world, aside: s.nameForReplaced()}
}

func (s *server) nameForReplaced() string { return s.unusedName(datadir.ReplacedDir) }

// unusedName returns a path in a folder that is named after the time.
func (s *server) unusedName(folder string) string {
	first := path.Join(folder, s.clock.Now().UTC().Format("2006-01-02-150405"))
	name := first
	for n := 2; s.dir.Exists(name); n++ {
		name = first + "-" + strconv.Itoa(n)
	}
	return name
}

func (r *replacement) run(ctx context.Context, receive func() error) error {
	err := r.transact(ctx, func() (swap, error) {
		if err := receive(); err != nil {
			return nil, err
		}
		return r.plan()
	})
	if err != nil {
		return err
	}
	if !r.dir.Exists(r.aside) {
		r.aside = ""
	}
	return r.stream.Send(files.Reply{Paths: []string{files.Escape(r.world), r.aside}})
}

func (r *replacement) plan() (swap, error) {
	plan, err := setAside(r.dir, r.world, r.aside), r.dir.MakeFolder(path.Dir(r.world))
	brought := r.dir.Inspect(r.from).CustomDimensions()
	if len(plan) > 0 && len(brought) > 0 {
		draft := path.Join(datadir.ImportDir, broughtFile)
		err = cmp.Or(err, r.dir.Root.WriteFile(draft, []byte(strings.Join(brought, "\n")), r.dir.MinMode))
		plan = append(plan, step{merge, draft, path.Join(r.aside, broughtFile)})
	}
	placing := place(r.dir, r.from, r.world)
	plan, err = append(plan, placing...), cmp.Or(err, r.checkFree(placing))
	for _, inside := range r.keep {
		folder := path.Join(r.world, inside)
		if r.dir.Exists(path.Join(r.from, inside)) || slices.Contains(brought, inside) {
			r.note("The plugin world " + folder + " is replaced too, because the import contains a plugin world with the same name.")
			continue
		}
		r.note("The plugin world " + folder + " is kept.")
		err = cmp.Or(err, r.checkWritable(folder), r.checkWritable(path.Dir(folder)), r.checkWritable(path.Join(r.from, inside)))
		plan = append(plan, step{merge, path.Join(r.aside, path.Base(r.world), inside), folder})
	}
	return append(plan, r.cleanUp...), err
}

// checkFree refuses a dimension of a data pack whose name another folder has. That folder is not set aside.
func (r *replacement) checkFree(placing swap) error {
	own := foldersOf(r.dir, r.world)
	for _, s := range placing {
		if r.dir.Exists(s.To) && !slices.Contains(own, s.To) {
			return fmt.Errorf("a dimension of the new world needs the folder %s, which is not part of the old world; rename or remove that folder", s.To)
		}
	}
	return nil
}

// undoImport swaps a world with the one that it has replaced. It only renames.
func (s *server) undoImport(ctx context.Context, world string) error {
	from, err := s.findReplaced(world)
	if err != nil {
		return err
	}
	old, current := s.dir.Inspect(from), s.dir.Inspect(world)
	// A dimension records no version.
	if err = s.checkReplacement(from); err == nil && old.Version() != "" {
		err = s.CheckVersion(old.Version(), s.note)
	}
	if err != nil {
		return err
	}
	if s.DryRun {
		return s.stream.Send(files.Reply{})
	}
	r, record := s.newReplacement(from, world), path.Join(s.Replaced, broughtFile)
	if r.keep = s.pluginWorlds(current); s.nestsPluginWorlds(old) {
		r.keep = slices.DeleteFunc(current.CustomDimensions(), func(folder string) bool { return !s.dir.Exists(path.Join(world, folder)) })
	}
	// The file is missing if nothing came with the world.
	brought, _ := recordLimit.ReadRegular(s.dir.FS(), record)
	r.keep = slices.DeleteFunc(r.keep, func(folder string) bool { return slices.Contains(strings.Split(string(brought), "\n"), folder) })
	r.cleanUp = swap{{Action: discard, From: record}}
	for folder := path.Dir(from); folder != datadir.ReplacedDir; folder = path.Dir(folder) {
		r.cleanUp = append(r.cleanUp, step{Action: discard, From: folder})
	}
	return r.run(ctx, func() error { return nil })
}

// findReplaced returns the earlier version of a world. put keeps a world's whole path, and import only its name.
func (s *server) findReplaced(world string) (string, error) {
	if s.Replaced == serverspec.CopyDir && !s.dir.Exists(s.Replaced) {
		return "", s.withoutLastCopy()
	}
	if path.Dir(s.Replaced) != datadir.ReplacedDir || !s.dir.IsFolder(s.Replaced) {
		return "", fmt.Errorf("%s is not a world that an import or an update replaced, or it has already been brought back; set --undo to a folder that the "+
			"files ls command shows in %s, as %[2]s/NAME",
			s.Replaced, datadir.ReplacedDir)
	}
	for _, from := range []string{path.Join(s.Replaced, world), path.Join(s.Replaced, path.Base(world))} {
		switch {
		case !slices.ContainsFunc(datadir.WorldFolders(from), s.dir.IsFolder):
		case len(s.Paths) == 0 && !s.dir.Inspect(from).HasLevel:
			return "", fmt.Errorf("%s has no %s, so it may hold only a part of %s; use files import --undo, and set --into to the folder that it replaces",
				from, datadir.LevelFile, world)
		default:
			return from, nil
		}
	}
	return "", fmt.Errorf("%s has no earlier version of %s; set --into to the world that the import replaced", s.Replaced, world)
}
