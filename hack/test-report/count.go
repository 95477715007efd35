// SPDX-License-Identifier: Apache-2.0

package main

import "strings"

// counts holds the number of tests with each outcome.
type counts struct{ passed, failed, skipped int }

func (t *counts) add(other counts) {
	t.passed += other.passed
	t.failed += other.failed
	t.skipped += other.skipped
}

// test identifies a test. An empty name refers to the package itself.
type test struct{ pkg, name string }

// outcomes maps each test to its result: pass, fail or skip.
type outcomes map[test]string

// count counts the tests in a report. A test with subtests counts only if it failed. A package that
// fails without a failed test, for example with a panic or a compile error, counts as one failure.
func (o outcomes) count() counts {
	var counted counts
	parents := o.parents()
	for t, outcome := range o {
		switch {
		case t.name == "" && (outcome != "fail" || o.failedWithin(t)):
		case outcome == "fail":
			counted.failed++
		case parents[t]:
		case outcome == "skip":
			counted.skipped++
		default:
			counted.passed++
		}
	}
	return counted
}

// failedWithin reports whether a test of a package, or a subtest of a test, has failed.
func (o outcomes) failedWithin(outer test) bool {
	for t, outcome := range o {
		within := t != outer && t.pkg == outer.pkg && (outer.name == "" || strings.HasPrefix(t.name, outer.name+"/"))
		if within && outcome == "fail" {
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
