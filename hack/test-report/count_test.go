// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCount(t *testing.T) {
	rows := map[string]struct {
		report string
		want   counts
	}{
		"does not count the parent of subtests": {
			report: `
{"Action":"run","Package":"p","Test":"TestA"}
{"Action":"pass","Package":"p","Test":"TestA/one"}
{"Action":"skip","Package":"p","Test":"TestA/two"}
{"Action":"pass","Package":"p","Test":"TestA"}
{"Action":"pass","Package":"p"}`,
			want: counts{passed: 1, skipped: 1},
		},
		"counts a failed parent as a failure": {
			report: `
{"Action":"pass","Package":"p","Test":"TestA/one"}
{"Action":"fail","Package":"p","Test":"TestA"}
{"Action":"fail","Package":"p"}`,
			want: counts{passed: 1, failed: 1},
		},
		"counts a compile error as a failure": {
			report: `
# p
p/a.go:1:1: expected 'package'
{"Action":"fail","Package":"p"}`,
			want: counts{failed: 1},
		},
		"counts tests with the same name in each package": {
			report: `
{"Action":"pass","Package":"p","Test":"TestA"}
{"Action":"pass","Package":"q","Test":"TestA"}`,
			want: counts{passed: 2},
		},
		"ignores a package without tests": {
			report: `{"Action":"skip","Package":"p"}`,
		},
	}
	for name, row := range rows {
		t.Run(name, func(t *testing.T) {
			report, err := readReport(strings.NewReader(row.report))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(row.want, report.outcomes.count(), cmp.AllowUnexported(counts{})); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
