// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

const propertiesFile, levelProperty = "server.properties", "level-name="

// mainWorld returns the folder that a game loads from a claim.
func (s *storage) mainWorld(claim types.UID) string {
	volume := s.path(string(claim))
	properties, _ := os.ReadFile(filepath.Join(volume, propertiesFile))
	return filepath.Join(volume, cmp.Or(strings.TrimPrefix(string(properties), levelProperty), "world"))
}

// editLevelName moves a world to a new folder, and plays on there. An outdated copy may stay behind.
func (o *owner) editLevelName(w *world) {
	o.visit(w)
	prefix, _ := pick(o.trial, []string{"world", "season ", "maps/season"})
	name, claim := o.newName(prefix), o.uidOf(w.claim)
	old, volume := o.storage.mainWorld(claim), o.storage.path(string(claim))
	o.user.record(nil, "set level-name of %s to %q", w, name)
	err := errors.Join(os.CopyFS(filepath.Join(volume, name), os.DirFS(old)), kubelet.WriteFiles(volume, map[string]string{propertiesFile: levelProperty + name}))
	if o.sometimes() {
		err = errors.Join(err, os.RemoveAll(old))
	}
	o.Expect(err).To(Succeed())
	o.visit(w)
}

func (o *owner) setExclude(choices ...[]string) {
	patterns, _ := pick(o.trial, choices)
	o.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Backup.Exclude = patterns }, "exclude %q", patterns)
	o.settle()
}

// editExclude first tries patterns that may match a main world, now or after an edit of level-name. It
// ends with patterns that match none, and the next night must then copy every world, even a resting one.
func (o *owner) editExclude(w *world) {
	restorable := o.compareWorld(w) == nil
	folder := filepath.Base(o.storage.mainWorld(o.uidOf(w.claim)))
	o.setExclude([]string{folder}, []string{"world*"}, []string{"season*"}, []string{"/maps", "/world?*"}, []string{"region"}, []string{"*.mca"},
		[]string{"*.dat"}, []string{"/*", "!/world", "!/" + propertiesFile})
	for range 2 {
		change, _ := pick(o.trial, []func(*world){o.editLevelName, o.visit, func(*world) { o.leave() }})
		change(w)
		o.tryBackups()
		o.check()
	}
	if err := o.compareWorld(w); restorable && err != nil {
		o.fail(falselySafe, "backups with a wrong exclude have replaced the good ones: %v", err)
	}
	o.setExclude(nil, []string{"/logs"}, []string{"DIM-1", "*.tmp"})
	o.passNight()
}

// tryBackups backs up the group by hand or by its schedule. The backups may fail.
func (o *owner) tryBackups() {
	if o.sometimes() {
		_, _ = o.plugin("backup", groupName)
		return
	}
	o.skipToSchedule()
	o.awaitGroup("the schedule does not try to back up the worlds", func(group *v1alpha1.ServerGroup, _ client.Reader) error {
		for _, record := range group.Status.Backup.Worlds {
			if !record.LastScheduleTime.Equal(group.Status.Backup.LastScheduleTime) {
				return fmt.Errorf("ordinal %d is due", *record.Ordinal)
			}
		}
		return nil
	})
}
