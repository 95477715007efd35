// SPDX-License-Identifier: Apache-2.0

// Command report combines the runs of the scale benchmark in a folder. It prints their table, and
// writes the table and a plot into the folder.
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spawnery/spawnery-operator/test/scale/results"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "report:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 1 {
		return errors.New("usage: report FOLDER")
	}
	runs, err := results.Load(args[0])
	if err != nil {
		return err
	}
	table, tableFile, plotFile := results.Table(runs), filepath.Join(args[0], "scale.md"), filepath.Join(args[0], "scale.svg")
	fmt.Printf("\n%s\n", table)
	if err := errors.Join(os.WriteFile(tableFile, []byte(table), 0o644), os.WriteFile(plotFile, results.Plot(runs).SVG(), 0o644)); err != nil {
		return err
	}
	fmt.Println("wrote", tableFile, "and", plotFile)
	return nil
}
