// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"strings"
	"testing"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func FuzzTerminationMessage(f *testing.F) {
	f.Add(`{"snapshotID":"0123abcd","repositoryID":"89abcdef","message":"done"}`, int32(0))
	f.Add(`{"worlds":[{"ordinal":0,"title":"ada","snapshotID":"0123abcd","members":["Ada"]}]}`, int32(0))
	f.Add("panic: \x1b[2J\n\xff", int32(137))
	f.Fuzz(func(t *testing.T, message string, code int32) {
		got := decideExit("backup", &corev1.ContainerStateTerminated{Message: message, ExitCode: code})
		if got.Reason == "" || !utf8.ValidString(got.Message) || strings.ContainsAny(got.Message, "\n\x1b") || len(got.Message) > 2*maxQuote {
			t.Errorf("decision = %+v, want a reason and one short line", got)
		}
		if got.Phase == v1alpha1.RunSucceeded && code != 0 {
			t.Errorf("the exit code %d counts as a success", code)
		}
	})
}
