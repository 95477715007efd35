// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
)

// counts holds the number of tests with each outcome.
type counts struct{ passed, failed, skipped int }

func (t *counts) add(other counts) {
	t.passed += other.passed
	t.failed += other.failed
	t.skipped += other.skipped
}

// event has the fields that are read from a line of go test -json.
type event struct{ Action, Package, Test string }

// test identifies a test. An empty name refers to the package itself.
type test struct{ pkg, name string }

// outcomes maps each test to its result: pass, fail or skip.
type outcomes map[test]string

func countFile(path string) (counts, error) {
	file, err := os.Open(path)
	if err != nil {
		return counts{}, err
	}
	defer func() { _ = file.Close() }()
	counted, err := count(file)
	if err != nil {
		return counts{}, fmt.Errorf("reading %s: %w", path, err)
	}
	return counted, nil
}

// count counts the tests in a report. A test with subtests counts only if it failed. A package that
// fails without a failed test, for example with a panic or a compile error, counts as one failure.
func count(report io.Reader) (counts, error) {
	outcomes, err := readOutcomes(report)
	if err != nil {
		return counts{}, err
	}
	var counted counts
	parents := outcomes.parents()
	for t, outcome := range outcomes {
		switch {
		case t.name == "" && (outcome != "fail" || outcomes.anyFailed(t.pkg)):
		case outcome == "fail":
			counted.failed++
		case parents[t]:
		case outcome == "skip":
			counted.skipped++
		default:
			counted.passed++
		}
	}
	return counted, nil
}

func (o outcomes) anyFailed(pkg string) bool {
	for t, outcome := range o {
		if t.pkg == pkg && t.name != "" && outcome == "fail" {
			return true
		}
	}
	return false
}

// parents returns the tests that have subtests.
func (o outcomes) parents() map[test]bool {
	parents := map[test]bool{}
	for t := range o {
		for i, c := range t.name {
			if c == '/' {
				parents[test{t.pkg, t.name[:i]}] = true
			}
		}
	}
	return parents
}

func readOutcomes(report io.Reader) (outcomes, error) {
	results := outcomes{}
	lines := bufio.NewScanner(report)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		// Skip compiler messages, which go test prints between the events.
		if !strings.HasPrefix(lines.Text(), "{") {
			continue
		}
		var e event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			return nil, err
		}
		switch e.Action {
		case "pass", "fail", "skip":
			results[test{e.Package, e.Test}] = e.Action
		}
	}
	return results, lines.Err()
}
