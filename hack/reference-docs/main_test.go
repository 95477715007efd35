// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPagesAreUpToDate(t *testing.T) {
	all, err := pages("../../docs/reference")
	if err != nil {
		t.Fatal(err)
	}
	for name, page := range all {
		written, err := os.ReadFile("../../docs/reference/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(string(written), page); diff != "" {
			t.Errorf("docs/reference/%s is outdated; run make docs (-file +code):\n%s", name, diff)
		}
	}
}
