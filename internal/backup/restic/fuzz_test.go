// SPDX-License-Identifier: Apache-2.0

package restic

import (
	"strings"
	"testing"
)

func FuzzErrorOutput(f *testing.F) {
	const password = "correct-horse-battery"
	f.Add("Fatal: wrong password or no key found: ", "\nsignal interrupt received")
	f.Add(`{"message_type":"exit_error","message":"Fatal: repository is already locked `, `\nIs there a repository"}`)
	redact := newRedactor([]string{"RESTIC_PASSWORD=" + password})
	f.Fuzz(func(t *testing.T, before, after string) {
		var lines []string
		for line := range strings.SplitSeq(before+password+after, "\n") {
			lines = append(lines, plainText([]byte(line)))
		}
		if err := explain(lines, "exit status 1", redact); err.Failure == "" || strings.Contains(err.Detail, password) {
			t.Errorf("explain() = %+v, want a cause and no password", err)
		}
	})
}
