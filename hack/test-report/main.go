// SPDX-License-Identifier: Apache-2.0

// Command test-report counts the tests in reports of go test -json. It prints a
// row for each report, the failures with their causes, and then the line
// "N passed, N failed". It fails if a test failed or if a report has no tests.
//
//	test-report [-failed-parts N] bin/reports/*.json
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	parts := flag.Int("failed-parts", 0, "number of parts of the test run that failed, with or without a failed test")
	flag.Parse()

	var total counts
	var empty, failures []string
	for _, path := range flag.Args() {
		report, err := readFile(path)
		if err != nil {
			fmt.Fprintln(os.Stderr, "test-report:", err)
			os.Exit(1)
		}
		counted := report.outcomes.count()
		failures = append(failures, report.failures()...)
		name := strings.TrimSuffix(filepath.Base(path), ".json")
		fmt.Printf("%-18s %5d passed, %d failed, %d skipped\n", name, counted.passed, counted.failed, counted.skipped)
		if counted.passed+counted.failed == 0 {
			empty = append(empty, name)
		}
		total.add(counted)
	}
	for _, failure := range shorten(failures) {
		fmt.Println(failure)
	}
	// A part of the test run, such as lint, can fail even though no test failed.
	failed := total.failed
	if failed == 0 {
		failed = *parts + len(empty)
	}
	if len(empty) > 0 {
		fmt.Println("no test ran in", strings.Join(empty, ", "))
	}
	fmt.Printf("%d passed, %d failed\n", total.passed, failed)
	if failed > 0 {
		os.Exit(1)
	}
}
