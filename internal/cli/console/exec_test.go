// SPDX-License-Identifier: Apache-2.0

package console

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestCommandForGroupReportsTheWorldsThatItMisses(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Type: v1alpha1.GroupPersistent, Replicas: new(int32(1000))}}
	pods := make([]corev1.Pod, 1)
	group.Name, pods[0].Name = "isle", "isle-0"
	var found report
	found.skipWorlds(group, pods)
	notes := found.skipNotes()
	if len(found.Skipped) != 999 || !strings.HasPrefix(notes, "Skipping isle-1,") || !strings.HasSuffix(notes, "Skipping 989 more; -o json lists them.\n") {
		t.Errorf("%d worlds are skipped, with the notes:\n%s", len(found.Skipped), notes)
	}
}
