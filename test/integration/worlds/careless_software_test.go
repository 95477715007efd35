// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"net/http"
	"path"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
)

// publish releases a new build of the server and of each mod.
func (c *carelessOwner) publish() {
	for _, version := range releases {
		c.services.Publish(downloads.Release{Project: "paper", Minecraft: version})
	}
	for _, mod := range []string{"c", "d"} {
		c.services.Publish(downloads.Release{Project: mod, Service: downloads.Files})
	}
}

func (c *carelessOwner) restartDuringOutage() {
	c.services.Fail(downloads.Fault{Status: http.StatusServiceUnavailable})
	defer c.services.Recover()
	requests := len(c.services.Requests())
	c.restart()
	c.awaitGame()
	c.Expect(c.services.Requests()[requests:]).To(BeEmpty(), "the requests of a restart")
}

// updateBuilds sets the annotations of kubectl spawnery update, which would wait for a report that the fake agent does not make.
func (c *carelessOwner) updateBuilds() {
	c.wantsUpdate.Store(true)
	c.replaceGame(func() {
		c.user.editGroup(func(g *v1alpha1.ServerGroup) {
			for _, name := range []string{v1alpha1.AnnotationUpdateRequestedAt, v1alpha1.AnnotationRestartedAt} {
				metav1.SetMetaDataAnnotation(&g.ObjectMeta, name, c.clock.Now().UTC().Format(time.RFC3339))
			}
		}, "request an update")
	})
	c.checkWorld()
	c.checkWayBack()
	c.publish()
	c.restart()
}

func (c *carelessOwner) restartWithEmptyLevel() {
	c.dropVersion()
	c.emptiesLevel.Store(true)
	c.restart()
}

// importOlderMap replaces the world with one that the installed version converts.
func (c *carelessOwner) importOlderMap() {
	c.dropVersion()
	folder := path.Join(c.dir, c.newName("map-"))
	c.latest = c.names
	c.Expect(writeWorld(folder, worldState{Save: c.latest, Version: "1.19.4"})).To(Succeed())
	c.replaceGame(func() { c.mustFiles("import", worldName, folder, "--restart") })
	c.checkWorld()
	c.checkWayBack()
	// The owner never goes back to the map's version.
	c.before.Store(nil)
}

// playAnotherSeason begins a new world beside the old one, upgrades it, and returns to the old one.
func (c *carelessOwner) playAnotherSeason() {
	open := func(properties map[string]string) {
		c.replaceGame(func() {
			c.user.editGroup(func(g *v1alpha1.ServerGroup) { g.Spec.Server.Properties = properties }, "set the properties %v", properties)
		})
		c.Expect(c.awaitGame().state().Version).To(Equal(c.version))
	}
	c.dropVersion()
	open(map[string]string{"level-name": c.newName("season-")})
	c.raiseVersion()
	c.awaitGame()
	open(nil)
}
