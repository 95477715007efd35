// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"fmt"
	"strconv"
)

// A receipt records these sizes in tags. Jars, mods and map tiles can hide the loss of a world in the
// total, and other worlds can hide it in the terrain.
const (
	bytesKey       = "bytes"
	terrainKey     = "terrain"
	mainTerrainKey = "main-terrain"
	// replacedKey is 1 if the claim has datadir.ReplacedDir. The totals of a receipt without this tag include that folder.
	replacedKey = "replaced"
)

// measures lists the sizes in the order in which they are compared, with their names in messages.
var measures = []struct{ key, name string }{
	{bytesKey, "world"}, {terrainKey, "terrain"}, {mainTerrainKey, "main world's terrain"},
}

var sizeKeys = []string{bytesKey, terrainKey, mainTerrainKey, replacedKey}

// sizes holds bytes by the key of their tag. Older receipts have only bytesKey.
type sizes map[string]int64

// sizes returns the sizes of a good copy. Other snapshots have none.
func (s snapshot) sizes() sizes {
	found := sizes{}
	if s.receipt == nil {
		return found
	}
	for _, key := range sizeKeys {
		if n, err := strconv.ParseInt(s.receipt.tag(key), 10, 64); err == nil {
			found[key] = n
		}
	}
	return found
}

func (s sizes) tags() []string {
	var tags []string
	for _, key := range sizeKeys {
		tags = append(tags, fmt.Sprintf("%s=%d", key, s[key]))
	}
	return tags
}

// loss is a size that has more than halved. It suggests that the world was generated anew.
type loss struct {
	// larger is the copy from before the loss.
	larger    snapshot
	name      string
	had, left int64
}

func (l loss) String() string {
	return fmt.Sprintf("%s has %s, but had %s in snapshot %s", l.name, formatBytes(l.left), formatBytes(l.had), l.larger)
}

// lossBefore compares s with the older good copies of its world.
func (c catalog) lossBefore(s snapshot) (loss, bool) {
	return c.good(s.Hostname).olderThan(s).findLoss(s.sizes())
}

// earlierTerrain returns the main terrain of the good copy before s, if s has another claim and less than half
// of that terrain. Unlike lossBefore, it skips no copy, so only the first backup of a new world has a result.
func (c catalog) earlierTerrain(s snapshot) int64 {
	older := c.good(s.Hostname).olderThan(s)
	if len(older) == 0 || older[0].tag(claimUIDKey) == s.tag(claimUIDKey) {
		return 0
	}
	lost, _ := older[:1].findLoss(sizes{mainTerrainKey: s.sizes()[mainTerrainKey]})
	return lost.had
}

func (c catalog) olderThan(s snapshot) catalog {
	return c.filter(func(other snapshot) bool { return other.Time.Before(s.Time) })
}

// findLoss finds the newest good copy in which one of the sizes is more than twice as large.
func (c catalog) findLoss(now sizes) (loss, bool) {
	for _, s := range c {
		then := s.sizes()
		if _, leavesOut := then[replacedKey]; !leavesOut && now[replacedKey] == 1 && then[mainTerrainKey] > 0 {
			// Only this size has never included the copies.
			then = sizes{mainTerrainKey: then[mainTerrainKey]}
		}
		for _, measure := range measures {
			if left, known := now[measure.key]; known && then[measure.key] > 2*left {
				return loss{larger: s, name: measure.name, had: then[measure.key], left: left}, true
			}
		}
	}
	return loss{}, false
}
