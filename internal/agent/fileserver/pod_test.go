// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

func TestPodEndsALeaseAfterItsLastRequest(t *testing.T) {
	t.Chdir(t.TempDir())
	clock, ended := newClock(), make(chan error, 1)
	go func() { ended <- Wait(t.Context(), "socket", clock) }()
	poll.Until(t, "the pod waits", clock.HasWaiters)
	for range 3 {
		Renew(t.Context(), "socket")
		if clock.Step(files.Lease - time.Second); !clock.HasWaiters() {
			t.Fatal("the pod has ended despite a renewal")
		}
	}
	clock.Step(time.Second)
	must(t, <-ended)
}

func TestOnlyALabelWithCategoriesRefusesASecondWriter(t *testing.T) {
	folder := filetree.Tree{
		"categories": "system_u:system_r:container_t:s0:c12,c345\x00", "plain": "system_u:system_r:spc_t:s0", "apparmor": "cri-containerd.apparmor.d (enforce)",
	}.Write(t, t.TempDir())
	for name, refused := range map[string]bool{"categories": true, "plain": false, "apparmor": false, "missing": false} {
		if err := CheckSELinux(filepath.Join(folder, name)); (err != nil) != refused {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}
