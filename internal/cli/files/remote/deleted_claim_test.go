// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestFailedRescueAdvisesNoStop(t *testing.T) {
	target := &Target{claim: &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: new(metav1.Now())}}}
	for cause, advice := range map[string]string{
		"world/r.0.0.mca changed during the export":       "; try again, or stop the world first",
		"Autosave cannot be paused: no RCON":              ". Try again after you fix the cause, or copy the world while it is stopped.",
		"there is no world in a; name the world's folder": "",
	} {
		if got := target.withoutAdviceToStop(errors.New(cause + advice)).Error(); !strings.HasPrefix(got, cause+"\n") || strings.Contains(got, "stop") {
			t.Errorf("got %q, want %q without advice to stop", got, cause)
		}
	}
}
