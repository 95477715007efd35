// SPDX-License-Identifier: Apache-2.0

// Command programs links the third-party programs that the demo and the tests need into a folder.
// It takes each from the first source that has a usable version: this machine, Debian, conda-forge,
// and the source code that tools/ pins. Run it from the project's root, or use hack/programs.sh.
//
//	programs [-into FOLDER] [-from SOURCE] PROGRAM...
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

func main() {
	folder := flag.String("into", "bin", "folder that gets the links")
	from := flag.String("from", "", "use only this source: machine, debian, conda-forge or source")
	flag.Parse()
	if err := run(context.Background(), *folder, *from, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, folder, from string, names []string) error {
	wanted, err := lookUp(names)
	if err != nil {
		return err
	}
	h, err := newHost(folder)
	if err != nil {
		return err
	}
	sources := h.sources()
	if from != "" {
		if sources = slices.DeleteFunc(sources, func(s source) bool { return s.name != from }); len(sources) == 0 {
			return fmt.Errorf("unknown source %q; use machine, debian, conda-forge or source", from)
		}
	}
	chosen, err := choose(ctx, wanted, sources)
	for _, c := range chosen {
		err = errors.Join(err, link(h.folder, c))
	}
	return err
}

// link points the links in a folder at the chosen files, and reports a new choice.
func link(folder string, c choice) error {
	for i, file := range c.program.allFiles() {
		name, target := filepath.Join(folder, file), filepath.Join(c.folder, file)
		if i == 0 && c.program.link != "" {
			name = filepath.Join(folder, c.program.link)
		}
		if current, _ := os.Readlink(name); current == target || name == target {
			continue
		}
		if err := replaceLink(name, target); err != nil {
			return fmt.Errorf("linking %s: %w", name, err)
		}
		if i == 0 {
			fmt.Fprintf(os.Stderr, "%-24s %s\n", c.program.name, target)
		}
	}
	return nil
}

// replaceLink renames a new link over the old one, because a test may be starting the program.
func replaceLink(name, target string) error {
	temporary := fmt.Sprintf("%s.%d", name, os.Getpid())
	if err := os.Remove(temporary); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Symlink(target, temporary); err != nil {
		return err
	}
	return os.Rename(temporary, name)
}
