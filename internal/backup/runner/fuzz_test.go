// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

func FuzzSnapshotList(f *testing.F) {
	f.Add([]byte(`[{"id":"aa","hostname":"w","tags":["spawnery","copy=1"]},{"id":"bb","tags":["spawnery-receipt","copy=1"]},null]`))
	f.Fuzz(func(t *testing.T, output []byte) {
		var all catalog
		if json.Unmarshal(output, &all) != nil {
			return
		}
		for _, s := range all.linked().good("w") {
			if s.receipt == nil || !s.receipt.isReceipt() || s.receipt.tag(copyKey) != s.tag(copyKey) {
				t.Errorf("%s counts as a good copy without its receipt", s)
			}
		}
	})
}

func FuzzExcludes(f *testing.F) {
	f.Add("logs/**/*.gz", "logs/a/b.gz")
	f.Add("!../[", "world")
	f.Fuzz(func(t *testing.T, pattern, name string) {
		list := job.ParseExcludes(pattern)
		if list.Match(name) && strings.HasPrefix(pattern, "!") {
			t.Errorf("%q excludes %q", pattern, name)
		}
		for _, flag := range list.Flags("/data") {
			if !strings.HasPrefix(strings.TrimPrefix(strings.TrimPrefix(flag, "--exclude="), "!"), "/data") {
				t.Errorf("%q gives %s, which leaves the world's directory", pattern, flag)
			}
		}
	})
}
