// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"errors"
	"os"
	"path"
	"strconv"
	"time"

	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const quarter = 91 * 24 * time.Hour

// growForAYear lets the world grow to three quarters of its claim, which may be a folder on a shared disk. The copies of
// the first two quarters have no room beside it then. The world's own data never fill the disk, so it must run after each step.
func (c *carelessOwner) growForAYear() {
	c.sharesDisk.Store(c.sometimes())
	defer c.sharesDisk.Store(false)
	addMod := func() {
		c.replaceGame(func() {
			c.mustFiles("put", worldName, path.Join(c.dir, "a.jar"), c.newName("mods/")+".jar", "--restart")
		})
	}
	grown := path.Join(c.game.Load().dataDir, "world", "region", "grown")
	for i, step := range []func(){c.removeMod, c.updateBuilds, addMod, c.removeModWithoutRoom} {
		c.checkWorld()
		c.publish()
		c.passQuarter(path.Join(grown, strconv.Itoa(i)))
		step()
	}
	c.checkWorld()
	c.restart()
	c.Expect(os.RemoveAll(grown)).To(Succeed())
}

// passQuarter adds terrain, and lets the copies expire.
func (c *carelessOwner) passQuarter(terrain string) {
	game := c.game.Load()
	for _, copied := range worldcopy.List(os.DirFS(game.dataDir)) {
		c.Expect(os.Chtimes(path.Join(game.dataDir, copied.Folder, worldcopy.ReadyFile), time.Time{}, copied.ReadyAt.Add(-quarter))).To(Succeed())
	}
	c.before.Store(nil)
	size := c.manifest.Storage.Size.Value() * 3 / 16
	c.Expect(errors.Join(os.MkdirAll(path.Dir(terrain), 0o700), os.WriteFile(terrain, nil, 0o600), os.Truncate(terrain, size))).To(Succeed())
	c.user.record(nil, "play for a quarter of a year")
	game.agent.RequestReport()
	c.reconcile()
}

func (c *carelessOwner) removeModWithoutRoom() {
	game := c.game.Load()
	_, err := c.files("rm", worldName, path.Join("mods", path.Base(c.ownMods()[0])), "--restart")
	c.Expect(err).To(MatchError(ContainSubstring("room")), "a world is stopped for a copy that does not fit")
	c.Expect(game.is(&game.hasEnded)).To(BeFalse())
}
